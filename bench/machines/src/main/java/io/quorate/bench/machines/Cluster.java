package io.quorate.bench.machines;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The three processes of one system.
final class Cluster implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Path SOFAJRAFT_JARS = Path.of("bench/machines/target/sofajraft/*");

  private final List<Process> processes = new ArrayList<>();
  private final Path directory;
  private long answered;

  Cluster(Product product, String protocol, int firstPort, Path parent) throws IOException {
    directory = Files.createTempDirectory(Files.createDirectories(parent), product.label + "-");
    var path = System.getProperty("java.class.path");
    for (int index = 0; index < Place.REPLICAS; index++) {
      var command =
          List.of(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:+UseSerialGC",
              "-Xms1g",
              "-Xmx1g",
              "--enable-native-access=ALL-UNNAMED",
              "--sun-misc-unsafe-memory-access=allow",
              "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
              "-Djava.io.tmpdir=" + directory,
              "-Dlogging.path=" + directory,
              "-cp",
              product == Product.SOFAJRAFT ? SOFAJRAFT_JARS + File.pathSeparator + path : path,
              Replica.class.getName(),
              product.name(),
              protocol,
              String.valueOf(index),
              String.valueOf(firstPort),
              directory.toString());
      var log = parent.resolve("%s-%s.log".formatted(product.label, index + 1));
      processes.add(new ProcessBuilder(command).redirectError(log.toFile()).start());
    }
  }

  private String ask(Process process, String request) throws IOException {
    process.outputWriter().append(request).append('\n').flush();
    var answer = process.inputReader().readLine();
    if (answer == null) {
      throw new IOException("a replica has ended: see the logs in " + directory.getParent());
    }
    return answer;
  }

  /// Waits until exactly `count` processes give the expected answer to a request, and returns those
  /// processes.
  private List<Process> await(int count, String request, Object answer)
      throws IOException, InterruptedException {
    for (long start = System.nanoTime(); System.nanoTime() - start < PATIENCE.toNanos(); ) {
      var found = new ArrayList<Process>();
      for (var process : processes) {
        if (ask(process, request).equals(answer.toString())) {
          found.add(process);
        }
      }
      if (found.size() == count) {
        return found;
      }
      Thread.sleep(100);
    }
    throw new IOException(
        "%s replicas should answer \"%s\" with %s".formatted(count, request, answer));
  }

  /// Runs a load in the leader's process, and returns the commands per second.
  double rate(int inFlight, Duration length) throws IOException, InterruptedException {
    var leader = await(1, "leads", true).getFirst();
    var result = ask(leader, "load %s %s".formatted(inFlight, length)).split(" ", 2);
    long count = Long.parseLong(result[0]);
    answered += count;
    return 1e9 * count / Long.parseLong(result[1]);
  }

  /// Fails unless each replica has applied each answered command once.
  void verify() throws IOException, InterruptedException {
    await(Place.REPLICAS, "value", answered);
  }

  @Override
  public void close() throws IOException {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    try (var files = Files.walk(directory)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
