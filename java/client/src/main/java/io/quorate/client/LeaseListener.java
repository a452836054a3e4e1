package io.quorate.client;

/// Receives the events of a [KeepAlive]. Calls are sequential, on threads of the client.
public interface LeaseListener {
  /// Called after each renewal of the lease.
  ///
  /// @param seconds its TTL from now on
  void onRenewal(long seconds);

  /// Called when the connection has failed. The client retries, starting with the next address,
  /// until a node answers. The lease may expire meanwhile.
  default void onInterruption(QuorateException failure) {}

  /// Called when the client has stopped renewing the lease for a reason other than
  /// [KeepAlive#close]. The code `NOT_FOUND` means that the lease has expired or was revoked.
  void onEnd(QuorateException failure);
}
