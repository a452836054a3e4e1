package io.quorate.node;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.DamageException;
import io.quorate.node.peers.KnownGroups;
import io.quorate.replica.ImageEvent;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaListener;
import io.quorate.replica.SharedBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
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
  /// Sends messages about this group to other nodes.
  interface Sender {
    /// Sends a message, which may be lost. It is dropped if the other node does not understand it.
    void send(ReplicaId to, GroupMessage message);
  }

  /// What the group needs from its node.
  interface Host extends Sender {
    Distances distances();

    /// The group's replica has fallen asleep or woken up.
    void onSleepChange();

    void onImage(ImageEvent event);
  }

  /// Takes the messages in the group `default` that concern the whole node.
  interface NodeListener {
    /// Another node has said which groups exist.
    void onExisting(KnownGroups groups);

    void onDiskState(long node, GroupMessage.DiskState state);

    void onVerdicts(long node, GroupMessage.Verdicts verdicts);

    void onLeading(long node, GroupMessage.Leading report);

    void onLinksMessage(long node, GroupMessage.OfLinks message);
  }

  /// Opens the group's replica.
  interface ReplicaOpener<R> {
    Replica<R> open(ReplicaListener<R> listener) throws DamageException;
  }

  /// Answers requests about leases where this node may be the lessor.
  public interface LeaseHandler {
    /// @param renew whether the lease's whole TTL begins again
    /// @param answer takes the answer, in the node's loop; null if this node is not the lessor
    void onRequest(
        boolean renew, long lease, Bytes authority, Consumer<@Nullable LeaseState> answer);

    /// Whether this node is the lessor, and a short lease has used more than half of its TTL.
    default boolean hasLeaseRunningOut() {
      return false;
    }
  }

  /// The estimated memory of a waiting request, in addition to its command.
  static final long REQUEST_BYTES = 640;

  /// Open barriers; further ones of other nodes are dropped, as if the network had lost them.
  private static final int MAX_BARRIERS = 10_000;

  /// Open lease requests of other nodes; further ones are dropped in the same way.
  private static final int MAX_LEASE_REQUESTS = 100_000;

  /// For how many entries the leader announces its decisions at once, after one request.
  private static final int AWAITED_ENTRIES = 1_000;

  private static final int LOAD_BYTES = 256;

  private static final long BASE_TIMEOUT_NANOS = 5_000_000_000L;

  /// A request as the node that sent it knows it.
  private record RequestId(ReplicaId from, long number) implements Comparable<RequestId> {
    @Override
    public int compareTo(RequestId other) {
      int byReplica = from.compareTo(other.from);
      return byReplica != 0 ? byReplica : Long.compare(number, other.number);
    }
  }

  /// @param decided the index that was known here to be decided when the request arrived
  private record OpenBarrier(ReplicaId from, long number, long decided) {}

  private final int number;
  private final ReplicaId self;
  private final long incarnation;
  private final LongSupplier clock;
  private final Supplier<Moment> clocks;
  private final Host host;
  private final long timeoutNanos;
  private final LeaderTracker leader;
  private final Proposals<R> proposals;
  private final ReadRoute readRoute;
  private final Barriers barriers;
  private final LessorRequests lessorRequests;
  private final Questions<StateHash> hashes;
  private final Questions<NodeReport> reports;
  private final Questions<NodeProgress> positions;
  private final Questions<Bytes> activity;
  private final Replica<R> replica;
  private final FitnessJudge judge;

  /// Barriers that the replica was asked for, by the number of their [ReadId].
  private final Map<Long, OpenBarrier> openBarriers = new TreeMap<>();

  private final Set<RequestId> openLeaseRequests = new TreeSet<>();
  private final List<Runnable> progressListeners = new ArrayList<>();
  private final List<Consumer<Leadership>> leadershipListeners = new ArrayList<>();

  private final List<Consumer<Era>> eraListeners = new ArrayList<>();
  private final List<Runnable> fitnessListeners = new ArrayList<>();
  private long nextRead = 1;
  private long leaderLoad;
  private long awaitedUpTo;
  private long leadersStayUntil = Long.MIN_VALUE;
  private boolean isStopped;
  private boolean wantsToRejoin;
  private long memberLacksRoomUntil = Long.MIN_VALUE;
  private Consumer<ReplicaId> rejoinListener = _ -> {};
  private LeaseHandler leaseHandler = (renew, lease, authority, answer) -> answer.accept(null);
  private Consumer<ElectionEvent> electionListener = event -> {};

  /// @throws DamageException if the replica's journal or store is damaged
  Group(
      int number,
      ReplicaId self,
      long incarnation,
      long electionTimeoutNanos,
      LongSupplier clock,
      LongSupplier wallClock,
      SharedBudget requests,
      Host host,
      ReplicaOpener<R> opener)
      throws DamageException {
    this.number = number;
    this.self = self;
    this.incarnation = incarnation;
    this.clock = clock;
    this.clocks = () -> new Moment(clock.getAsLong(), wallClock.getAsLong());
    this.host = host;
    this.leader = new LeaderTracker(electionTimeoutNanos);
    this.timeoutNanos = BASE_TIMEOUT_NANOS + 2 * electionTimeoutNanos;
    this.proposals =
        new Proposals<>(
            self, incarnation, timeoutNanos, leader, requests.part(), new LeaderRoute());
    this.readRoute = new ReadRoute(self, new ForReads(), host.distances());
    this.barriers =
        new Barriers(incarnation, timeoutNanos, leader, clocks, requests.part(), readRoute);
    this.lessorRequests =
        new LessorRequests(incarnation, timeoutNanos, leader, requests.part(), this::askLessor);
    this.hashes =
        new Questions<>(
            self,
            incarnation,
            host,
            GroupMessage.AskHash::new,
            (_, hash) -> new GroupMessage.HashAnswer(hash));
    this.reports =
        new Questions<>(
            self, incarnation, host, GroupMessage.AskReport::new, GroupMessage.Report::new);
    this.positions =
        new Questions<>(
            self, incarnation, host, GroupMessage.AskPositions::new, GroupMessage.Positions::new);
    this.activity =
        new Questions<>(
            self, incarnation, host, GroupMessage.AskActivity::new, GroupMessage.Activity::new);
    this.replica = opener.open(new Listener());
    this.judge = new FitnessJudge(replica, electionTimeoutNanos);
    stopIfLeft();
  }

  /// Calls fail once the replica has applied the stop-sign that removes it. No later one could
  /// succeed.
  private void stopIfLeft() {
    if (!isStopped && replica.hasLeft() && replica.applied() >= replica.era().base()) {
      leave();
    }
  }

  /// The replica has left its group, or the group is deleted.
  void leave() {
    stop();
    if (judge.markGone()) {
      fitnessListeners.forEach(Runnable::run);
    }
  }

  /// The one answer whether this replica is fit to serve.
  public Fitness fitness() {
    return judge.fitness();
  }

  /// Runs an action whenever [#fitness] has changed. The replica may be applying an entry then.
  public void onFitness(Runnable action) {
    fitnessListeners.add(action);
  }

  /// Called in each round while the replica is awake. One that sleeps has a leader, and lacks
  /// nothing.
  void checkFitness(long now) {
    if (judge.look(now, leader.isKnown())) {
      fitnessListeners.forEach(Runnable::run);
    }
  }

  /// Identifies the group in journals and messages.
  public int number() {
    return number;
  }

  public Replica<R> replica() {
    return replica;
  }

  // For the services

  /// Fails a call after [#stop].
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
    if (isOpen(callback)) {
      proposals.submit(clock.getAsLong(), command, callback);
    }
  }

  /// Calls back when this node has applied everything that was completed before this call, on any
  /// node. The result is the read index.
  public void barrier(Callback<Long> callback) {
    if (isOpen(callback)) {
      barriers.await(clock.getAsLong(), callback);
    }
  }

  /// Asks the leader to announce its next decisions at once, because something waits for them here.
  /// Call this again on each progress while the wait lasts. The request ends after a number of
  /// entries, not after a time, so an idle group needs no message to renew it.
  public void awaitDecisions() {
    if (awaitedUpTo - replica.decided() < AWAITED_ENTRIES / 2) {
      awaitedUpTo = replica.decided() + AWAITED_ENTRIES;
      sendAwaiting();
    }
  }

  private void sendAwaiting() {
    var to = leadership().leader();
    if (to != null && !to.equals(self)) {
      host.send(to, new GroupMessage.Awaiting(awaitedUpTo));
    }
  }

  /// The age of this node's state, in nanoseconds: the state includes every write that was
  /// completed this time ago. Empty if no barrier has succeeded since the start.
  public OptionalLong stateAgeNanos() {
    var current = barriers.current();
    return current == null ? OptionalLong.empty() : OptionalLong.of(current.until(clocks.get()));
  }

  /// The time after which a call without a result fails.
  public long timeoutNanos() {
    return timeoutNanos;
  }

  /// Asks the lessor about a lease, on whichever node it is. The answer reflects everything that
  /// was completed before this call.
  ///
  /// @param renew whether the lease's whole TTL begins again
  /// @param authority says who renews, in an encoding that the lessor knows; empty without a user
  public void askLessor(boolean renew, long lease, Bytes authority, Callback<LeaseState> callback) {
    if (isOpen(callback)) {
      lessorRequests.ask(clock.getAsLong(), renew, lease, authority, callback);
    }
  }

  /// Sets who answers lease requests on this node. Until then it is not the lessor.
  public void handleLeases(LeaseHandler handler) {
    leaseHandler = handler;
  }

  boolean hasLeaseRunningOut() {
    return leaseHandler.hasLeaseRunningOut();
  }

  /// Questions for the hash of a replica. Their number is the last revision that it covers.
  public Questions<StateHash> hashes() {
    return hashes;
  }

  /// Questions for the report of a node, in the group `default`.
  public Questions<NodeReport> reports() {
    return reports;
  }

  /// Questions for the applied indexes of a node by group, in the group `default`.
  public Questions<NodeProgress> positions() {
    return positions;
  }

  /// Questions for the resources and recent requests of a node, in the group `default`.
  public Questions<Bytes> activity() {
    return activity;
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

  /// Sets who logs changes of leadership and refused votes, with their reasons.
  public void onElectionEvent(Consumer<ElectionEvent> listener) {
    electionListener = listener;
  }

  /// Sets who takes a member out of the group while this replica leads, so that it can join again
  /// empty. The member repeats its request.
  public void onRejoinRequest(Consumer<ReplicaId> listener) {
    rejoinListener = listener;
  }

  /// Whether this replica has made that request, and has received no image since.
  boolean wantsToRejoin() {
    return wantsToRejoin;
  }

  /// Whether another member has just said that its disk has no room for an image of this group.
  public boolean memberLacksRoom() {
    return clock.getAsLong() < memberLacksRoomUntil;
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

  /// See [Node#keepLeaders].
  void keepLeaders(long nanos) {
    onKeepLeaders(nanos);
    sendToOthers(new GroupMessage.KeepLeaders(nanos));
  }

  void sendToOthers(GroupMessage message) {
    sendToOthers(message, _ -> true);
  }

  /// @param isMeant chooses among the nodes of the other members
  void sendToOthers(GroupMessage message, LongPredicate isMeant) {
    for (var member : replica.era().members()) {
      if (!member.equals(self) && isMeant.test(member.node())) {
        host.send(member, message);
      }
    }
  }

  private void onKeepLeaders(long nanos) {
    leadersStayUntil = Math.max(leadersStayUntil, clock.getAsLong() + nanos);
  }

  /// The requests that this replica has got as the leader since the last call: a batch of writes
  /// counts one more for each [#LOAD_BYTES], and reads that share a barrier count once.
  long takeLeaderLoad() {
    long taken = leaderLoad;
    leaderLoad = 0;
    return taken;
  }

  private void order(Payload.Batch batch) {
    leaderLoad += 1 + batch.size() / LOAD_BYTES;
    replica.propose(batch);
  }

  /// Until then, a node has asked to keep the leaders of all groups.
  long leadersStayUntil() {
    return leadersStayUntil;
  }

  /// Since when this node has known the present leader.
  long ledSince() {
    return leader.foundAt();
  }

  // For metrics

  /// How often a new leader was found.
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

  /// Reads whose barrier got no answer in time.
  public long failedBarriers() {
    return barriers.failures();
  }

  // Requests on their way to the leader

  private final class LeaderRoute implements Proposals.Route {
    @Override
    public void send(ReplicaId to, Payload.Batch batch) {
      if (to.equals(self)) {
        order(batch);
      } else {
        host.send(to, new GroupMessage.Forward(batch));
      }
    }

    @Override
    public void check(ReplicaId to, Payload.Batch batch) {
      if (to.equals(self) || !host.distances().isSupported()) {
        send(to, batch);
      } else {
        host.send(to, new GroupMessage.AskOrdered(batch.id()));
      }
    }

    @Override
    public long roundTripNanos(ReplicaId to) {
      var distances = host.distances();
      return Math.max(distances.to(to.node()), distances.toQuorum(to.node(), replica.era()));
    }
  }

  private final class ForReads implements ReadRoute.Owner {
    @Override
    public Replica<?> replica() {
      return replica;
    }

    @Override
    public void send(ReplicaId to, GroupMessage message) {
      host.send(to, message);
    }

    @Override
    public void askMachine(ReplicaId member, long number) {
      if (member.equals(self)) {
        openBarrier(new RequestId(self, number));
      } else {
        host.send(member, new GroupMessage.AskBarrier(number));
      }
    }

    @Override
    public void onReady(long number, long index) {
      onBarrierReady(number, index);
    }

    @Override
    public void onLost(long number) {
      barriers.onLost(clock.getAsLong(), number);
    }
  }

  private void openBarrier(RequestId request) {
    leaderLoad++;
    var id = new ReadId(incarnation, nextRead++);
    openBarriers.put(id.number(), new OpenBarrier(request.from, request.number, replica.decided()));
    replica.barrier(id);
  }

  private void askLessor(ReplicaId to, long number, boolean renew, long lease, Bytes authority) {
    if (to.equals(self)) {
      leaseHandler.onRequest(renew, lease, authority, state -> onLeaseAnswer(number, state));
    } else {
      host.send(to, new GroupMessage.AskLessor(number, renew, lease, authority));
    }
  }

  // Messages from other nodes

  /// @throws MalformedException if the bytes are not a message; then nothing was done
  void onMessage(ReplicaId from, WireReader in, NodeListener owner) throws MalformedException {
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
      case GroupMessage.OfLinks message -> owner.onLinksMessage(from.node(), message);
      case GroupMessage.AskBarrier(long number) -> {
        if (openBarriers.size() < MAX_BARRIERS) {
          openBarrier(new RequestId(from, number));
        }
      }
      case GroupMessage.AskTerm(long number) -> {
        leaderLoad += isLeader() ? 1 : 0;
        host.send(from, readRoute.answer(number));
      }
      case GroupMessage.Term answer -> readRoute.onAnswer(from, answer);
      case GroupMessage.BarrierReady(long number, long index) -> onBarrierReady(number, index);
      case GroupMessage.BarrierLost(long number) -> barriers.onLost(clock.getAsLong(), number);
      case GroupMessage.AskLessor request -> onLeaseRequest(from, request);
      case GroupMessage.LessorAnswer(long number, var state) -> onLeaseAnswer(number, state);
      case GroupMessage.NoLessor(long number) -> onLeaseAnswer(number, null);
      case GroupMessage.AskHash(long revision) -> hashes.onQuestion(from, revision);
      case GroupMessage.HashAnswer(var hash) -> hashes.onAnswer(from, hash.revision(), hash);
      case GroupMessage.KeepLeaders(long nanos) -> onKeepLeaders(nanos);
      case GroupMessage.Awaiting(long upTo) -> replica.notifyPromptly(from, upTo);
      case GroupMessage.Ping _ -> replica.wake();
      case GroupMessage.Leading report -> owner.onLeading(from.node(), report);
      case GroupMessage.Existing(var groups) -> owner.onExisting(groups);
      case GroupMessage.DiskState state -> owner.onDiskState(from.node(), state);
      case GroupMessage.Verdicts verdicts -> owner.onVerdicts(from.node(), verdicts);
      case GroupMessage.AskRejoin _ -> {
        if (isLeader()) {
          rejoinListener.accept(from);
        }
      }
      case GroupMessage.LacksRoom _ -> memberLacksRoomUntil = clock.getAsLong() + timeoutNanos;
      case GroupMessage.AskReport(long number) -> reports.onQuestion(from, number);
      case GroupMessage.Report(long number, var report) -> reports.onAnswer(from, number, report);
      case GroupMessage.AskTransfer(long node) -> onTransferRequest(node);
      case GroupMessage.AskPositions(long number) -> positions.onQuestion(from, number);
      case GroupMessage.Positions(long number, var progress) ->
          positions.onAnswer(from, number, progress);
      case GroupMessage.AskActivity(long number) -> activity.onQuestion(from, number);
      case GroupMessage.Activity(long number, var report) ->
          activity.onAnswer(from, number, report);
    }
  }

  private void onBarrierReady(long number, long index) {
    if (index > replica.decided() && !isLeader()) {
      awaitDecisions();
    }
    barriers.onReady(number, index);
    barriers.onApplied(replica.applied());
  }

  private void onLeaseRequest(ReplicaId from, GroupMessage.AskLessor request) {
    var id = new RequestId(from, request.number());
    if (openLeaseRequests.size() < MAX_LEASE_REQUESTS && openLeaseRequests.add(id)) {
      leaseHandler.onRequest(
          request.renew(),
          request.lease(),
          request.authority(),
          state -> {
            openLeaseRequests.remove(id);
            host.send(
                from,
                state == null
                    ? new GroupMessage.NoLessor(id.number)
                    : new GroupMessage.LessorAnswer(id.number, state));
          });
    }
  }

  private void onLeaseAnswer(long number, @Nullable LeaseState state) {
    if (state == null) {
      lessorRequests.onNoLessor(clock.getAsLong(), number);
    } else {
      lessorRequests.onAnswer(number, state);
    }
  }

  /// The network suspects a node, or no longer does.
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
      var request = openBarriers.remove(id.number());
      if (request == null) {
        return;
      }
      require(
          index >= request.decided,
          "group %d confirmed the read index %d, but %d was decided before",
          number,
          index,
          request.decided);
      if (request.from.equals(self)) {
        onBarrierReady(request.number, index);
      } else {
        host.send(request.from, new GroupMessage.BarrierReady(request.number, index));
      }
    }

    @Override
    public void onReadLost(ReadId id) {
      var request = openBarriers.remove(id.number());
      if (request == null) {
        return;
      } else if (request.from.equals(self)) {
        barriers.onLost(clock.getAsLong(), request.number);
      } else {
        host.send(request.from, new GroupMessage.BarrierLost(request.number));
      }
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
      if (awaitedUpTo > 0 && awaitedUpTo > replica.decided()) {
        sendAwaiting();
      }
      List.copyOf(leadershipListeners).forEach(listener -> listener.accept(leadership));
    }

    @Override
    public void onEra(Era era) {
      for (long number : List.copyOf(openBarriers.keySet())) {
        onReadLost(new ReadId(incarnation, number));
      }
      eraListeners.forEach(listener -> listener.accept(era));
    }

    @Override
    public void onElectionEvent(ElectionEvent event) {
      electionListener.accept(event);
    }

    /// A node without `default` would not know its other replicas, so `default` never rejoins.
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
      return openBarriers.isEmpty()
          && openLeaseRequests.isEmpty()
          && proposals.pending() == 0
          && barriers.isIdle()
          && lessorRequests.isIdle();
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
      barriers.onApplied(replica.applied());
      progressListeners.forEach(Runnable::run);
      stopIfLeft();
    }
  }

  // The turn

  /// Whether [#turn] has something to do now.
  boolean wantsTurn(long now) {
    return proposals.wantsTurn(now)
        || barriers.wantsTurn(now)
        || lessorRequests.wantsTurn(now)
        || replica.wantsStep(now)
        || now >= replica.nextDeadline();
  }

  /// Sends collected requests to the leader, and steps the replica.
  void turn(long now) {
    proposals.turn(now);
    lessorRequests.turn(now);
    barriers.turn(now);
    replica.tick(now);
    if (replica.wantsStep(now)) {
      replica.step(now);
    }
  }

  long nextDeadline() {
    long requests = Math.min(barriers.nextDeadline(), lessorRequests.nextDeadline());
    return Math.min(replica.nextDeadline(), Math.min(proposals.nextDeadline(), requests));
  }

  public boolean isStopped() {
    return isStopped;
  }

  /// The node stops, the group is deleted, or the replica has left it: all calls fail from now on.
  public void stop() {
    isStopped = true;
    proposals.stop();
    barriers.stop();
    lessorRequests.stop();
  }
}
