package io.quorate.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;

/// One request and its response, over plain HTTP or a WebSocket. Used only on the connection's
/// loop.
///
/// A response is either one call of [#respond], or [#begin], any number of parts, and [#end].
public interface Exchange {
  /// Takes the request's body. The default discards it.
  interface Listener {
    Listener DISCARDING = new Listener() {};

    /// @param content valid only during the call
    default void onContent(ByteBuf content) {}

    /// The connection holds this many bytes of an incomplete WebSocket frame.
    default void onIncompleteFrame(int bytes) {}

    /// The body has ended. The body of a WebSocket never ends.
    default void onEnd() {}

    /// The client has ended its side of the connection after a whole request. It may still read, or
    /// it may have gone. This can be called more than once.
    default void onEndOfInput() {}

    /// The client has gone before the response was written.
    default void onBroken() {}

    /// Whether the client waits for the node, so that silence must not close the connection.
    default boolean isWaiting() {
      return false;
    }
  }

  HttpRequest request();

  String path();

  Channel channel();

  boolean isWebSocket();

  /// Pauses or resumes reading the body.
  void setReading(boolean isReading);

  /// The response's headers. They can be changed until it begins. A WebSocket drops them.
  HttpHeaders headers();

  /// Sends a whole response.
  ChannelFuture respond(HttpResponseStatus status, ByteBuf body);

  /// Begins a response of unknown length.
  void begin(HttpResponseStatus status);

  /// Announces a message that follows in several parts. Over plain HTTP, they form one chunk.
  default void beginMessage(long bytes) {}

  /// Sends a part of the response at the next [#flush].
  ///
  /// @param endsMessage whether it is the last part of a message
  void write(ByteBuf part, boolean endsMessage);

  /// @return completes when all parts have been written to the socket
  ChannelFuture flush();

  ChannelFuture end();

  /// Closes the connection.
  void abort();
}
