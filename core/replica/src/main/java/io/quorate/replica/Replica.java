package io.quorate.replica;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import io.quorate.consensus.Status;
import io.quorate.journal.DamageException;
import io.quorate.replica.era.EraConsensus;
import io.quorate.replica.era.ReplicaState;
import io.quorate.replica.log.FormerLogs;
import io.quorate.replica.log.JournalHistory;
import io.quorate.replica.messages.ReplicaMessage;
import io.quorate.replica.ports.ReplicaListener;
import io.quorate.replica.ports.Setbacks;
import io.quorate.replica.ports.StateMachine;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One replica of one group. Steps the era's consensus machine, journals its records, sends its
/// messages once their records are durable, applies decided entries, and catches up when the
/// machine is left behind. A decided stop-sign replaces the machine by the machine of the next era.
///
/// Belongs to one loop, which calls [#step], then flushes the journal, then calls [#onDurable] as
/// frames become durable, then [#apply]. All other methods only queue.
///
/// @param <R> the result of a command
public final class Replica<R> {

  /// How many decided entries a member may lack and still count as caught up, in addition to the
  /// entries that are decided during one round trip.
  private static final long MAX_LAG = 256;

  private final ReplicaParts<R> parts;
  private long lastStep;

  /// Restores a replica from its journal. If the journal records an era of the replica, it takes
  /// part from its first step on.
  ///
  /// @param firstEra the era for [#begin()] or [#join], if the journal records none
  /// @throws DamageException if the journal lacks decided entries that are needed
  public Replica(
      ReplicaSettings settings,
      ReplicaPorts ports,
      JournalHistory history,
      Era firstEra,
      StateMachine<R> stateMachine,
      ReplicaListener<R> listener)
      throws DamageException {
    this.parts = new ReplicaParts<>(settings, ports, history, firstEra, stateMachine, listener);
  }

  /// Checks that the state machine began with the same snapshot as the group.
  ///
  /// @throws DamageException if it did not, which means that its data were replaced or deleted
  public void requireOrigin(long origin) throws DamageException {
    parts.requireOrigin(origin);
  }

  /// Begins the group's first era. The replica takes part once that is durable.
  public void begin() {
    parts.eraChange.begin();
  }

  /// Starts a replica that was added to the group by an era after the first. It starts from the
  /// image of another replica, because the log of a restored group lacks the initial state.
  ///
  /// @param hasPredecessor whether the node has had another replica of the group since it started.
  ///   That replica deletes its own data, once its last reader has finished
  public void join(boolean hasPredecessor) {
    // State images from before this era are refused. A lagging member could otherwise supply a
    // state that is older than what this node has already shown its clients, possibly before a
    // restart.
    parts.catchUp.refuseImagesBefore(era().base());
    if (!hasPredecessor) {
      parts.stateMachine.deleteRemains();
    }
    parts.eraChange.join();
  }

  /// Whether the replica waits for its first image.
  public boolean isJoining() {
    return parts.participation.state() instanceof ReplicaState.Joining;
  }

  /// Whether an era has removed this replica. It still serves replicas that catch up.
  public boolean hasLeft() {
    return parts.participation.hasLeft();
  }

  /// Whether the replica has a state, because it has started the group's first era or installed its
  /// first image, before or after the node's last start.
  public boolean hasBegun() {
    return parts.participation.hasBegun();
  }

  public ReplicaId id() {
    return parts.participation.id();
  }

  /// The era that the replica is in. Until it [has a state][#hasBegun], this is the era that it
  /// will start in.
  public Era era() {
    return parts.participation.era();
  }

  /// The era of the entry after the last applied one.
  public Era eraOfNextEntry() {
    return parts.eraOfNextEntry();
  }

  private EraConsensus consensus() {
    return parts.participation.consensus();
  }

  /// Returns the feature level of the replica's state; see [StateMachine#featureLevel()].
  public long featureLevel() {
    return parts.stateMachine.featureLevel();
  }

  // The methods below queue inputs, which the next step handles.

  /// Appends a batch to the log if this replica leads, unless it has appended that batch before. A
  /// replica that does not lead refuses the batch.
  public void propose(Payload.Batch batch) {
    wake();
    if (!parts.participation.takesRequests()) {
      parts.listener.onRefused(batch.id(), Refusal.NOT_LEADER);
      return;
    } else if (hasOrdered(batch.id())) {
      return;
    }
    boolean hasRoom =
        consensus().undecidedBytes() == 0 || parts.ports.memory().undecided().fits(batch.size());
    if (!hasRoom || parts.applier.isFull() || !consensus().propose(batch)) {
      parts.listener.onRefused(batch.id(), Refusal.FULL);
    } else {
      parts.ordered.add(batch.id());
    }
  }

