package io.quorate.services.etcd;

import com.google.protobuf.ByteString;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.MoveStateRequest;
import io.quorate.api.quorate.MoveStateResponse;
import io.quorate.api.quorate.MoveStepRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.following.FeedPart;
import io.quorate.store.cluster.following.Follower;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.request.Outcome;

/// Passes the steps of `quorate move` to the [Follower] of a group.
final class FollowingService {
  static final MethodTable<FollowingService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  EtcdMoveGrpc.getStateMethod(),
                  Scope.GROUP,
                  Effect.INSPECTS_CLUSTER,
                  Right.ROOT_READS)
              .whileFollowing()
              .untimed()
              .unary(FollowingService::state),
          ApiMethod.of(
                  EtcdMoveGrpc.getChangePhaseMethod(),
                  Scope.GROUP,
                  Effect.CONTROLS_DATA,
                  Right.ROOT)
              .whileFollowing()
              .untimed()
              .unary(FollowingService::changePhase),
          ApiMethod.of(EtcdMoveGrpc.getFeedMethod(), Scope.GROUP, Effect.CONTROLS_DATA, Right.ROOT)
              .whileFollowing()
              .untimed()
              .unary(FollowingService::feed));

  private final ServedGroup served;

  FollowingService(ServedGroup served) {
    this.served = served;
  }

  private void state(Rpc.Metadata metadata, MoveStateRequest request, Rpc.Reply reply) {
    served.afterBarrier(
        reply,
        () -> {
          var store = served.store();
          var response =
              MoveStateResponse.newBuilder()
                  .setHeader(served.header(store.revision()))
                  .setState(
                      ByteString.copyFrom(
                          Following.CODEC.encode(store.following()).asByteBuffer()));
          if (request.getWithLeases()) {
            store
                .leases()
                .ttls()
                .forEach((id, ttl) -> response.addLeasesBuilder().setId(id).setTtlSeconds(ttl));
          }
          reply.complete(response);
        });
  }

  private void changePhase(Rpc.Metadata metadata, MoveStepRequest request, Rpc.Reply reply) {
    propose(
        metadata,
        Follower.CHANGE_PHASE,
        Bytes.of(request.getStep().toByteArray()),
        served.replyTo(reply));
  }

  /// Proposes one part of the data that a migration copies from etcd. A part without changes of
  /// keys costs no quota, so that a group at its quota can still be compacted.
  private void feed(Rpc.Metadata metadata, MoveStepRequest request, Rpc.Reply reply) {
    var step = Bytes.of(request.getStep().toByteArray());
    try {
      var changes = FeedPart.CODEC.decode(step).changes();
      if (!changes.stream().allMatch(change -> served.store().admitsKey(change.key().length()))) {
        reply.fail(Failure.TOO_MANY_LONG_KEYS);
        return;
      }
      long cost = changes.isEmpty() ? 0 : step.length();
      served
          .quota()
          .admitAndPropose(
              cost, served.replyTo(reply), call -> propose(metadata, Follower.FEED, step, call));
    } catch (MalformedException e) {
      reply.fail(Failure.MALFORMED_REQUEST);
    }
  }

  private void propose(
      Rpc.Metadata metadata, CommandType type, Bytes step, Callback<Outcome> call) {
    served.propose(metadata.caller(), Command.of(type, step), call);
  }
}
