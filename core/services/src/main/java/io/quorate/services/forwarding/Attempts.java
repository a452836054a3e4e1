package io.quorate.services.forwarding;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.accounts.Charge;
import io.quorate.node.Node;
import io.quorate.node.PeerHealth.State;
import io.quorate.node.calls.Call;
import io.quorate.node.distance.Distances;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.rpc.RpcError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Finds a node that serves one forwarded call. It tries each voter once, until one has an
/// available replica.
final class Attempts implements Call.Receiver {
  /// No call is forwarded on a connection on which this many bytes wait to be sent.
  private static final long MAX_BACKLOG_BYTES = 32 << 20;

  /// Receives the messages that the serving node sends about the forwarded call, or the call's
  /// failure.
  interface Listener {
    /// Receives a message from the serving node. No message follows a [Message.End].
    void onMessage(Message message);

    /// Called when the call has ended without a [Message.End].
    void onFailure(RpcError error);
  }

  private static final RpcError UNREACHED =
      RpcError.outOfService(
          "it has no replica of the group, and reaches none: start the group's nodes, or use"
              + " another node; if their data are lost, see quorate group recover and quorate group"
              + " delete --force");

  private final Node<?> node;
  private final IntFunction<List<Long>> votersOf;
  private final IntFunction<List<Long>> learnersOf;
  private final ReplicaHints hints;
  private final Message.Open open;

  /// The node to which the next forwarded call of a group is sent first, by the group's number. It
  /// is the leader that a serving node has last named.
  private final Map<Integer, Long> preferred;

  private final List<Long> tried = new ArrayList<>();

  /// The node of the current attempt, followed by the nodes that have not been tried yet. The hint
  /// to the client names them in this order.
  private final List<Long> candidates = new ArrayList<>();

  private @Nullable Listener listener;
  private @Nullable Call call;

  /// Whether the serving node has begun to answer.
  private boolean isAnswered;

  /// The error with which the call fails if no voter serves it.
  private RpcError lastRefusal = UNREACHED;

  Attempts(
      Node<?> node,
      IntFunction<List<Long>> votersOf,
      IntFunction<List<Long>> learnersOf,
      Map<Integer, Long> preferred,
      ReplicaHints hints,
      Message.Open open) {
    this.preferred = preferred;
    this.node = node;
    this.votersOf = votersOf;
    this.learnersOf = learnersOf;
    this.hints = hints;
    this.open = open;
  }

  void begin(Listener own) {
    listener = own;
    tried.add(node.id());
    tryNext();
  }

  /// Tries the next node. The leader is preferred, because it has every write and needs no further
  /// hop. Until a serving node has named the leader, different groups and nodes begin with
  /// different voters. A silent or unreachable node comes last.
  private void tryNext() {
    var voters = new ArrayList<>(votersOf.apply(open.group()));
    Collections.rotate(
        voters, -Math.floorMod(node.id() + open.group(), Math.max(1, voters.size())));
    var first = preferred.get(open.group());
    if (voters.remove(first)) {
      voters.addFirst(first);
    }
    voters.removeAll(tried);
    putNearestFirst(voters);
    voters.sort(Comparator.comparing(each -> node.health().of(each).isWorseThan(State.ONE_WAY)));

    while (!voters.isEmpty()) {
      candidates.clear();
      candidates.addAll(voters);
      tried.add(voters.getFirst());
      call = node.calls().open(voters.removeFirst(), this);
      if (call != null) {
        start(call);
        return;
      }
    }
    fail(lastRefusal);
  }

  /// In a cluster that spans regions, puts the nearest replica first among the nodes to try, even
  /// if it is a learner. That replica answers weakly consistent reads itself, and the path through
  /// it to the leader is hardly longer than the direct one.
  private void putNearestFirst(List<Long> nodes) {
    var distances = node.distances();
    if (!distances.hasFar()) {
      return;
    }
    long toVoter =
        nodes.stream().filter(node::isReachable).mapToLong(distances::to).min().orElse(0);
    learnersOf.apply(open.group()).stream()
        .filter(each -> node.isReachable(each) && !tried.contains(each))
        .filter(each -> Distances.isFar(toVoter - distances.to(each)))
        .min(Comparator.comparingLong(distances::to))
        .ifPresent(nodes::addFirst);
    nodes.sort(
        Comparator.comparingLong(
            each -> Distances.isFar(distances.to(each) - toVoter) ? distances.to(each) : 0));
  }

  private void start(Call opened) {
    if (opened.backlogBytes() >= MAX_BACKLOG_BYTES) {
      fail(CallFailure.TOO_MANY_REQUESTS);
    } else {
      open.metadata().caller().timer().onForwarded(tried.getLast());
      long nanosLeft = open.metadata().caller().charge().nanosLeft();
      if (nanosLeft != Charge.NEVER) {
        opened.send(new Message.Timeout(nanosLeft).encode());
      }
      opened.send(open.encode());
    }
  }

  /// Adds a hint to a response of the serving node. The hint names the nodes that the client may
  /// call instead of this node.
  ReplicaHints.Response withHint(Bytes response) {
    return hints.addTo(response, open.method(), candidates);
  }

  void send(Message message) {
    if (call != null) {
      call.send(message.encode());
    }
  }

  /// Cancels the call. The listener gets no further event.
  ///
  /// @return false if the call had ended before
  boolean close() {
    var closed = call;
    call = null;
    if (closed != null) {
      closed.close();
    }
    return closed != null;
  }

  private void fail(CallFailure why) {
    fail(RpcError.of(why));
  }

  private void fail(RpcError why) {
    close();
    requireNonNull(listener).onFailure(why);
  }

  @Override
  public void onMessage(Bytes bytes) {
    Message message;
    try {
      message = Message.CODEC.decode(bytes);
    } catch (MalformedException e) {
      node.log("dropped a forwarded call: " + e.getMessage());
      onClosed();
      return;
    }
    switch (message) {
      case Message.NoReplica _ -> tryElsewhere();
      case Message.Leader(long leader) -> preferred.put(open.group(), leader);
      case Message.End end
          when !isAnswered
              && (end.status().is(Failure.NO_LEADER)
                  || end.status().is(Failure.OUT_OF_SERVICE)) -> {
        // Another voter is tried, because the refused call had no effect, and that voter's replica
        // may be available.
        lastRefusal = end.status();
        tryElsewhere();
      }
      default -> {
        isAnswered = true;
        if (message instanceof Message.End) {
          close();
        }
        requireNonNull(listener).onMessage(message);
      }
    }
  }

  private void tryElsewhere() {
    preferred.remove(open.group(), tried.getLast());
    close();
    tryNext();
  }

  /// Fails the call when its connection has closed. There is no further attempt, because the call
  /// may have taken effect.
  @Override
  public void onClosed() {
    fail(CallFailure.UNKNOWN_DISCONNECTED);
  }
}
