package io.quorate.server.rpc;

import io.quorate.base.Bytes;
import io.quorate.node.DurationHistogram;
import io.quorate.store.zookeeper.wire.LoginResult;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.store.zookeeper.wire.Replies;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Counts what ZooKeeper's clients exchange with this node for one tree, whether the node serves
/// their connections or forwards them. Used on the node loop.
public final class TreeTraffic {

  /// The durations of all answered requests, except pings.
  public record Latency(long minNanos, long meanNanos, long maxNanos) {}

  private record Request(int xid, int opCode, long arrival) {}

  private final LongSupplier clock;
  private final DurationHistogram reads;
  private final DurationHistogram writes;

  private long connections;
  private long received;
  private long sent;
  private long outstanding;
  private long answered;
  private double sumNanos;
  private long minNanos;
  private long maxNanos;

  /// Creates the counters for one tree.
  ///
  /// @param reads takes the duration of each read of znodes, and `writes` that of each write
  TreeTraffic(LongSupplier clock, DurationHistogram reads, DurationHistogram writes) {
    this.clock = clock;
    this.reads = reads;
    this.writes = writes;
  }

  public long connections() {
    return connections;
  }

  /// The number of frames received from clients, including handshakes and pings.
  public long received() {
    return received;
  }

  /// The number of frames sent to clients, including events.
  public long sent() {
    return sent;
  }

  /// The number of requests that wait for their reply.
  public long outstanding() {
    return outstanding;
  }

  /// Returns the minimum, mean and maximum latency of requests. All are zero before the first
  /// reply.
  public Latency latency() {
    return new Latency(minNanos, (long) (sumNanos / Math.max(1, answered)), maxNanos);
  }

  /// Counts a new connection.
  StreamCall.Tap open() {
    connections++;
    return new Connection();
  }

  private void record(int opCode, long nanos) {
    minNanos = answered++ == 0 ? nanos : Math.min(minNanos, nanos);
    maxNanos = Math.max(maxNanos, nanos);
    sumNanos += (double) nanos;
    switch (opCode) {
      case OpCode.EXISTS,
          OpCode.GET_DATA,
          OpCode.GET_ACL,
          OpCode.GET_CHILDREN,
          OpCode.GET_CHILDREN_WITH_STAT,
          OpCode.GET_EPHEMERALS,
          OpCode.COUNT_DESCENDANTS,
          OpCode.MULTI_READ ->
          reads.record(nanos);
      case OpCode.CREATE,
          OpCode.CREATE_WITH_STAT,
          OpCode.CREATE_CONTAINER,
          OpCode.CREATE_TTL,
          OpCode.DELETE,
          OpCode.SET_DATA,
          OpCode.SET_ACL,
          OpCode.MULTI ->
          writes.record(nanos);
      default -> {}
    }
  }

  /// Calls an action for each frame of a message. The remaining bytes of the buffer that the action
  /// gets are exactly the content of that frame.
  private static void forEachFrame(Bytes message, Consumer<ByteBuffer> action) {
    var frames = message.asByteBuffer();
    int end = frames.limit();
    while (frames.remaining() >= Integer.BYTES) {
      int length = Math.clamp(frames.getInt(), 0, frames.remaining());
      int next = frames.position() + length;
      action.accept(frames.limit(next));
      frames.limit(end).position(next);
    }
  }

  /// Counts the frames of one connection. The first frame in each direction is the handshake, which
  /// has no header.
  private final class Connection implements StreamCall.Tap {
    /// The unanswered requests, oldest first. Replies come in the order of their requests.
    private final ArrayDeque<Request> waiting = new ArrayDeque<>(2);

    private boolean hasAsked;
    private boolean isAccepted;

    @Override
    public void onRequest(Bytes message) {
      if (LoginResult.isOne(message)) {
        return; // A login result comes from the listener and has no frames, so it is not counted.
      }
      long now = clock.getAsLong();
      forEachFrame(
          message,
          frame -> {
            received++;
            if (hasAsked && frame.remaining() >= 2 * Integer.BYTES) {
              await(new Request(frame.getInt(), frame.getInt(), now));
            }
            hasAsked = true;
          });
    }

    private void await(Request request) {
      if (request.opCode != OpCode.PING
          && request.xid != Replies.PING_XID
          && request.xid != Replies.EVENT_XID) {
        waiting.addLast(request);
        outstanding++;
      }
    }

    @Override
    public void onResponse(Bytes message) {
      long now = clock.getAsLong();
      forEachFrame(
          message,
          frame -> {
            sent++;
            var oldest = waiting.peekFirst();
            if (isAccepted
                && oldest != null
                && frame.remaining() >= Integer.BYTES
                && oldest.xid == frame.getInt()) {
              waiting.removeFirst();
              outstanding--;
              record(oldest.opCode, now - oldest.arrival);
            }
            isAccepted = true;
          });
    }

    @Override
    public void onEnd() {
      connections--;
      outstanding -= waiting.size();
      waiting.clear();
    }
  }
}
