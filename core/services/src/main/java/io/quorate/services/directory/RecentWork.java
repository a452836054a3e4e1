package io.quorate.services.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.quorate.GroupActivity;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.api.quorate.ReplicaMove;
import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.messages.NodeProgress;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.placement.MoveHistory;
import io.quorate.store.etcd.command.GroupKind;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Collects the call rate of each group and the recent moves of replicas from all nodes, because
/// each node knows only a part of them. A node's report is an encoded [OverviewResponse] in which
/// only these fields are set.
public final class RecentWork {
  private final Node<?> node;
  private final Supplier<Collection<ServedGroup>> groups;
  private final MoveHistory moves;

  /// Creates the reporter of this node's recent work.
  ///
  /// @param groups gives the groups that this node serves
  public RecentWork(Node<?> node, Supplier<Collection<ServedGroup>> groups, MoveHistory moves) {
    this.node = node;
    this.groups = groups;
    this.moves = moves;
  }

  Bytes report() {
    var report = OverviewResponse.newBuilder().addAllMoves(moves.latest(node.now()));
    for (var group : groups.get()) {
      int calls = (int) Math.ceil(group.load().callsPerSecond(node.now()));
      boolean leadsMachine =
          group.number() != Node.DEFAULT_GROUP
              && group.store().kind() == GroupKind.MACHINE_LOG
              && group.group().isLeader();
      if (calls > 0 || leadsMachine) {
        report.addGroups(
            GroupActivity.newBuilder()
                .setGroup(group.name())
                .setCallsPerSecond(calls)
                .setLocalReads((int) Math.round(group.localReads().recentCalls(node.now())))
                .setWaitingReads((int) Math.round(group.waitingReads().recentCalls(node.now())))
                .setIsMachine(leadsMachine));
      }
    }
    return Bytes.of(report.build().toByteArray());
  }

  /// Merges all nodes' reports of their recent work into one overview.
  ///
  /// @param names the names of the groups that the caller may use
  OverviewResponse join(Map<Long, NodeProgress> byNode, Set<String> names, boolean withMoves) {
    var all = OverviewResponse.newBuilder();
    byNode.forEach((id, progress) -> {
      try {
        all.mergeFrom(OverviewResponse.parseFrom(progress.recent().asByteBuffer()));
      } catch (InvalidProtocolBufferException e) {
        node.log("node %x has sent an unreadable report of its work".formatted(id));
      }
    });
    var byName = new TreeMap<String, GroupActivity>();
    all.getGroupsList().stream()
        .filter(group -> names.contains(group.getGroup()))
        .forEach(group -> byName.merge(group.getGroup(), group, RecentWork::sum));
    return OverviewResponse.newBuilder()
        .addAllGroups(
            byName.values().stream()
                .sorted(Comparator.comparingInt(GroupActivity::getCallsPerSecond).reversed())
                .toList())
        .addAllMoves(
            all.getMovesList().stream()
                .sorted(Comparator.comparingLong(ReplicaMove::getAgeMillis))
                .limit(withMoves ? MoveHistory.KEPT : 0)
                .toList())
        .build();
  }

  private static GroupActivity sum(GroupActivity a, GroupActivity b) {
    return a.toBuilder()
        .setCallsPerSecond(a.getCallsPerSecond() + b.getCallsPerSecond())
        .setLocalReads(a.getLocalReads() + b.getLocalReads())
        .setWaitingReads(a.getWaitingReads() + b.getWaitingReads())
        .setIsMachine(a.getIsMachine() || b.getIsMachine())
        .build();
  }
}
