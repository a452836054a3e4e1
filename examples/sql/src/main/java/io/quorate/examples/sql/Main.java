package io.quorate.examples.sql;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/// Runs three processes with a copy of the database each, and kills one of them.
public final class Main {
  static final List<String> NAMES = List.of("anna", "bert", "cleo");

  private static final String ALL_BOOKS = "SELECT * FROM books ORDER BY id";

  private final Processes processes;
  private final PrintStream out;

  Main(Processes processes, PrintStream out) {
    this.processes = processes;
    this.out = out;
  }

  public static void main(String[] arguments) throws IOException {
    if (arguments.length > 0) {
      System.err.println("Usage: examples/run sql");
      System.exit(2);
    }
    var processes = new Processes(NAMES);
    Runtime.getRuntime().addShutdownHook(new Thread(processes::close));
    try {
      System.exit(new Main(processes, System.out).show() ? 0 : 1);
    } catch (IOException e) {
      if (!processes.isClosed()) {
        // after Ctrl-C, failed calls are expected, and not reported
        System.err.println(e.getMessage());
        System.exit(1);
      }
    }
  }

  /// Runs the demonstration.
  ///
  /// @return whether all copies have the same rows at the end
  boolean show() throws IOException {
    out.println("Starting three processes. Each has a node, and an H2 database in its memory.");
    for (var name : NAMES) {
      processes.start(name);
    }
    for (var name : NAMES) {
      processes.answer(name);
    }

    out.println("\nEach process takes statements, and all of them run each change.");
    sql(
        "anna",
        "CREATE TABLE books (id INT PRIMARY KEY, title TEXT, stock INT CHECK (stock >= 0))");
    sql("anna", "INSERT INTO books VALUES (1, 'Emma', 2), (2, 'Dracula', 1)");
    sql("bert", "UPDATE books SET stock = stock - 1 WHERE id = 2");
    sql("cleo", ALL_BOOKS);

    out.println("\nA bad statement gets an answer, and changes nothing.");
    sql("cleo", "UPDATE books SET stock = stock - 1");
    sql("bert", "DELETE FROM boks");

    out.println("\nSIGKILL for anna. The others keep the rows, and go on.");
    processes.kill("anna");
    sql("bert", "INSERT INTO books VALUES (3, 'Ulysses', 5)");
    sql("cleo", "UPDATE books SET stock = stock + 1 WHERE id = 2");
    var ofBert = sql("bert", ALL_BOOKS);

    out.println("\nanna starts again with an empty database, and catches up.");
    processes.start("anna");
    processes.answer("anna").forEach(line -> out.println("  anna " + line));
    var ofAnna = sql("anna", ALL_BOOKS);

    boolean agree = ofAnna.equals(ofBert) && ofAnna.equals(processes.ask("cleo", ALL_BOOKS));
    out.println(agree ? "\nAll three databases have the same rows." : "\nThe databases differ.");
    return agree;
  }

  private List<String> sql(String name, String statement) throws IOException {
    out.println("  " + name + "> " + statement);
    var answer = processes.ask(name, statement);
    answer.forEach(line -> out.println("        " + line));
    return answer;
  }
}
