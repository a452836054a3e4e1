package io.quorate.consensus.zab;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Input;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import io.quorate.consensus.Status;
import io.quorate.consensus.shared.BacklogDeadline;
import io.quorate.consensus.shared.LeaderTransfer;
import io.quorate.consensus.shared.QuorumContact;
import io.quorate.consensus.shared.ReadIndexRounds;
import io.quorate.consensus.shared.TransferTarget;
import io.quorate.consensus.zab.ZabMessage.Ack;
import io.quorate.consensus.zab.ZabMessage.AckEpoch;
import io.quorate.consensus.zab.ZabMessage.AckLeader;
import io.quorate.consensus.zab.ZabMessage.CEpoch;
import io.quorate.consensus.zab.ZabMessage.Notification;
import io.quorate.consensus.zab.ZabMessage.Pong;
import io.quorate.consensus.zab.ZabMessage.Said;
import io.quorate.consensus.zab.ZabMessage.State;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A leader in phases 1 to 3: the links to its followers, pings, reads, and when to step down. The
/// phases themselves are [Discovery], [Synchronization] and [Broadcast].
///
/// A leader returns to the election if discovery takes too long, or if no quorum answers for an
/// election timeout. During synchronization it waits for two election timeouts.
final class ZabLeader implements ZabRole {
  private final Zab zab;
  private final Map<ReplicaId, LearnerHandler> learners = new TreeMap<>();
  private final ReadIndexRounds reads = new ReadIndexRounds();
  private final Discovery discovery;
  private @Nullable Synchronization synchronization;
  private @Nullable Broadcast broadcast;

  /// The epoch that this member leads; 0 until discovery has chosen it.
  private long epoch;

  /// The number of the latest round in which followers confirm this leadership for reads. Pings
  /// carry it, and their answers echo it.
  private long round;

  /// The deadline of discovery. A quorum has one election timeout to send CEPOCH, and then two more
  /// to accept the epoch, because both the leader and the followers write to disk. After an ACK-E
  /// that does not count towards the quorum, the whole phase has only one election timeout.
  private BacklogDeadline discoveryEnds;

  private final long began;
  private final QuorumContact contact;
  private final LeaderTransfer transfer;

  ZabLeader(Zab zab) {
    this.zab = zab;
    this.transfer = new LeaderTransfer(zab.self);
    this.discovery = new Discovery(zab);
    this.began = zab.now();
    this.discoveryEnds = zab.deadlineIn(zab.self.timing().electionNanos());
    this.contact = new QuorumContact(zab.self, zab.quorum, began);
    for (var other : zab.others) {
      learners.put(other, new LearnerHandler(other, zab.now()));
    }
  }

  /// Announces the leadership, and counts this member as its own first follower. The new epoch must
  /// be above the acceptedEpoch of all followers, even of those that the quorum does not need.
  void begin(Map<ReplicaId, CEpoch> followers, Effects out) {
    for (var other : zab.others) {
      out.send(other, notification());
    }
    long accepted = zab.epochs.accepted();
    for (var question : followers.values()) {
      accepted = Math.max(accepted, question.acceptedEpoch());
    }
    discover(zab.self.id(), accepted, out);
    followers.forEach((follower, question) -> onCEpoch(follower, question, out));
  }

  /// Leads without an election, because the era names this member. All members begin as if they
  /// were synchronized with it.
  void beginEra(Effects out) {
    epoch = zab.epochs.current();
    synchronization = new Synchronization(zab, epoch);
    broadcast = new Broadcast(zab, epoch, learners);
    for (var other : zab.others) {
      out.send(other, notification());
    }
  }

  private Notification notification() {
    return zab.notification(State.LEADING, zab.self.id());
  }

  @Override
  public void onNotification(ReplicaId from, Notification notification, Effects out) {
    if (notification.state() == State.LOOKING) {
      out.send(from, notification());
    }
  }

  // The methods below implement phase 1, discovery.

