package io.quorate.cli.admin.move;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.Following.Phase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Pauses etcd, copies the rest, has etcd stopped, and opens the group. Each phase is stored in the
/// group before its step begins, so that a repeated command knows what may have happened.
final class CutOver implements AutoCloseable {
  /// The pause between two looks at an old address. Writes wait meanwhile.
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

  /// How long the nodes may need to bind the old addresses.
  private static final Duration TAKEOVER_TIME = Duration.ofSeconds(3);

  /// @param stopCommand stops etcd for good
  /// @param ignoredUrls old URLs at which the end of etcd is not checked
  record Settings(
      String stopCommand, Duration stopTimeout, List<String> ignoredUrls, Path spoolDirectory) {}

  /// The pause was lifted while etcd was being stopped, so the group may lack writes.
  static final class Abandoned extends RuntimeException {
    /// The last line for the operator: which system serves, and what to do.
    final String advice;

    private Abandoned(String reason, String advice) {
      super(reason);
      this.advice = advice;
    }
  }

  private final Etcd etcd;
  private final Target target;
  private final Settings settings;
  private final Notes notes;
  private final List<OldAddress> addresses = new ArrayList<>();
  private List<String> oldUrls = List.of();
  private @Nullable Feeder feeder;
  private long pausedAt = System.nanoTime();

  CutOver(Etcd etcd, Target target, Settings settings, Notes notes) {
    this.etcd = etcd;
    this.target = target;
    this.settings = settings;
    this.notes = notes;
  }

  /// Lets etcd write again. The group leaves the cut-over first, so no command can open it
  /// afterwards. The pauses are listed before that, so none of a later attempt is lifted.
  static void undo(Etcd etcd, Target target) {
    boolean mustFence = target.state().phase() != Phase.COPYING;
    List<Pause> pauses;
    try {
      pauses = Pause.all(etcd);
    } finally {
      // Also if etcd is down, because it needs its ports back.
      if (mustFence) {
        target.change(Phase.FOLLOWING);
      }
    }
    pauses.forEach(Pause::end);
  }

  private void useAddresses(List<String> urls) {
    oldUrls = urls;
    for (var ignored : settings.ignoredUrls) {
      if (!urls.contains(ignored)) {
        throw new UsageException(
            "--ignore-url must be one of %s, not \"%s\""
                .formatted(String.join(", ", urls), ignored));
      }
    }
    urls.stream()
        .filter(url -> !settings.ignoredUrls.contains(url))
        .forEach(url -> addresses.add(new OldAddress(url, etcd.access(), target)));
  }

  /// The dry run, and the first step of a cut-over.
  Findings check() {
    useAddresses(AddressCheck.oldUrls(etcd));
    feeder = new Feeder(etcd, target, revision(), settings.spoolDirectory);
    try {
      return new Checks(etcd, target, feeder, notes).run(addresses);
    } catch (MoveException e) {
      throw e.is(Failure.COMPACTED)
          ? new MoveException(e.getMessage() + ": run quorate move follow first")
          : e;
    }
  }

  /// Takes the move from `FOLLOWING` to `STOPPING`. [#check] must have passed.
  void pause() {
    var feeding = requireNonNull(feeder);
    addresses.forEach(OldAddress::holdStream);
    // The same calls follow in the pause, and are then quicker.
    var _ = etcd.members().atOne(member -> EtcdLeases.read(etcd, member, Map.of()));
    var _ = feeding.catchUp();
    target.change(Phase.PAUSED, target.state().source().withAddresses(oldUrls));
    var pause = Pause.of(etcd, target.state().token());
    notes.say(
        "Pausing the writes of etcd. If this command ends now, repeat it, or run quorate move undo%s."
            .formatted(GroupEntry.option(target.group())));
    pausedAt = System.nanoTime();
    try {
      var frozen = pause.begin();
      feeding.finish(frozen);
      breach(frozen.revision())
          .ifPresent(reason -> {
            throw new MoveException(reason);
          });
    } catch (MoveException e) {
      giveUp(pause);
      throw e;
    }
    // If this fails, it may still have taken effect, so etcd stays paused.
    target.change(Phase.STOPPING);
  }

  /// Needs no answer of Quorate, because only this process could take this attempt further.
  private void giveUp(Pause pause) {
    try {
      pause.end();
      notes.say("The pause has ended, and etcd takes writes again.");
      target.change(Phase.FOLLOWING);
    } catch (MoveException e) {
      notes.say("The cut-over could not be taken back completely: " + e.getMessage());
    }
  }

