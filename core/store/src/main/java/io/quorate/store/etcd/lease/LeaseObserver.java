package io.quorate.store.etcd.lease;

/// Is notified when commands about leases are applied, on the loop. It must not apply commands
/// itself.
public interface LeaseObserver {
  void onGrant(long lease, long ttlSeconds);

  void onRevoke(long lease);

  /// The lessor has expired the lease.
  void onExpire(long lease);

  /// An image was installed: any lease may have been granted or deleted.
  void onReplace();
}
