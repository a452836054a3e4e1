package io.quorate.move.cutover;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.Risk;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.EtcdLeases;
import io.quorate.move.calls.Pause;
import io.quorate.move.calls.Target;
import io.quorate.move.checks.Checks;
import io.quorate.move.checks.EtcdInventory;
import io.quorate.move.checks.Findings;
import io.quorate.move.checks.OldAddress;
import io.quorate.move.copy.Feeder;
import io.quorate.move.copy.Migration;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import io.quorate.move.ports.StopCommand;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.Following.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Pauses etcd's writes, copies the remaining changes, runs the operator's command that stops etcd,
/// and opens the group to clients. Each phase is stored in the group before its step begins, so
/// that a repeated command knows what may have happened.
///
/// | phase | etcd | next phase | when |
/// | --- | --- | --- | --- |
/// | `FOLLOWING` | serves | `PAUSED` | the checks have found no problem |
/// | `PAUSED` | may refuse writes | `STOPPING` | the group has all data, and each member is paused |
/// | | | `FOLLOWING` | a failure, a repeated command, or an undo |
/// | `STOPPING` | is paused or stopped | `OPEN` | the stop command has succeeded, and each member has stopped |
/// | | | `FOLLOWING` | etcd has changed in the pause, or an undo |
/// | `OPEN` | stays stopped | none | |
///
/// The group serves only in the phase `OPEN`. Any other failure in the phase `STOPPING` leaves the
/// phase as it is, because some members of etcd may be gone.
public final class CutOver implements AutoCloseable {
  /// The pause between two probes of etcd's addresses. It is short, because writes wait meanwhile.
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

  /// How long a member of etcd may take to apply the pause, and how long a node may take to bind an
  /// old address of etcd.
  private static final Duration LAG = Duration.ofSeconds(3);

  private final Migration migration;
  private final Etcd etcd;
  private final Target target;
  private final Clock clock;
  private final ProgressLog log;
  private final EtcdInventory roster;
  private final List<Risk> accepted;
  private @Nullable Feeder feeder;
  private long pausedAt;

  public CutOver(Migration migration, EtcdInventory.Ignored ignored, List<Risk> accepted) {
    this.accepted = accepted;
    this.migration = migration;
    this.etcd = migration.etcd();
    this.target = migration.target();
    this.clock = migration.clock();
    this.log = migration.log();
    this.roster = new EtcdInventory(migration, ignored);
  }

  /// Lets etcd accept writes again. The group returns to the phase `FOLLOWING` first, so that no
  /// command can open the group afterwards. The pauses to lift are listed even before that change
  /// of phase, so that the pause of a later attempt is not lifted.
  public static void undo(Etcd etcd, Target target) {
    boolean mustFence = target.state().phase() != Phase.COPYING;
    List<Pause> pauses;
    try {
      pauses = Pause.all(etcd);
    } finally {
      // The group returns to `FOLLOWING` even if etcd is down, because etcd can start again only
      // when Quorate has released its ports.
      if (mustFence) {
        target.change(Phase.FOLLOWING);
      }
    }
    pauses.forEach(Pause::end);
  }

  /// Runs the checks before a cut-over. This is both the dry run and the first step of a real
  /// cut-over.
  public Findings check() {
    feeder = new Feeder(migration, target.revision());
    try {
      return new Checks(migration, accepted).run(roster, feeder);
    } catch (MoveException e) {
      throw e.is(Failure.COMPACTED)
          ? new MoveException(e.getMessage() + ": run quorate move follow first")
          : e;
    }
  }

