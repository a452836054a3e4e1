package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.client.QuorateClient;
import java.time.Duration;

/// Many threads increment one counter. Puts of one key are the yardstick.
public final class HotCounter {
  private static final int THREADS = 64;

  private HotCounter() {}

  public static void measure(QuorateClient client, Table table, Product system, Duration time) {
    var counter = client.counter("hot");
    double increments = 0;
    double puts = 0;
    for (int round = 0; round < 2; round++) { // the first round warms up
      increments = Generator.inThreads(THREADS, time, _ -> counter.incrementAndGet()).perSecond();
      puts = Generator.inThreads(THREADS, time, _ -> client.put("plain", "1")).perSecond();
    }
    table.report("one counter, 64 clients: increments per second", system, increments);
    table.report("one counter, 64 clients: increments, % of puts", system, 100 * increments / puts);
  }
}