  /// Whether a batch need not be proposed again: it has taken effect, or this leader holds it.
  public boolean hasOrdered(BatchId id) {
    return parts.ordered.contains(id);
  }

  /// Asks for a read index. The listener gets the answer.
  public void barrier(ReadId id) {
    wake();
    if (parts.participation.takesRequests()) {
      consensus().add(new Input.ReadBarrier(id));
    } else {
      parts.listener.onReadLost(id);
    }
  }

  /// Hands leadership over if this replica leads.
  public void transfer(ReplicaId to) {
    wake();
    consensus().add(new Input.Transfer(to));
  }

  /// Asks this replica, while it leads, to tell another member each decision at once, up to an
  /// index.
  public void notifyPromptly(ReplicaId member, long upTo) {
    wake();
    if (parts.participation.takesRequests() && era().isMember(member)) {
      consensus().add(new Input.Awaits(member, upTo));
    }
  }

  /// Proposes a no-op entry, if this replica leads.
  public void proposeNoOp() {
    wake();
    consensus().add(new Input.Propose(new Payload.NoOp()));
  }

  /// Proposes a stop-sign, if this replica leads. Once the stop-sign is decided, [#era()] returns
  /// the next era.
  ///
  /// @param next the era that is to follow; see [Era#next]
  public void proposeStopSign(Era next) {
    require(next.number() == era().number() + 1, "era %s cannot follow %s", next, era());
    wake();
    consensus().add(new Input.Propose(new Payload.StopSign(next)));
  }

  /// Tells the replica that the network layer suspects a node of having failed, or no longer does.
  public void onSuspicion(long node, Input.Suspicion suspicion) {
    if (parts.participation.state() instanceof ReplicaState.Created) {
      return;
    }
    for (var member : era().members()) {
      if (member.node() == node) {
        // The network reports each failed attempt to reach a node that is down. These repeated
        // reports must not wake the replica, unless that node is its leader.
        if (!isDown(member) || parts.participation.leadership().isLedBy(member)) {
          wake();
        }
        if (!parts.sleeper.isAsleep() && hasBegun() && consensus().isMember()) {
          consensus().add(new Input.Suspect(member, suspicion));
        }
        if (suspicion == Input.Suspicion.REFUSED) {
          parts.catchUp.onUnreachable(member);
        }
      }
    }
  }

  /// Handles a message from another replica of the group.
  ///
  /// @throws MalformedException if the bytes are not a message; it is dropped
  public void onMessage(ReplicaId from, WireReader in) throws MalformedException {
    var received = ReplicaMessage.CODEC.read(in);
    if (!parts.isFollowing && !received.isForCatchUp()) {
      return;
    } else if (received instanceof ReplicaMessage.Sleep sleep) {
      parts.sleeper.onSleep(from, sleep);
      return;
    } else if (received instanceof ReplicaMessage.InEra(long era, _) && era == era().number()) {
      return;
    }
    if (parts.sleeper.isWokenBy(from, received)) {
      wake();
    }
    switch (received) {
      case ReplicaMessage.OfMachine message -> parts.eraChange.onMachineMessage(from, message);
      case ReplicaMessage.OfCounting message -> parts.counting.onMessage(from, message);
      case ReplicaMessage.Pull pull -> {
        if (hasBegun()) {
          parts.catchUpSource.onPull(era(), from, pull, parts.applier.decided().index(), parts);
        }
      }
      case ReplicaMessage.PullPiece pull -> parts.catchUpSource.onPullPiece(from, pull, parts);
      case ReplicaMessage.Pulled answer -> parts.catchUp.onPulled(from, answer);
      case ReplicaMessage.Offer offer -> parts.catchUp.onOffer(from, offer);
      case ReplicaMessage.InEra(long era, long base) -> parts.eraChange.onOtherEra(from, era, base);
      case ReplicaMessage.Piece piece -> parts.catchUp.onPiece(from, piece);
      case ReplicaMessage.ImageGone gone -> parts.catchUp.onImageGone(from, gone);
      case ReplicaMessage.Sleep sleep -> throw new AssertionError(sleep);
    }
  }

  /// Sets whether other replicas may copy the state of this one.
  public void offerImages(boolean isOffering) {
    parts.catchUpSource.offerImages(isOffering);
  }

  // The methods below let a replica with a full disk stop following the log.

