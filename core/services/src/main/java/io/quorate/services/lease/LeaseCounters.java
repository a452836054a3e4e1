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

  /// The number of leases that clients have revoked.
  public long revoked() {
    return revoked;
  }

  /// The number of leases that have expired.
  public long expired() {
    return expired;
  }

  /// The number of renewals that this node has served as the lessor.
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
