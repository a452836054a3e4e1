package io.quorate.client;

/// Receives notifications of whether the cluster is serving a client: first the initial state, and
/// then each change. Calls are sequential, on threads of the client.
public interface ConnectionListener {

  /// Called when a node that has a quorum answers the client.
  void onConnected();

  /// Called when no node that has a quorum answers the client. A lock remains held until its
  /// [LockListener] is notified of its loss.
  void onDisconnected(QuorateException failure);
}