  /// Runs the cut-over until the move is in the phase `OPEN`.
  ///
  /// @param stopTimeout how long a member may still answer after the stop command
  /// @return how long writes had to wait; empty if another process began the pause
  public Optional<Duration> run(StopCommand stop, Duration stopTimeout) {
    boolean isResumed = target.state().phase() == Phase.STOPPING;
    var guard = isResumed ? resume() : begin();
    log.say(
        "Quorate has everything up to revision %s. Stopping etcd; neither side takes writes."
            .formatted(target.revision()));
    runStopCommand(stop, guard);
    awaitEndOfEtcd(guard, stopTimeout);
    try {
      target.change(Phase.OPEN);
    } catch (MoveException e) {
      log.say("The group may have opened all the same. Repeat this command to find out.");
      throw e;
    }
    var pause = Duration.ofNanos(clock.nanos() - pausedAt);
    for (var address : addresses()) {
      if (!await(() -> address.probe() == OldAddress.Holder.QUORATE, LAG)) {
        log.say(
            "warning: Quorate does not answer at %s, so the clients of that URL need another one"
                .formatted(address.url()));
      }
    }
    return isResumed ? Optional.empty() : Optional.of(pause);
  }

  private List<OldAddress> addresses() {
    return roster.watched().stream().map(EtcdInventory.Watched::address).toList();
  }

  /// Runs the checks, and pauses etcd. If an earlier command was killed during its pause, that
  /// pause is lifted first, because the comparison of the keys may take minutes.
  private PauseGuard begin() {
    if (target.state().phase() == Phase.PAUSED || !Pause.all(etcd).isEmpty()) {
      undo(etcd, target);
      log.say("The pause of an earlier cut-over has ended, and etcd takes writes again.");
    }
    var findings = check();
    findings.lines().forEach(log::say);
    if (!findings.problems().isEmpty()) {
      throw new MoveException(
          "the cut-over has not begun, because of "
              + ProgressLog.counted(findings.problems().size(), "problem"));
    }
    return pause(requireNonNull(feeder));
  }

  /// Pauses etcd's writes and copies the remaining changes, which takes the move from the phase
  /// `FOLLOWING` to `STOPPING`.
  private PauseGuard pause(Feeder feeding) {
    // These calls are a warm-up. The same calls follow during the pause, and are then quicker,
    // which keeps the pause short.
    var _ = etcd.members().atOne(member -> EtcdLeases.read(etcd, member, new TreeMap<>()));
    var _ = feeding.catchUp();
    target.change(Phase.PAUSED, target.state().source().withAddresses(roster.encode()));
    var pause = Pause.of(etcd, target.state().token());
    log.say(
        "Pausing the writes of etcd. If this command ends now, repeat it, or run quorate move undo%s."
            .formatted(GroupEntry.option(target.group())));
    pausedAt = clock.nanos();
    PauseGuard guard;
    try {
      var frozen = pause.begin();
      feeding.finish(frozen);
      roster.watched().forEach(this::requirePaused);
      guard = new PauseGuard(migration, roster, feeding, frozen.leases().keySet());
      var breach = guard.checkWithQuorum();
      if (breach.isPresent()) {
        throw new MoveException(breach.get());
      }
    } catch (MoveException e) {
      giveUp(pause);
      throw e;
    }
    // If the change of phase fails here, it may still have taken effect. So the pause of etcd is
    // not lifted in that case.
    target.change(Phase.STOPPING);
    return guard;
  }

  /// Fails unless a member shows the pause or has gone. This is the last check that can end the
  /// cut-over without stopping etcd. A member that has gone down meanwhile is harmless, because it
  /// serves again only after it has caught up.
  private void requirePaused(EtcdInventory.Watched watched) {
    var address = watched.address();
    BooleanSupplier isPaused =
        () ->
            switch (address.probe()) {
              case ETCD -> Pause.holdsAt(address.status());
              case UNKNOWN -> false;
              case NOBODY, QUORATE, ANOTHER_CLUSTER -> true;
            };
    if (!await(isPaused, LAG)) {
      throw new MoveException(
          "the member %s does not show the pause: see etcdctl endpoint status at %s"
              .formatted(watched.member(), address.url()));
    }
  }

