package io.quorate.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.move.calls.EtcdCalls;
import io.quorate.store.cluster.following.Following.Phase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests `move follow` with the events that an etcd may see over weeks.
class FollowTest {
  private static final Duration LONG = Duration.ofMinutes(3);

  private World world = newWorld();
  private FakeEtcd etcd = world.etcd;

  private static World newWorld() {
    var world = new World();
    world.etcd.commit(() -> world.etcd.changeUser("root"));
    world.etcd.write(world.etcd::grant);
    List.of("a", "b", "a", "c").forEach(key -> world.etcd.write(() -> world.etcd.put(key)));
    return world;
  }

  private void at(int seconds, Runnable action) {
    world.after(Duration.ofSeconds(seconds), action);
  }

  private void writeEachSecond() {
    for (int second = 1; second < 120; second++) {
      var key = "key" + second % 5;
      at(second, () -> etcd.write(() -> etcd.put(key)));
      at(second, () -> etcd.write(etcd::grant));
    }
  }

  private void assertFollowsThroughout() {
    assertThat(world.follow(LONG)).as("%s", world.lines).isEqualTo("killed");
    assertThat(world.group.phase()).isEqualTo(Phase.FOLLOWING);
    world.assertEqualSides();
  }

  @Test
  void followAndDryRunLeaveNothingInTheRaftLog() {
    writeEachSecond();
    at(30, () -> etcd.commit(() -> etcd.changeUser("alice")));

    assertFollowsThroughout();

    assertThat(world.dryRun()).allMatch(line -> line.startsWith("ok: "));
    assertThat(etcd.logged).isEmpty();
    assertThat(etcd.snapshots).hasSize(2);
    assertThat(etcd.walkedKeys).as("one comparison").isEqualTo(8);
  }

  @Test
  void usersAreListedRarelyIfThereAreNoMetrics() {
    etcd.showsMetrics = false;
    at(30, () -> etcd.commit(() -> etcd.changeUser("alice")));

    assertFollowsThroughout();

    assertThat(EtcdCalls.LOGGED).containsAll(etcd.logged);
    assertThat(etcd.logged).filteredOn("Auth/UserList"::equals).hasSizeBetween(2, 5);
    assertThat(world.dryRun())
        .anyMatch(line -> line.matches("problem: etcd shows no metrics.* --accept other-users"));
  }

  @Test
  void killAtEachStepLosesNothingDespiteACompaction() {
    for (int step = 0; step < 60; step++) {
      world = newWorld();
      etcd = world.etcd;
      int last = step;
      world.beforeStep =
          each -> {
            if (each == last) {
              world.kill();
            }
          };
      assertThat(world.follow(LONG)).isEqualTo("killed");
      etcd.write(() -> etcd.delete("b"));
      etcd.write(() -> etcd.put("a"));
      etcd.compact();

      assertFollowsThroughout();
    }
  }

  @Test
  void lostAnswerEndsNothing() {
    for (int step = 1; step < 80; step++) {
      world = newWorld();
      etcd = world.etcd;
      world.losesAnswer = Integer.valueOf(step)::equals;
      writeEachSecond();

      assertFollowsThroughout();
    }
  }

  /// The node refuses the client certificate as soon as it has the users of etcd.
  @Test
  void tokenMayExpireAtAnyCall() {
    for (int millis = 10; millis < 80; millis += 7) {
      world = newWorld();
      etcd = world.etcd;
      etcd.hasAuth = true;
      etcd.tokenLife = Duration.ofMillis(millis);
      writeEachSecond();
      at(50, etcd.members.getFirst()::stop);

      assertFollowsThroughout();

      assertThat(world.group.hasAuth).isTrue();
      assertThat(world.lines).noneMatch(line -> line.startsWith("waiting"));
    }
  }

  @Test
  void pauseThatOutlastsItsCutOverIsReported() {
    world.follow();
    world.isStopped = _ -> false;
    world.cutOver();
    world.isCutOff = url -> !url.equals(World.NODE);
    assertThat(world.undo()).isNotEmpty();
    world.isCutOff = _ -> false;

    assertFollowsThroughout();

    assertThat(world.lines.getLast()).startsWith("etcd refuses writes");
  }

