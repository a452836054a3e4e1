package io.quorate.services.etcd;

import io.quorate.api.DowngradeInfo;
import io.quorate.api.HashKVRequest;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.MoveLeaderRequest;
import io.quorate.api.MoveLeaderResponse;
import io.quorate.api.StatusResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Reader;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.services.space.Quota;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.hash.StoreHash;

/// Part of etcd's `Maintenance`: status, hashes, defragmentation and leadership transfer (etcd-M1,
/// M10 to M12, M17).
final class MaintenanceService {
  static final MethodTable<MaintenanceService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  MaintenanceGrpc.getStatusMethod(),
                  Reader.UNREAD,
                  Scope.DIAGNOSTIC,
                  Effect.INSPECTS_CLUSTER,
                  Right.USER)
              .at("maintenance/status")
              .aboutReplicaUnlessAtHome()
              .unary(MaintenanceService::status),
          ApiMethod.of(
                  MaintenanceGrpc.getHashKVMethod(),
                  Scope.GROUP,
                  Effect.INSPECTS_DATA,
                  Right.OWNER_READS)
              .at("maintenance/hashkv")
              .aboutReplica()
              .untimed()
              .whileFollowing()
              .unary(MaintenanceService::hashKv),
          ApiMethod.of(
                  MaintenanceGrpc.getHashMethod(),
                  Reader.UNREAD,
                  Scope.GROUP,
                  Effect.INSPECTS_DATA,
                  Right.OWNER_READS)
              .at("maintenance/hash")
              .aboutReplica()
              .untimed()
              .whileFollowing()
              .unary(MaintenanceService::hash),
          ApiMethod.of(
                  MaintenanceGrpc.getDefragmentMethod(),
                  Reader.UNREAD,
                  Scope.GROUP,
                  Effect.CONTROLS_CLUSTER,
                  Right.ROOT)
              .at("maintenance/defragment")
              .aboutReplica()
              .untimed()
              .whileFollowing()
              .unary(MaintenanceService::defragment),
          ApiMethod.of(
                  MaintenanceGrpc.getDowngradeMethod(),
                  Scope.GROUP,
                  Effect.CONTROLS_CLUSTER,
                  Right.ROOT)
              .at("maintenance/downgrade")
              .withoutLeader()
              .unary((_, _, request, reply) -> Downgrade.refuse(request, reply)),
          ApiMethod.of(
                  MaintenanceGrpc.getMoveLeaderMethod(),
                  Scope.GROUP,
                  Effect.CONTROLS_CLUSTER,
                  Right.ROOT)
              .at("maintenance/transfer-leadership")
              .untimed()
              .whileFollowing()
              .unary(MaintenanceService::moveLeader));

  private final ServedGroup served;
  private final ReadLatencies times;
  private final Quota quota;

  MaintenanceService(ServedGroup served, ReadLatencies times, Quota quota) {
    this.served = served;
    this.times = times;
    this.quota = quota;
  }

  private void status(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    var replica = served.group().replica();
    var leadership = served.group().leadership();
    var store = served.store();
    var leader = leadership.leader();
    var response =
        StatusResponse.newBuilder()
            .setHeader(served.header(store.revision()))
            .setVersion(EtcdServices.API_VERSION)
            .setStorageVersion(EtcdServices.API_VERSION)
            // The reported database size is never 0, because `etcdctl` divides by it (etcd-M3).
            .setDbSize(Math.max(1, store.disk().bytesOnDisk()))
            .setDbSizeInUse(store.disk().bytesInUse())
            .setDbSizeQuota(quota.limitBytes())
            .setRaftIndex(replica.decided())
            .setRaftAppliedIndex(replica.applied())
            .setRaftTerm(served.term())
            .setIsLearner(served.node().isLearner(served.node().id()))
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
    if (leader == null) {
      response.addErrors(Failure.NO_LEADER.text());
    } else {
      response.setLeader(leader.node());
    }
    for (var alarm : store.alarms().raised()) {
      response.addErrors(
          "memberID:%s alarm:%s ".formatted(Long.toUnsignedString(alarm.node()), alarm.name()));
    }
    reply.complete(response);
  }

  private void hashKv(Rpc.Metadata metadata, HashKVRequest request, Rpc.Reply reply) {
    long start = served.node().now();
    served
        .store()
        .reads()
        .hash(
            request.getRevision(),
            reply::isCancelled,
            outcome -> {
              times.onRead(outcome, served.node().now() - start);
              switch (outcome) {
                case StoreHash hash -> reply.complete(served.response(hash.newest(), hash.body()));
                case HashOutcome.Failed(var why) -> reply.fail(why);
              }
            });
  }

  private void hash(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    served.store().reads().hashAll(reply::isCancelled, outcome -> served.answer(outcome, reply));
  }

  /// Defragments the storage. The call is answered only when the space is free, so that an alarm
  /// can be disarmed afterwards. Reads and writes continue meanwhile (etcd-M10).
  private void defragment(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    served.log("defragmenting: the storage frees the space of removed data");
    long before = served.store().disk().bytesOnDisk();
    served
        .store()
        .defragment(
            quota.bytesForConversion(),
            failure -> {
              if (failure.isPresent()) {
                reply.fail(Failure.DEFRAGMENTATION_FAILED, failure.get());
                return;
              }
              served.log(
                  "defragmented: the storage takes up %s bytes, before %s"
                      .formatted(served.store().disk().bytesOnDisk(), before));
              reply.complete(Bytes.EMPTY);
            });
  }

  private void moveLeader(Rpc.Metadata metadata, MoveLeaderRequest request, Rpc.Reply reply) {
    long target = request.getTargetID();
    if (!served.group().isLeader()) {
      reply.fail(Failure.NOT_LEADER);
    } else if (served.group().replica().voters().stream().noneMatch(it -> it.node() == target)) {
      reply.fail(Failure.BAD_TRANSFEREE);
    } else if (target == served.node().id()) {
      onMoved(true, reply);
    } else {
      served.leaderMoves().moveTo(target, hasMoved -> onMoved(hasMoved, reply));
    }
  }

  private static void onMoved(boolean hasMoved, Rpc.Reply reply) {
    if (hasMoved) {
      reply.complete(MoveLeaderResponse.newBuilder());
    } else {
      reply.fail(Failure.TRANSFER_TIMED_OUT);
    }
  }
}
