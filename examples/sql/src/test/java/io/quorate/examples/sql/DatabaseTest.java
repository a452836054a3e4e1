package io.quorate.examples.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.client.Machine;
import io.quorate.testing.MachineSimulation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatabaseTest {
  private static final Machine.Context CONTEXT = new Machine.Context(1, Instant.EPOCH, 1);
  private static final String ALL = "SELECT * FROM notes ORDER BY id";
  private static final Answer FIRST_NOTE =
      new Answer.Rows(List.of("ID", "TEXT"), List.of(List.of("1", "first")));

  private final Database database = new Database();

  @BeforeEach
  void create() {
    apply("CREATE TABLE notes (id INT GENERATED ALWAYS AS IDENTITY, text VARCHAR UNIQUE)");
    apply("INSERT INTO notes (text) VALUES ('first')");
  }

  @AfterEach
  void close() throws SQLException {
    database.close();
  }

  private Answer apply(String sql) {
    return database.apply(sql, CONTEXT);
  }

  @Test
  @Tag("slow")
  void survivesFaults() {
    var changes =
        List.of(
            "CREATE TABLE IF NOT EXISTS stock (id INT PRIMARY KEY, amount INT)",
            "INSERT INTO stock VALUES (?, 1)",
            "UPDATE stock SET amount = amount + 1 WHERE id < ?",
            "DELETE FROM stock WHERE id = ?");

    MachineSimulation.of(Database.TYPE)
        .commands(random ->
            changes.get(random.nextInt(changes.size())).replace("?", "" + random.nextInt(20)))
        .reads(copy -> copy.query("SELECT * FROM stock ORDER BY id"))
        .runSeeds(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELEKT 1",
        "DELETE FROM missing",
        "INSERT INTO notes (text) VALUES ('first')",
        "DELETE FROM notes; SELECT 1 / 0",
        "SHUTDOWN"
      })
  void aBadStatementIsRefusedAndChangesNoRow(String sql) {
    assertInstanceOf(Answer.Refused.class, apply(sql));
    assertEquals(FIRST_NOTE, database.query(ALL));
  }

  @Test
  void aQueryCannotChangeRows() {
    assertInstanceOf(Answer.Refused.class, database.query("DELETE FROM notes"));
    assertEquals(FIRST_NOTE, database.query(ALL));
  }

  @Test
  void settingsEndWithTheirCommand() {
    assertEquals(new Answer.Changed(0), apply("SET SCHEMA information_schema"));
    assertEquals(new Answer.Changed(0), apply("SET PASSWORD 'other'"));
    assertEquals(FIRST_NOTE, apply(ALL));
  }

  @Test
  void aLoadedDatabaseAnswersAsTheSavedOne() throws IOException, SQLException {
    assertEquals(
        new Answer.Changed(1),
        apply("INSERT INTO notes (text) VALUES (REPEAT('\u00e9;''', 50000))"));
    var bytes = new ByteArrayOutputStream();
    database.save(new DataOutputStream(bytes));
    try (var loaded = new Database()) {
      loaded.load(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
      for (var text : List.of("first", "third")) {
        var insert = "INSERT INTO notes (text) VALUES ('" + text + "')";
        assertEquals(apply(insert), loaded.apply(insert, CONTEXT));
      }
      assertEquals(3, assertInstanceOf(Answer.Rows.class, loaded.query(ALL)).rows().size());
      assertEquals(database.query(ALL), loaded.query(ALL));
    }
  }
}