  /// Stops following the group's log, or follows it again. A replica that does not follow acts as
  /// if it were cut off, so its log does not grow. It catches up only if the group's state has
  /// become clearly smaller than its own.
  public void follow(boolean isFollowingNow) {
    if (parts.isFollowing != isFollowingNow) {
      parts.isFollowing = isFollowingNow;
      wake();
      if (parts.isFollowing) {
        parts.catchUp.onFollowing();
      }
    }
  }

  public boolean isFollowing() {
    return parts.isFollowing;
  }

  /// Handles the group size that the leader has reported while this replica has stopped following
  /// the log.
  public void onGroupSize(ReplicaId leader, long bytes) {
    parts.catchUp.onGroupSize(leader, bytes);
  }

  /// Returns the size of the replica's state; see [StateMachine#sizeBytes].
  public long sizeBytes() {
    return parts.stateMachine.sizeBytes();
  }

  // The methods below concern sleep: the replicas of an idle group take no steps and send no
  // heartbeats.

  public boolean isAsleep() {
    return parts.sleeper.isAsleep();
  }

  /// Wakes the replica or keeps it awake, because the group has work or may have some.
  public void wake() {
    parts.sleeper.wake();
  }

  /// Whether a member's node is down; see `Liveness.isDown`. Unlike [#status], the answer is also
  /// current while the replica sleeps.
  public boolean isDown(ReplicaId member) {
    return parts.isDown(member);
  }

  /// Tells the replica that a node has been silent for an election timeout. This may wake a
  /// sleeping replica.
  public void onNodeDown(long node) {
    parts.sleeper.onNodeDown(node);
  }

  /// Tells the replica that a node which was down is heard again, or that a node's full disk has
  /// room again.
  public void onNodeUp() {
    parts.sleeper.onNodeUp();
  }

  // The methods below step the consensus machine.

  /// Whether [#step] has something to do now.
  public boolean wantsStep(long now) {
    return parts.canStep()
        && (consensus().wantsStep(now)
            || isHanging(now) != consensus().isImpaired()
            || !consensus().knowsSilent(silentNodes()));
  }

  /// The nodes whose hosts are silent. The replica polls this set instead of getting events, so
  /// that it also learns of a silence in a new era or after it wakes up. Silence wakes no replica,
  /// because a false alarm would then start elections in all groups.
  private SortedSet<Long> silentNodes() {
    return parts.ports.liveness().silentNodes();
  }

  /// Keeps the replica from taking part in its group, or lets it take part again. A withheld
  /// replica takes no steps and sends nothing.
  public void withhold(boolean isWithheldNow) {
    parts.participation.withhold(isWithheldNow);
  }

  public boolean isWithheld() {
    return parts.participation.isWithheld();
  }

  /// Whether the journal or the storage has been unresponsive for so long that another replica
  /// should lead.
  private boolean isHanging(long now) {
    return now >= parts.hangs.deadline(1);
  }

  /// Whether the journal or the storage has not answered for this many election timeouts, although
  /// the disks of a quorum do answer.
  public boolean hasHungFor(long now, int timeouts) {
    return now >= parts.hangs.deadline(timeouts);
  }

  /// Returns how long the journal or the storage has been unresponsive, or 0 if nothing waits for
  /// them.
  public long diskDelayNanos(long now) {
    return parts.hangs.delayNanos(now);
  }

  /// Returns how long the replica has lacked entries that it knows to be decided.
  public long behindNanos(long now) {
    return parts.catchUp.behindNanos(now);
  }

  /// Whether another replica should lead, because this replica's journal or storage is
  /// unresponsive.
  public boolean isImpaired() {
    return consensus().isImpaired();
  }

  /// Steps the consensus machine once with all inputs.
  public void step(long now) {
    if (!parts.canStep()) {
      return;
    }
    writeCheckpointIfDue();
    parts.eraChange.beforeStep();
    if (isHanging(now) != consensus().isImpaired()) {
      consensus().onImpaired(!consensus().isImpaired());
    }
    if (!consensus().knowsSilent(silentNodes())) {
      consensus().onSilent(silentNodes());
    }
    consensus().limitWindow(parts.ports.memory().window().getAsLong());
    var leadership = parts.participation.leadership();
    consensus().step(now, parts.effects);
    parts.counting.afterStep(leadership);
    lastStep = now;
    parts.rate.onStep(now, decided());
    parts.ports.memory().undecided().set(consensus().undecidedBytes());
    parts.log.writeDecidedBesideRecords(parts.applier.decided().index());
    parts.eraChange.afterStep();
  }

