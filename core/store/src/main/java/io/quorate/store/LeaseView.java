package io.quorate.store;

import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.etcd.lease.LeaseObserver;
import io.quorate.store.etcd.lease.Leases;

/// The leases of a store, as it has applied them. Do not keep the objects that the methods return,
/// because installing an image replaces them.
public interface LeaseView {
  Leases leases();

  /// Returns the authorizer that checks who may renew a lease or use a session.
  CommandAuthorizer authorizer();

  long featureLevel();

  void observeLeases(LeaseObserver by);

  /// Whether and how the group follows a running etcd, from which it takes over. A group that
  /// follows etcd refuses clients, and none of its leases expires during that time.
  Following following();
}
