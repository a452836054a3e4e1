package io.quorate.system.faults;

import io.quorate.system.Cluster;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Records [transactions][RecordedTransactions] on the private network, over distant links, while
/// nodes are killed and links fail. It exits with 0 once it has saved their history.
final class DistantTransactionsRun {
  private static final int COMMITS_PER_FAULT = 10;

  /// A link fails for longer than a driver waits for a vote, so that withdrawals and polls occur.
  private static final Duration PARTITION = Duration.ofSeconds(4);

  private interface Fault {
    void inject(int node) throws Exception;
  }

  private DistantTransactionsRun() {}

  /// @param arguments the seed, the number of rounds, and the file for the history
  public static void main(String[] arguments) throws Exception {
    var random = new Random(Long.parseLong(arguments[0]));
    try (var cluster =
        Cluster.of(3, "judge-transactions-distant", Suite.DEFAULT_TIMEOUT).onPrivateNetwork()) {
      PrivateNetwork.spreadOverRegions();
      RecordedTransactions.createGroups(cluster.startAll(), List.of(0, 0, 0), random);
      try (var transactions = new RecordedTransactions(cluster, random)) {
        transactions.awaitCommits(COMMITS_PER_FAULT);
        for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
          for (var fault : faults(cluster, random)) {
            fault.inject(1 + random.nextInt(3));
            transactions.awaitCommits(COMMITS_PER_FAULT);
          }
        }
        transactions.finish(Path.of(arguments[2]));
      }
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1); // clients may still be running
    }
    System.exit(0);
  }

  private static List<Fault> faults(Cluster cluster, Random random) {
    var faults =
        new ArrayList<Fault>(
            List.of(
                node -> restart(cluster, List.of(node)),
                _ -> restart(cluster, List.of(1, 2, 3)),
                node -> partition(() -> PrivateNetwork.isolate(node)),
                node -> partition(() -> PrivateNetwork.deafen(node)),
                node -> partition(() -> PrivateNetwork.separate(node, 1 + node % 3))));
    Collections.shuffle(faults, random);
    return faults;
  }

  static void restart(Cluster cluster, List<Integer> nodes) throws Exception {
    nodes.forEach(cluster::kill);
    for (int node : nodes) {
      cluster.start(node);
    }
    nodes.forEach(cluster::awaitReady);
  }

  private static void partition(Runnable breakLinks) throws InterruptedException {
    breakLinks.run();
    Thread.sleep(PARTITION);
    PrivateNetwork.heal();
  }
}
