package io.quorate.consensus.zab;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Cause;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.zab.ZabMessage.FromLeader;
import io.quorate.consensus.zab.ZabMessage.Notification;
import io.quorate.consensus.zab.ZabMessage.Said;
import io.quorate.consensus.zab.ZabMessage.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A follower in phases 1 to 3 (DSN 2011, section IV). An observer behaves alike, but is not
/// counted.
///
/// All messages belong to one [Link]. After a lost or unexpected message, the follower opens
/// another link and begins again with discovery.
final class ZabFollower implements ZabRole {
  private final Zab zab;
  private final ReplicaId leader;

  private Link link;
  private Phase phase = Phase.DISCOVERY;

  /// The number of the last message from the leader on this link.
  private long received;

  /// The leader's epoch; 0 until it is known.
  private long epoch;

  /// Whether NEWLEADER has arrived on this link, which means that this follower's history now
  /// equals the leader's.
  private boolean isSynchronized;

  /// Whether the epoch was established with this leader, on this link or an earlier one.
  private boolean established;

  /// The index to catch up to before the follower opens another link; 0 if it is not behind.
  private long behindUpTo;

  private boolean ackDue;

  /// The time at which the leader will have been silent for too long, unless it is heard before.
  private long silentAt;

  /// The time at which this follower looks for another leader: `silentAt`, or earlier if the leader
  /// is suspected.
  private long leavesAt;

  /// The reason to report if the follower abandons its leader before the timeout, because of a
  /// suspicion.
  private Reason earlyReason = Reason.CONNECTION_LOST;

  /// When to repeat CEPOCH if there is no answer on this link.
  private long askAgainAt;

  ZabFollower(Zab zab, ReplicaId leader, Link link, Effects out) {
    this.zab = zab;
    this.leader = leader;
    this.link = link;
    heardLeader();
    ask(out);
  }

  private void open(Effects out) {
    link = zab.nextLink();
    phase = Phase.DISCOVERY;
    received = 0;
    isSynchronized = false;
    behindUpTo = 0;
    ackDue = false;
    ask(out);
  }

  private void ask(Effects out) {
    askAgainAt = zab.now() + zab.self.timing().heartbeatNanos();
    out.send(leader, new ZabMessage.CEpoch(link, zab.epochs.accepted()));
  }

  // The methods below handle the messages from the leader.

  void onLeaderMessage(ReplicaId from, FromLeader message, Effects out) {
    if (!from.equals(leader) || !message.link().equals(link) || message.number() <= received) {
      return;
    }
    boolean first = message.said() instanceof Said.NewEpoch;
    if (message.number() > received + 1
        || first != (message.number() == 1)
        || (!first && message.epoch() != epoch)) {
      open(out);
      return;
    }
    received = message.number();
    heardLeader();
    switch (message.said()) {
      case Said.NewEpoch() -> onNewEpoch(message.epoch(), out);
      case Said.Trunc(Point to) -> onTrunc(to, out);
      case Said.Diff(List<Entry> entries) -> onDiff(entries, out);
      case Said.Behind(long committed) -> onBehind(committed, out);
      case Said.NewLeader() -> onNewLeader(out);
      case Said.CommitLeader(long committed) -> onCommitLeader(committed, out);
      case Said.Propose(List<Entry> entries, long committed) -> onPropose(entries, committed, out);
      case Said.Commit(long upTo) -> onCommit(upTo, out);
      case Said.Ping(long round, boolean repeat) -> onPing(round, repeat, out);
    }
  }

  // The methods below implement phase 1, discovery.

  private void onNewEpoch(long newEpoch, Effects out) {
    if (newEpoch < zab.epochs.accepted()) {
      // This member has accepted a later epoch, so it cannot follow. The leader will step down when
      // it sees that epoch in this member's CEPOCH.
      zab.look(null, Reason.HIGHER_TERM.cause(zab.self.id()), out);
      return;
    }
    if (newEpoch != epoch) {
      established = false;
      zab.reporter.noLeader(Reason.CANDIDATE.cause(leader));
    }
    epoch = newEpoch;
    zab.epochs.accept(epoch, leader);
    zab.epochs.save(out);
    ackEpoch(out);
  }

