package io.quorate.node;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.accounts.Charge;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import io.quorate.journal.DamageException;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.Barriers;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.GroupLeases;
import io.quorate.node.requests.GroupReads;
import io.quorate.node.requests.LeaderTracker;
import io.quorate.node.requests.LeaseHandler;
import io.quorate.node.requests.LessorRequests;
import io.quorate.node.requests.LocalReads;
import io.quorate.node.requests.Moment;
import io.quorate.node.requests.Proposals;
import io.quorate.replica.Replica;
import io.quorate.replica.ports.ImageEvent;
import io.quorate.replica.ports.ReplicaListener;
import io.quorate.replica.ports.SharedBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A node's part in one group: its replica, and the proposals, reads and lease requests that it
/// sends to the leader.
///
/// @param <R> the result of a command
public final class Group<R> {

  /// Opens the group's replica.
  interface ReplicaOpener<R> {
    Replica<R> open(ReplicaListener<R> listener) throws DamageException;
  }

  private static final int LOAD_BYTES = 256;

  private static final long BASE_TIMEOUT_NANOS = 5_000_000_000L;

  private final int number;
  private final ReplicaId self;
  private final LongSupplier clock;
  private final Supplier<Moment> clocks;
  private final GroupHost host;
  private final long timeoutNanos;
  private final LeaderTracker leader;
  private final Proposals<R> proposals;
  private final GroupReads reads;
  private final Barriers barriers;
  private final LocalReads localReads;
  private final GroupLeases leases;
  private final LessorRequests lessorRequests;
  private final GroupQuestions questions;
  private final Replica<R> replica;
  private final FitnessJudge judge;

  private final List<Runnable> progressListeners = new ArrayList<>();
  private final List<Consumer<Leadership>> leadershipListeners = new ArrayList<>();

  private final List<Consumer<Era>> eraListeners = new ArrayList<>();
  private final List<Runnable> fitnessListeners = new ArrayList<>();
  private LongPredicate isCorrupt = _ -> false;
  private long leaderLoad;
  private long leadersStayUntil = Long.MIN_VALUE;
  private long minFeatureLevel;
  private boolean awaitsDefault;
  private boolean isStopped;
  private boolean wantsToRejoin;
  private long memberLacksRoomUntil = Long.MIN_VALUE;
  private long memberLacksMemoryUntil = Long.MIN_VALUE;
  private LongConsumer keepListener = _ -> {};
  private Consumer<ReplicaId> rejoinListener = _ -> {};
  private Consumer<ElectionEvent> electionListener = event -> {};

  /// Creates this node's part in a group, and opens its replica.
  ///
  /// @throws DamageException if the replica's journal or store is damaged
  Group(
      int number,
      ReplicaId self,
      long incarnation,
      long electionTimeoutNanos,
      LongSupplier clock,
      LongSupplier wallClock,
      SharedBudget requests,
      GroupHost host,
      ReplicaOpener<R> opener)
      throws DamageException {
    this.number = number;
    this.self = self;
    this.clock = clock;
    this.clocks = () -> new Moment(clock.getAsLong(), wallClock.getAsLong());
    this.host = host;
    this.leader = new LeaderTracker(electionTimeoutNanos);
    this.timeoutNanos = BASE_TIMEOUT_NANOS + 2 * electionTimeoutNanos;
    this.proposals =
        new Proposals<>(
            self,
            incarnation,
            timeoutNanos,
            leader,
            requests.part(),
            new LeaderRoute(self, host, this::order, () -> replica().era()));
    this.reads =
        new GroupReads(
            number,
            self,
            incarnation,
            new ForReads(),
            leader,
            clock,
            host.distances(),
            route ->
                new Barriers(incarnation, timeoutNanos, leader, clocks, requests.part(), route));
    this.barriers = reads.barriers();
    this.localReads = new LocalReads(reads, clocks);
    this.leases =
        new GroupLeases(
            self,
            host,
            clock,
            route -> new LessorRequests(incarnation, timeoutNanos, leader, requests.part(), route));
    this.lessorRequests = leases.requests();
    this.questions = new GroupQuestions(self, incarnation, host);
    this.replica = opener.open(new Listener());
    this.judge = new FitnessJudge(replica, electionTimeoutNanos);
    stopIfLeft();
  }

