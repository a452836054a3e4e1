package io.quorate.bench;

import io.quorate.client.QuorateClient;
import io.quorate.client.SoftwareTransaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/// Transactions of the Java client over one, two and three groups, each with a different protocol.
/// Each transaction reads a key in every group, and writes it.
final class TransactionLoad {
  private static final List<String> GROUPS = List.of("paxos", "raft", "zab");
  private static final int THREADS = 16;

  /// Conflicts are rare with many keys, and frequent with few.
  private static final int MANY_KEYS = 10_000;

  private static final int FEW_KEYS = 8;

  private final Contender contender;
  private final Table table;
  private final int warmUpSeconds;
  private final int seconds;

  TransactionLoad(Contender contender, Table table, int warmUpSeconds, int seconds) {
    this.contender = contender;
    this.table = table;
    this.warmUpSeconds = warmUpSeconds;
    this.seconds = seconds;
  }

  void measure() throws Exception {
    contender.awaitLeader();
    try (var client = QuorateClient.connect(contender.addresses())) {
      for (var group : GROUPS) {
        client.groups().create(group, group);
      }
      for (int groups = 1; groups <= GROUPS.size(); groups++) {
        run(client, groups, MANY_KEYS, THREADS, warmUpSeconds);
      }
      for (int threads : List.of(1, THREADS)) {
        for (int groups = 1; groups <= GROUPS.size(); groups++) {
          add(client, groups, MANY_KEYS, threads);
        }
      }
      for (int groups = 1; groups <= GROUPS.size(); groups++) {
        add(client, groups, FEW_KEYS, THREADS);
      }
    }
  }

  private void add(QuorateClient client, int groups, int keys, int threads) throws Exception {
    var name =
        String.format(
            Locale.ROOT,
            "transactions over %d group%s, %,d keys, %d client%s",
            groups,
            groups == 1 ? "" : "s",
            keys,
            threads,
            threads == 1 ? "" : "s");
    var took = run(client, groups, keys, threads, seconds);
    System.err.printf(Locale.ROOT, "  %-60s %,10.0f/s%n", name, took.length / (double) seconds);
    table.add(name + ": per second", contender.system, took.length / (double) seconds);
    table.add(name + ": p50 ms", contender.system, took[took.length / 2] / 1e6);
    table.add(name + ": p99 ms", contender.system, took[(int) (took.length * 0.99)] / 1e6);
  }

  /// @return the duration of each transaction, sorted
  private static long[] run(QuorateClient client, int groups, int keys, int threads, int seconds)
      throws Exception {
    long end = System.nanoTime() + seconds * 1_000_000_000L;
    var all = new ArrayList<long[]>();
    try (var pool = Executors.newFixedThreadPool(threads)) {
      var running = new ArrayList<Future<long[]>>();
      for (int i = 0; i < threads; i++) {
        running.add(pool.submit(() -> run(client, groups, keys, end)));
      }
      for (var each : running) {
        all.add(each.get());
      }
    }
    return all.stream().flatMapToLong(Arrays::stream).sorted().toArray();
  }

  private static long[] run(QuorateClient client, int groups, int keys, long end) {
    var took = new long[1 << 16];
    int count = 0;
    for (long now = System.nanoTime(); now < end && count < took.length; count++) {
      var chosen = ThreadLocalRandom.current().ints(groups, 0, keys).toArray();
      client.atomically(transaction -> increment(transaction, chosen));
      long after = System.nanoTime();
      took[count] = after - now;
      now = after;
    }
    return Arrays.copyOf(took, count);
  }

  /// @param keys the number of the key in each group
  private static boolean increment(SoftwareTransaction transaction, int... keys) {
    for (int i = 0; i < keys.length; i++) {
      var in = transaction.in(GROUPS.get(i));
      var key = "key/" + keys[i];
      int count = in.get(key).map(found -> Integer.valueOf(found.value().toString())).orElse(0);
      in.put(key, String.valueOf(count + 1));
    }
    return true;
  }
}
