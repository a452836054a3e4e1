package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.load.PacedCalls;
import io.quorate.bench.network.DistantLinks;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.StoreClient;
import io.quorate.bench.systems.Throttle;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/// Measures what a client of a healthy node sees while the leader is sick, but not dead. The client
/// sends a put every 20 ms, and waits two seconds for each.
public final class SickLeader {
  /// What happens to the leader.
  public enum Fault {
    NONE("healthy leader"),
    SILENT("silent host"),
    SLOW_CPU("a tenth of its CPU time"),
    SLOW_LINKS("links of 300 ms"),
    LOSSY_LINKS("links that lose 20 %"),
    CUT_LINK("no link to the client's node");

    /// The prefix of the names of this fault's rows.
    public final String title;

    Fault(String title) {
      this.title = title;
    }
  }

  private static final int PUTS_PER_SECOND = 50;
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /// The time that a system gets to react after the fault begins.
  private static final Duration ONSET = Duration.ofSeconds(8);

  private static final String KEY = "/sick";
  private static final byte[] VALUE = new byte[256];

  private record Put(long sentAt, long endedAt, boolean isDone) {
    double millis() {
      return (isDone ? endedAt - sentAt : LIMIT.toNanos()) / 1e6;
    }
  }

  private final DistantLinks links;
  private final Product system;
  private final Table table;
  private final Duration warmUp;
  private final Duration later;

  /// Prepares the scene for one system.
  ///
  /// @param later how long to measure after the [#ONSET] has passed
  public SickLeader(
      DistantLinks links, Product system, Table table, Duration warmUp, Duration later) {
    this.links = links;
    this.system = system;
    this.table = table;
    this.warmUp = warmUp;
    this.later = later;
  }

  /// Measures the puts while the leader has the given fault. Each call needs a new cluster, because
  /// Quorate remembers which nodes were slow.
  ///
  /// @param leader the leader's index in `addresses` and `pids`, which are in the order of the
  ///   hosts
  public void measure(Fault fault, List<String> addresses, long[] pids, int leader)
      throws Exception {
    int healthy = (leader + 1) % addresses.size();
    var puts = new ConcurrentLinkedQueue<Put>();
    try (var client = StoreClient.connect(system, addresses.get(healthy))) {
      client.create(KEY, VALUE).get();
      new Generator(4).run(Generator.during(warmUp), _ -> () -> client.write(KEY, VALUE));
      try (var paced = new PacedCalls(PUTS_PER_SECOND, _ -> () -> put(client, puts))) {
        Thread.sleep(LIMIT);
        long start = System.nanoTime();
        try (var _ = strike(fault, leader + 1, healthy + 1, pids[leader])) {
          Thread.sleep(ONSET.plus(later));
          paced.lap();
        }
        report(fault, List.copyOf(puts), start);
      }
    }
  }

  private static CompletableFuture<?> put(StoreClient client, Collection<Put> puts) {
    long sentAt = System.nanoTime();
    return client
        .write(KEY, VALUE)
        .orTimeout(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((_, failure) -> puts.add(new Put(sentAt, System.nanoTime(), failure == null)));
  }

  /// Inflicts a fault on the leader, and returns an object that ends the fault when it is closed.
  private AutoCloseable strike(Fault fault, int sickHost, int clientHost, long pid)
      throws IOException {
    if (fault == Fault.SLOW_CPU) {
      return new Throttle(pid);
    }
    for (int other = 1; other <= Contender.NODES; other++) {
      switch (fault) {
        case SILENT -> links.lose(sickHost, other, 1);
        case SLOW_LINKS -> links.set(sickHost, other, Duration.ofMillis(300), 0);
        case LOSSY_LINKS -> links.lose(sickHost, other, 0.2);
        case CUT_LINK -> links.lose(sickHost, other, other == clientHost ? 1 : 0);
        case NONE, SLOW_CPU -> {}
      }
    }
    return () -> links.setAll(Duration.ZERO, 0);
  }

  private void report(Fault fault, List<Put> puts, long start) {
    long settled = start + ONSET.toNanos();
    var successes = new TreeSet<>(List.of(start, settled));
    puts.stream().filter(Put::isDone).forEach(put -> successes.add(put.endedAt));
    long gap = 0;
    long last = start;
    for (long time : successes.subSet(start, true, settled, true)) {
      gap = Math.max(gap, time - last);
      last = time;
    }
    var after =
        puts.stream()
            .filter(put -> put.sentAt >= settled && put.sentAt < settled + later.toNanos())
            .toList();
    table.report(fault.title + ": longest time without a put, ms", system, gap / 1e6);
    table.report(
        fault.title + ": median put after 8 s, ms",
        system,
        Table.median(after.stream().map(Put::millis).toList()));
    table.report(
        fault.title + ": failed puts after 8 s, %",
        system,
        100.0 * after.stream().filter(put -> !put.isDone).count() / after.size());
  }
}