  /// Fails all calls once the replica has applied the stop-sign that removes it from the group,
  /// because no call could succeed after that.
  private void stopIfLeft() {
    if (!isStopped && replica.hasLeft() && replica.applied() >= replica.era().base()) {
      leave();
    }
  }

  /// Fails all calls and marks the replica as [Fitness#GONE], because it has left its group or the
  /// group is deleted.
  void leave() {
    stop();
    if (judge.markGone()) {
      fitnessListeners.forEach(Runnable::run);
    }
  }

  /// Returns whether this replica is fit to serve, or why not. All parts of the node use this
  /// method to find out.
  public Fitness fitness() {
    return judge.fitness();
  }

  /// Runs an action whenever [#fitness] has changed. The replica may be applying an entry then.
  public void onFitness(Runnable action) {
    fitnessListeners.add(action);
  }

  /// Whether the replica refuses calls that need the leader until its node has reached the quorum
  /// of `default`; see [Fitness#AWAITS_DEFAULT]. The replica still votes, follows and leads
  /// meanwhile, so that the group's other nodes can serve.
  public boolean awaitsDefault() {
    return awaitsDefault;
  }

  public void setAwaitsDefault(boolean awaits) {
    awaitsDefault = awaits;
    replica.wake();
    checkFitness(clock.getAsLong());
  }

  /// Sets the test for whether the replica on a node is [Fitness#CORRUPT].
  public void judgeDataBy(LongPredicate isCorruptNow) {
    isCorrupt = isCorruptNow;
  }

  /// Updates the replica's fitness. The node loop calls this in each round while the replica is
  /// awake. A sleeping replica needs no check, because it has a leader and lacks no entries.
  void checkFitness(long now) {
    if (judge.look(now, leader.isKnown(), isCorrupt.test(self.node()), awaitsDefault)) {
      fitnessListeners.forEach(Runnable::run);
    }
    replica.offerImages(fitness() != Fitness.CORRUPT || !hasSoundMajority());
  }

  /// Whether a majority of the voters is up and not corrupt. Without such a majority, even a
  /// corrupt replica lets other replicas copy its state, because no other voter may have the state
  /// that a lagging replica needs.
  private boolean hasSoundMajority() {
    var voters = replica.voters();
    return voters.stream()
            .filter(each -> !isCorrupt.test(each.node()) && !replica.isDown(each))
            .count()
        > voters.size() / 2;
  }

  /// Returns the number that identifies the group in journals and messages.
  public int number() {
    return number;
  }

  public Replica<R> replica() {
    return replica;
  }

  // The methods below are the group's interface for the services that handle clients' calls.

  /// Returns whether the group accepts calls, and wakes the replica if it does. After [#stop], it
  /// fails the given call and returns false.
  private boolean isOpen(Callback<?> callback) {
    if (isStopped) {
      callback.onFailure(CallFailure.STOPPED);
    } else {
      replica.wake();
    }
    return !isStopped;
  }

  /// Proposes a command. The result comes from this node's own state machine.
  public void propose(Bytes command, Callback<R> callback) {
    propose(command, Charge.NONE, callback);
  }

  /// Proposes a client's command. If many commands wait, the accounts that they are charged to take
  /// turns.
  public void propose(Bytes command, Charge charge, Callback<R> callback) {
    if (isOpen(callback)) {
      proposals.submit(clock.getAsLong(), command, charge, callback);
    }
  }

  /// Makes [#propose] hold commands back until the state of this replica has reached a feature
  /// level, so that each command is applied by the rules of that level. Read barriers do not wait.
  public void requireFeatureLevel(long level) {
    minFeatureLevel = level;
    if (replica.featureLevel() < level) {
      proposals.hold();
    }
  }

