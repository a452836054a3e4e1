package io.quorate.node.upkeep;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.store.KvStore;
import io.quorate.store.command.Command;
import io.quorate.store.command.NodeEntry;
import io.quorate.store.command.Publication;
import io.quorate.store.directory.PlanChange;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the directory of nodes up to date. The first leader publishes the initial members. Each
/// node publishes its name and client URLs once clients can reach it.
public final class DirectoryPublisher {
  private static final long RETRY_NANOS = 1_000_000_000;

  private final Node<Outcome> node;
  private final Group<Outcome> group;
  private final KvStore store;
  private final Publication own;
  private boolean underWay;

  /// @param own the entry of this node
  public DirectoryPublisher(
      Node<Outcome> node, Group<Outcome> group, KvStore store, Publication own) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.own = own;
    group.onProgress(this::check);
    group.onLeadership(now -> check());
    node.after(0, this::check);
  }

  private void check() {
    if (underWay || group.leadership().leader() == null) {
      return;
    }
    if (store.directory().isEmpty()) {
      if (group.leadership().isLedBy(group.replica().id())) {
        propose(Command.Type.DIRECTORY, NodeEntry.LIST_CODEC.encode(initialNodes()));
      }
      return;
    }
    var entry = entry();
    if (entry != null && !isPublished(entry)) {
      propose(Command.Type.PUBLISH, Publication.CODEC.encode(own));
    } else if (entry != null
        && !entry.hasDisk()
        && group.number() == Node.DEFAULT_GROUP
        && FeatureLevel.CHANGES.isReachedAt(store.featureLevel())) {
      propose(
          Command.Type.CHANGE_PLAN,
          PlanChange.CODEC.encode(new PlanChange.PublishDisk(own.node(), node.disk().bytes())));
    }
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

  private List<NodeEntry> initialNodes() {
    // All nodes support the level of the group `default`, also those that are down now.
    long understands = node.group().replica().featureLevel();
    var entries = new ArrayList<NodeEntry>();
    for (var member : node.members().nodes().values()) {
      var disk = member.id() == node.id() ? node.disk() : node.disks().get(member.id());
      var id = disk == null ? NodeEntry.NO_DISK : disk.bytes();
      entries.add(
          new NodeEntry(member.id(), id, "", member.peerUrls(), List.of(), "", understands));
    }
    return entries;
  }

  private void propose(Command.Type type, Bytes request) {
    underWay = true;
    group.propose(
        Command.ofNode(type, request).encode(),
        new Callback<>() {
          @Override
          public void onResult(Outcome outcome) {
            underWay = false;
            if (outcome instanceof Outcome.Done) {
              check(); // an idle group has no other write that would call it
            }
          }

          @Override
          public void onFailure(CallFailure why) {
            node.after(
                RETRY_NANOS,
                () -> {
                  underWay = false;
                  check();
                });
          }
        });
  }
}
