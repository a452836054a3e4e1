package io.quorate.client;

/// Receives the events of a [KeepAlive]. Calls are sequential, on threads of the client.
public interface LeaseListener {
  /// The lease was renewed.
  ///
  /// @param seconds its TTL from now on
  void onRenewal(long seconds);

  /// The connection failed. The client retries, starting with the next address, until a node
  /// answers. The lease may expire meanwhile.
  default void onInterruption(QuorateException failure) {}

  /// The client stopped renewing the lease, for another reason than [KeepAlive#close]. The code
  /// `NOT_FOUND` means that the lease has expired or was revoked.
  void onEnd(QuorateException failure);
}
