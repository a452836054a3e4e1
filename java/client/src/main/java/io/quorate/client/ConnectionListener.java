package io.quorate.client;

/// Learns whether the cluster serves a client. It receives the first state and each change. Calls
/// are sequential, on threads of the client.
public interface ConnectionListener {

  /// A node with a quorum answers.
  void onConnected();

  /// No node with a quorum answers. Locks are held until their [LockListener] hears otherwise.
  void onDisconnected(QuorateException failure);
}
