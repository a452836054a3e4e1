package io.quorate.simulation.zookeeper;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.zookeeper.TreeService;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A connection to the port for ZooKeeper's clients. Like TCP, it delivers in order or breaks.
final class TreeSocket {
  private static final long LATENCY = 200_000;

  interface Receiver {
    /// Receives frames from the node.
    ///
    /// @param sentAt the true time at which the node has sent them
    void onFrames(Bytes frames, long sentAt);

    void onClose(String why);
  }

  private final World world;
  private final SimulatedHost host;
  private final Draw draw;
  private final Receiver receiver;
  private final @Nullable Node<Outcome> node;
  private final NodeEnd end = new NodeEnd();

  /// The earliest time at which the next request may arrive at the node.
  private long nextRequest;

  /// The earliest time at which the next response may arrive at the client.
  private long nextResponse;

  TreeSocket(World world, SimulatedHost host, Caller caller, Draw draw, Receiver receiver) {
    this.world = world;
    this.host = host;
    this.draw = draw;
    this.receiver = receiver;
    this.node = host.takesCalls() ? host.node() : null;
    if (node == null) {
      toClient(() -> receiver.onClose("refused"));
      return;
    }
    host.whenCrashed(() -> toClient(() -> receiver.onClose("crashed")));
    toNode(() -> {
      var rpc =
          caller.machines().services(host).streams().get(TreeService.CONNECT.getFullMethodName());
      end.requests = requireNonNull(rpc).open(caller.stamp().apply(Rpc.Metadata.NONE), end);
    });
  }

  void send(Bytes frames) {
    toNode(() -> {
      end.unread = end.unread.concat(frames);
      end.deliver();
    });
  }

  /// Closes the connection from the client's side. Requests that are under way still arrive.
  void close() {
    toNode(() -> end.tell(StreamRpc.Requests::onCancel, true));
  }

  /// Holds the client's requests back for the given time, so that they may arrive long after the
  /// client has given up.
  void holdRequests(long nanos) {
    nextRequest = Math.max(nextRequest, world.timeline().now() + nanos);
  }

  /// Makes the client read no responses for the given time.
  void holdResponses(long nanos) {
    nextResponse = Math.max(nextResponse, world.timeline().now() + nanos);
    toNode(() -> end.isReady = false);
    world
        .timeline()
        .in(
            nanos,
            () ->
                toNode(() -> {
                  end.isReady = true;
                  end.tell(StreamRpc.Requests::onReady, false);
                }));
  }

  private void toNode(Runnable event) {
    nextRequest = Math.max(nextRequest, world.timeline().now() + draw.delay(LATENCY));
    world.timeline().at(nextRequest, () -> onLoop(event));
  }

  /// Runs an event on the node's loop, in order. A busy loop may run its tasks in another order, so
  /// each task runs the oldest waiting event instead of its own.
  private void onLoop(Runnable event) {
    if (node != null && node.equals(host.node())) {
      end.events.addLast(event);
      host.onLoop(() -> end.events.removeFirst().run());
    }
  }

  private void toClient(Runnable event) {
    nextResponse =
        Math.max(
            nextResponse, Math.max(host.trueTime(), world.timeline().now()) + draw.delay(LATENCY));
    world.timeline().at(nextResponse, event);
  }

  /// The node's end of the connection. It stands in for the server's ZooKeeper listener.
  private final class NodeEnd implements StreamRpc.Responses {
    final Deque<Runnable> events = new ArrayDeque<>();
    StreamRpc.@Nullable Requests requests;
    Bytes unread = Bytes.EMPTY;
    boolean isReady = true;
    boolean isAsked;
    boolean isOver;

    void deliver() {
      if (isAsked && !unread.isEmpty()) {
        var frames = unread;
        isAsked = false;
        unread = Bytes.EMPTY;
        tell(to -> to.onRequest(frames), false);
      }
    }

    void tell(Consumer<StreamRpc.Requests> event, boolean isLast) {
      if (!isOver && requests != null) {
        isOver = isLast;
        event.accept(requests);
      }
    }

    @Override
    public void requestNext() {
      isAsked = true;
      if (!unread.isEmpty()) {
        world.timeline().in(0, () -> onLoop(this::deliver));
      }
    }

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void send(Bytes frames) {
      if (!isOver) {
        long now = world.timeline().now();
        toClient(() -> receiver.onFrames(frames, now));
      }
    }

    @Override
    public void complete() {
      end("complete");
    }

    @Override
    public void fail(RpcError why) {
      end(why.text());
    }

    private void end(String why) {
      if (!isOver) {
        isOver = true;
        toClient(() -> receiver.onClose(why));
      }
    }
  }
}