  /// Asks etcd whether anything has changed since it was paused at a revision.
  private Optional<String> breach(long revision) {
    var breach = Pause.breach(etcd, revision);
    if (breach.isEmpty()
        && target.isDefault()
        && new Users(etcd.members()).hash() != target.state().source().users()) {
      return Optional.of("the users or roles of etcd have changed during the cut-over");
    }
    return breach;
  }

  /// Continues the work of a command that has ended in the phase `STOPPING`. Some members of etcd,
  /// or all, may be gone already.
  void resume() {
    useAddresses(target.state().source().addresses());
    feeder = new Feeder(etcd, target, revision(), settings.spoolDirectory);
    addresses.forEach(OldAddress::holdStream);
    try {
      breach(revision()).ifPresent(this::abandon);
    } catch (MoveException e) {
      // A member without a quorum answers no read, but it tells its revision to a probe.
      var holders = addresses.stream().map(OldAddress::probe).toList();
      if (!e.isTransient() && holders.contains(OldAddress.Holder.ETCD)) {
        throw e;
      }
    }
    abandonAfterLateWrite();
  }

  private void abandonAfterLateWrite() {
    long probed = addresses.stream().mapToLong(OldAddress::etcdRevision).max().orElse(0);
    Pause.lateWrite(revision(), Math.max(probed, requireNonNull(feeder).newest()))
        .ifPresent(this::abandon);
  }

  /// The group leaves the cut-over, because a repeated command could not learn of the breach from a
  /// stopped etcd.
  private void abandon(String breach) {
    try {
      target.change(Phase.FOLLOWING);
    } catch (MoveException e) {
      throw new Abandoned(
          "%s, and Quorate could not store that (%s)".formatted(breach, e.getMessage()),
          "Quorate does not serve, and may lack writes. Do not repeat this command: run quorate move undo%s, and start etcd."
              .formatted(GroupEntry.option(target.group())));
    }
    throw new Abandoned(
        breach,
        "Quorate does not serve, and releases the addresses of etcd, which may still be paused."
            + " Start etcd if it is stopped, and repeat this command.");
  }

  private long revision() {
    return target.state().position().completeRevision();
  }

  /// Takes the move from `STOPPING` to `OPEN`.
  ///
  /// @return the time for which this process has kept writes waiting
  Duration finish() {
    notes.say(
        "Quorate has everything up to revision %s. Stopping etcd; neither side takes writes."
            .formatted(revision()));
    stopEtcd();
    for (var address : addresses) {
      if (!await(() -> isLeft(address), settings.stopTimeout)) {
        throw new MoveException(
            "etcd may still serve at %s. Stop it there, or add --ignore-url if that member can never serve again"
                .formatted(address.trouble()));
      }
    }
    abandonAfterLateWrite();
    try {
      target.change(Phase.OPEN);
    } catch (MoveException e) {
      notes.say("The group may have opened all the same. Repeat this command to find out.");
      throw e;
    }
    var pause = Duration.ofNanos(System.nanoTime() - pausedAt);
    for (var address : addresses) {
      if (!await(() -> address.probe() == OldAddress.Holder.QUORATE, TAKEOVER_TIME)) {
        notes.say(
            "warning: Quorate does not answer at %s, so the clients of that URL need another one"
                .formatted(address.url()));
      }
    }
    return pause;
  }

  private boolean isLeft(OldAddress address) {
    boolean isLeft = address.isLeft();
    abandonAfterLateWrite();
    return isLeft;
  }

  private static boolean await(BooleanSupplier condition, Duration time) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > time.toNanos()) {
        return false;
      }
      MoveException.sleep(LOOK_INTERVAL);
    }
    return true;
  }

  /// The output of the command goes to stderr, because stdout is for the result.
  private void stopEtcd() {
    try {
      var command =
          new ProcessBuilder("sh", "-c", "exec >&2\n" + settings.stopCommand).inheritIO().start();
      int exit;
      try {
        boolean hasEnded;
        do {
          hasEnded = command.waitFor(LOOK_INTERVAL);
          abandonAfterLateWrite();
        } while (!hasEnded);
      } finally {
        // Also after a late write, or the command could stop an etcd that was started again.
        exit = command.waitFor();
      }
      if (exit != 0) {
        throw new MoveException(
            "the stop command has ended with the code %s. If etcd is stopped for good all the same, repeat this command with --stop true"
                .formatted(exit));
      }
    } catch (IOException e) {
      throw new MoveException("cannot run the stop command: " + e.getMessage());
    } catch (InterruptedException e) {
      throw MoveException.interrupted();
    }
  }

  @Override
  public void close() {
    if (feeder != null) {
      feeder.close();
    }
    addresses.forEach(OldAddress::close);
  }
}
