package io.quorate.examples.counter;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs three instances in this JVM. They increment a shared counter, while one of them stops and
/// starts again.
public final class Main {
  static final List<String> NAMES = List.of("anna", "bert", "cleo");

  private static final int VISITS = 1_000;

  private Main() {}

  public static void main(String[] arguments) throws IOException {
    if (arguments.length > 0) {
      System.err.println("Usage: examples/run counter");
      System.exit(2);
    }
    var nodes = new Nodes(NAMES);
    Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
    try {
      show(nodes, System.out);
      System.exit(0);
    } catch (RuntimeException e) {
      if (!nodes.isClosed()) {
        // after Ctrl-C, failed calls are expected, and not reported
        e.printStackTrace();
        System.exit(1);
      }
    }
  }

  static void show(Nodes nodes, PrintStream out) {
    out.println("Starting three instances. Each has a node, and a copy of the counter.");
    // The first start of a cluster needs all nodes, so all are launched before the first wait.
    var launched = NAMES.stream().map(nodes::launch).toList();
    try (var anna = Instance.on(launched.get(0));
        var bert = Instance.on(launched.get(1))) {
      try (var cleo = Instance.on(launched.get(2))) {
        out.println("\nEach instance takes commands. Multi-Paxos puts them in one order.");
        out.println("  anna adds 1, and gets " + anna.visits().apply(1L));
        out.println("  bert adds 2, and gets " + bert.visits().apply(2L));
        out.println("  cleo adds 7, and gets " + cleo.visits().apply(7L));

        out.println("\nEach counts " + VISITS + " visits at once. The group switches to Raft.");
        var counted = count(anna, bert, cleo);
        anna.quorate().groups().switchProtocol(Instance.GROUP, "raft");
        counted.join();
        out.println("  anna reads " + anna.value());
        out.println("  bert reads " + bert.value());
        out.println("  cleo reads " + cleo.value());
      }

      out.println("\ncleo has stopped. The others are a majority, and count " + VISITS + " each.");
      count(anna, bert).join();
      out.println("  anna reads " + anna.value());
      out.println("  bert reads " + bert.value());

      out.println("\ncleo starts again, and catches up.");
      try (var cleo = Instance.on(nodes.launch("cleo"))) {
        out.println("  cleo reads " + cleo.value());
      }
    }
  }

  /// Sends all commands without waiting for an answer.
  private static CompletableFuture<Void> count(Instance... instances) {
    var answers = new ArrayList<CompletableFuture<Long>>();
    for (int i = 0; i < VISITS; i++) {
      for (var instance : instances) {
        answers.add(instance.visits().submit(1L));
      }
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
  }
}
