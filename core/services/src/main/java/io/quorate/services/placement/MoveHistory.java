package io.quorate.services.placement;

import io.quorate.api.quorate.ReplicaMove;
import io.quorate.node.peers.Members;
import io.quorate.store.cluster.directory.PlanChange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/// The latest moves that this node has planned.
public final class MoveHistory {
  public static final int KEPT = 100;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private record Entry(long at, ReplicaMove move) {}

  private final Deque<Entry> newestFirst = new ArrayDeque<>();

  static ReplicaMove describe(String group, PlanChange.Move move, Reason reason, Members members) {
    return ReplicaMove.newBuilder()
        .setGroup(group)
        .addAllFromNodes(onlyIn(move.replaced(), move.next(), members))
        .addAllToNodes(onlyIn(move.next(), move.replaced(), members))
        .setReason(reason.kind().label())
        .setCause(reason.describe(members))
        .build();
  }

  private static List<String> onlyIn(Set<Long> nodes, Set<Long> others, Members members) {
    return nodes.stream().filter(id -> !others.contains(id)).map(members::label).sorted().toList();
  }

  void add(long now, ReplicaMove move) {
    newestFirst.addFirst(new Entry(now, move));
    if (newestFirst.size() > KEPT) {
      newestFirst.removeLast();
    }
  }

  public List<ReplicaMove> latest(long now) {
    return newestFirst.stream()
        .map(entry ->
            entry.move.toBuilder().setAgeMillis((now - entry.at) / NANOS_PER_MILLI).build())
        .toList();
  }
}
