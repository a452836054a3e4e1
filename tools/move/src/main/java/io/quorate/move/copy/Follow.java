package io.quorate.move.copy;

import io.quorate.api.errors.Failure;
import io.quorate.move.calls.Etcd;
import io.quorate.move.calls.EtcdUsers;
import io.quorate.move.calls.Pause;
import io.quorate.move.calls.QuorateUsers;
import io.quorate.move.calls.Serving;
import io.quorate.move.calls.Target;
import io.quorate.move.calls.TenantImport;
import io.quorate.move.calls.UserListing;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.following.Following.Phase;
import io.quorate.store.cluster.following.Position;
import io.quorate.store.state.snapshot.StoreImport;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Copies etcd into the group, and keeps the copy up to date until a cut-over opens the group to
/// clients. It only reads from etcd, and fails only for a cause that an operator has to resolve.
public final class Follow {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

  /// The pause between two checks of etcd's members and users.
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(10);

  /// The pause between two checks of etcd's members and users if the users must be listed. It is
  /// longer than usual, because listing them adds entries to etcd's Raft log.
  private static final Duration LISTING_INTERVAL = Duration.ofMinutes(1);

  /// The pause before the next attempt after a failure. It is also the pause between two polls of
  /// the move's state while a cut-over runs.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Migration migration;
  private final Etcd etcd;
  private final Target target;
  private final Clock clock;
  private final ProgressLog log;
  private final Downloads downloads;
  private boolean hasCopiedUsers;
  private Duration lookInterval = LOOK_INTERVAL;

  /// How many possible restores [Etcd#interruptions] had counted when the copy was last known to be
  /// equal to etcd.
  private int verified = -1;

  public Follow(Migration migration) {
    this.migration = migration;
    this.etcd = migration.etcd();
    this.target = migration.target();
    this.clock = migration.clock();
    this.log = migration.log();
    this.downloads = new Downloads(migration);
  }

  /// Checks the options against both sides before a group is permanently assigned to the move.
  ///
  /// @param exists whether the group exists. If not, it is created
  public void prepare(boolean exists) {
    etcd.requireOneEtcd();
    var _ = new UserListing(etcd.members()::call).names();
    var own = new UserListing(target.members()::call);
    if (target.isDefault() && !(own.names().isEmpty() && own.roles().isEmpty())) {
      throw new MoveException(
          "this cluster has users or roles, which those of etcd would replace: name a new group"
              + " with --group");
    } else if (!exists) {
      target.create();
    } else if (!target.isDefault()) {
      var tenant = target.readTenant();
      if (!tenant.users().isEmpty() || !tenant.roles().isEmpty()) {
        throw new MoveException(
            "this tenant has users or roles, which those of etcd would replace: delete them first");
      }
    }
  }

  /// Follows etcd, and returns when a cut-over has opened the group.
  public void run() {
    while (true) {
      try {
        switch (target.load().phase()) {
          case NONE, COPYING -> copyAndFollow();
          case FOLLOWING -> resume();
          case PAUSED, STOPPING -> log.say(Serving.describe(target));
          case OPEN -> {
            return;
          }
        }
      } catch (MoveException e) {
        // The failure `OVERTAKEN` means that another process has changed the state of the move.
        // That is harmless only if a cut-over did it, because two commands that both copy would
        // overtake each other endlessly.
        boolean isCutOver = e.is(Failure.OVERTAKEN) && target.state().phase() == Phase.FOLLOWING;
        if (e.isTransient() || e.is(Failure.COMPACTED)) {
          log.say("waiting: " + e.getMessage());
        } else if (e.is(Failure.DIVERGED, Failure.PART_OUT_OF_ORDER, Failure.FUTURE_REVISION)) {
          throw giveUpCopy(e);
        } else if (!isCutOver) {
          throw e;
        }
      }
      clock.sleep(PAUSE);
    }
  }

  /// Gives up a copy that has diverged from etcd, because the group cannot take back changes. The
  /// group returns to the phase `COPYING`, so that it does not claim to follow etcd.
  private MoveException giveUpCopy(MoveException difference) {
    try {
      target.change(Phase.COPYING);
    } catch (MoveException e) {
      log.say("The group could not record that it has stopped following etcd: " + e.getMessage());
    }
    return new MoveException(difference.getMessage() + ". So etcd was restored, or has lost writes")
        .withAdvice(
            "etcd serves. The copy cannot be repaired: follow etcd with a new group or cluster.");
  }

  private void resume() {
    try (var feeder = new Feeder(migration, target.revision())) {
      follow(feeder);
    } catch (MoveException e) {
      if (!e.is(Failure.COMPACTED)) {
        throw e;
      }
      log.say(e.getMessage() + ", so a new snapshot fills the gap");
      target.change(Phase.COPYING);
    }
  }

