package io.quorate.store;

import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.users.Policy;
import java.util.List;

/// The metadata of the cluster, as a store has applied them. Only the store of `default` has
/// groups, a plan and users. Do not keep the objects that the methods return, because installing an
/// image replaces them.
public interface ClusterView {
  /// The nodes of the cluster, by id; empty until the directory is created.
  List<NodeEntry> directory();

  GroupDirectory groups();

  /// The members, protocols and options that the cluster should have.
  ClusterPlan plan();

  /// Returns the access policy, which holds the users and roles.
  Policy policy();

  long featureLevel();
}