  /// Handles a CEPOCH. A member that has accepted a later epoch cannot follow. A quorum may have
  /// accepted that epoch too, so the leader returns to the election to find a higher one.
  void onCEpoch(ReplicaId from, CEpoch question, Effects out) {
    var learner = learner(from);
    recordContact(learner);
    if (!learner.connect(question.link())) {
      return;
    }
    if (epoch == 0) {
      discover(from, question.acceptedEpoch(), out);
    } else if (question.acceptedEpoch() > epoch) {
      zab.look(null, Reason.HIGHER_TERM.cause(from), out);
    } else {
      learner.say(new Said.NewEpoch(), epoch, zab.now(), out);
    }
  }

  private void discover(ReplicaId member, long acceptedEpoch, Effects out) {
    if (discovery.onCEpoch(member, acceptedEpoch, out)) {
      epoch = discovery.epoch();
      discoveryEnds = zab.deadlineIn(2 * zab.self.timing().electionNanos());
      for (var learner : learners.values()) {
        if (learner.state == LearnerHandler.State.DISCOVERING) {
          learner.say(new Said.NewEpoch(), epoch, zab.now(), out);
        }
      }
    }
  }

  /// Handles an ACK-E, by which a member accepts the new epoch.
  void onAckEpoch(ReplicaId from, AckEpoch answer, Effects out) {
    if (answer.epoch() != epoch) {
      return;
    }
    if (!isSelf(from, answer.link())) {
      var learner = learner(from);
      if (!learner.isOn(answer.link())) {
        return;
      }
      recordContact(learner);
      if (learner.state == LearnerHandler.State.DISCOVERING) {
        learner.ends = answer.ends();
        learner.state = LearnerHandler.State.WAITING;
      }
    }
    if (synchronization == null && discovery.onAckEpoch(from, answer)) {
      synchronization = new Synchronization(zab, epoch);
    } else if (!discovery.counts(answer)) {
      discoveryEnds = discoveryEnds.atMost(began + zab.self.timing().electionNanos());
    }
  }

  // The methods below implement phase 2, synchronization.

  /// Handles an ACK-LD, by which a member confirms that it durably holds the leader's history.
  void onAckLeader(ReplicaId from, AckLeader answer, Effects out) {
    if (answer.epoch() != epoch) {
      return;
    }
    if (isSelf(from, answer.link())) {
      onSynchronized(from, out);
      return;
    }
    var learner = learner(from);
    if (learner.isOn(answer.link())) {
      recordContact(learner);
      onSynchronized(learner, out);
    }
  }

  private void onSynchronized(LearnerHandler learner, Effects out) {
    if (learner.state == LearnerHandler.State.SYNCHRONIZING) {
      learner.state = LearnerHandler.State.BROADCASTING;
      learner.onAcknowledged(learner.synchronizedTo);
      if (broadcast != null) {
        broadcast.commitLeader(learner, out);
        broadcast.commit(out);
      } else {
        onSynchronized(learner.id, out);
      }
    }
  }

  private void onSynchronized(ReplicaId member, Effects out) {
    if (broadcast == null && synchronization != null && synchronization.onAckLeader(member)) {
      broadcast = new Broadcast(zab, epoch, learners);
      zab.decideUpTo(synchronization.initialEnd(), out);
      for (var learner : learners.values()) {
        if (learner.state == LearnerHandler.State.BROADCASTING) {
          broadcast.commitLeader(learner, out);
        }
      }
    }
  }

  // The methods below implement phase 3, broadcast.

  void propose(Payload payload, Effects out) {
    if (broadcast == null) {
      out.refused(payload, Refusal.NOT_LEADER);
    } else if (transfer.isUnderWay() && !broadcast.isEnding()) {
      out.refused(payload, Refusal.TRANSFERRING);
    } else {
      broadcast.propose(payload, out);
    }
  }

