package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.system.EtcdTools;
import io.quorate.system.Follow;
import io.quorate.system.Suite;
import io.quorate.system.move.Move;
import java.util.List;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The model of etcd's robustness tests checks one history that begins in etcd and ends in Quorate.
@Tag(Suite.JUDGE)
@Tag(Suite.LONG)
class MoveJudgeIT {

  private static void awaitWrites(Move move, int count) {
    try (var client = move.connect()) {
      LongSupplier revision = () -> client.get(Query.of(KeyRange.single("x"))).revision();
      long goal = revision.getAsLong() + count;
      Awaitility.await().atMost(PATIENCE.multipliedBy(2)).until(() -> revision.getAsLong() >= goal);
    }
  }

  /// The traffic compacts every few seconds. If that has overtaken the copy during a kill, a
  /// cut-over is refused until a new snapshot has filled the gap.
  private static void awaitCompleteCopy(Move move, Follow follow) {
    Awaitility.await()
        .atMost(PATIENCE.multipliedBy(4))
        .untilAsserted(() ->
            assertThat(move.cluster.awaitSuccess("status", "-o=json"))
                .as("follow has printed %s", follow.lines())
                .contains("\"phase\":\"following\""));
  }

  @ParameterizedTest
  @CsvSource({"3.5, etcd", "3.7, kubernetes"})
  @Timeout(900)
  void historySpansACutOverWithKills(String version, String traffic) throws Exception {
    try (var move = new Move("move-judge-" + version, version, 3, "default").start();
        var judge =
            new Judge(
                EtcdTools.judge(),
                move.directory,
                move.oldEndpoints(),
                List.of("-traffic=" + traffic))) {
      awaitWrites(move, 50);
      move.follow().close();
      try (var follow = move.follow()) {
        move.killEtcd(1);
        move.cluster.kill(1);
        awaitWrites(move, 50);
        move.startEtcd(1);
        move.startNode(1);
        move.cluster.awaitReady(1);
        awaitCompleteCopy(move, follow);
        try (var killed = new Follow(move.line("cut-over", "--stop=sleep 5"))) {
          killed.await("Pausing");
        }
        move.run("undo").success();
        awaitWrites(move, 50);
        awaitCompleteCopy(move, follow);

        var stopped =
            move.run("cut-over", "--stop=%s; kill -9 $PPID".formatted(move.killCommand()));
        assertThat(stopped.err()).contains("Stopping etcd");
        int leader = move.cluster.awaitLeader();
        move.cluster.kill(leader);
        move.cutOver().success();
        move.startNode(leader);
        move.cluster.awaitLog(leader, "in place of etcd");
      }
      awaitWrites(move, 200);

      var verdict = judge.verdict();
      assertThat(verdict.exit()).as("%s", verdict).isEqualTo(Judge.RIGHT);
    }
  }

  /// A negative control, in which the check must fail: an operator overrides the check of etcd's
  /// address, and disarms its alarm.
  @Test
  @Timeout(900)
  void etcdThatIsLeftServingIsWrong() throws Exception {
    try (var move = new Move("move-judge-control", "3.7", 1, "default").start();
        var _ = move.follow()) {
      var ignore = "--ignore-url=http://" + move.oldEndpoints();
      move.run("cut-over", "--stop=true", ignore, "--accept=unchecked").success();
      move.etcdctl("alarm", "disarm").success();

      try (var judge =
          new Judge(
              EtcdTools.judge(),
              move.directory,
              move.oldEndpoints() + "," + move.cluster.endpoints(),
              List.of("-control"))) {
        awaitWrites(move, 150);

        var verdict = judge.verdict();
        assertThat(verdict.exit()).as("%s", verdict).isEqualTo(Judge.WRONG);
      }
    }
  }
}
