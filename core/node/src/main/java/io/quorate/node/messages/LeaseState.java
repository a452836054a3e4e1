package io.quorate.node.messages;

import org.jspecify.annotations.Nullable;

/// A lease as the lessor knows it.
///
/// @param ttlSeconds the granted TTL; 0 if the lease does not exist
/// @param remainingNanos the time left; may be negative until the expiry takes effect
/// @param refusal why the caller may not renew the lease; null if it may
public record LeaseState(long ttlSeconds, long remainingNanos, @Nullable Refusal refusal) {
  public enum Refusal {
    /// The caller's rights were checked against an access policy that has changed since.
    POLICY_CHANGED,
    PERMISSION_DENIED
  }

  /// The state of a lease that was never granted, or is revoked or expired.
  public static final LeaseState GONE = new LeaseState(0, 0);

  public static final LeaseState OUTDATED = new LeaseState(0, 0, Refusal.POLICY_CHANGED);
  public static final LeaseState DENIED = new LeaseState(0, 0, Refusal.PERMISSION_DENIED);

  public LeaseState(long ttlSeconds, long remainingNanos) {
    this(ttlSeconds, remainingNanos, null);
  }

  public boolean isGone() {
    return ttlSeconds == 0;
  }
}
