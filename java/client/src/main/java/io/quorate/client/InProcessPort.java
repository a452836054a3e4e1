package io.quorate.client;

import java.util.Map;

/// A node in this process, which the client calls without gRPC. The artifact `quorate-embedded`
/// implements it; applications need not. Messages are encoded as for gRPC.
public interface InProcessPort {
  /// Whether the node takes new calls. A closed port stays closed.
  boolean isOpen();

  /// @param method the full name, such as `etcdserverpb.KV/Put`
  Call open(String method, Map<String, String> metadata, Listener listener);

  /// The client's side of a call.
  interface Call {
    void send(byte[] request);

    /// No further request follows.
    void halfClose();

    /// The client has taken a response of this size, so a stream may send more.
    void onTaken(int bytes);

    void cancel();
  }

  /// Receives the node's side of a call, on any thread. It must not block.
  interface Listener {
    void onResponse(byte[] response);

    /// @param code gRPC's status code
    void onClose(int code, String text, Map<String, String> trailers);
  }
}