  /// Called when more journal frames have become durable. Releases the messages and actions that
  /// waited for them.
  public void onDurable() {
    parts.gate.onDurable(parts.participation.isWithheld());
  }

  // The methods below apply decided entries to the state machine.

  /// Whether [#apply] has something to do now.
  public boolean wantsApply() {
    return parts.applying.wantsApply();
  }

  /// Applies entries that are decided and durable, for about `budgetNanos`.
  public void apply(long budgetNanos) {
    parts.applying.apply(budgetNanos);
  }

  // The methods below write checkpoints and release old journal segments.

  /// Called when a new journal segment begins. If the group has items that wait for the next flush,
  /// the replica writes its checkpoint now, ahead of those items. Otherwise it may write the
  /// checkpoint later, but before its next item.
  public void onNewSegment() {
    if (parts.log.onNewSegment()) {
      writeCheckpointIfDue();
    }
  }

  /// Writes a checkpoint if the present segment lacks one. A checkpoint is everything that a
  /// restart needs, except for decided entries.
  ///
  /// @return whether the segment lacked it
  public boolean writeCheckpointIfDue() {
    return parts.writeCheckpointIfDue();
  }

  /// Lets the journal delete the segments before a new checkpoint, once that is durable.
  ///
  /// @return whether there was a new checkpoint
  public boolean releaseOlder() {
    return parts.log.releaseOlder(parts.applier.decided());
  }

  /// Lets the journal delete what the replica need not keep.
  public void trimLog() {
    if (hasBegun()) {
      parts.log.trim();
    }
  }

  /// Lets the journal delete what the replica need not keep. If old entries are kept only because
  /// the state machine has not made them durable yet, flushes the state machine.
  public void trimLogOrFlush() {
    if (hasBegun()) {
      parts.log.trimOrFlush();
    }
  }

  /// Whether the group has no checkpoint in the present journal segment, or still keeps the journal
  /// from deleting older segments.
  public boolean needsCheckpoint() {
    return parts.log.needsCheckpoint();
  }

  // The methods below handle the replica's timers.

  /// Returns the time at which [#step] or [#tick] must be called even if no input arrives.
  public long nextDeadline() {
    long deadline = Math.min(parts.applying.nextDeadline(), parts.catchUpSource.nextDeadline());
    deadline = Math.min(deadline, parts.readers.nextDeadline());
    if (parts.canStep()) {
      deadline = Math.min(deadline, consensus().nextDeadline());
      deadline =
          Math.min(deadline, consensus().isImpaired() ? Long.MAX_VALUE : parts.hangs.deadline(1));
    } else {
      deadline = Math.min(deadline, parts.participation.nextDeadline());
    }
    deadline = Math.min(deadline, parts.announcer.nextDeadline());
    return Math.min(deadline, parts.catchUp.nextDeadline());
  }

  /// Handles all of the replica's expired timers, except those of the consensus machine, which its
  /// step handles.
  public void tick(long now) {
    consensus()
        .onSlept(
            parts.slowDisks.pausedNanos(
                now, voters(), parts.participation.leadership().leader() != null));
    parts.catchUpSource.tick(now);
    if (parts.readers.tick(now)) {
      parts.log.trim();
    }
    parts.applying.tick(now);
    parts.catchUp.tick(now);
    parts.announcer.tick(now);
    parts.sleeper.tick(now);
  }

  // The methods below report the replica's state to the rest of the node.

  /// The members that have just answered this leader and lack few entries, and the leader itself.
  /// Empty if this replica does not lead. Answers from before a sleep do not count.
  public Set<ReplicaId> membersInStep() {
    var inStep = new TreeSet<ReplicaId>();
    var status = status();
    if (status.leadership().isLedBy(id()) && !parts.sleeper.isAsleep()) {
      inStep.add(id());
      var self = parts.settings.self();
      for (var peer : status.peers()) {
        long lately =
            Math.min(
                self.timing().electionNanos() / 2 + self.links().backlogNanos(peer.id().node()),
                lastStep - parts.sleeper.awakeSince());
        if (peer.silenceNanos() < lately && peer.matched() > era().base() && lacksFew(peer)) {
          inStep.add(peer.id());
        }
      }
    }
    return inStep;
  }

  /// Whether a peer of this leader answers, and lacks so few entries that it can get them during a
  /// leadership transfer. Unlike [#membersInStep], this also holds while the group sleeps.
  public boolean hasCaughtUp(Status.Peer peer) {
    return peer.answers(parts.settings.self()) && lacksFew(peer);
  }

