package io.quorate.examples.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.embedded.EmbeddedNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Locale;

/// One process with a node and a copy of the database. It reads SQL from its input, line by line.
/// It prints an empty line when it is ready, and after each answer.
public final class Instance {
  private Instance() {}

  /// Starts the node, and then runs the SQL statements from standard input.
  ///
  /// @param flags the flags of `quorate server`
  public static void main(String[] flags) throws IOException {
    try (var node = EmbeddedNode.start(flags);
        var quorate = node.client().retryFor(Duration.ofMinutes(1)).build();
        var database = quorate.replicate("library", Database.TYPE)) {
      System.out.println("has applied " + database.position() + " commands\n");
      var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (var line = input.readLine(); line != null; line = input.readLine()) {
        var sql = line;
        var answer = isQuery(sql) ? database.read(copy -> copy.query(sql)) : database.apply(sql);
        answer.lines().forEach(System.out::println);
        System.out.println();
      }
    }
  }

  private static boolean isQuery(String sql) {
    return sql.strip().toUpperCase(Locale.ROOT).startsWith("SELECT");
  }
}