  /// Proposes a command that [#requireFeatureLevel] must not hold back, because the level cannot
  /// rise without it.
  public void proposeAtAnyLevel(Bytes command, Callback<R> callback) {
    if (isOpen(callback)) {
      proposals.submitUrgent(clock.getAsLong(), command, callback);
    }
  }

  /// Calls back when this node has applied everything that was completed before this call, on any
  /// node. The result is the read index.
  public void barrier(Callback<Long> callback) {
    if (isOpen(callback)) {
      barriers.await(clock.getAsLong(), callback);
    }
  }

  /// Like [#barrier], for a client's read in a group with [LocalReads]. It does not confirm that
  /// the group still has its leader or a quorum.
  ///
  /// @return whether the read did not have to wait
  public boolean readLocally(Callback<Long> callback) {
    if (!isOpen(callback)) {
      return false;
    }
    return localReads.await(callback);
  }

  /// Runs an action at once, unless this node leads and may not have applied an entry that another
  /// node has already acknowledged to a client. In that case the action waits for a read barrier.
  /// The action also runs if the barrier fails, because it needs only this node's state.
  public void whenLeaderIsCurrent(Runnable action) {
    var standing = isLeader() ? replica.standing() : null;
    if (standing == null
        || (standing.readIndex() != Standing.NO_INDEX
            && standing.readIndex() <= replica.applied())) {
      action.run();
    } else {
      barrier(Callback.of(_ -> action.run(), _ -> action.run()));
    }
  }

  /// Asks the leader to announce its next decisions at once, because a caller on this node waits
  /// for them. Call this again whenever the applied index rises while the wait lasts. The request
  /// ends after a number of entries, not after a time, so an idle group needs no message to renew
  /// it.
  public void awaitDecisions() {
    reads.awaitDecisions();
  }

  /// The staleness of this node's state, in nanoseconds: the state includes every write that was
  /// completed at least this long ago. Empty if no barrier has succeeded since the start.
  ///
  /// It is the larger of the monotonic and the wall-clock time, because the monotonic clock stops
  /// while a host is suspended.
  public OptionalLong stateAgeNanos() {
    var age = barrierAgeNanos();
    return age.isEmpty()
        ? age
        : OptionalLong.of(Math.max(0, age.getAsLong() - localReads.validNanos()));
  }

  /// The time since the start of the latest barrier whose read index this node has applied.
  public OptionalLong barrierAgeNanos() {
    var current = barriers.current();
    return current == null ? OptionalLong.empty() : OptionalLong.of(current.until(clocks.get()));
  }

  /// The time after which a call without a result fails.
  public long timeoutNanos() {
    return timeoutNanos;
  }

  /// Asks the lessor, which keeps the time of the group's leases, about a lease. The lessor may be
  /// on any node. The answer reflects everything that was completed before this call.
  ///
  /// @param renew whether the lease's whole TTL begins again
  /// @param authority says who renews, in an encoding that the lessor knows; empty without a user
  public void askLessor(boolean renew, long lease, Bytes authority, Callback<LeaseState> callback) {
    if (isOpen(callback)) {
      lessorRequests.ask(clock.getAsLong(), renew, lease, authority, callback);
    }
  }

  /// Sets the handler that answers lease requests on this node. Until this call, the node does not
  /// act as the lessor.
  public void handleLeases(LeaseHandler handler) {
    leases.handleWith(handler);
  }

  boolean hasLeaseRunningOut() {
    return leases.hasLeaseRunningOut();
  }

  public GroupQuestions questions() {
    return questions;
  }

  public Leadership leadership() {
    return leader.leadership();
  }

  public boolean isLeader() {
    return leadership().isLedBy(self);
  }

  /// Runs an action whenever the applied index has risen.
  public void onProgress(Runnable action) {
    progressListeners.add(action);
  }

  /// Calls a listener whenever the leadership known here has changed.
  public void onLeadership(Consumer<Leadership> listener) {
    leadershipListeners.add(listener);
  }

