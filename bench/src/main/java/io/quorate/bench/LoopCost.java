package io.quorate.bench;

import static io.quorate.bench.Generator.during;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;

/// The CPU time that gets and puts take on the node loops. That thread limits a node on a machine
/// with many cores.
final class LoopCost {
  private static final int KEYS = 1_000;
  private static final int VALUE_BYTES = 256;
  private static final int IN_FLIGHT = 64;

  /// Starts the name of a node loop's thread, because the nodes are named n1, n2 and so on.
  private static final String NODE_LOOP = "quorate-n";

  private final Contender contender;
  private final Table table;
  private final String variant;
  private final Dataset data = new Dataset(KEYS, VALUE_BYTES);

  /// @param variant names the settings of the cluster
  LoopCost(Contender contender, Table table, String variant) {
    this.contender = contender;
    this.table = table;
    this.variant = variant;
  }

  void measure(Duration warmUp, Duration time) throws Exception {
    contender.awaitLeader();
    try (var client = new RoundRobin(contender.addresses())) {
      var generator = new Generator(client, IN_FLIGHT);
      generator.run(sent -> sent < KEYS, _ -> data.put());
      var slice = warmUp.dividedBy(2L * Workload.WARM_UP_LAPS);
      for (int lap = 0; lap < Workload.WARM_UP_LAPS; lap++) {
        generator.run(during(slice), _ -> data.put());
        generator.run(during(slice), _ -> data.get());
      }
      row("puts", generator, time, data::put);
      row("gets", generator, time, data::get);
    }
  }

  private void row(
      String kind, Generator generator, Duration time, Supplier<Generator.Call<?, ?>> calls)
      throws IOException, InterruptedException {
    long before = Usage.threadMicros(NODE_LOOP, contender.pids());
    var result = generator.run(during(time), _ -> calls.get());
    double used = (double) (Usage.threadMicros(NODE_LOOP, contender.pids()) - before);
    var name = "%s, %s: ".formatted(kind, variant);
    table.report(name + "per second", contender.system, result.perSecond());
    table.report(name + "\u00b5s each on the node loops", contender.system, used / result.count());
  }
}
