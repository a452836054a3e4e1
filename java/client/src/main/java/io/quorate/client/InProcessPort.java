package io.quorate.client;

import java.util.Map;

/// A node in this process, which the client calls without gRPC. The artifact `quorate-embedded`
/// implements it; applications need not. Messages are encoded as for gRPC.
public interface InProcessPort {
  /// Whether the node takes new calls. A closed port stays closed.
  boolean isOpen();

  /// Starts a call to the node.
  ///
  /// @param method the full gRPC name of the method, such as `etcdserverpb.KV/Put`
  Call open(String method, Map<String, String> metadata, Listener listener);

  /// The client's side of a call.
  interface Call {
    void send(byte[] request);

    /// Tells the node that no further request follows.
    void halfClose();

    /// Tells the node that the client has consumed a response of this size, so that a stream may
    /// send more.
    void onTaken(int bytes);

    void cancel();
  }

  /// Receives the node's side of a call, on any thread. It must not block.
  interface Listener {
    void onResponse(byte[] response);

    /// Called when the node has ended the call.
    ///
    /// @param code gRPC's status code
    void onClose(int code, String text, Map<String, String> trailers);
  }
}
