package io.quorate.bench;

import io.quorate.bench.report.CompileTime;
import io.quorate.bench.report.Table;
import io.quorate.bench.scenes.Application;
import io.quorate.bench.scenes.Clients;
import io.quorate.bench.scenes.WarmUp;
import io.quorate.bench.scenes.Workload;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.ZooKeeper;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Warms up the load generator: lets this JVM compile the code of the scenes `objects`, `clients`
/// and `trees` before any result is recorded. It calls each of the systems, because their answers
/// take different code paths. Each system has only one node here, which leaves more CPU time to the
/// JIT compilers.
final class GeneratorWarmUp {
  private static final Duration MAX_LOAD = Duration.ofSeconds(34);
  private static final Duration MAX_REST = Duration.ofSeconds(3);

  private final boolean hasObjects;
  private final boolean hasClients;
  private final boolean hasTrees;
  private final Options options;
  private final long start = System.nanoTime();
  private final Duration load;

  /// The number of parts of the warm-up that are still to run. A part is one scene with one system.
  private long partsLeft;

  private GeneratorWarmUp(Options options) {
    this.options = options;
    hasObjects = options.scenes.contains(Scene.OBJECTS) || options.scenes.contains(Scene.LIGHT);
    hasClients = options.scenes.contains(Scene.CLIENTS);
    hasTrees = options.scenes.contains(Scene.TREES);
    load = Collections.min(List.of(MAX_LOAD, options.warmUp().multipliedBy(2)));
    for (var system : options.systems()) {
      partsLeft += (hasObjects && system != Product.ZOOKEEPER ? 1 : 0) + (hasClients ? 1 : 0);
      partsLeft += hasTrees && system == Product.ZOOKEEPER ? 1 : 0;
    }
  }

  static void run(Options options) throws Exception {
    var warmUp = new GeneratorWarmUp(options);
    if (warmUp.partsLeft > 0) {
      System.err.println("warm-up of the load generator, which does not count");
      for (var system : options.systems().reversed()) {
        warmUp.call(system);
      }
      CompileTime.awaitIdle(MAX_REST);
      System.err.printf("  it took %s s%n", warmUp.elapsed().toSeconds());
    }
  }

  private void call(Product system) throws Exception {
    if (system == Product.ZOOKEEPER) {
      callZooKeeper();
    } else if (hasObjects || hasClients) {
      try (var node = new Contender(system, options.withoutQuota(system), Options.DATA, 1, false)) {
        node.awaitLeader();
        var addresses = thrice(node.addresses());
        if (hasObjects) {
          exercise(system, new Application(addresses, Application.MIN_KEYS, Duration.ZERO));
        }
        if (hasClients) {
          exercise(system, Clients.connect(system, addresses, Duration.ZERO));
        }
      }
    }
  }

  private void callZooKeeper() throws Exception {
    if (hasClients) {
      try (var node = new ZooKeeper(Options.DATA, 1)) {
        exercise(
            Product.ZOOKEEPER,
            Clients.connect(Product.ZOOKEEPER, thrice(node.addresses()), Duration.ZERO));
      }
    }
    if (hasTrees) {
      try (var node = new ZooKeeper(Options.DATA, 1)) {
        exercise(Product.ZOOKEEPER, Clients.ofZooKeeper(thrice(node.addresses()), Duration.ZERO));
      }
    }
  }

  private static List<String> thrice(List<String> addresses) {
    return Collections.nCopies(Contender.NODES, addresses.getFirst());
  }

  /// Runs a workload as one part of the warm-up. The time that is left is divided equally among the
  /// remaining parts.
  private void exercise(Product system, Workload workload) throws Exception {
    try (workload) {
      workload.fill();
      WarmUp.lasting(load.minus(elapsed()).dividedBy(partsLeft--))
          .run(workload, system, new Table());
    }
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - start);
  }
}
