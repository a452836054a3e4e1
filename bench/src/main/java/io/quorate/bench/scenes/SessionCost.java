package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Measures what the sessions of the Java client cost: it compares its puts with those of
/// `writingPlainly()`. The two kinds of puts alternate every quarter of a second, because the speed
/// of the machine varies more than their rates differ.
public final class SessionCost {
  /// The numbers of calls in flight that are measured. With the larger number, the client needs
  /// more than one session.
  private static final List<Integer> THREADS = List.of(64, 256);

  private static final String VALUE = "v".repeat(256);
  private static final int RUNS = 5;
  private static final int TURNS_PER_SECOND = 4;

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
      for (int threads : THREADS) {
        measure(client, threads);
      }
    }
  }

  private void measure(QuorateClient once, int threads) {
    var client = once.writingPlainly();
    var puts = "puts of the Java client, %s threads".formatted(threads);
    putsPerSecond(client, threads, warmUpSeconds);
    putsPerSecond(once, threads, warmUpSeconds);

    for (int run = 0; run < RUNS; run++) {
      int turns = seconds * TURNS_PER_SECOND;
      double plain = 0;
      double numbered = 0;
      for (int turn = 0; turn < turns; turn++) {
        boolean isPlainFirst = turn % 2 == 0;
        double first = putsPerSecond(isPlainFirst ? client : once, threads, 1.0 / TURNS_PER_SECOND);
        double second =
            putsPerSecond(isPlainFirst ? once : client, threads, 1.0 / TURNS_PER_SECOND);
        plain += (isPlainFirst ? first : second) / turns;
        numbered += (isPlainFirst ? second : first) / turns;
      }
      System.err.printf(
          Locale.ROOT,
          "  %s threads: %,.0f plain puts/s, %,.0f in sessions%n",
          threads,
          plain,
          numbered);
      table.add(puts + ", plain: per second", contender.system, plain);
      table.add(puts + ": per second", contender.system, numbered);
      table.add(puts + ": rate relative to plain", contender.system, numbered / plain);
    }
  }

  private static double putsPerSecond(QuorateClient client, int threads, double seconds) {
    var time = Duration.ofMillis(Math.round(seconds * 1_000));
    return Generator.inThreads(threads, time, thread -> client.put("session-cost/" + thread, VALUE))
        .perSecond();
  }
}
