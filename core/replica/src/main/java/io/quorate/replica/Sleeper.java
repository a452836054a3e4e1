package io.quorate.replica;

import io.quorate.consensus.Era;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.Liveness;
import java.util.List;
import java.util.function.LongSupplier;

/// Puts a replica to sleep when its group has nothing to do. While it sleeps, it takes no step and
/// sends nothing.
///
/// The leader falls asleep when every other member holds all entries, is down or has a full disk,
/// and tells them so. The clock of a consensus machine stands still during its sleep. So a woken
/// leader still leads, and woken followers act as if they had just heard it.
///
/// Requests, messages and changes of links wake a replica. While it sleeps, the node's [Liveness]
/// detects failures in place of the heartbeats:
///
/// - A follower wakes up when its leader is down.
/// - A leader wakes up when it has lost its quorum, or when a member that lacks entries returns.
///
/// A follower that wakes up or cannot sleep wakes its leader. If a message about sleep is lost, a
/// voter's election timeout expires, and its election wakes the other members. A learner starts no
/// election, so it wakes the voters directly when it has lost its leader.
///
/// A group with leader leases never sleeps, because leases need a clock that keeps running.
final class Sleeper {
  /// The number of election timeouts without any activity after which the leader puts its group to
  /// sleep.
  private static final int PATIENCE_TIMEOUTS = 3;

  private static final long AWAKE = Long.MAX_VALUE;

  /// The access that a [Sleeper] has to the replica that it puts to sleep.
  interface ReplicaAccess extends ReplicaMessage.Sender {
    Era era();

    Status status();

    Leadership leadership();

    long applied();

    /// Whether nothing is under way in the replica, and no caller waits for it.
    boolean isAtRest();

    /// Whether the replica is a learner that would follow a leader, and knows none.
    boolean isLostLearner();

    void onAsleep();

    /// Called when the replica wakes up.
    ///
    /// @param pausedNanos how long the clock of the consensus machine has stood still
    void onAwake(long pausedNanos);

    /// Wakes another member.
    void wake(ReplicaId member);
  }

  private final ReplicaAccess replica;
  private final boolean isEnabled;
  private final Self self;
  private final LongSupplier clock;
  private final Liveness liveness;

  private long asleepSince = AWAKE;
  private long awakeSince;
  private long lastInput;
  private long nextSearch = Long.MIN_VALUE;

  /// Creates the sleep control of a replica, which is awake at first.
  ///
  /// @param isEnabled whether the replica may sleep at all
  Sleeper(
      ReplicaAccess replica, boolean isEnabled, Self self, LongSupplier clock, Liveness liveness) {
    this.replica = replica;
    this.isEnabled = isEnabled;
    this.self = self;
    this.clock = clock;
    this.liveness = liveness;
    this.lastInput = clock.getAsLong();
    this.awakeSince = lastInput;
  }

  boolean isAsleep() {
    return asleepSince != AWAKE;
  }

  /// When the replica last woke up, or was opened.
  long awakeSince() {
    return awakeSince;
  }

  // The methods below wake a sleeping replica.

  /// Wakes the replica or keeps it awake, because the group has work or may have some.
  void wake() {
    if (isAsleep()) {
      wakeUp(0);
    } else {
      lastInput = clock.getAsLong();
    }
  }

  /// Whether a received message wakes this replica from its sleep.
  ///
  /// The answers to a leader's last heartbeats reach the leader when it already sleeps. They do not
  /// wake it, but wait as inputs of the consensus machine. Otherwise a group with distant members
  /// would never sleep. A request that arrives in the same period waits too, but not for long,
  /// because its sender cannot fall asleep and therefore wakes the leader.
  boolean isWokenBy(ReplicaId from, ReplicaMessage message) {
    if (!isAsleep()) {
      return false;
    }
    long answerNanos = self.links().roundTripNanos(from.node()) + self.timing().heartbeatNanos();
    boolean hasCrossedNotice =
        leads()
            && clock.getAsLong() - asleepSince < answerNanos
            && message instanceof ReplicaMessage.OfMachine(long era, _)
            && era == replica.era().number();
    return !hasCrossedNotice;
  }

  /// Wakes this replica and its leader.
  ///
  /// @param countedNanos how much of the sleep counts for the timers of the consensus machine
  private void wakeUp(long countedNanos) {
    long now = clock.getAsLong();
    long slept = now - asleepSince;
    asleepSince = AWAKE;
    awakeSince = now;
    lastInput = now;
    replica.onAwake(Math.max(0, slept - countedNanos));
    wakeLeader();
  }

  private void wakeLeader() {
    var leader = replica.leadership().leader();
    if (leader != null && !leader.equals(self.id())) {
      replica.wake(leader);
    }
  }