  @Test
  void lostLoginEndsTheCommand() {
    etcd.hasAuth = true;
    etcd.tokenLife = Duration.ofSeconds(5);
    at(20, () -> etcd.changeUser("root"));

    assertThat(world.follow(LONG)).contains("authentication failed");
  }

  @Test
  void learnersAndStrangeErrorsArePassedOver() {
    writeEachSecond();
    at(10, () -> etcd.members.get(0).isLearner = true);
    at(20, () -> etcd.members.get(1).error = "something new");
    at(30, () -> etcd.members.get(1).error = Failure.PERMISSION_DENIED.text());
    at(30, () -> etcd.members.get(2).error = Failure.NO_LEADER.text());
    at(35, () -> etcd.members.get(2).error = "");

    assertFollowsThroughout();
  }

  @Test
  void allMembersMayBeReplaced() {
    writeEachSecond();
    for (int round = 1; round <= 3; round++) {
      at(30 * round, etcd::addMember);
      at(30 * round + 15, () -> etcd.members.removeFirst().stop());
    }

    assertFollowsThroughout();

    assertThat(world.group.store.store.following().source().endpoints()).contains("http://e6:2379");
  }

  @Test
  void silentWatchIsReplaced() {
    writeEachSecond();
    at(10, () -> etcd.members.getFirst().hasSilentWatch = true);

    assertFollowsThroughout();

    assertThat(world.lines)
        .anyMatch(line -> line.startsWith("waiting: the watch of etcd does not reach"));
  }

  @Test
  void longOutagesOfEitherSideAreOutlasted() {
    writeEachSecond();
    at(10, () -> etcd.members.forEach(FakeEtcd.Server::stop));
    at(50, etcd::startAll);
    at(60, () -> world.isCutOff = World.NODE::equals);
    at(80, etcd::compact);
    at(110, () -> world.isCutOff = _ -> false);

    assertFollowsThroughout();

    assertThat(world.lines.getLast()).startsWith("The group default follows etcd");
  }

  @Test
  void snapshotsTakeATenthOfTheTime() {
    etcd.snapshotTime = Duration.ofSeconds(10);
    for (int second = 1; second < 180; second++) {
      var name = "user" + second;
      at(second, () -> etcd.commit(() -> etcd.changeUser(name)));
    }

    assertThat(world.follow(LONG)).isEqualTo("killed");

    assertThat(etcd.snapshots).hasSize(2);
  }

  @Test
  void callsForQuorateNeverReachEtcd() {
    world.endpoints = List.of(World.NODE, etcd.members.getFirst().url);
    at(15, () -> etcd.commit(() -> etcd.changeUser("alice")));
    world.losesAnswer = step -> step % 13 == 12;

    assertFollowsThroughout();

    assertThat(etcd.logged).isEmpty();
  }

  /// The backup has a key that was deleted since.
  @Test
  void restoredEtcdIsNeverReportedAsFollowed() {
    for (var how : List.of("as it was", "bumped and written", "bumped and compacted", "written")) {
      for (var when : List.of("while it follows", "unnoticed", "between two commands")) {
        world = newWorld();
        etcd = world.etcd;
        var backup = etcd.image();
        etcd.write(() -> etcd.delete("b"));
        world.follow();
        Runnable restore =
            () -> {
              world.lines.clear();
              etcd.members.forEach(FakeEtcd.Server::stop);
              etcd.restore(backup);
              etcd.revision += how.startsWith("bumped") ? 1_000 : 0;
              if (how.endsWith("compacted")) {
                etcd.compact();
              } else if (how.endsWith("written")) {
                List.of("x", "y").forEach(etcd::put);
              }
              if (when.equals("while it follows")) {
                etcd.raftIndex = 1_000;
                at(3, etcd::startAll);
              } else {
                etcd.startAll();
              }
            };
        if (when.equals("between two commands")) {
          restore.run();
        } else {
          at(10, restore);
        }

        var error = world.follow(LONG);

        assertThat(error)
            .as("%s, %s: %s", how, when, world.lines)
            .contains("etcd was restored", "with a new group");
        assertThat(world.follow(LONG)).contains("etcd was restored");
        assertThat(world.lines).noneMatch(line -> line.contains("follows etcd"));
        assertThat(world.group.phase()).isEqualTo(Phase.COPYING);
      }
    }
  }
}
