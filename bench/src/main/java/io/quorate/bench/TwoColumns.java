package io.quorate.bench;

import static io.quorate.bench.Options.DATA;

import io.quorate.bench.report.Column;
import io.quorate.bench.report.CompileTime;
import io.quorate.bench.report.Rows;
import io.quorate.bench.report.Table;
import io.quorate.bench.scenes.Application;
import io.quorate.bench.scenes.Clients;
import io.quorate.bench.scenes.Workload;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Measures the scene `objects`, `clients` or `trees`, on new clusters and on warm ones.
///
/// A warm-up takes minutes, and the speed of a machine drifts. So the last cluster of each system
/// keeps running, and the warm rounds follow each other closely. While one cluster is measured, the
/// others are idle.
final class TwoColumns {
  /// How long a cluster that was idle gets load before it is measured.
  private static final Duration WAKING = Duration.ofSeconds(2);

  /// The CPU time per second, in microseconds, below which the running clusters count as idle.
  private static final long IDLE_MICROS = 150_000;

  private static final int MAX_IDLE_WAIT_SECONDS = 120;

  private final class Cluster implements AutoCloseable {
    private final Product system;
    private final AutoCloseable servers;
    private final long[] pids;
    private final Workload workload;

    Cluster(Product system) throws Exception {
      this.system = system;
      List<String> addresses;
      if (system == Product.ZOOKEEPER || scene == Scene.TREES) {
        var nodes = options.newEnsemble(system);
        servers = nodes;
        addresses = nodes.addresses();
        pids = nodes.pids();
      } else {
        var nodes = new Contender(system, options.withoutQuota(system), DATA);
        servers = nodes;
        addresses = nodes.addresses();
        pids = nodes.pids();
      }
      try {
        if (servers instanceof Contender nodes) {
          nodes.awaitLeader();
        }
        var row = Duration.ofSeconds(options.sizes().seconds());
        workload =
            switch (scene) {
              case OBJECTS -> new Application(addresses, options.objectKeys(), row);
              case TREES -> Clients.ofZooKeeper(addresses, row.dividedBy(2));
              default -> Clients.connect(system, addresses, row.dividedBy(2));
            };
      } catch (Exception e) {
        servers.close();
        throw e;
      }
    }

    Rows rows(Column column, int round) {
      System.err.printf("%s, round %s: %s%n", column.label, round, system.label);
      return new Rows(table.inRound(round).in(column), system, pids, options.rows, compileTime);
    }

    @Override
    public void close() throws IOException {
      try (servers) {
        workload.close();
      } catch (Exception e) {
        throw new IOException("cannot stop " + system.title, e);
      }
    }
  }

  private final Options options;
  private final Scene scene;
  private final Table table;
  private final CompileTime compileTime;
  private final List<Cluster> running = new ArrayList<>();

  TwoColumns(Options options, Scene scene, Table table, CompileTime compileTime) {
    this.options = options;
    this.scene = scene;
    this.table = table;
    this.compileTime = compileTime;
  }

  void run() throws Exception {
    var systems = new ArrayList<>(options.systems());
    systems.removeIf(system -> !scene.measures(system));
    int rounds = options.once.contains(scene) ? 1 : options.lastRound();
    int newRounds = options.hasColumn(Column.FIRST) ? rounds : 1;
    try {
      for (int round = 1; round <= newRounds; round++) {
        for (var system : Main.inOrderOf(round, systems)) {
          begin(system, round, round == newRounds && options.hasColumn(Column.WARM));
        }
      }
      for (int round = 1; round <= rounds; round++) {
        for (var cluster : Main.inOrderOf(round, running)) {
          awaitIdle();
          if (cluster.servers instanceof Contender nodes) {
            nodes.cacheFiles();
          }
          cluster.workload.lap(WAKING);
          cluster.workload.measureWarm(cluster.rows(Column.WARM, round));
        }
      }
    } finally {
      for (var cluster : running) {
        cluster.close();
      }
    }
  }

  /// Waits until the running clusters have done their background work, such as compactions. That
  /// work would slow the measurement of another system.
  private void awaitIdle() throws IOException, InterruptedException {
    var pids = running.stream().flatMapToLong(cluster -> Arrays.stream(cluster.pids)).toArray();
    for (int seconds = 1; pids.length > 0 && seconds <= MAX_IDLE_WAIT_SECONDS; seconds++) {
      long before = Usage.of(pids).cpuMicros();
      Thread.sleep(1_000);
      if (Usage.of(pids).cpuMicros() - before < IDLE_MICROS) {
        return;
      } else if (seconds % 5 == 0) {
        System.err.printf("  background work for %s s%n", seconds);
      }
    }
  }

  /// Starts a new cluster of a system, and measures it if the column for new clusters is selected.
  ///
  /// @param stays whether the cluster is then warmed up and kept running
  private void begin(Product system, int round, boolean stays) throws Exception {
    awaitIdle();
    var cluster = new Cluster(system);
    running.add(cluster);
    if (options.hasColumn(Column.FIRST)) {
      cluster.workload.measureNew(cluster.rows(Column.FIRST, round));
    } else {
      cluster.workload.fill();
    }
    if (stays) {
      System.err.println("warm-up: " + system.label);
      options.warmUpOf(scene, system).run(cluster.workload, system, table);
    } else {
      running.removeLast().close();
    }
  }
}
