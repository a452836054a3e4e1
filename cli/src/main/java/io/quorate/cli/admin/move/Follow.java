package io.quorate.cli.admin.move;

import io.quorate.api.errors.Failure;
import io.quorate.server.restore.Progress;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.following.Following.Phase;
import io.quorate.store.state.snapshot.StoreImport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Keeps the group equal to etcd until the group opens. It only reads from etcd.
final class Follow {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);
  private static final Duration USERS_INTERVAL = Duration.ofSeconds(10);

  /// The pause after a failure, and between two looks at a cut-over.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Etcd etcd;
  private final Target target;
  private final Path spoolDirectory;
  private final Notes notes;
  private boolean hasCopiedUsers;

  Follow(Etcd etcd, Target target, Path spoolDirectory, Notes notes) {
    this.etcd = etcd;
    this.target = target;
    this.spoolDirectory = spoolDirectory;
    this.notes = notes;
  }

  /// Returns when the group is open.
  void run() {
    while (true) {
      try {
        var state = target.load();
        switch (state.phase()) {
          case NONE, COPYING -> copyAndFollow();
          case FOLLOWING -> resume(state.position().completeRevision());
          case PAUSED, STOPPING -> notes.say(Serving.describe(target));
          case OPEN -> {
            return;
          }
        }
      } catch (MoveException e) {
        // Two commands that both copy would overtake each other endlessly.
        boolean isCutOver = e.is(Failure.OVERTAKEN) && target.state().phase() == Phase.FOLLOWING;
        if (e.isTransient()) {
          notes.say("waiting: " + e.getMessage());
        } else if (!isCutOver) {
          throw e;
        }
      }
      MoveException.sleep(PAUSE);
    }
  }

  private void resume(long revision) {
    try (var feeder = new Feeder(etcd, target, revision, spoolDirectory)) {
      follow(feeder);
    } catch (MoveException e) {
      if (!e.is(Failure.COMPACTED)) {
        throw e;
      }
      notes.say(e.getMessage() + ", so a new snapshot fills the gap");
      copyAndFollow();
    }
  }

  /// The watch begins before the snapshot, so no change lies between them.
  private void copyAndFollow() {
    var source = new Following.Source(etcd.cluster(), etcd.members().urls(), List.of(), 0);
    long users = target.isDefault() ? new Users(etcd.members()).hash() : 0;
    target.change(Phase.COPYING, source);
    notes.say("Copying etcd into the group %s. etcd serves.".formatted(target.group()));
    try (var feeder = new Feeder(etcd, target, etcd.revision(), spoolDirectory)) {
      try (var snapshot = Download.of(etcd, spoolDirectory, notes)) {
        copyUsers(new SnapshotCopy(target, snapshot).run().users());
      }
      target.change(Phase.FOLLOWING, source.withUsers(users));
      follow(feeder);
    } catch (MoveException e) {
      if (!e.is(Failure.COMPACTED)) {
        throw e;
      }
    }
  }

  private void copyUsers(StoreImport.Users users) {
    if (target.isDefault()) {
      new Users(target.members()).set(users);
    }
    hasCopiedUsers = true;
  }

  /// Ends only with an exception.
  private void follow(Feeder feeder) {
    if (!target.state().source().endpoints().equals(etcd.members().urls())) {
      var was = target.state().source();
      target.change(
          Phase.FOLLOWING,
          new Following.Source(was.cluster(), etcd.members().urls(), was.addresses(), was.users()));
    }
    feeder.report();
    followUsers();
    feeder.catchUp(etcd.revision());
    notes.say(
        "The group %s follows etcd, from revision %s on. It serves no clients before quorate move cut-over%s."
            .formatted(
                target.group(),
                target.state().position().completeRevision(),
                GroupEntry.option(target.group())));
    long reported = System.nanoTime();
    long checked = reported;
    while (true) {
      var _ = feeder.feedNext();
      if (System.nanoTime() - reported >= REPORT_INTERVAL.toNanos()) {
        feeder.report();
        reported = System.nanoTime();
      }
      if (System.nanoTime() - checked >= USERS_INTERVAL.toNanos()) {
        followUsers();
        checked = System.nanoTime();
      }
    }
  }

  /// Only a snapshot has the hashes of passwords. etcd 3.4 does not report that a password has
  /// changed, so each start of this command copies its users.
  private void followUsers() {
    if (!target.isDefault()) {
      return;
    }
    var users = new Users(etcd.members());
    long hash = users.hash();
    if (hash != target.state().source().users() || (!hasCopiedUsers && users.mayHidePasswords())) {
      // No cut-over may rely on users that are half copied.
      target.change(Phase.FOLLOWING, target.state().source().withUsers(0));
      try (var snapshot = Download.of(etcd, spoolDirectory, notes)) {
        copyUsers(snapshot.read(Progress.Step.CHECKING, _ -> {}).users());
      }
      target.change(Phase.FOLLOWING, target.state().source().withUsers(hash));
      notes.say(
          "Copied the users and roles of etcd again, at %s."
              .formatted(Instant.now().truncatedTo(ChronoUnit.SECONDS)));
    }
  }
}
