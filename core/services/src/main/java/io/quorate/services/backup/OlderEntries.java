package io.quorate.services.backup;

import io.quorate.consensus.Entry;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.peers.NodeApi.EntriesRequest;
import io.quorate.services.rpc.RpcMethods;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Searches the journals of all nodes for entries that this node's replica lacks. After a replica
/// has moved, those entries may be only on a node that no longer has the group.
public final class OlderEntries {
  /// How long a backup waits for a node that may have its next entry. The time is enough for a
  /// restart of that node. It is not longer, because later writes to the group are not backed up
  /// until the next base snapshot.
  private static final long PATIENCE_NANOS = 30_000_000_000L;

  /// The result of a search for log entries on all nodes.
  ///
  /// @param entries empty if none of the nodes that answered has the first requested entry
  /// @param haveAllAnswered whether all nodes that were asked have answered
  record Found(List<Entry> entries, boolean haveAllAnswered) {}

  private record Wait(long entry, long since) {}

  private final Node<?> node;
  private final Forwarder forwarder;

  /// For each group number, the entry that a backup last waited for, and since when.
  private final Map<Integer, Wait> waits = new TreeMap<>();

  public OlderEntries(Node<?> node, Forwarder forwarder) {
    this.node = node;
    this.forwarder = forwarder;
  }

  /// Registers the method through which other nodes read entries from this node's journal.
  public void addTo(RpcMethods forNodes) {
    NodeApi.READ_ENTRIES.offer(forNodes, (request, _, then) -> readHere(request, then));
  }

  private void readHere(EntriesRequest request, Consumer<List<Entry>> then) {
    node.table().readDecided(request.group(), request.from(), request.maxBytes(), then);
  }

  void read(EntriesRequest request, Consumer<Found> then) {
    var others = new ArrayDeque<>(node.members().others(node.id()));
    readHere(request, entries -> askNext(others, request, new Found(entries, true), then));
  }

  private void askNext(
      Queue<Members.Member> others, EntriesRequest request, Found found, Consumer<Found> then) {
    if (!found.entries.isEmpty() || others.isEmpty()) {
      then.accept(found);
      return;
    }
    long other = others.remove().id();
    Runnable skip = () -> askNext(others, request, new Found(List.of(), false), then);
    if (node.isReachable(other)) {
      NodeApi.READ_ENTRIES.call(
          forwarder.only(other),
          Node.DEFAULT_GROUP,
          request,
          _ -> skip.run(),
          entries -> askNext(others, request, new Found(entries, found.haveAllAnswered), then));
    } else {
      skip.run();
    }
  }

  /// Whether a backup should still wait for an entry that can only be on a node that has not
  /// answered.
  boolean isWorthWaiting(int group, long entry) {
    var wait =
        waits.merge(
            group, new Wait(entry, node.now()), (old, now) -> old.entry == entry ? old : now);
    return node.now() - wait.since < PATIENCE_NANOS;
  }
}