  /// Handles an ACK of proposals. A follower sends it after ACK-LD, so it also counts as ACK-LD if
  /// it arrives first (ZK-4685).
  void onAck(ReplicaId from, Ack answer, Effects out) {
    if (answer.epoch() != epoch) {
      return;
    }
    if (isSelf(from, answer.link())) {
      if (broadcast != null) {
        broadcast.onOwnAck(answer.upTo(), out);
      }
      return;
    }
    var learner = learner(from);
    if (learner.isOn(answer.link())) {
      recordContact(learner);
      onSynchronized(learner, out);
      if (learner.state == LearnerHandler.State.BROADCASTING && broadcast != null) {
        learner.onAcknowledged(Math.min(answer.upTo(), learner.next - 1));
        broadcast.commit(out);
      }
    }
  }

  void onAwaits(Input.Awaits wish) {
    if (broadcast != null) {
      broadcast.onAwaits(wish);
    }
  }

  // The methods below answer read barriers.

  void onReadBarrier(ReadId id, Effects out) {
    if (broadcast == null || broadcast.isEnding()) {
      out.readLost(id);
    } else {
      reads.ask(id);
    }
  }

  /// Returns the read index that this leader reports; see [Standing#readIndex].
  long readIndex() {
    boolean hasIndex = broadcast != null && !broadcast.isEnding();
    return hasIndex ? reads.index(zab.history.decided()) : Standing.NO_INDEX;
  }

  void mark(long index) {
    reads.mark(index);
  }

  @Override
  public long held() {
    return broadcast == null ? 0 : zab.history.lastIndex();
  }

  private void beginReads(Effects out) {
    if (broadcast != null && reads.wantRound()) {
      round++;
      reads.begin(round, zab.history.decided());
      reads.confirm(zab.quorum, this::followed, out);
    }
  }

  void onPong(ReplicaId from, Pong answer, Effects out) {
    var learner = learner(from);
    if (answer.epoch() == epoch && learner.isOn(answer.link())) {
      recordContact(learner);
      if (answer.round() > learner.round && answer.round() <= round) {
        learner.round = answer.round();
        reads.confirm(zab.quorum, this::followed, out);
      }
    }
  }

  /// Returns a test of whether a member still followed this leader after the given round for
  /// confirming reads began, and so had not accepted a later epoch. Any quorum that accepts a later
  /// epoch overlaps the members that confirm a read.
  private Predicate<ReplicaId> followed(long which) {
    return id -> {
      var learner = learners.get(id);
      return learner == null || learner.round >= which;
    };
  }

  // The methods below maintain the links to the followers and observers, and handle the leader's
  // timers.

  /// Whether the leader sent this message to itself.
  private boolean isSelf(ReplicaId from, Link link) {
    return from.equals(zab.self.id()) && link.equals(Link.SELF);
  }

  private LearnerHandler learner(ReplicaId id) {
    var learner = learners.get(id);
    if (learner == null) {
      throw new IllegalArgumentException(id + " is not another member of era " + zab.era.number());
    }
    return learner;
  }

  private void recordContact(LearnerHandler learner) {
    learner.lastHeard = zab.now();
  }

  @Override
  public void flush(Effects out) {
    if (broadcast != null) {
      broadcast.journal(out);
    }
    beginReads(out);
    for (var learner : learners.values()) {
      serve(learner, out);
    }
    if (broadcast != null) {
      broadcast.tellAwaiting(out);
    }
    if (synchronization != null) {
      synchronization.enter(out);
    }
    handOver(out);
  }

  private void serve(LearnerHandler learner, Effects out) {
    if (synchronization != null) {
      if (learner.state == LearnerHandler.State.WAITING) {
        synchronization.bring(learner, out);
      }
      if (learner.follows() && broadcast != null && !broadcast.propose(learner, out)) {
        synchronization.leaveBehind(learner, out);
      }
    }
    if (learner.isSpokenTo()) {
      boolean due = zab.now() >= learner.pingAt(heartbeat());
      if (due || (learner.pinged < round && zab.era.voters().contains(learner.id))) {
        learner.pinged = round;
        boolean repeat = learner.mustRepeat(zab.now(), heartbeat());
        learner.say(new Said.Ping(round, repeat), epoch, zab.now(), out);
      }
    }
  }

