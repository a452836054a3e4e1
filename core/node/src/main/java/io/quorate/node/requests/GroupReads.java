package io.quorate.node.requests;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.distance.Distances;
import io.quorate.node.messages.GroupMessage;
import io.quorate.replica.Replica;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Carries the requests for read indexes between a group's nodes: it sends the requests of this
/// node, and passes all that arrive to the replica.
public final class GroupReads implements ReadRoute.GroupAccess {
  /// The maximum number of unanswered requests for a read index. Further requests from other nodes
  /// are dropped, as if the network had lost them.
  private static final int MAX_BARRIERS = 10_000;

  /// The number of log entries whose decisions the leader announces without delay after this node
  /// has asked it once.
  private static final int AWAITED_ENTRIES = 1_000;

  /// A request for a read index that the replica has not answered yet.
  ///
  /// @param decided the index that was known here to be decided when the request arrived
  private record OpenBarrier(ReplicaId from, long number, long decided) {}

  /// The access that [GroupReads] needs to its group: the local replica, the sending of messages,
  /// and the counting of a leader's load.
  public interface GroupAccess extends GroupMessage.Sender {
    Replica<?> replica();

    /// Called when the replica gets a request that counts toward the load of a leader.
    void onLoad();
  }

  private final int groupNumber;
  private final ReplicaId self;
  private final long incarnation;
  private final GroupAccess group;
  private final LeaderTracker leader;
  private final LongSupplier clock;
  private final ReadRoute route;
  private final Barriers barriers;

  /// The requests for a read index that were passed to the replica and are not answered yet, by the
  /// number of their [ReadId].
  private final Map<Long, OpenBarrier> openBarriers = new TreeMap<>();

  private long nextRead = 1;
  private long awaitedUpTo;

  /// Creates the handler of one group's requests for read indexes.
  ///
  /// @param barriers creates the tracker of this node's own barriers from the route that sends them
  public GroupReads(
      int groupNumber,
      ReplicaId self,
      long incarnation,
      GroupAccess group,
      LeaderTracker leader,
      LongSupplier clock,
      Distances distances,
      Function<Barriers.Route, Barriers> barriers) {
    this.groupNumber = groupNumber;
    this.self = self;
    this.incarnation = incarnation;
    this.group = group;
    this.leader = leader;
    this.clock = clock;
    this.route = new ReadRoute(self, this, distances);
    this.barriers = barriers.apply(route);
  }

  public Barriers barriers() {
    return barriers;
  }

  public boolean isIdle() {
    return openBarriers.isEmpty() && barriers.isIdle();
  }

  @Override
  public Replica<?> replica() {
    return group.replica();
  }

  @Override
  public void send(ReplicaId to, GroupMessage message) {
    group.send(to, message);
  }

  @Override
  public void askMachine(ReplicaId member, long number) {
    if (member.equals(self)) {
      open(self, number);
    } else {
      send(member, new GroupMessage.AskBarrier(number));
    }
  }

  public void onRequest(ReplicaId from, long number) {
    if (openBarriers.size() < MAX_BARRIERS) {
      open(from, number);
    }
  }

  private void open(ReplicaId from, long number) {
    group.onLoad();
    var id = new ReadId(incarnation, nextRead++);
    openBarriers.put(id.number(), new OpenBarrier(from, number, replica().decided()));
    replica().barrier(id);
  }

  public void onAskTerm(ReplicaId from, long number) {
    if (leader.leadership().isLedBy(self)) {
      group.onLoad();
    }
    send(from, route.answer(number));
  }

  public void onTerm(ReplicaId from, GroupMessage.Term answer) {
    route.onAnswer(from, answer);
  }

  @Override
  public void onReady(long number, long index) {
    if (index > replica().decided() && !leader.leadership().isLedBy(self)) {
      awaitDecisions();
    }
    barriers.onReady(number, index);
    barriers.onApplied(replica().applied());
  }

  @Override
  public void onLost(long number) {
    barriers.onLost(clock.getAsLong(), number);
  }

  /// Called when the replica has confirmed a read index. Passes the index on to the node that asked
  /// for it.
  public void onConfirmed(ReadId id, long index) {
    var request = openBarriers.remove(id.number());
    if (request == null) {
      return;
    }
    require(
        index >= request.decided,
        "group %d confirmed the read index %d, but %d was decided before",
        groupNumber,
        index,
        request.decided);
    if (request.from.equals(self)) {
      onReady(request.number, index);
    } else {
      send(request.from, new GroupMessage.BarrierReady(request.number, index));
    }
  }

  public void onUnconfirmed(ReadId id) {
    var request = openBarriers.remove(id.number());
    if (request == null) {
      return;
    } else if (request.from.equals(self)) {
      onLost(request.number);
    } else {
      send(request.from, new GroupMessage.BarrierLost(request.number));
    }
  }

  /// Called when a new era begins. Reports all open requests for a read index as lost, because the
  /// consensus machine of the new era knows none of them.
  public void onEra() {
    for (long number : List.copyOf(openBarriers.keySet())) {
      onUnconfirmed(new ReadId(incarnation, number));
    }
  }

  /// Asks the leader to announce the decisions of the next entries without delay. See
  /// `Group.awaitDecisions`.
  public void awaitDecisions() {
    if (awaitedUpTo - replica().decided() < AWAITED_ENTRIES / 2) {
      awaitedUpTo = replica().decided() + AWAITED_ENTRIES;
      sendAwaiting();
    }
  }

  /// Repeats the request for prompt announcements of decisions, because a new leader has not got
  /// it.
  public void renewAwaiting() {
    if (awaitedUpTo > 0 && awaitedUpTo > replica().decided()) {
      sendAwaiting();
    }
  }

  private void sendAwaiting() {
    var to = leader.leadership().leader();
    if (to != null && !to.equals(self)) {
      send(to, new GroupMessage.Awaiting(awaitedUpTo));
    }
  }
}
