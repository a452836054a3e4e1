package io.quorate.bench.scenes;

import io.quorate.api.KVGrpc;
import io.quorate.bench.load.Call;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.PacedCalls;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.StoreClient;
import java.time.Duration;

/// Measures what a client sees while each node of a warm cluster is stopped and started in turn.
/// All systems get etcd's Java client, which knows all nodes.
public final class RollingRestart {
  private static final String NAME = "rolling restart, 200 calls per second: ";
  private static final int PER_SECOND = 200;
  private static final int KEYS = 1_000;
  private static final int WARM_UP_IN_FLIGHT = 64;
  private static final byte[] VALUE = new byte[1_000];

  /// The time from the stop of one node to the stop of the next node. It is the same for all
  /// systems, so that their percentiles cover equally many calls.
  private static final Duration STEP = Duration.ofSeconds(10);

  private final Contender contender;
  private final Table table;

  public RollingRestart(Contender contender, Table table) {
    this.contender = contender;
    this.table = table;
  }

  public void measure(Duration warmUp) throws Exception {
    contender.awaitSync();
    try (var client = StoreClient.ofEtcd(contender.addresses())) {
      var generator = new Generator(WARM_UP_IN_FLIGHT);
      generator.run(sent -> sent < KEYS, number -> () -> client.write(key(number), VALUE));
      generator.run(Generator.during(warmUp), number -> request(client, number));
      try (var calls = new PacedCalls(PER_SECOND, number -> request(client, number))) {
        Thread.sleep(STEP.dividedBy(2));
        calls.lap();
        Thread.sleep(STEP.dividedBy(2));
        report("p99 ms before", calls.lap().p99Millis());
        double seconds = 0;
        for (int node = 0; node < Contender.NODES; node++) {
          seconds += restart(node);
        }
        var lap = calls.lap();
        report("failed calls", lap.failures());
        report("p50 ms", lap.p50Millis());
        report("p99 ms", lap.p99Millis());
        report("slowest call, ms", lap.slowestMillis());
        report("seconds until a node serves again", seconds / Contender.NODES);
      }
    }
  }

  /// Returns the request with the given number. Puts and linearizable gets alternate.
  private static Generator.Request request(StoreClient client, int number) {
    var key = key(number / 2 % KEYS);
    return () -> number % 2 == 0 ? client.write(key, VALUE) : client.readUpToDate(key);
  }

  private static String key(int number) {
    return "/data/" + number;
  }

  /// Stops a node with SIGTERM and starts it again. Returns the seconds from the signal until the
  /// node has answered a get.
  private double restart(int node) throws Exception {
    long start = System.nanoTime();
    var process = contender.host(node).process().process();
    process.destroy();
    process.waitFor();
    contender.start(node);
    Restart.awaitGet(
        contender,
        node,
        contender.channel(node),
        new Call<>(KVGrpc.getRangeMethod(), Dataset.range(0, 1).build()));
    var took = Duration.ofNanos(System.nanoTime() - start);
    Thread.sleep(STEP.minus(took));
    return took.toNanos() / 1e9;
  }

  private void report(String row, double value) {
    table.report(NAME + row, contender.system, value);
  }
}