  /// Calls a listener whenever the replica is in another era, also after its first image.
  public void onEra(Consumer<Era> listener) {
    eraListeners.add(listener);
  }

  /// Sets the listener that logs changes of leadership and refused votes, with their reasons.
  public void onElectionEvent(Consumer<ElectionEvent> listener) {
    electionListener = listener;
  }

  /// Sets the listener that handles a member's request to rejoin, while this replica leads. The
  /// listener takes the member out of the group, so that it can join again empty. The member
  /// repeats its request.
  public void onRejoinRequest(Consumer<ReplicaId> listener) {
    rejoinListener = listener;
  }

  /// Whether this replica has asked to leave the group and join it again empty, because an image
  /// fits on its disk only without the present state. False once it receives an image.
  boolean wantsToRejoin() {
    return wantsToRejoin;
  }

  /// Whether another member has just said that its disk has no room for an image of this group.
  public boolean memberLacksRoom() {
    return clock.getAsLong() < memberLacksRoomUntil;
  }

  /// Tells the other members that this replica has no memory for further replicated state.
  public void reportLackOfMemory() {
    sendToOthers(new GroupMessage.LacksMemory());
  }

  /// Whether another member has recently reported that it has no memory for further replicated
  /// state; see [#reportLackOfMemory].
  public boolean memberLacksMemory() {
    return clock.getAsLong() < memberLacksMemoryUntil;
  }

  /// Transfers leadership if this replica leads. [#leadership()] shows whether it succeeded.
  public void transferTo(ReplicaId to) {
    replica.transfer(to);
  }

  /// Asks the leader, on whichever node, to transfer leadership to the voter on a node. The request
  /// may be lost.
  public void askForTransfer(long node) {
    var known = leadership().leader();
    if (isLeader()) {
      onTransferRequest(node);
    } else if (known != null) {
      host.send(known, new GroupMessage.AskTransfer(node));
    }
  }

  private void onTransferRequest(long node) {
    for (var voter : replica.voters()) {
      if (isLeader() && voter.node() == node && !voter.equals(self)) {
        transferTo(voter);
      }
    }
  }

  /// Transfers leadership for a reason that is logged.
  void handOver(ReplicaId to, ElectionEvent why) {
    electionListener.accept(why);
    transferTo(to);
  }

  /// Asks this node and the other members not to move leaders for balance during `nanos`; see
  /// [Node#keepLeaders].
  void keepLeaders(long nanos) {
    onKeepLeaders(nanos);
    sendToOthers(new GroupMessage.KeepLeaders(nanos));
  }

  void sendToOthers(GroupMessage message) {
    sendToOthers(message, _ -> true);
  }

  /// Sends a message to some of the other members of the group.
  ///
  /// @param isMeant selects the receivers by their node ids
  void sendToOthers(GroupMessage message, LongPredicate isMeant) {
    for (var member : replica.era().members()) {
      if (!member.equals(self) && isMeant.test(member.node())) {
        host.send(member, message);
      }
    }
  }

  /// Sets a listener for the requests to keep all leaders where they are. It gets the time until
  /// which each request holds.
  void onKeepLeaders(LongConsumer listener) {
    keepListener = listener;
  }

  private void onKeepLeaders(long nanos) {
    keepListener.accept(clock.getAsLong() + nanos);
    leadersStayUntil = Math.max(leadersStayUntil, clock.getAsLong() + nanos);
  }

  /// Returns and resets the load that this replica has had as the leader since the last call. A
  /// batch of writes counts as one request, plus one for each [#LOAD_BYTES]. Reads that share a
  /// barrier count as one.
  long takeLeaderLoad() {
    long taken = leaderLoad;
    leaderLoad = 0;
    return taken;
  }

  private void order(Payload.Batch batch) {
    leaderLoad += 1 + batch.size() / LOAD_BYTES;
    replica.propose(batch);
  }

  /// The time until which nodes have asked to keep the leaders of all groups where they are.
  long leadersStayUntil() {
    return leadersStayUntil;
  }