  /// Sends ACK-E. Even if the answer does not count toward the leader's quorum, the leader learns
  /// the state of this history from it.
  private void ackEpoch(Effects out) {
    out.sendDurably(
        leader,
        new ZabMessage.AckEpoch(
            link,
            epoch,
            zab.epochs.accept(epoch, leader),
            zab.epochs.current(),
            Histories.ends(zab.history)));
  }

  // The methods below implement phase 2, synchronization.

  /// Truncates the history, but never below the decided index (Z10). A leader that lacks decided
  /// entries is outdated, because a later epoch has decided them.
  private void onTrunc(Point to, Effects out) {
    phase = Phase.SYNCHRONIZATION;
    if (to.index() < zab.history.decided()) {
      zab.look(null, Reason.SUPERSEDED.cause(), out);
    } else if (isSynchronized || !zab.history.matches(to)) {
      open(out);
    } else if (to.index() < zab.history.lastIndex()) {
      zab.truncate(to, out);
    }
  }

  private void onDiff(List<Entry> entries, Effects out) {
    phase = Phase.SYNCHRONIZATION;
    if (isSynchronized || !follow(entries)) {
      open(out);
    } else {
      append(entries, out);
    }
  }

  private boolean follow(List<Entry> entries) {
    var last = zab.history.last();
    var first = entries.getFirst();
    return first.index() == last.index() + 1 && first.term() >= last.term();
  }

  private void append(List<Entry> entries, Effects out) {
    entries.forEach(zab.history::append);
    out.journal(new ZabRecord.History(entries.getFirst().index(), entries));
  }

  /// Handles the notice that this follower needs entries that the leader does not hold in memory.
  /// The follower opens another link once its replica has fetched them.
  private void onBehind(long committed, Effects out) {
    // The follower commits first, so that its replica does not fetch entries that it already holds.
    onCommit(committed, out);
    phase = Phase.SYNCHRONIZATION;
    isSynchronized = false;
    behindUpTo = committed;
    out.behind(leader, behindUpTo);
  }

  /// Handles NEWLEADER. The follower sets its currentEpoch only after the history is journaled, and
  /// sends ACK-LD only after that (ZK-4643, ZK-4646).
  private void onNewLeader(Effects out) {
    phase = Phase.SYNCHRONIZATION;
    isSynchronized = true;
    zab.epochs.enter(epoch);
    zab.epochs.save(out);
    out.sendDurably(leader, new ZabMessage.AckLeader(link, epoch));
  }

  // The methods below implement phase 3, broadcast.

  private void onCommitLeader(long committed, Effects out) {
    if (!isSynchronized) {
      open(out);
      return;
    }
    phase = Phase.BROADCAST;
    established = true;
    onCommit(committed, out);
  }

  private void onPropose(List<Entry> entries, long committed, Effects out) {
    if (!isSynchronized || !follow(entries)) {
      open(out);
      return;
    }
    append(entries, out);
    ackDue = true;
    onCommit(committed, out);
  }

  /// Delivers committed entries, but none before COMMIT-LD (ZK-4394).
  private void onCommit(long upTo, Effects out) {
    if (phase == Phase.BROADCAST) {
      zab.decideUpTo(Math.min(upTo, zab.history.lastIndex()), out);
    }
  }

  /// Commits entries whose acknowledgements this member has counted itself, without waiting for the
  /// leader's COMMIT.
  void onCounted(Input.Counted counted, Effects out) {
    if (counted.term() == epoch && isSynchronized) {
      onCommit(counted.upTo(), out);
    }
  }

  /// The index up to which this member holds the leader's history. It is 0 before NEWLEADER,
  /// because until then the member's history may differ from the leader's, and the next leader
  /// would ignore the entries that a DIFF has brought.
  @Override
  public long held() {
    return isSynchronized ? zab.history.lastIndex() : 0;
  }

  private void onPing(long round, boolean repeat, Effects out) {
    out.send(leader, new ZabMessage.Pong(link, epoch, round));
    if (behindUpTo > 0) {
      out.behind(leader, behindUpTo);
    } else if (repeat && phase == Phase.DISCOVERY) {
      ackEpoch(out);
    } else if (repeat && isSynchronized) {
      out.sendDurably(leader, new ZabMessage.AckLeader(link, epoch));
      ackDue = true;
    }
  }

