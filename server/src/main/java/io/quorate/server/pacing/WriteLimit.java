package io.quorate.server.pacing;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SingleThreadEventLoop;
import java.util.function.LongConsumer;

/// Lets a connection send a large response in portions. Between two portions, the loop reads its
/// sockets and answers other calls. HTTP/2 then puts those answers before the rest of the response.
///
/// Without these pauses, a loop would write until the client's window or the socket is full, which
/// may be many megabytes.
public final class WriteLimit extends ChannelOutboundHandlerAdapter {
  public static final int TURN_BYTES = 128 << 10;

  /// If a connection has waited longer than this to send the next portion of its output, that
  /// portion may be proportionally larger. Otherwise the long iterations of an overloaded loop
  /// would starve even a modest client.
  private static final long TURN_NANOS = 8_000_000;

  private static final int MAX_TURN_BYTES = 2 << 20;

  /// The index of the user-defined writability flag with which this handler makes a Netty channel
  /// unwritable.
  private static final int FLAG = 1;

  private final LongConsumer onSent;
  private long bytesLeft = TURN_BYTES;
  private long unreportedBytes;
  private boolean isPaused;

  /// @param onSent takes the number of written bytes from time to time
  public WriteLimit(LongConsumer onSent) {
    this.onSent = onSent;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    int bytes = message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
    context.write(message, promise);
    report(bytes);
    bytesLeft -= bytes;

    if (bytesLeft <= 0 && !isPaused && context.executor() instanceof SingleThreadEventLoop loop) {
      long pausedAt = System.nanoTime();
      setPaused(context, true);
      NextIteration.run(loop, () -> resume(context, pausedAt));
    }
  }

  private void report(int bytes) {
    unreportedBytes += bytes;
    if (unreportedBytes >= TURN_BYTES) {
      onSent.accept(unreportedBytes);
      unreportedBytes = 0;
    }
  }

  private void resume(ChannelHandlerContext context, long pausedAt) {
    long turns = (System.nanoTime() - pausedAt) / TURN_NANOS;
    bytesLeft = Math.clamp(turns * TURN_BYTES, TURN_BYTES, MAX_TURN_BYTES);
    setPaused(context, false);
  }

  private void setPaused(ChannelHandlerContext context, boolean now) {
    isPaused = now;
    var output = context.channel().unsafe().outboundBuffer();
    if (output != null) {
      // The outbound buffer is null after the channel is closed.
      output.setUserDefinedWritability(FLAG, !now);
    }
  }
}
