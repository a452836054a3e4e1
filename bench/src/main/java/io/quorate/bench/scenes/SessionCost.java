package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Locale;

/// Measures puts of the Java client without and with `writingOnce()`. The latter numbers each write
/// of a session. The two take turns every quarter of a second, because the speed of the machine
/// varies more than they differ.
public final class SessionCost {
  private static final int THREADS = 64;
  private static final String VALUE = "v".repeat(256);
  private static final int RUNS = 5;
  private static final int TURNS_PER_SECOND = 4;
  private static final String PUTS = "puts of the Java client, %s threads".formatted(THREADS);

  private final Contender contender;
  private final Table table;
  private final int warmUpSeconds;
  private final int seconds;

  public SessionCost(Contender contender, Table table, int warmUpSeconds, int seconds) {
    this.contender = contender;
    this.table = table;
    this.warmUpSeconds = warmUpSeconds;
    this.seconds = seconds;
  }

  public void measure() throws Exception {
    int leader = contender.awaitLeader();
    try (var client = QuorateClient.connect(contender.addresses().get(leader))) {
      var once = client.writingOnce();
      putsPerSecond(client, warmUpSeconds);
      putsPerSecond(once, warmUpSeconds);
      for (int run = 0; run < RUNS; run++) {
        int turns = seconds * TURNS_PER_SECOND;
        double plain = 0;
        double numbered = 0;
        for (int turn = 0; turn < turns; turn++) {
          boolean isPlainFirst = turn % 2 == 0;
          double first = putsPerSecond(isPlainFirst ? client : once, 1.0 / TURNS_PER_SECOND);
          double second = putsPerSecond(isPlainFirst ? once : client, 1.0 / TURNS_PER_SECOND);
          plain += (isPlainFirst ? first : second) / turns;
          numbered += (isPlainFirst ? second : first) / turns;
        }
        System.err.printf(
            Locale.ROOT, "  %,.0f puts/s, %,.0f with writingOnce()%n", plain, numbered);
        table.add(PUTS + ": per second", contender.system, plain);
        table.add(PUTS + ", writingOnce(): per second", contender.system, numbered);
        table.add(
            PUTS + ", writingOnce(): rate relative to plain", contender.system, numbered / plain);
      }
    }
  }

  private static double putsPerSecond(QuorateClient client, double seconds) {
    var time = Duration.ofMillis(Math.round(seconds * 1_000));
    return Generator.inThreads(THREADS, time, thread -> client.put("session-cost/" + thread, VALUE))
        .perSecond();
  }
}
