package io.quorate.services.groups;

import io.quorate.node.Group;
import io.quorate.node.Scheduler;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.etcd.request.Outcome;

/// The replica of a restored group, until the group has its name and this replica has all data.
/// Such a replica has no services, so no call reads it, no lease expires, and nothing compacts it.
public record LoadingReplica(
    GroupEntry entry, Group<Outcome> group, KvStore store, PartOrder parts) {
  static LoadingReplica of(Scheduler node, GroupEntry entry, Group<Outcome> group, KvStore store) {
    var parts = new PartOrder(node, () -> store.subject(GroupLoader.class).progress().parts());
    group.onProgress(parts::release);
    return new LoadingReplica(entry, group, store, parts);
  }

  public boolean isComplete() {
    return store.subject(GroupLoader.class).progress().isComplete();
  }
}