  /// Rolls back a failed attempt. It lifts the pause without waiting for an answer of Quorate,
  /// which is safe because only this process could continue the attempt.
  private void giveUp(Pause pause) {
    try {
      pause.end();
      log.say("The pause has ended, and etcd takes writes again.");
      target.change(Phase.FOLLOWING);
    } catch (MoveException e) {
      log.say("The cut-over could not be rolled back completely: " + e.getMessage());
    }
  }

  /// Continues the work of a command that has ended in the phase `STOPPING`. Some members of etcd,
  /// or all, may be gone already.
  private PauseGuard resume() {
    roster.restore(target.state().source().addresses());
    var leases = target.refresh().keySet();
    feeder = new Feeder(migration, target.revision());
    var guard = new PauseGuard(migration, roster, feeder, leases);
    guard.checkEachMember().or(() -> checkIfQuorumIsLeft(guard)).ifPresent(this::abandon);
    return guard;
  }

  private Optional<String> checkIfQuorumIsLeft(PauseGuard guard) {
    try {
      return guard.checkWithQuorum();
    } catch (MoveException e) {
      if (!e.isTransient() && addresses().stream().anyMatch(each -> !each.hasStopped())) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private void runStopCommand(StopCommand stop, PauseGuard guard) {
    var command = stop.start();
    var exit = OptionalInt.empty();
    try {
      while (exit.isEmpty()) {
        exit = command.await(LOOK_INTERVAL);
        guard.checkEachMember().ifPresent(this::abandon);
      }
    } finally {
      // This waits for the stop command even if etcd has changed during the pause. Otherwise the
      // command could later stop an etcd that was started again.
      while (exit.isEmpty()) {
        exit = command.await(LAG);
      }
    }
    if (exit.getAsInt() != 0) {
      throw new MoveException(
          "the stop command has ended with the code %s. If etcd is stopped for good all the same, repeat this command with --stop true"
              .formatted(exit.getAsInt()));
    }
  }

  /// Waits until every member of etcd has stopped. All must be gone in the same round of probes,
  /// because one may be started again meanwhile. The first round is the one that followed the end
  /// of the stop command.
  private void awaitEndOfEtcd(PauseGuard guard, Duration stopTimeout) {
    long start = clock.nanos();
    while (true) {
      var running =
          roster.watched().stream().filter(each -> !each.address().hasStopped()).findFirst();
      if (running.isEmpty()) {
        return;
      } else if (clock.hasPassed(stopTimeout, start)) {
        var member = running.get();
        throw new MoveException(
            "etcd may still serve at %s. Stop it there. If it can never serve again, add %s"
                .formatted(
                    member.address().lastError(),
                    member.id() == 0
                        ? "--ignore-url " + member.address().url()
                        : "--ignore-member " + Long.toHexString(member.id())));
      }
      clock.sleep(LOOK_INTERVAL);
      guard.checkEachMember().ifPresent(this::abandon);
    }
  }

  /// Fails the cut-over because etcd has changed during the pause. The group returns to the phase
  /// `FOLLOWING`, because a repeated command could not learn of that change from a stopped etcd.
  private void abandon(String breach) {
    try {
      target.change(Phase.FOLLOWING);
    } catch (MoveException e) {
      throw new MoveException(
              "%s, and Quorate could not record that (%s)".formatted(breach, e.getMessage()))
          .withAdvice(
              "Quorate does not serve, and may lack writes. Do not repeat this command: run quorate move undo%s, and start etcd."
                  .formatted(GroupEntry.option(target.group())));
    }
    throw new MoveException(breach)
        .withAdvice(
            "Quorate does not serve, and releases the addresses of etcd, which may still be paused."
                + " Start etcd if it is stopped, and repeat this command.");
  }

  private boolean await(BooleanSupplier condition, Duration time) {
    for (long start = clock.nanos(); !condition.getAsBoolean(); clock.sleep(LOOK_INTERVAL)) {
      if (clock.hasPassed(time, start)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    if (feeder != null) {
      feeder.close();
    }
    roster.close();
  }
}
