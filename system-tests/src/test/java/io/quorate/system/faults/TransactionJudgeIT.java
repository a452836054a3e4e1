package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Porcupine checks that [transactions across groups][RecordedTransactions] are strictly
/// serializable while nodes are killed. Each of the three groups has another protocol.
///
/// It takes the same options as [JudgeIT].
@Tag(Suite.JUDGE)
class TransactionJudgeIT {
  private static final int ROUNDS = Integer.getInteger("judge.rounds", 1);
  private static final List<Integer> NO_DELAYS = List.of(0, 0, 0);

  /// The delay of local reads for each group, in milliseconds. While a transaction waits for the
  /// last group, others can overtake it.
  private static final List<Integer> UNEQUAL_DELAYS = List.of(10, 20, 120);

  private final Random random = new Random(Long.getLong("judge.seed", 1));

  @Test
  void transactionsAreStrictlySerializable() throws Exception {
    try (var cluster = Cluster.of(3, "judge-transactions", Suite.DEFAULT_TIMEOUT)) {
      var verdict = judge(cluster, NO_DELAYS, 100);

      assertThat(verdict.exit()).as("%s", verdict).isEqualTo(Judge.RIGHT);
    }
  }

  @Test
  @Tag(Suite.LONG)
  void transactionsAreStrictlySerializableWithLocalReads() throws Exception {
    try (var cluster = Cluster.of(3, "judge-transactions-local", Suite.DEFAULT_TIMEOUT)) {
      var verdict = judge(cluster, UNEQUAL_DELAYS, 30);

      assertThat(verdict.exit()).as("%s", verdict).isEqualTo(Judge.RIGHT);
    }
  }

  @Test
  void transactionsAreStrictlySerializableOverDistantLinksThatFail(@TempDir Path directory)
      throws Exception {
    var program = EtcdTools.judge();
    var history = directory.resolve("transactions.json");
    var ran =
        PrivateNetwork.run(
            Duration.ofMinutes(1 + 5L * ROUNDS),
            DistantTransactionsRun.class,
            String.valueOf(random.nextLong()),
            String.valueOf(ROUNDS),
            history.toString());
    assertThat(ran.exit()).as(ran.err()).isZero();

    var verdict = Judge.ofTransactions(program, history);
    System.out.println(verdict.out());
    assertThat(verdict.exit()).as("%s", verdict).isEqualTo(Judge.RIGHT);
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_SHARED_LOCKS", "NO_CONFIRMATION"})
  void brokenBuildIsWrong(BrokenBuild build) throws Exception {
    try (var cluster = Cluster.of(3, "judge-transactions-" + build, Suite.DEFAULT_TIMEOUT)) {
      build.install(cluster, 1, 2, 3);
      var verdict = judge(cluster, UNEQUAL_DELAYS, 30);

      assertThat(verdict.exit()).as("%s", verdict).isEqualTo(Judge.WRONG);
      assertThat(cluster.data(1).resolveSibling("history.html")).isNotEmptyFile();
    }
  }

  /// @param commits how many transactions have to write between two kills
  private Cluster.Ran judge(Cluster cluster, List<Integer> delays, int commits) throws Exception {
    var program = EtcdTools.judge();
    var localReads = new LocalReadCounts(cluster);
    RecordedTransactions.createGroups(cluster.startAll(), delays, random);
    var history = cluster.data(1).resolveSibling("transactions.json");
    try (var transactions = new RecordedTransactions(cluster, random)) {
      transactions.awaitCommits(commits);
      for (var nodes : kills()) {
        DistantTransactionsRun.restart(cluster, nodes);
        if (!delays.equals(NO_DELAYS)) {
          // The next writes then meet replicas that answer alone.
          transactions.withoutWrites(() -> localReads.awaitAtEachNode(10));
        }
        transactions.awaitCommits(commits);
      }
      transactions.finish(history);
    }
    var verdict = Judge.ofTransactions(program, history);
    System.out.println(verdict.out());
    return verdict;
  }

  /// Each round kills each node alone, and all at once.
  private List<List<Integer>> kills() {
    var kills = new ArrayList<List<Integer>>();
    for (int round = 0; round < ROUNDS; round++) {
      kills.addAll(List.of(List.of(1), List.of(2), List.of(3), List.of(1, 2, 3)));
    }
    Collections.shuffle(kills, random);
    return kills;
  }
}
