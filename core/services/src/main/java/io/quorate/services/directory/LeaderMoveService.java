package io.quorate.services.directory;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.MoveGroupLeaderRequest;
import io.quorate.api.quorate.MoveGroupLeaderResponse;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;

/// Moves the leader of a group for a client that cannot reach the leader, such as the console.
public final class LeaderMoveService {
  public static final MethodTable<LeaderMoveService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  GroupsGrpc.getMoveLeaderMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_CLUSTER,
                  Right.ROOT)
              .auditGroups((request, _) -> List.of(request.getName()))
              .needsReplica((request, numberOf) -> numberOf.apply(request.getName()))
              .unary(LeaderMoveService::move));

  private final ServedGroup ofDefault;
  private final GroupRegistry groups;

  public LeaderMoveService(ServedGroup ofDefault, GroupRegistry groups) {
    this.ofDefault = ofDefault;
    this.groups = groups;
  }

  private void move(Rpc.Metadata metadata, MoveGroupLeaderRequest request, Rpc.Reply reply) {
    if (request.getName().equals(GroupEntry.DEFAULT)) {
      move(ofDefault, request.getNodeId(), reply);
      return;
    }
    groups.find(
        request.getName(),
        reply::fail,
        services -> {
          if (services == null) {
            reply.fail(RpcError.unknownGroup(request.getName()));
          } else {
            move(services, request.getNodeId(), reply);
          }
        });
  }

  /// Moves the leader after a read barrier. The barrier wakes the group, and confirms that this
  /// node knows its current leader.
  private void move(ServedGroup served, long target, Rpc.Reply reply) {
    var node = served.node();
    served.afterBarrier(
        reply,
        () -> {
          var name = node.members().label(target);
          if (served.group().replica().voters().stream().noneMatch(each -> each.node() == target)) {
            refuse("%s has no vote in the group: see quorate member list".formatted(name), reply);
          } else if (!node.isReachable(target)) {
            refuse("%s does not answer: start it, or choose another node".formatted(name), reply);
          } else {
            served.leaderMoves().moveTo(target, hasMoved -> answer(served, hasMoved, name, reply));
          }
        });
  }

  private static void refuse(String why, Rpc.Reply reply) {
    reply.fail(Failure.WRONG_STATE, "quorate: " + why);
  }

  private static void answer(ServedGroup served, boolean hasMoved, String name, Rpc.Reply reply) {
    if (hasMoved) {
      reply.complete(MoveGroupLeaderResponse.newBuilder().setHeader(served.header(0)));
    } else {
      reply.fail(
          Failure.UNFINISHED,
          "quorate: %s has not taken over in time: try again, or use quorate move-leader"
              .formatted(name));
    }
  }
}
