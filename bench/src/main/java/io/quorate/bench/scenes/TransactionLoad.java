package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.load.Result;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.client.QuorateClient;
import io.quorate.client.SoftwareTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/// Transactions of the Java client over one, two and three groups, each with a different protocol.
/// Each transaction reads a key in every group, and writes it.
public final class TransactionLoad {
  private static final List<String> GROUPS = List.of("paxos", "raft", "zab");
  private static final int THREADS = 16;

  /// The number of keys for the rows in which conflicts are rare.
  private static final int MANY_KEYS = 10_000;

  /// The number of keys for the rows in which conflicts are frequent.
  private static final int FEW_KEYS = 8;

  private final Contender contender;
  private final Table table;
  private final int warmUpSeconds;
  private final int seconds;

  public TransactionLoad(Contender contender, Table table, int warmUpSeconds, int seconds) {
    this.contender = contender;
    this.table = table;
    this.warmUpSeconds = warmUpSeconds;
    this.seconds = seconds;
  }

  public void measure() throws Exception {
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
    var result = run(client, groups, keys, threads, seconds);
    table.report(name + ": per second", contender.system, result.perSecond());
    table.add(name + ": p50 ms", contender.system, result.p50() / 1e3);
    table.add(name + ": p99 ms", contender.system, result.p99() / 1e3);
  }

  private static Result run(QuorateClient client, int groups, int keys, int threads, int seconds) {
    return Generator.inThreads(
        threads,
        Duration.ofSeconds(seconds),
        _ -> {
          var chosen = ThreadLocalRandom.current().ints(groups, 0, keys).toArray();
          client.atomically(transaction -> increment(transaction, chosen));
        });
  }

  /// Increments one key in each of the first `keys.length` groups of [#GROUPS], within a
  /// transaction.
  ///
  /// @param keys the number of the key to increment in each group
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
