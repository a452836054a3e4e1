package io.quorate.store;

import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.etcd.lease.LeaseObserver;
import io.quorate.store.etcd.lease.Leases;

/// The leases of a store, as it has applied them. An image may replace what the methods return, so
/// do not keep it.
public interface LeaseView {
  Leases leases();

  /// Checks who may renew a lease or use a session.
  CommandAuthorizer authorizer();

  long featureLevel();

  void observeLeases(LeaseObserver by);

  /// No lease expires while the group is closed.
  Following following();
}
