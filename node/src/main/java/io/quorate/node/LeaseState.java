package io.quorate.node;

import io.quorate.store.request.Failure;
import org.jspecify.annotations.Nullable;

/// A lease as the lessor knows it.
///
/// @param ttlSeconds the granted TTL; 0 if the lease does not exist
/// @param remainingNanos the time left; may be negative until the expiry takes effect
/// @param refusal why the caller may not renew the lease; null if it may
public record LeaseState(long ttlSeconds, long remainingNanos, @Nullable Failure refusal) {
  /// Never granted, revoked or expired.
  public static final LeaseState GONE = new LeaseState(0, 0);

  public LeaseState(long ttlSeconds, long remainingNanos) {
    this(ttlSeconds, remainingNanos, null);
  }

  /// @param why [Failure#POLICY_CHANGED] or [Failure#PERMISSION_DENIED]
  public static LeaseState refused(Failure why) {
    return new LeaseState(0, 0, why);
  }

  public boolean isGone() {
    return ttlSeconds == 0;
  }
}
