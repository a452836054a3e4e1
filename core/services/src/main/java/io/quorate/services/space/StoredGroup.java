package io.quorate.services.space;

import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.request.Outcome;

/// A group on this node, together with the store of its replica.
record StoredGroup(Node<Outcome> node, String name, Group<Outcome> group, KvStore store) {
  int number() {
    return group.number();
  }

  void log(String text) {
    node.log(GroupEntry.logLine(name, text));
  }
}
