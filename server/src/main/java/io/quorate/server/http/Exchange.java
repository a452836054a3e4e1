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
  /// Receives the request's body. The default implementation discards it.
  interface Listener {
    Listener DISCARDING = new Listener() {};

    /// Receives the next bytes of the request's body.
    ///
    /// @param content the bytes, which are valid only during the call
    default void onContent(ByteBuf content) {}

    /// Reports how many bytes of an incomplete WebSocket frame the connection holds.
    default void onIncompleteFrame(int bytes) {}

    /// Called when the request's body has ended. The body of a WebSocket never ends.
    default void onEnd() {}

    /// Called when the client has closed its side of the connection after a whole request. The
    /// client may still read, or it may have gone. This method can be called more than once.
    default void onEndOfInput() {}

    /// Called if the client has gone before the response was written.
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

  /// The response's headers. They can be changed until the response begins. A WebSocket drops them.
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

  /// Sends the parts of the response that were written so far.
  ///
  /// @return a future that completes when all parts have been written to the socket
  ChannelFuture flush();

  ChannelFuture end();

  /// Closes the connection.
  void abort();
}