  /// Handles a node that has been silent for an election timeout. A sleeping follower wakes up if
  /// that node has its leader, and a sleeping leader wakes up if it has lost its quorum.
  void onNodeDown(long node) {
    var leader = replica.leadership().leader();
    if (!isAsleep() || leader == null) {
      return;
    }
    if (leader.node() == node) {
      wakeUp(self.timing().electionNanos());
    } else if (leader.equals(self.id()) && !hasQuorum(replica.era())) {
      wake();
    }
  }

  /// Called when a node that was down is heard again, or its disk has room again. A leader then
  /// wakes the members that lag.
  void onNodeUp() {
    if (isEnabled && leads()) {
      wakeLagging();
    }
  }

  private boolean leads() {
    return replica.leadership().isLedBy(self.id());
  }

  /// Wakes the members that lag, and this leader too. A member that has slept through an election
  /// does not know this leader. In Zab, a leader waits for its followers to contact it, so no
  /// message of the protocol would wake such a member.
  private void wakeLagging() {
    for (var member : othersUp(replica.era())) {
      if (!isCurrent(member.node(), replica.status())) {
        wake(); // this also delays the leader's next attempt to fall asleep
        replica.wake(member);
      }
    }
  }

  /// Wakes the voters, so that this learner finds a leader. This is repeated once per election
  /// timeout, the pace at which a voter would start elections.
  private void searchLeader(long now) {
    if (now >= nextSearch) {
      nextSearch = now + self.timing().electionNanos();
      othersUp(replica.era()).stream()
          .filter(replica.era().voters()::contains)
          .forEach(replica::wake);
    }
  }

  // The methods below put an idle replica to sleep.

  private boolean maySleep() {
    return isEnabled && replica.era().options().leaseMillis() == 0 && replica.isAtRest();
  }

  /// Puts an idle leader to sleep, and tells the other members. A learner that knows no leader
  /// wakes the voters instead.
  void tick(long now) {
    if (isEnabled && replica.isLostLearner()) {
      searchLeader(now);
    }
    if (!isEnabled || isPatient(now) || !leads() || !maySleep()) {
      return;
    }
    var era = replica.era();
    if (!isComplete(replica.status(), replica.applied(), era)) {
      wakeLagging();
      return;
    }
    var notice =
        new ReplicaMessage.Sleep(era.number(), replica.leadership().term(), replica.applied());
    for (var member : era.members()) {
      if (!member.equals(self.id())) {
        replica.send(member, notice);
      }
    }
    sleep();
  }

  /// Handles the leader's notice that it has fallen asleep. This follower sleeps too if it may and
  /// is up to date, and otherwise wakes the leader.
  void onSleep(ReplicaId from, ReplicaMessage.Sleep sleep) {
    if (isAsleep() || sleep.era() != replica.era().number()) {
      return;
    }
    if (maySleep() && matches(sleep, from, replica.leadership(), replica.applied())) {
      sleep();
    } else {
      wakeLeader();
    }
  }

  /// Whether it is too early to fall asleep, because something other than a heartbeat has happened
  /// recently.
  private boolean isPatient(long now) {
    return now - lastInput < PATIENCE_TIMEOUTS * self.timing().electionNanos();
  }

  /// Whether all members that are up hold all entries, as the leader knows them.
  private boolean isComplete(Status status, long applied, Era era) {
    var up = othersUp(era).stream().map(ReplicaId::node).toList();
    boolean areAllUp = up.size() == era.members().size() - 1;
    return status.decided() == status.last()
        && applied == status.last()
        && up.stream().allMatch(node -> isCurrent(node, status))
        && (areAllUp || hasQuorum(era));
  }

  /// The other members, except for those that are down or have a full disk.
  private List<ReplicaId> othersUp(Era era) {
    return era.members().stream()
        .filter(member -> !member.equals(self.id()) && !liveness.isDown(member.node()))
        .filter(member -> !liveness.isFull(member.node()))
        .toList();
  }

  /// Whether the replica on a node follows this leader and holds all its entries.
  private boolean isCurrent(long node, Status status) {
    return status.peers().stream()
        .anyMatch(peer ->
            peer.id().node() == node
                && peer.matched() == status.last()
                && peer.silenceNanos() < self.timing().electionNanos());
  }

  /// Whether the voters that are up can decide entries.
  private boolean hasQuorum(Era era) {
    return Quorum.of(era).decides(voter -> !liveness.isDown(voter.node()));
  }

  /// Whether a follower has the same leader, term and applied index as the leader's notice of
  /// sleep.
  private static boolean matches(
      ReplicaMessage.Sleep sleep, ReplicaId from, Leadership leadership, long applied) {
    return leadership.isLedBy(from)
        && leadership.term() == sleep.term()
        && applied == sleep.decided();
  }

  private void sleep() {
    asleepSince = clock.getAsLong();
    replica.onAsleep();
  }
}
