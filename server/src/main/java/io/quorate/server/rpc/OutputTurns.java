package io.quorate.server.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SingleThreadEventLoop;

/// Lets a connection send a large response in turns. Between two turns, the loop reads its sockets
/// and answers other calls. HTTP/2 then puts those answers before the rest of the response.
///
/// Without this, a loop would write until the client's window or the socket is full, which may be
/// many megabytes.
final class OutputTurns extends ChannelOutboundHandlerAdapter {
  static final int TURN_BYTES = 128 << 10;

  /// One of the flags that Netty keeps for making a channel unwritable.
  private static final int FLAG = 1;

  private long bytes;
  private boolean isPaused;

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    bytes += message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
    context.write(message, promise);
    if (bytes >= TURN_BYTES
        && !isPaused
        && context.executor() instanceof SingleThreadEventLoop loop) {
      var connection = ClientConnection.of(context.channel());
      if (connection != null) {
        connection.onSent(bytes);
      }
      setPaused(context, true);
      // The pause ends after this iteration of the loop, because a task that another task submits
      // would run before the sockets are read again.
      loop.executeAfterEventLoopIteration(() -> loop.execute(() -> setPaused(context, false)));
    }
  }

  private void setPaused(ChannelHandlerContext context, boolean now) {
    isPaused = now;
    bytes = 0;
    var output = context.channel().unsafe().outboundBuffer();
    if (output != null) { // null after the channel is closed
      output.setUserDefinedWritability(FLAG, !now);
    }
  }
}
