package io.quorate.server.http;

/// Serves requests that have a body or a long response. Called on the connection's loop.
public interface HttpApi {
  boolean serves(String path);

  /// The largest WebSocket frame that a client may send.
  int maxFrameBytes();

  /// Starts to serve an HTTP request whose request line and headers have arrived.
  Exchange.Listener start(Exchange exchange);
}
