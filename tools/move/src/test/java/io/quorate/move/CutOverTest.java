package io.quorate.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmType;
import io.quorate.move.calls.Pause;
import io.quorate.move.checks.EtcdInventory;
import io.quorate.move.copy.Feeder;
import io.quorate.store.cluster.following.Following.Phase;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Disturbs a cut-over at each of its steps. After each step, [World] checks that the two sides do
/// not serve together. The open group must have all that etcd has acknowledged.
class CutOverTest {
  private interface Trial {
    void run(World world, int step);
  }

  /// The group follows an etcd at which a client writes. The next step has the number 0.
  private static World following() {
    var world = new World();
    world.etcd.commit(() -> world.etcd.changeUser("alice"));
    world.etcd.write(world.etcd::grant);
    world.etcd.write(() -> world.etcd.put("a"));
    assertThat(world.follow()).isEqualTo("killed");
    world.steps = 0;
    world.afterStep =
        step -> {
          if (step % 7 == 0) {
            world.etcd.write(() -> world.etcd.put("key" + step % 3));
          } else if (step % 11 == 0) {
            world.etcd.write(world.etcd::grant);
          }
        };
    return world;
  }

  private static void atEachStep(Trial trial) {
    var undisturbed = following();
    assertThat(undisturbed.cutOver()).isEmpty();
    undisturbed.assertEqualSides();
    assertThat(undisturbed.steps).isGreaterThan(100);
    for (int step = 0; step < undisturbed.steps; step++) {
      var world = following();
      try {
        trial.run(world, step);
      } catch (AssertionError e) {
        throw new AssertionError("at step %s, after %s".formatted(step, world.lines), e);
      }
    }
  }

  private static IntConsumer at(int wanted, Runnable action) {
    return step -> {
      if (step == wanted) {
        action.run();
      }
    };
  }

  private static void assertOpen(World world) {
    assertThat(world.group.phase()).isEqualTo(Phase.OPEN);
    world.assertEqualSides();
  }

  /// A kill before a step is the same as one after the step before it.
  private static void killAfter(World world, int step) {
    world.afterStep = world.afterStep.andThen(at(step, world::kill));
    world.beforeStep = at(step + 1, world::kill); // if the step has failed
    world.cutOver();
    world.beforeStep = _ -> {};
    world.steps += 2;
  }

  /// The stop command of the killed process keeps running beside the repeated one.
  @Test
  void killedCommandIsRepeated() {
    atEachStep((world, step) -> {
      killAfter(world, step);

      assertThat(world.cutOver()).isEmpty();
      assertOpen(world);
    });
  }

  @Test
  void killedCommandIsUndone() {
    atEachStep((world, step) -> {
      killAfter(world, step);
      world.sleep(Duration.ofSeconds(1));
      if (world.group.phase() == Phase.OPEN) {
        assertThat(world.undo()).isNotEmpty();
        assertOpen(world);
        return;
      }
      if (!world.undo().isEmpty()) {
        assertThat(world.group.phase()).as("etcd needs its ports").isEqualTo(Phase.FOLLOWING);
        world.etcd.startAll();
        assertThat(world.undo()).isEmpty();
      }

      assertThat(world.etcd.alarms).isEmpty();
      assertThat(world.cutOver()).isEmpty();
      assertOpen(world);
    });
  }

  @Test
  void lostAnswerDoesNoHarm() {
    atEachStep((world, step) -> {
      world.losesAnswer = each -> each == step;

      finish(world, world.cutOver());
    });
  }

