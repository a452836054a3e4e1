package io.quorate.bench;

import io.quorate.bench.Contender.Product;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Compares the Java client with that of another build. Both use the same cluster, in alternating
/// time slices.
record ClientVersions(Contender cluster, Table table) {
  private static final int WARM_UP_SLICES = 10;
  private static final int SLICES = 12;

  /// @param baseline the `bin/quorate` of the other build
  void measure(Path baseline) throws IOException, InterruptedException {
    var own = System.getProperty("java.class.path");
    var other = baseline.toAbsolutePath().resolveSibling("../lib/*").normalize() + ":" + own;
    var loads = Map.of(Product.QUORATE, start(own), Product.BASELINE, start(other));
    var order = List.of(Product.QUORATE, Product.BASELINE);
    try {
      for (int slice = -WARM_UP_SLICES; slice < SLICES; slice++) {
        for (var row : ClientLoad.Row.values()) {
          for (var system : slice % 2 == 0 ? order : order.reversed()) {
            double rate = rate(Objects.requireNonNull(loads.get(system)), row);
            if (slice >= 0) {
              table.add("Java client, %s: per second".formatted(row.title), system, rate);
            }
          }
        }
      }
    } finally {
      loads.values().forEach(Process::destroyForcibly);
    }
  }

  private Process start(String classPath) throws IOException, InterruptedException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "--sun-misc-unsafe-memory-access=allow",
            "-cp",
            classPath,
            ClientLoad.class.getName(),
            cluster.addresses().get(cluster.awaitLeader()))
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static double rate(Process load, ClientLoad.Row row) throws IOException {
    load.outputWriter().append(row.name()).append('\n').flush();
    return Double.parseDouble(
        Objects.requireNonNull(load.inputReader().readLine(), "the load has ended"));
  }
}