  // The methods below handle events other than the leader's messages: catch-ups, election
  // notifications, suspicions and timers.

  /// Handles a catch-up of the replica. The follower opens a new link to the leader if it is no
  /// longer behind, or if the catch-up has replaced its history.
  ///
  /// @param kept whether the history is unchanged, except for its decided index
  void onCaughtUp(boolean kept, Effects out) {
    if (behindUpTo > 0 ? zab.history.decided() >= behindUpTo : !kept) {
      open(out);
    }
  }

  @Override
  public void onNotification(ReplicaId from, Notification notification, Effects out) {
    switch (notification.state()) {
      case LOOKING -> {
        if (!from.equals(leader)) {
          out.send(from, zab.notification(State.FOLLOWING, leader));
        } else if (notification.round() > zab.round()) {
          zab.look(null, causeOfResignation(notification), out);
          zab.onNotification(from, notification, out);
        }
      }
      case LEADING -> {
        if (!from.equals(leader) && received == 0 && notification.round() >= zab.round()) {
          zab.follow(from, notification.round(), zab.nextLink(), out);
        }
      }
      case FOLLOWING -> {}
    }
  }

  private Cause causeOfResignation(Notification notification) {
    var successor = notification.preferred();
    return successor == null ? Reason.STEPPED_DOWN.cause(leader) : Reason.TRANSFER.cause(successor);
  }

  /// Handles a broken connection to a peer, or a silent host. If that peer is the leader, it has
  /// probably stopped, so the follower soon looks for another leader.
  void onLinkLost(ReplicaId peer, Input.Suspicion suspicion) {
    if (peer.equals(leader)) {
      earlyReason = Reason.of(suspicion);
      leavesAt = Math.min(leavesAt, zab.now() + zab.self.timing().heartbeatNanos() / 10);
    }
  }

  /// Returns how long a follower waits for a silent leader: 25 % longer than the leader waits for
  /// its followers, so that a leader that was only paused still finds its followers.
  private long patience() {
    return zab.self.timing().electionNanos() + zab.self.timing().electionNanos() / 4;
  }

  private void heardLeader() {
    silentAt = zab.now() + patience();
    leavesAt = silentAt;
  }

  /// Handles the withdrawal of the suspicion that the leader has failed. An answer from the
  /// leader's node does not prove that it still leads, so the original timeout applies again and is
  /// not restarted.
  void onLinkRestored(ReplicaId peer) {
    if (peer.equals(leader)) {
      leavesAt = silentAt;
    }
  }

  @Override
  public void tick(Effects out) {
    awaitBacklog();
    if (zab.now() >= leavesAt) {
      zab.look(null, causeOfLeaving(), out);
    } else if (received == 0 && zab.now() >= askAgainAt) {
      ask(out);
    }
  }

  /// Postpones the timeout while the leader's next message may wait behind other data on the link.
  private void awaitBacklog() {
    long now = zab.now();
    if (now >= leavesAt && leavesAt >= silentAt) {
      long end = silentAt + zab.self.links().backlogNanos(leader.node());
      leavesAt = Math.min(end, now + zab.self.timing().heartbeatNanos());
    }
  }

  private Cause causeOfLeaving() {
    return zab.now() < silentAt
        ? earlyReason.cause(leader)
        : new Cause(Reason.ELECTION_TIMEOUT, leader, zab.now() - silentAt + patience());
  }

  /// Sends one acknowledgement for all entries of the step.
  @Override
  public void flush(Effects out) {
    if (ackDue) {
      ackDue = false;
      out.sendDurably(leader, new ZabMessage.Ack(link, epoch, zab.history.lastIndex()));
    }
  }

  @Override
  public long nextDeadline() {
    return received == 0 ? Math.min(leavesAt, askAgainAt) : leavesAt;
  }

  @Override
  public Phase phase() {
    return phase;
  }

  @Override
  public @Nullable ReplicaId establishedLeader() {
    return established ? leader : null;
  }

  /// The epoch of the leader that this member follows.
  long epoch() {
    return epoch;
  }
}