  /// Returns the time since which this node has known the present leader.
  long ledSince() {
    return leader.foundAt();
  }

  // The methods below supply metrics.

  /// Returns how many times this node has learned of a new leader of the group.
  public long leaderChanges() {
    return leader.changes();
  }

  public int pendingProposals() {
    return proposals.pending();
  }

  public long failedProposals() {
    return proposals.failures();
  }

  /// How often the leader had to be asked again for a read index.
  public long slowBarriers() {
    return barriers.retries();
  }

  /// Returns the number of reads whose barrier got no answer in time.
  public long failedBarriers() {
    return barriers.failures();
  }

  private final class ForReads implements GroupReads.GroupAccess {
    @Override
    public Replica<?> replica() {
      return replica;
    }

    @Override
    public void send(ReplicaId to, GroupMessage message) {
      host.send(to, message);
    }

    @Override
    public void onLoad() {
      leaderLoad++;
    }
  }

  // The methods below handle messages from other nodes.

  /// Decodes and handles a message from another node's replica of the group.
  ///
  /// @throws MalformedException if the bytes are not a message, in which case the call has no
  ///   effect
  void onMessage(ReplicaId from, WireReader in, BiConsumer<Long, GroupMessage.OfNode> toNode)
      throws MalformedException {
    switch (GroupMessage.CODEC.read(in)) {
      case GroupMessage.Forward(var batch) -> {
        if (batch.id().origin().equals(from)) {
          order(batch);
        }
      }
      case GroupMessage.ForwardRefused(var id, var why) ->
          proposals.onRefused(clock.getAsLong(), id, why);
      case GroupMessage.AskOrdered(var id) -> {
        if (!replica.hasOrdered(id)) {
          host.send(from, new GroupMessage.NotOrdered(id));
        }
      }
      case GroupMessage.NotOrdered(var id) -> proposals.onMissing(clock.getAsLong(), id);
      case GroupMessage.OfNode message -> toNode.accept(from.node(), message);
      case GroupMessage.AskBarrier(long number) -> reads.onRequest(from, number);
      case GroupMessage.AskTerm(long number) -> reads.onAskTerm(from, number);
      case GroupMessage.Term answer -> reads.onTerm(from, answer);
      case GroupMessage.BarrierReady(long number, long index) -> reads.onReady(number, index);
      case GroupMessage.BarrierLost(long number) -> reads.onLost(number);
      case GroupMessage.AskLessor request -> leases.onRequest(from, request);
      case GroupMessage.LessorAnswer(long number, var state) -> leases.onAnswer(number, state);
      case GroupMessage.NoLessor(long number) -> leases.onAnswer(number, null);
      case GroupMessage.KeepLeaders(long nanos) -> onKeepLeaders(nanos);
      case GroupMessage.Awaiting(long upTo) -> replica.notifyPromptly(from, upTo);
      case GroupMessage.Ping _ -> replica.wake();
      case GroupMessage.AskRejoin _ -> {
        if (isLeader()) {
          rejoinListener.accept(from);
        }
      }
      case GroupMessage.LacksRoom _ -> memberLacksRoomUntil = clock.getAsLong() + timeoutNanos;
      case GroupMessage.LacksMemory _ -> memberLacksMemoryUntil = clock.getAsLong() + timeoutNanos;
      case GroupMessage.OfQuestions message -> questions.onMessage(from, message);
      case GroupMessage.AskTransfer(long node) -> onTransferRequest(node);
    }
  }

  /// Tells the replica that the network layer suspects a node of having failed, or no longer does.
  void onSuspicion(long node, Suspicion suspicion) {
    replica.onSuspicion(node, suspicion);
  }

  private final class Listener implements ReplicaListener<R> {
    @Override
    public void onApplied(BatchId id, List<@Nullable R> results) {
      proposals.onApplied(id, results);
    }

    @Override
    public void onInstalled(Predicate<BatchId> mayTakeEffect) {
      proposals.onInstalled(mayTakeEffect);
    }

