package io.quorate.system.move;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.Node;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A group follows a real etcd.
class FollowIT {
  private static final String VALUE = "v".repeat(100_000);

  private static long fill(QuorateClient etcd, String prefix, int keys, String value) {
    int together = value.length() > 100 ? 1 : 100;
    long revision = 0;
    for (int first = 0; first < keys; first += together) {
      var puts =
          IntStream.range(first, first + together)
              .mapToObj(number -> Put.of(prefix + number, value))
              .toArray(Put[]::new);
      revision = etcd.txn().then(puts).commit().revision();
    }
    return revision;
  }

  private static void awaitEqual(Move move, long revision, int keys) {
    Awaitility.await()
        .atMost(PATIENCE.multipliedBy(2))
        .untilAsserted(() ->
            assertThat(move.run("compare").out())
                .matches(
                    "etcd and Quorate are equal at revision %s, with %s keys?"
                        .formatted(revision, keys)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.7"})
  void compactionDuringTheFirstCopyAndALargeDeleteLoseNothing(String version) throws Exception {
    try (var move = new Move("follow-hard-" + version, version, 1, "default").start();
        var etcd = move.connect()) {
      fill(etcd, "large/", 300, VALUE);
      fill(etcd, "small/", 100_000, "v");
      try (var follow = move.startFollowing()) {
        follow.await("Copying etcd");
        Awaitility.await().atMost(PATIENCE).until(() -> revisionOf(move) > 1);
        move.cluster.signal(1, "STOP");
        etcd.delete(Delete.of(KeyRange.prefix("large/")));
        long compacted = etcd.put("after", "1").revision();
        Thread.sleep(1_000); // for the watch, which no client can see
        etcd.maintenance().compact(compacted, true);
        assertThat(follow.lines()).noneMatch(line -> line.contains("follows etcd"));
        move.cluster.signal(1, "CONT");
        follow.await("follows etcd");
        awaitEqual(move, compacted, 100_001);

        etcd.delete(Delete.of(KeyRange.prefix("small/")));
        awaitEqual(move, compacted + 1, 1);
        assertThat(follow.lines()).noneMatch(line -> line.contains("snapshot"));
        move.cutOver().success();
        assertThat(move.etcdctl("get", "after", "--rev=" + (compacted - 1)).err())
            .contains("compacted");
        assertThat(move.etcdctl("get", "small/99999", "--rev=" + compacted).success())
            .contains("small/99999");
      }
    }
  }

  @Test
  void catchUpBeyondTheSizeOfAResponseUsesFragments() throws Exception {
    try (var move = new Move("follow-fragments", "3.7", 1, "default").start();
        var etcd = move.connect()) {
      move.follow().close();
      long revision = fill(etcd, "large/", 70, VALUE.repeat(10));

      try (var _ = move.follow()) {
        etcd.put("afterwards", "1");
        awaitEqual(move, revision + 1, 71);
      }
    }
  }

  /// During etcd's upgrade, a member of version 3.5 would pass on a call that the members of 3.4
  /// cannot apply.
  @Test
  void etcdSurvivesItsUpgradeWhileItIsFollowed() throws Exception {
    try (var move = new Move("follow-upgrade", "3.4", 3, "default").start()) {
      move.upgradeEtcd(1);
      move.awaitEtcd();

      try (var _ = move.follow()) {
        move.etcdctl("put", "a", "1").success();
        awaitEqual(move, 2, 1);
        assertThat(move.run("cut-over", "--dry-run").success()).doesNotContain("warning");
      }

      assertThat(List.of(1, 2, 3)).allMatch(move::runsEtcd);
    }
  }

  private static long revisionOf(Move move) {
    try (var node = Node.at(move.cluster.endpoint(1))) {
      return node.status().getHeader().getRevision();
    }
  }

  /// etcd 3.4 drops the delete in the compacted revision, so only a watch from the revision before
  /// notices the gap.
  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.7"})
  void killedCommandContinuesAfterACompaction(String version) throws Exception {
    try (var move = new Move("follow-killed-" + version, version, 1, "copy").start();
        var etcd = move.connect()) {
      fill(etcd, "a/", 1_000, "v");
      fill(etcd, "large/", 300, VALUE);
      try (var follow = move.startFollowing();
          var quorate = move.cluster.connect()) {
        follow.await("Copying etcd");
        Awaitility.await()
            .atMost(PATIENCE)
            .pollInterval(Duration.ofMillis(10))
            .until(() -> quorate.inGroup("copy").status().replicas().getFirst().revision() > 1);
      }
      etcd.delete(Delete.of(KeyRange.prefix("a/1")));
      etcd.put("a/2", "changed");
      long revision = etcd.put("a/1", "again").revision();
      etcd.maintenance().compact(revision, true);
      move.follow().close();
      awaitEqual(move, revision, 1_190);

      etcd.delete("a/3");
      etcd.maintenance().compact(revision + 1, true);
      assertThat(move.run("compare").err()).contains("etcd has compacted");
      try (var follow = move.follow()) {
        assertThat(follow.lines()).anyMatch(line -> line.contains("a new snapshot fills the gap"));
        awaitEqual(move, revision + 1, 1_189);
      }
    }
  }

  @Test
  void groupIsClosedAndShowsItsSourceWhileOtherGroupsServe() throws Exception {
    try (var move = new Move("follow-status", "3.7", 1, "copy").start();
        var follow = move.follow()) {
      move.etcdctl("put", "a", "1").success();
      awaitEqual(move, 2, 1);

      assertThat(move.cluster.command("get", "a", "--group=copy", "--timeout=2").err())
          .contains("this group follows an etcd");
      assertThat(move.cluster.command("put", "b", "1", "--group=copy", "--timeout=2").err())
          .contains("this group follows an etcd");
      move.cluster.command("put", "b", "1").success();
      assertThat(move.cluster.awaitSuccess("status"))
          .contains(
              "group copy follows etcd at http://%s: 0 revisions behind"
                  .formatted(move.oldEndpoints()));
      assertThat(move.cluster.awaitSuccess("status", "-o=json"))
          .contains("\"following\":[{\"group\":\"copy\",\"phase\":\"following\"");
      assertThat(
              Cluster.run(
                      Cluster.quorate(
                          "move",
                          "follow",
                          "--endpoints=" + move.cluster.endpoints(),
                          "--from=" + move.oldEndpoints()))
                  .err())
          .contains("only a group that was never written");
      try (var other = new Etcd("follow-status-other")) {
        assertThat(
                Cluster.run(
                        Cluster.quorate(
                            "move",
                            "follow",
                            "--endpoints=" + move.cluster.endpoints(),
                            "--group=mixed",
                            "--from=%s,%s".formatted(move.oldEndpoints(), other.endpoint())))
                    .err())
            .contains("members of one cluster");
        assertThat(move.run("compare", "--from=" + other.endpoint()).err())
            .contains("check --from");
      }

      assertThat(move.run("undo").success()).isEqualTo("etcd serves. The group copy is deleted.");
      assertThat(follow.exit()).isOne();
      assertThat(follow.lines().getLast()).startsWith("Quorate does not serve.");
      assertThat(move.cluster.awaitSuccess("group", "list")).doesNotContain("copy");
    }
  }
}
