package io.quorate.bench;

import io.quorate.client.QuorateClient;
import java.util.ArrayList;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Measures puts of the Java client without and with `writingOnce()`. The latter numbers each write
/// of a session. The two take turns every quarter of a second, because the speed of the machine
/// varies more than they differ.
final class SessionCost {
  private static final int THREADS = 64;
  private static final int RUNS = 5;
  private static final int TURNS_PER_SECOND = 4;
  private static final String PUTS = "puts of the Java client, %s threads".formatted(THREADS);

  private final Contender contender;
  private final Table table;
  private final int warmUpSeconds;
  private final int seconds;

  SessionCost(Contender contender, Table table, int warmUpSeconds, int seconds) {
    this.contender = contender;
    this.table = table;
    this.warmUpSeconds = warmUpSeconds;
    this.seconds = seconds;
  }

  void measure() throws Exception {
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

  private static double putsPerSecond(QuorateClient client, double seconds) throws Exception {
    long start = System.nanoTime();
    long end = start + (long) (seconds * 1e9);
    long count = 0;
    try (var threads = Executors.newFixedThreadPool(THREADS)) {
      var running = new ArrayList<Future<Long>>();
      for (int i = 0; i < THREADS; i++) {
        var key = "session-cost/" + i;
        running.add(threads.submit(() -> puts(client, key, end)));
      }
      for (var each : running) {
        count += each.get();
      }
    }
    return count * 1e9 / (System.nanoTime() - start);
  }

  private static long puts(QuorateClient client, String key, long end) {
    var value = "v".repeat(256);
    long count = 0;
    while (System.nanoTime() < end) {
      client.put(key, value);
      count++;
    }
    return count;
  }
}
