package io.quorate.store.etcd.lease;

/// Is notified when commands about leases are applied, on the loop. It must not apply commands
/// itself.
public interface LeaseObserver {
  void onGrant(long lease, long ttlSeconds);

  void onRevoke(long lease);

  /// Called when the lessor has expired a lease.
  void onExpire(long lease);

  /// Called when an image was installed, so that any lease may have been granted or deleted.
  void onReplace();
}
