package io.quorate.node.requests;

import io.quorate.base.Bytes;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.messages.LeaseState;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Carries requests about leases between a group's nodes. It sends this node's requests to the
/// lessor, and answers those of the other nodes while this node is the lessor.
public final class GroupLeases {
  /// The maximum number of open lease requests of other nodes. Further ones are dropped, as if the
  /// network had lost them.
  private static final int MAX_LEASE_REQUESTS = 100_000;

  /// Identifies a request by its sender and the sender's number for it.
  private record RequestId(ReplicaId from, long number) implements Comparable<RequestId> {
    @Override
    public int compareTo(RequestId other) {
      int byReplica = from.compareTo(other.from);
      return byReplica != 0 ? byReplica : Long.compare(number, other.number);
    }
  }

  private final ReplicaId self;
  private final GroupMessage.Sender sender;
  private final LongSupplier clock;
  private final LessorRequests requests;

  /// The lease requests of other nodes that this node has not answered yet.
  private final Set<RequestId> served = new TreeSet<>();

  private LeaseHandler handler = (renew, lease, authority, answer) -> answer.accept(null);

  /// Creates the handler of one group's lease requests.
  ///
  /// @param requests creates the tracker of this node's own requests from the route that sends them
  public GroupLeases(
      ReplicaId self,
      GroupMessage.Sender sender,
      LongSupplier clock,
      Function<LessorRequests.Route, LessorRequests> requests) {
    this.self = self;
    this.sender = sender;
    this.clock = clock;
    this.requests = requests.apply(this::send);
  }

  public LessorRequests requests() {
    return requests;
  }

  public void handleWith(LeaseHandler next) {
    handler = next;
  }

  public boolean hasLeaseRunningOut() {
    return handler.hasLeaseRunningOut();
  }

  public boolean isIdle() {
    return served.isEmpty() && requests.isIdle();
  }

  private void send(ReplicaId to, long number, boolean renew, long lease, Bytes authority) {
    if (to.equals(self)) {
      handler.onRequest(renew, lease, authority, state -> onAnswer(number, state));
    } else {
      sender.send(to, new GroupMessage.AskLessor(number, renew, lease, authority));
    }
  }

  public void onRequest(ReplicaId from, GroupMessage.AskLessor request) {
    var id = new RequestId(from, request.number());
    if (served.size() < MAX_LEASE_REQUESTS && served.add(id)) {
      handler.onRequest(
          request.renew(),
          request.lease(),
          request.authority(),
          state -> {
            served.remove(id);
            sender.send(
                from,
                state == null
                    ? new GroupMessage.NoLessor(id.number)
                    : new GroupMessage.LessorAnswer(id.number, state));
          });
    }
  }

  public void onAnswer(long number, @Nullable LeaseState state) {
    if (state == null) {
      requests.onNoLessor(clock.getAsLong(), number);
    } else {
      requests.onAnswer(number, state);
    }
  }
}
