package io.quorate.services.upkeep;

import io.quorate.base.FeatureLevel;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.cluster.directory.Publication;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the directory of nodes up to date. The first leader publishes the initial members. Each
/// node publishes its name and client URLs once clients can reach it.
public final class DirectoryPublisher {
  private final Node<Outcome> node;
  private final Group<Outcome> group;
  private final KvStore store;
  private final Publication own;

  /// Creates the publisher of this node's entry in the directory.
  ///
  /// @param own the entry of this node
  public DirectoryPublisher(
      Node<Outcome> node, Group<Outcome> group, KvStore store, Publication own) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.own = own;
  }

  public void addTo(GroupTasks tasks) {
    tasks.whenever(
        () -> store.directory().isEmpty() && group.isLeader(),
        done -> group.proposeAtAnyLevel(creation().encode(), ending(done)));
    tasks.whenever(
        () -> next() != null,
        done -> group.propose(Objects.requireNonNull(next()).encode(), ending(done)));
  }

  private static Callback<Outcome> ending(GroupTasks.Done done) {
    return Callback.of(_ -> done.after(0), _ -> done.after(GroupTasks.RETRY_NANOS));
  }

  /// Returns the next command that publishes this node's entry or disk id in the directory; null if
  /// this node has nothing to publish now.
  private @Nullable Command next() {
    if (group.leadership().leader() == null) {
      return null;
    }
    var entry = entry();
    if (entry != null && !isPublished(entry)) {
      return Command.ofNode(DirectoryCommands.PUBLISH, Publication.CODEC.encode(own));
    } else if (entry != null && !entry.hasDisk() && group.number() == Node.DEFAULT_GROUP) {
      var disk = new PlanChange.PublishDisk(own.node(), node.disk().bytes());
      return Command.ofNode(DirectoryCommands.CHANGE_PLAN, PlanChange.CODEC.encode(disk));
    }
    return null;
  }

  private @Nullable NodeEntry entry() {
    for (var entry : store.directory()) {
      if (entry.id() == own.node()) {
        return entry;
      }
    }
    return null;
  }

  private boolean isPublished(NodeEntry entry) {
    return entry.name().equals(own.name())
        && entry.clientUrls().equals(own.clientUrls())
        && entry.version().equals(own.version())
        && entry.understands() == own.understands();
  }

  private boolean isNewCluster() {
    return group.number() == Node.DEFAULT_GROUP && store.revision() == 1;
  }

  private Command creation() {
    // If all founders have named the newest feature level in their hellos, the cluster begins at
    // that level.
    boolean areCurrent =
        group.number() == Node.DEFAULT_GROUP && node.allSupport(FeatureLevel.UNDERSTOOD);
    long understands =
        areCurrent ? FeatureLevel.UNDERSTOOD : FeatureLevelRaiser.levelOfAllNodes(node);
    // The founders of a cluster without data get this node's version until they publish their own.
    // FeatureLevelRaiser recognizes a new cluster by that.
    var version = isNewCluster() ? own.version() : "";
    var entries = new ArrayList<NodeEntry>();
    for (var member : node.members().nodes().values()) {
      var disk = member.id() == node.id() ? node.disk() : node.disks().get(member.id());
      var id = disk == null ? NodeEntry.NO_DISK : disk.bytes();
      entries.add(
          new NodeEntry(member.id(), id, "", member.peerUrls(), List.of(), version, understands));
    }
    return Command.ofNode(DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(entries));
  }
}
