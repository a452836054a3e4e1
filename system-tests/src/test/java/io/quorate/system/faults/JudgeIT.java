package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Node;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The model of etcd's robustness tests checks four real nodes under faults: see [JudgeRun].
///
/// `-Djudge.rounds=N` repeats each kind of fault N times, and `-Djudge.seed=N` chooses their order
/// and their nodes.
@Tag(Suite.JUDGE)
class JudgeIT {
  private static final int ROUNDS = Integer.getInteger("judge.rounds", 1);

  private final long seed = Long.getLong("judge.seed", 1);

  @ParameterizedTest
  @CsvSource({
    "DEFAULT, kubernetes, paxos",
    "PLACED, etcd, zab",
    "DEFAULT, etcd, raft",
    "LOCAL_READS, etcd, raft"
  })
  void etcdsModelAcceptsAllAnswers(JudgeRun.Layout subject, String traffic, String protocol)
      throws Exception {
    run(subject, traffic, protocol);
  }

  @ParameterizedTest
  @CsvSource({
    "PLACED, kubernetes, raft",
    "HOME, etcd, paxos",
    "HOME, kubernetes, zab",
    "DISTANT, etcd, raft",
    "DISTANT, etcd, paxos",
    "DISTANT, etcd, zab",
    "LOCAL_READS, etcd, paxos",
    "LOCAL_READS, etcd, zab"
  })
  @Tag(Suite.LONG)
  void etcdsModelAcceptsTheOtherLayouts(JudgeRun.Layout subject, String traffic, String protocol)
      throws Exception {
    run(subject, traffic, protocol);
  }

  @Test
  @Tag(Suite.LONG)
  void replicaThatDoesNotWaitIsWrong() throws Exception {
    run(JudgeRun.Layout.ONE_DOES_NOT_WAIT, "etcd", "raft");
  }

  private void run(JudgeRun.Layout subject, String traffic, String protocol) throws Exception {
    var ran =
        PrivateNetwork.run(
            Duration.ofMinutes(5 + 5L * ROUNDS),
            JudgeRun.class,
            EtcdTools.judge().toString(),
            subject.name(),
            traffic,
            protocol,
            String.valueOf(seed),
            String.valueOf(ROUNDS));
    System.out.println(ran.out());
    assertThat(ran.exit()).as(ran.err()).isZero();
  }

  private static void awaitWrites(Cluster cluster) {
    try (var node = Node.at(cluster.endpoint(1))) {
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> node.status().getHeader().getRevision() > 150);
    }
  }

  /// A negative control: with two separate clusters, each of the judge's three checks must fail and
  /// leave its evidence.
  @Test
  void twoSeparateClustersAreWrong() throws Exception {
    try (var one = Cluster.of(1, "judge-control").startAll();
        var other = Cluster.of(1, "judge-control-other").startAll()) {
      var directory = one.data(1).getParent();
      var endpoints = one.endpoints() + "," + other.endpoints();
      try (var judge = new Judge(EtcdTools.judge(), directory, endpoints, List.of("-control"))) {
        awaitWrites(one);
        awaitWrites(other);
        var verdict = judge.verdict();

        assertThat(verdict.exit()).as("%s", verdict).isEqualTo(Judge.WRONG);
        assertThat(verdict.out()).contains("calls Failure", "watches Failure", "old reads Failure");
      }
      assertThat(directory.resolve("history.html")).isNotEmptyFile();
      assertThat(directory.resolve("history"))
          .isDirectoryRecursivelyContaining("glob:**/operations.json")
          .isDirectoryRecursivelyContaining("glob:**/watch.json");
    }
  }
}