  /// Copies a snapshot of etcd into the group, and then follows etcd. The watch begins before the
  /// snapshot is taken, so no change is lost between them.
  private void copyAndFollow() {
    var delay = downloads.delay();
    if (delay.isPositive()) {
      log.say(
          "waiting %s s before the next snapshot, to spare etcd".formatted(delay.toSeconds() + 1));
      clock.sleep(delay);
    }
    var source = new Following.Source(etcd.cluster(), etcd.members().urls(), List.of(), 0);
    long users = target.getsUsers() ? EtcdUsers.read(etcd, 0).hash() : 0;
    target.change(Phase.COPYING, source);
    verified = target.state().position().equals(Position.START) ? etcd.interruptions() : -1;
    log.say("Copying etcd into the group %s. etcd serves.".formatted(target.group()));
    long revision = etcd.revision();
    try (var feeder = new Feeder(migration, revision)) {
      feeder.requireNotBehind(revision);
      try (var snapshot = downloads.next()) {
        copyUsers(new SnapshotCopy(migration, snapshot, revision).run().users());
      }
      verify(feeder);
      target.change(Phase.FOLLOWING, source.withUsers(users));
      follow(feeder);
    }
  }

  /// Compares the copy with etcd, unless etcd is known to have continued the same history that the
  /// group has.
  ///
  /// @return whether a comparison was made
  private boolean verify(Feeder feeder) {
    int interruptions = etcd.interruptions();
    if (interruptions == verified) {
      return false;
    }
    log.say("Comparing the copy with etcd.");
    var comparison = Comparison.of(etcd, target, feeder::catchUp, log);
    if (comparison.difference().isPresent()) {
      throw MoveException.of(Failure.DIVERGED, comparison.describe());
    }
    verified = interruptions;
    return true;
  }

  private void copyUsers(StoreImport.Users users) {
    if (target.isDefault()) {
      new QuorateUsers(target.members(), clock).set(users);
    } else if (target.getsUsers()) {
      var refused =
          new QuorateUsers(target.members(), clock)
              .set(TenantImport.of(users, target.group()), target.requireTenant(), false);
      if (!refused.isEmpty()) {
        throw new MoveException(
            "the passwords of these users have a bcrypt cost above both 12 and the nodes' --bcrypt-cost: %s. Raise that flag, or set the passwords again in etcd with a lower cost"
                .formatted(log.display(String.join(", ", refused))));
      }
    }
    hasCopiedUsers = true;
  }

  /// Passes etcd's changes on to the group in an endless loop, which only an exception ends.
  private void follow(Feeder feeder) {
    var _ = verify(feeder);
    followMembersAndUsers();
    announce(feeder);
    long reported = clock.nanos();
    long looked = reported;
    while (true) {
      feeder.feedNext();
      if (clock.hasPassed(REPORT_INTERVAL, reported)) {
        if (verify(feeder)) {
          announce(feeder);
        }
        feeder.report();
        reported = clock.nanos();
      }
      if (clock.hasPassed(lookInterval, looked)) {
        followMembersAndUsers();
        reportLeftPause();
        looked = clock.nanos();
      }
    }
  }

  private void announce(Feeder feeder) {
    long revision = feeder.catchUp();
    log.say(
        "The group %s follows etcd, from revision %s on. It serves no clients before quorate move cut-over%s."
            .formatted(target.group(), revision, GroupEntry.option(target.group())));
  }

  private void reportLeftPause() {
    if (!Pause.all(etcd).isEmpty()) {
      // this call fails if etcd was paused by a cut-over that is still running
      var _ = target.refresh();
      log.say(Serving.describeLeftPause(target));
    }
  }

  /// Updates the stored URLs of etcd's members, and the copy of etcd's users. The group stores the
  /// URLs, because later commands use them by default.
  private void followMembersAndUsers() {
    etcd.findMembers();
    var was = target.state().source();
    if (!was.endpoints().equals(etcd.members().urls())) {
      target.change(
          Phase.FOLLOWING,
          new Following.Source(was.cluster(), etcd.members().urls(), was.addresses(), was.users()));
    }
    if (!target.isDefault()) {
      // the group's owner is read again, because the group may have got or lost an owner since the
      // last check
      var _ = target.readTenant();
    }
    if (target.getsUsers()) {
      followUsers();
    }
  }

  /// Copies etcd's users again if they have changed. That takes a snapshot, because only a snapshot
  /// has the password hashes. If changes can be detected only by listing the users, a new password
  /// goes unnoticed, so each start of this command copies them.
  private void followUsers() {
    var source = target.state().source();
    var users = EtcdUsers.read(etcd, source.users());
    lookInterval = users.isListed() ? LISTING_INTERVAL : LOOK_INTERVAL;
    if (users.hash() == source.users() && (hasCopiedUsers || !users.isListed())) {
      return;
    } else if (downloads.delay().isPositive()) {
      log.say("The users or roles of etcd have changed. The next snapshot will copy them.");
      return;
    }
    // The stored hash of etcd's users is cleared while they are copied, so that no cut-over relies
    // on half-copied users.
    target.change(Phase.FOLLOWING, source.withUsers(0));
    try (var snapshot = downloads.next()) {
      copyUsers(snapshot.read("checking", _ -> {}).users());
    }
    target.change(Phase.FOLLOWING, source.withUsers(users.hash()));
    log.say(
        "Copied the users and roles of etcd again, at %s."
            .formatted(clock.now().truncatedTo(ChronoUnit.SECONDS)));
  }
}