    @Override
    public void onRefused(BatchId id, Refusal why) {
      if (id.origin().equals(self)) {
        proposals.onRefused(clock.getAsLong(), id, why);
      } else {
        host.send(id.origin(), new GroupMessage.ForwardRefused(id, why));
      }
    }

    @Override
    public void onReadReady(ReadId id, long index) {
      reads.onConfirmed(id, index);
    }

    @Override
    public void onReadLost(ReadId id) {
      reads.onUnconfirmed(id);
    }

    @Override
    public void onLeadership(Leadership leadership) {
      long now = clock.getAsLong();
      if (leader.isKnown()) {
        judge.onLed(now);
      }
      leader.onLeadership(now, leadership);
      proposals.onLeaderChange(now);
      barriers.onLeaderChange(now, replica.decided());
      lessorRequests.onLeaderChange(now);
      reads.renewAwaiting();
      List.copyOf(leadershipListeners).forEach(listener -> listener.accept(leadership));
    }

    @Override
    public void onEra(Era era) {
      reads.onEra();
      eraListeners.forEach(listener -> listener.accept(era));
    }

    @Override
    public void onElectionEvent(ElectionEvent event) {
      electionListener.accept(event);
    }

    /// Handles an event in the transfer of an image. If the image fits on the disk only without the
    /// present state, the replica asks to leave the group and join it again empty. The replica of
    /// `default` never does so, because a node without it would not know its other replicas.
    @Override
    public void onImage(ImageEvent event) {
      wantsToRejoin =
          number != Node.DEFAULT_GROUP
              && event instanceof ImageEvent.NoRoom noRoom
              && noRoom.fitsAlone();
      if (wantsToRejoin) {
        sendToOthers(new GroupMessage.AskRejoin());
      }
      if (event instanceof ImageEvent.NoRoom) {
        sendToOthers(new GroupMessage.LacksRoom());
      }
      host.onImage(event);
    }

    @Override
    public boolean isIdle() {
      return localReads.nextDeadline() == Long.MAX_VALUE
          && reads.isIdle()
          && leases.isIdle()
          && proposals.pending() == 0;
    }

    @Override
    public void onSleepChange() {
      host.onSleepChange();
    }

    @Override
    public void onMemberNeeded(ReplicaId sleeping) {
      host.send(sleeping, new GroupMessage.Ping());
    }

    @Override
    public void onProgress() {
      if (replica.featureLevel() >= minFeatureLevel) {
        proposals.release();
      }
      barriers.onApplied(replica.applied());
      progressListeners.forEach(Runnable::run);
      stopIfLeft();
    }
  }

  // The methods below run in each turn of the node loop.

  /// Whether [#turn] has work now: requests to send, a step of the replica, or an expired timer.
  boolean wantsTurn(long now) {
    return proposals.wantsTurn(now)
        || now >= localReads.nextDeadline()
        || barriers.wantsTurn(now)
        || lessorRequests.wantsTurn(now)
        || replica.wantsStep(now)
        || now >= replica.nextDeadline();
  }

  /// Sends collected requests to the leader, and steps the replica.
  void turn(long now) {
    proposals.turn(now);
    lessorRequests.turn(now);
    localReads.turn(now);
    barriers.turn(now);
    replica.tick(now);
    if (replica.wantsStep(now)) {
      replica.step(now);
    }
  }

  long nextDeadline() {
    long requests = Math.min(barriers.nextDeadline(), lessorRequests.nextDeadline());
    requests = Math.min(requests, localReads.nextDeadline());
    return Math.min(replica.nextDeadline(), Math.min(proposals.nextDeadline(), requests));
  }

  public boolean isStopped() {
    return isStopped;
  }

  /// Makes all calls fail from now on, because the node stops, the group is deleted, or the replica
  /// has left the group.
  public void stop() {
    isStopped = true;
    proposals.stop();
    localReads.stopRenewing();
    barriers.stop();
    lessorRequests.stop();
  }
}
