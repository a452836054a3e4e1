package io.quorate.bench.scenes;

import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.RoundRobin;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Usage;
import java.time.Duration;

/// The load that most clusters have: a few puts per second, from the start of the cluster on.
public final class LightLoad {
  private static final int PER_SECOND = 50;
  private static final int KEYS = 1_000;
  private static final int VALUE_BYTES = 3_000;
  private static final String NAME = PER_SECOND + " puts per second: ";

  private LightLoad() {}

  /// Measures a cluster under the light load. The puts go to all nodes in turn, and keep their pace
  /// without waiting for answers.
  public static void measure(Contender contender, Table table, Duration time) throws Exception {
    contender.awaitLeader();
    var data = new Dataset(KEYS, VALUE_BYTES);
    var pace = new Generator(PER_SECOND, Duration.ofSeconds(1).dividedBy(PER_SECOND));
    try (var client = new RoundRobin(contender.addresses())) {
      var before = Usage.of(contender.pids());
      var result = pace.call(client, Generator.during(time), _ -> data.put());
      var after = Usage.of(contender.pids());
      double cpuMillis = (after.cpuMicros() - before.cpuMicros()) / 1e3;
      table.report(NAME + "p50 ms", contender.system, result.p50() / 1e3);
      table.report(NAME + "p99 ms", contender.system, result.p99() / 1e3);
      table.report(NAME + "CPU ms for each put", contender.system, cpuMillis / result.count());
      table.report(NAME + "MB of three nodes", contender.system, after.residentBytes() / 1e6);
    }
  }
}
