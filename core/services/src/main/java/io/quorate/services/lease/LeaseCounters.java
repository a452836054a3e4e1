package io.quorate.services.lease;

/// Counts the lease events at a node since its start.
public final class LeaseCounters {
  private long granted;
  private long revoked;
  private long expired;
  private long renewed;

  public long granted() {
    return granted;
  }

  /// Leases revoked by clients.
  public long revoked() {
    return revoked;
  }

  /// Leases whose TTL ended.
  public long expired() {
    return expired;
  }

  /// Renewals by this node as the lessor.
  public long renewed() {
    return renewed;
  }

  void countGranted() {
    granted++;
  }

  void countRevoked() {
    revoked++;
  }

  void countExpired() {
    expired++;
  }

  void countRenewed() {
    renewed++;
  }
}
