package io.quorate.examples.jobs;

import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.springframework.util.FileSystemUtils;

/// Runs three nodes and three instances of the service, and kills some of them.
public final class Main {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Whether the temporary files are kept at the end. They are kept after a failure, because the
  /// logs of the nodes are then needed.
  private static volatile boolean keepsFiles;

  private Main() {}

  /// Runs the jobs example.
  ///
  /// @param arguments the path of the command `quorate`
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length != 1 || !Files.isExecutable(Path.of(arguments[0]))) {
      System.err.println("Usage: examples/run jobs, or java … Main PATH-OF-THE-COMMAND-quorate");
      System.exit(2);
    }
    var directory = Files.createTempDirectory("quorate-jobs");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(directory)));
    try {
      System.out.println("Starting three nodes and three instances, each as a process.");
      var nodes = new Nodes(arguments[0], directory);
      await("no node has become the leader", nodes::leader);
      var instances = new Instances(nodes.endpoints());
      disturb(nodes, instances);
      System.exit(check(nodes, instances) ? 0 : 1);
    } catch (TimeoutException e) {
      keepsFiles = true;
      System.err.println(e.getMessage() + ". The logs of the nodes are in " + directory);
      System.exit(1);
    }
  }

  private static void disturb(Nodes nodes, Instances instances)
      throws IOException, InterruptedException, TimeoutException {
    for (var name : List.of("anna", "bert", "cleo")) {
      instances.start(name);
    }
    await("an instance has not started", () -> Optional.of(instances).filter(Instances::areUp));
    instances.await("wrote", PATIENCE);
    instances.await("wrote", PATIENCE);

    var leader = await("no node leads", nodes::leader);
    System.out.println("\nSIGKILL for node " + leader + ", the leader.");
    nodes.kill(leader);
    instances.await("wrote", PATIENCE);
    System.out.println("\nNode " + leader + " starts again.");
    nodes.start(leader);

    var working = instances.await("begins", PATIENCE);
    System.out.println("\nSIGKILL for " + working + " in its job. Its lock ends after 8 seconds.");
    instances.end(working, true);
    instances.await("wrote", PATIENCE);

    await("node " + leader + " has not returned", () -> Optional.of(leader).filter(nodes::serves));
    var next = await("no node leads", nodes::leader);
    System.out.println("\nSIGKILL for node " + next + ", which leads now.");
    nodes.kill(next);
    instances.await("wrote", PATIENCE);

    working = instances.await("begins", PATIENCE);
    System.out.println("\nSIGTERM for " + working + " in its job. It finishes the job first.");
    instances.end(working, false);
    instances.await("wrote", PATIENCE);
  }

  /// Checks that the reports have no gaps: each report must begin where the previous one ends.
  private static boolean check(Nodes nodes, Instances instances) {
    try (var quorate =
        QuorateClient.builder().endpoints(nodes.endpoints()).retryFor(PATIENCE).build()) {
      var reports = quorate.get(Query.of(KeyRange.prefix("reports/"))).keyValues();
      int gaps = 0;
      for (int i = 1; i < reports.size(); i++) {
        gaps += reports.get(i).key().toString().endsWith("/" + reports.get(i - 1).value()) ? 0 : 1;
      }
      System.out.println(
          "\n%s reports, %s gaps, %s jobs ran twice."
              .formatted(reports.size(), gaps, instances.duplicates()));
      return gaps == 0 && instances.duplicates() == 0;
    }
  }

  private static <T> T await(String failure, Supplier<Optional<T>> attempt)
      throws InterruptedException, TimeoutException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() - end < 0) {
      var result = attempt.get();
      if (result.isPresent()) {
        return result.get();
      }
      Thread.sleep(300);
    }
    throw new TimeoutException(failure);
  }

  private static void cleanUp(Path directory) {
    var children = ProcessHandle.current().descendants().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    children.forEach(each -> each.onExit().join());
    try {
      if (!keepsFiles) {
        FileSystemUtils.deleteRecursively(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