  /// Whether a peer lacks only a few entries, and can get them from the log. If the journal has
  /// dropped an entry before it was sent, the peer needs an image, however few entries it lacks.
  /// That takes long, and the image may not fit on its disk.
  private boolean lacksFew(Status.Peer peer) {
    long nextToSend = peer.matched() + entriesUnderWay(peer.id()) + 1;
    return nextToSend > decided() - MAX_LAG && nextToSend >= parts.index.first();
  }

  /// Estimates how many entries the group decides during one round trip to a member.
  private long entriesUnderWay(ReplicaId other) {
    return parts.rate.entriesWithin(parts.settings.self().links().roundTripNanos(other.node()));
  }

  /// Whether the replica is a member of its era, follows a leader, and has applied nearly all
  /// decided entries.
  public boolean isCurrent() {
    var leader = parts.participation.leadership().leader();
    return hasBegun()
        && parts.isFollowing
        && consensus().isMember()
        && leader != null
        && !parts.catchUp.isInstalling()
        && parts.catchUp.target() - decided() + backlog() <= MAX_LAG + entriesUnderWay(leader)
        && backlog() <= MAX_LAG;
  }

  /// The number of decided entries that are not applied yet, except those that wait for the apply
  /// delay of local reads.
  public long backlog() {
    return decided() - applied() - parts.applier.delayedEntries();
  }

  public Setbacks setbacks() {
    return parts.setbacks;
  }

  /// Whether an image of another replica's state is being installed to replace this replica's
  /// state.
  public boolean isInstalling() {
    return parts.catchUp.isInstalling();
  }

  /// The index of the last entry that the state machine holds.
  public long applied() {
    return parts.applied();
  }

  /// Returns the time, in monotonic nanoseconds, at which the replica began to apply the batch
  /// whose callers are now getting their results.
  public long ownBatchBegunAt() {
    return parts.applier.ownBatchBegunAt();
  }

  /// The highest index that is known here to be decided.
  public long decided() {
    return parts.decided();
  }

  /// Returns the status that the consensus machine reports. Its role is `waiting` until the replica
  /// has entered the era.
  public Status status() {
    return consensus().status();
  }

  /// The term and log position that this replica can report to others; null if it takes no part in
  /// its era now.
  public @Nullable Standing standing() {
    return parts.isFollowing ? parts.participation.standing() : null;
  }

  /// Reads some durable entries of the log, decided or not, and passes them to `then` in the loop.
  /// The list is empty if `from` lies in a gap of the log, or beyond its end.
  public void readLog(long from, Consumer<List<Entry>> then) {
    parts.reader.read(from, status().last(), then);
  }

  /// Whether the journal still holds the entry with this index.
  public boolean holdsEntry(long index) {
    return parts.index.holds(index);
  }

  /// Like [#readLog], but ends at the applied index. Later entries may be undecided, or void
  /// because they follow a stop-sign.
  ///
  /// @param maxBytes the read ends with the entry that reaches this size
  public void readApplied(long from, int maxBytes, Consumer<List<Entry>> then) {
    parts.reader.read(from, applied(), maxBytes, then);
  }

  /// The part of the log that stays readable after this replica has been taken out of service.
  public FormerLogs.Log formerLog() {
    return new FormerLogs.Log(parts.settings.group(), parts.index, parts.reader, applied());
  }

  /// The size of the undecided entries in memory.
  public long undecidedBytes() {
    return consensus().undecidedBytes();
  }

  public List<ReplicaId> voters() {
    return hasBegun() ? era().voters() : List.of();
  }

  /// Whether the node's replica is a learner: it follows, but does not vote.
  public boolean isLearner(long node) {
    return hasBegun() && era().learners().stream().anyMatch(learner -> learner.node() == node);
  }

  @Override
  public String toString() {
    return "era %s, applied %s, decided %s, log from %s, %s, catching up: %s"
        .formatted(
            era().number(), applied(), decided(), parts.index.first(), status(), parts.catchUp);
  }

  public void close() {
    parts.catchUpSource.close();
    parts.stateMachine.close();
  }

  /// Deletes the replica's data, after the journal has recorded the deletion. No step may follow.
  public void delete(Runnable then) {
    parts.catchUp.stop();
    parts.gate.runAfter(
        parts.log.writeDeleted(),
        () -> {
          parts.journal.forget(parts.settings.group());
          parts.catchUpSource.stop();
          parts.ports.memory().undecided().releaseAll();
          parts.ports.memory().unapplied().releaseAll();
          parts.eraChange.dropEarlyMessages();
          parts.stateMachine.delete();
          then.run();
        });
  }
}
