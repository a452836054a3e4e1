package io.quorate.server.pacing;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.ArrayDeque;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Cancels the calls of a closed connection in batches, between which the loop reads its sockets.
///
/// gRPC would cancel them all in one task. That takes 20 µs for each call, so a client that has
/// leaked many streams would stop a busy node for so long that the other nodes elect new leaders.
public final class CancelLimit extends ChannelInboundHandlerAdapter {
  /// The maximum number of calls that a loop cancels in one iteration, for all its connections
  /// together.
  public static final int TURN_CALLS = 512;

  /// If a closed connection has no more than this many calls, gRPC itself cancels them.
  private static final int FEW_CALLS = 32;

  private static final Logger LOG = LoggerFactory.getLogger(CancelLimit.class);

  /// For each event loop, the closed connections whose calls have not all been cancelled yet.
  private static final FastThreadLocal<Queue<Closed>> CLOSED =
      new FastThreadLocal<>() {
        @Override
        protected Queue<Closed> initialValue() {
          return new ArrayDeque<>();
        }
      };

  private final Http2ConnectionHandler grpc;

  public CancelLimit(Http2ConnectionHandler grpc) {
    this.grpc = grpc;
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Http2Exception {
    if (grpc.connection().numActiveStreams() <= FEW_CALLS
        || !(context.executor() instanceof SingleThreadEventLoop loop)
        || loop.isShuttingDown()) {
      context.fireChannelInactive();
      return;
    }
    var streams = new ArrayDeque<Http2Stream>();
    grpc.connection().forEachActiveStream(streams::add);
    var waiting = CLOSED.get();
    waiting.add(new Closed(grpc, context.pipeline().context(grpc), streams));
    if (waiting.size() == 1) {
      planTurn(loop);
    }
  }

  private static void planTurn(SingleThreadEventLoop loop) {
    if (!loop.isShutdown()) {
      NextIteration.run(loop, () -> takeTurn(loop));
    }
  }

  private static void takeTurn(SingleThreadEventLoop loop) {
    var waiting = CLOSED.get();
    for (int i = 0; i < TURN_CALLS && !waiting.isEmpty(); i++) {
      var closed = waiting.element();
      try {
        if (closed.streams.isEmpty()) {
          waiting.remove().finish();
        } else {
          closed.cancel(closed.streams.remove());
        }
      } catch (Exception e) {
        // The failure is only logged, because the other calls must still end.
        LOG.warn("cannot cancel a call of a closed connection", e);
      }
    }
    if (!waiting.isEmpty()) {
      planTurn(loop);
    }
  }

  /// A closed connection whose calls wait to be cancelled. Netty has removed gRPC's handler from
  /// the pipeline by now, so this record calls it directly.
  private record Closed(
      Http2ConnectionHandler grpc, ChannelHandlerContext context, Queue<Http2Stream> streams) {
    void cancel(Http2Stream stream) {
      // The stream is marked as reset, so that Netty does not try to send a reset.
      stream.resetSent();
      // gRPC has no other way to cancel a single call. `TransportLog` omits its warning.
      var why = Http2Exception.streamError(stream.id(), Http2Error.STREAM_CLOSED, "disconnected");
      grpc.onError(context, false, why);
      stream.close();
    }

    void finish() throws Exception {
      grpc.channelInactive(context);
      grpc.encoder().close();
      grpc.decoder().close();
    }
  }
}