  private long heartbeat() {
    return zab.self.timing().heartbeatNanos();
  }

  @Override
  public void tick(Effects out) {
    boolean late = synchronization == null && discoveryEnds.hasPassed(zab.now());
    if (late || contact.isLost(zab.now(), patience(), id -> learner(id).lastHeard)) {
      zab.look(null, Reason.NO_QUORUM.cause(), out);
      return;
    }
    if (transfer.expire(zab.now())) {
      if (zab.isImpaired()) {
        zab.look(null, Reason.IMPAIRED.cause(), out);
        return;
      }
    }
    if (broadcast != null) {
      broadcast.tick(out);
    }
  }

  /// How long a quorum may be silent. A follower that is being synchronized is silent while it
  /// writes its currentEpoch to disk, so the leader then waits longer.
  private long patience() {
    long election = zab.self.timing().electionNanos();
    return synchronization != null && broadcast == null ? 2 * election : election;
  }

  // The methods below transfer and end the leadership.

  /// Starts a leadership transfer. The leader rejects proposals until the target has all entries,
  /// or an election timeout has passed.
  void transfer(ReplicaId to) {
    if (broadcast != null && zab.era.voters().contains(to) && !to.equals(zab.self.id())) {
      transfer.begin(to, zab.now());
    }
  }

  /// Transfers leadership because this member is impaired. Returns to the election if no other
  /// voter is heard or the epoch is not established.
  void onImpaired(Effects out) {
    if (!transfer.isUnderWay()) {
      var successor = TransferTarget.among(zab.era, peers(), zab.self);
      if (broadcast == null || successor == null) {
        zab.look(null, Reason.IMPAIRED.cause(), out);
      } else {
        transfer(successor);
      }
    }
  }

  /// Completes a leadership transfer once the target has all entries. Zab has no such operation, so
  /// the leader returns to the election, where its followers join it, and names the preferred
  /// winner. A more recent history still takes precedence, so no entry is lost.
  private void handOver(Effects out) {
    var successor = transfer.target();
    if (successor == null) {
      return;
    }
    var target = learner(successor);
    if (target.state == LearnerHandler.State.BROADCASTING
        && target.acked == zab.history.lastIndex()) {
      zab.look(target.id, Reason.TRANSFER.cause(target.id), out);
    }
  }

  /// Announces that the last entry of the era is committed.
  void tellAllCommitted(Effects out) {
    if (broadcast != null) {
      broadcast.tellAllCommitted(out);
    }
  }

  void end(Effects out) {
    if (broadcast != null) {
      broadcast.end(out);
    }
    reads.loseAll(out);
  }

  @Override
  public long nextDeadline() {
    long deadline =
        Math.min(
            contact.nextDeadline(),
            synchronization == null ? discoveryEnds.nextCheck() : Long.MAX_VALUE);
    for (var learner : learners.values()) {
      if (learner.isSpokenTo()) {
        deadline = Math.min(deadline, learner.pingAt(heartbeat()));
      }
    }
    if (broadcast != null) {
      deadline = Math.min(deadline, broadcast.nextDeadline());
    }
    return Math.min(deadline, transfer.nextDeadline());
  }

  @Override
  public Phase phase() {
    if (broadcast != null) {
      return Phase.BROADCAST;
    }
    return synchronization != null ? Phase.SYNCHRONIZATION : Phase.DISCOVERY;
  }

  @Override
  public @Nullable ReplicaId establishedLeader() {
    return broadcast == null ? null : zab.self.id();
  }

  /// Whether the epoch is established: a quorum holds its initial history.
  boolean isEstablished() {
    return broadcast != null;
  }

  List<Status.Peer> peers() {
    return learners.values().stream()
        .map(learner ->
            new Status.Peer(
                learner.id, learner.state.word, learner.acked, zab.now() - learner.lastHeard))
        .toList();
  }
}