  /// The command can no longer reach one side, etcd or Quorate, but the clients still can.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sideThatFallsSilentDoesNoHarm(boolean isQuorate) {
    atEachStep((world, step) -> {
      world.beforeStep =
          at(step, () -> world.isCutOff = url -> url.equals(World.NODE) == isQuorate);
      var error = world.cutOver();
      world.isCutOff = _ -> false;

      finish(world, error);
    });
  }

  /// Does what the manual says after a failure, which must lead to the open group.
  private static void finish(World world, String error) {
    if (!error.isEmpty() && world.group.phase() != Phase.OPEN) {
      world.sleep(Duration.ofSeconds(1));
      if (world.group.phase() != Phase.STOPPING) {
        world.etcd.startAll();
        world.etcd.alarms.removeIf(alarm -> !Pause.isPause(alarm));
        world.follow();
      }
      world.operatorsMembers = List.copyOf(world.etcd.members);
      assertThat(world.cutOver()).as("after %s", error).isEmpty();
    }
    assertOpen(world);
  }

  private static void changeAtEachStep(Consumer<FakeEtcd> change) {
    atEachStep((world, step) -> {
      world.beforeStep = at(step, () -> world.etcd.commit(() -> change.accept(world.etcd)));
      var error = world.cutOver();
      world.beforeStep = _ -> {};

      finish(world, error);
    });
  }

  @Test
  void disarmedAlarmLosesNoWrite() {
    changeAtEachStep(etcd -> etcd.alarms.clear());
  }

  @Test
  void furtherAlarmLosesNoWrite() {
    changeAtEachStep(
        etcd -> etcd.alarms.add(AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).build()));
  }

  /// In etcd 3.4 and 3.5, an alarm that comes and goes lifts the pause without a trace.
  @Test
  void writeDespiteTheAlarmIsNotLost() {
    changeAtEachStep(etcd -> etcd.put("late"));
  }

  @Test
  void leaseDespiteTheAlarmIsNotLost() {
    changeAtEachStep(FakeEtcd::grant);
  }

  @Test
  void revokedLeaseDoesNotReturn() {
    changeAtEachStep(etcd -> etcd.leases.remove(etcd.leases.keySet().iterator().next()));
  }

  @Test
  void deletedUserDoesNotReturn() {
    changeAtEachStep(etcd -> etcd.changeUser("alice"));
  }

  @Test
  void newMemberNeverServesBesideTheGroup() {
    changeAtEachStep(FakeEtcd::addMember);
  }

  @Test
  void changeBetweenTwoCommandsIsNoticedWithoutAQuorum() {
    for (Consumer<FakeEtcd> change :
        List.<Consumer<FakeEtcd>>of(
            etcd -> etcd.put("late"),
            FakeEtcd::grant,
            etcd -> etcd.changeUser("alice"),
            FakeEtcd::addMember)) {
      var world = following();
      world.isStopped = _ -> false;
      assertThat(world.cutOver()).contains("etcd may still serve");
      world.etcd.commit(() -> change.accept(world.etcd));
      world.etcd.members.subList(0, 2).forEach(FakeEtcd.Server::stop);
      world.isStopped = _ -> true;

      var error = world.cutOver();

      assertThat(error).contains("Start etcd if it is stopped");
      finish(world, error);
    }
  }

  @Test
  void unseenMemberKeepsTheGroupClosedUntilItIsNamed() {
    var world = following();
    world.from = world.from.subList(0, 1);
    world.etcd.members.forEach(member -> member.advertised = List.of("http://e1:2379"));

    assertThat(world.cutOver()).contains("2 problems");
    assertThat(world.lines)
        .anyMatch(line ->
            line.matches("problem: the member e2 \\(a2\\) .* cannot be seen .*--ignore-member a2"));
    assertThat(world.cutOver(new EtcdInventory.Ignored(List.of(), List.of("http://e1:2379"))))
        .as("three members are unseen, so the admission and the APIs are unchecked too")
        .contains("5 problems");
    assertThat(world.cutOver(new EtcdInventory.Ignored(List.of("e2"), List.of())))
        .contains("1 problem");
    assertThat(world.cutOver(new EtcdInventory.Ignored(List.of("e4"), List.of())))
        .contains("exactly one of e1 (a1), e2");
    assertThat(world.etcd.alarms).isEmpty();

    world.operatorsMembers = world.operatorsMembers.reversed();
    assertThat(world.cutOver(new EtcdInventory.Ignored(List.of("e2", "00A3"), List.of())))
        .isEmpty();
    assertOpen(world);
  }

  @Test
  void memberThatIsCutOffKeepsTheGroupClosedUntilItIsNamed() {
    var world = following();
    var lost = world.etcd.members.get(1);
    world.isStopped =
        member -> {
          world.isCutOff = lost.url::equals;
          return member != lost;
        };

    assertThat(world.cutOver()).endsWith("add --ignore-member a2");
    assertThat(world.cutOver()).endsWith("add --ignore-member a2");
    lost.stop();

    assertThat(world.cutOver(new EtcdInventory.Ignored(List.of("e2"), List.of()))).isEmpty();
    assertOpen(world);
  }

  @Test
  void memberThatMissesThePauseEndsItBeforeTheStopCommand() {
    var world = following();
    world.etcd.members.get(2).missesAlarms = true;

    assertThat(world.cutOver()).startsWith("the member e3 (a3) does not show the pause");

    assertThat(world.etcd.alarms).isEmpty();
    assertThat(world.etcd.members).allMatch(member -> member.runs);
  }

  @Test
  void ignoredMemberThatAnswersIsPointedOut() {
    var world = following();

    assertThat(world.cutOver(new EtcdInventory.Ignored(List.of("e1"), List.of()))).isEmpty();

    assertThat(world.lines)
        .anyMatch(line -> line.contains("e1 (a1) of etcd is ignored, although it still answers"));
  }

  @Test
  void learnerIsAwaitedToo() {
    var world = following();
    world.etcd.addMember().isLearner = true;

    var error = world.cutOver();

    assertThat(error).endsWith("add --ignore-member a4");
    finish(world, error);
  }

  /// An undo is held up at each of its steps, while another cut-over gets as far as the stop
  /// command.
  @Test
  void lateUndoDoesNotLiftTheNextPause() {
    for (int step = 0; step < 10; step++) {
      var world = following();
      world.isStopped = _ -> false;
      world.cutOver();
      world.steps = 0;
      world.beforeStep =
          at(
              step,
              () -> {
                world.undo();
                world.cutOver();
              });

      world.undo();

      assertThat(world.group.phase() == Phase.STOPPING && world.etcd.alarms.isEmpty())
          .as("step %s", step)
          .isFalse();
    }
  }

  @Test
  void cutOverWithARosterOfPlainUrlsIsFinished() {
    var world = following();
    world.isStopped = _ -> false;
    world.command(migration -> {
      var target = migration.target();
      target.change(
          Phase.PAUSED, target.state().source().withAddresses(migration.etcd().members().urls()));
      try (var feeder = new Feeder(migration, target.revision())) {
        feeder.finish(Pause.of(migration.etcd(), 1).begin());
      }
      target.change(Phase.STOPPING);
    });

    assertThat(world.cutOver()).endsWith("add --ignore-url http://e1:2379");
    world.isStopped = _ -> true;
    assertThat(world.cutOver()).isEmpty();
    assertOpen(world);
  }
}
