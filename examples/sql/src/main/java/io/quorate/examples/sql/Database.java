package io.quorate.examples.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Codec;
import io.quorate.client.Machine;
import io.quorate.client.MachineType;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.h2.api.ErrorCode;
import org.h2.jdbc.JdbcException;

/// An H2 database in memory, as a machine. A command is SQL, and runs as one transaction.
///
/// Each command gets a new session, because a snapshot cannot hold the state of a session. The
/// session's user is not an administrator, so a command can neither use files nor shut the database
/// down.
public final class Database implements Machine<String, Answer>, AutoCloseable {
  public static final MachineType<Database, String, Answer> TYPE =
      MachineType.of("sql", Database::new, Codec.STRING);

  private static final String USERS =
      """
      CREATE USER writer PASSWORD '';
      GRANT ALTER ANY SCHEMA TO writer;
      CREATE USER reader PASSWORD '';
      GRANT SELECT ON SCHEMA public TO reader
      """;

  private static final int END_OF_SCRIPT = -1;

  /// The JDBC URL of this copy's database. The random name in it only keeps the databases of one
  /// JVM apart.
  private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";TIME ZONE=UTC";

  /// The administrator's session. The in-memory database exists only as long as this session is
  /// open.
  private final Connection admin;

  public Database() {
    try {
      admin = DriverManager.getConnection(url + ";DB_CLOSE_ON_EXIT=FALSE", "admin", "");
      administer(USERS);
    } catch (SQLException e) {
      throw new IllegalStateException("H2 cannot create a database", e);
    }
  }

  @Override
  public Answer apply(String sql, Context context) {
    return run("writer", sql);
  }

  /// Runs a query on the local copy, without a replicated command. It runs as a read-only user, so
  /// H2 refuses changes of tables.
  public Answer query(String sql) {
    return run("reader", sql);
  }

  private Answer run(String user, String sql) {
    try (var session = connect(user)) {
      session.setAutoCommit(false);
      try (var statement = session.createStatement()) {
        var answer =
            statement.execute(sql)
                ? rows(statement.getResultSet())
                : new Answer.Changed(statement.getLargeUpdateCount());
        session.commit();
        return answer;
      } catch (SQLException e) {
        if (e.getErrorCode() == ErrorCode.OUT_OF_MEMORY) {
          // this copy must stop, because other copies may have enough memory to run the statement
          throw e;
        }
        session.rollback();
        return new Answer.Refused(reason(e));
      }
    } catch (SQLException e) {
      throw new IllegalStateException("H2 has failed", e);
    }
  }

  private Connection connect(String user) throws SQLException {
    // The password is reset first, because H2 lets every user change their own password, which
    // would lock out later commands.
    administer("ALTER USER " + user + " SET PASSWORD ''");
    return DriverManager.getConnection(url, user, "");
  }

  private void administer(String sql) throws SQLException {
    try (var statement = admin.createStatement()) {
      statement.execute(sql);
    }
  }

  private static Answer rows(ResultSet result) throws SQLException {
    var columns = new ArrayList<String>();
    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
      columns.add(result.getMetaData().getColumnLabel(i));
    }
    var rows = new ArrayList<List<String>>();
    while (result.next()) {
      var row = new ArrayList<String>();
      for (int i = 1; i <= columns.size(); i++) {
        row.add(Objects.requireNonNullElse(result.getString(i), "NULL"));
      }
      rows.add(row);
    }
    return new Answer.Rows(columns, rows);
  }

  /// Returns H2's error message without its details. The details name indexes and internal row
  /// numbers, which may differ in a copy that has loaded a snapshot.
  private static String reason(SQLException e) {
    var message = e instanceof JdbcException h2 ? h2.getOriginalMessage() : e.getMessage();
    return message.split(": \"|; expected |\n", 2)[0];
  }

  /// Writes the statements that build the database again.
  @Override
  public void save(DataOutputStream out) throws IOException {
    try (var statement = admin.createStatement();
        var script = statement.executeQuery("SCRIPT NOPASSWORDS NOSETTINGS")) {
      while (script.next()) {
        var sql = script.getString(1).getBytes(UTF_8);
        out.writeInt(sql.length);
        out.write(sql);
      }
      out.writeInt(END_OF_SCRIPT);
    } catch (SQLException e) {
      throw new IOException("H2 cannot write its script", e);
    }
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    try {
      for (int length = in.readInt(); length != END_OF_SCRIPT; length = in.readInt()) {
        var sql = new byte[length];
        in.readFully(sql);
        administer(new String(sql, UTF_8));
      }
    } catch (SQLException e) {
      throw new IOException("H2 cannot run its script", e);
    }
  }

  @Override
  public void close() throws SQLException {
    admin.close();
  }
}
