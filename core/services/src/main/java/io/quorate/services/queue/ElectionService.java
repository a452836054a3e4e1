package io.quorate.services.queue;

import io.quorate.api.PutRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.CampaignResponse;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.election.LeaderKey;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ProclaimResponse;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.election.ResignResponse;
import io.quorate.api.errors.Failure;
import io.quorate.services.groups.LeaderlessStreams;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.watch.WatchHub;
import java.util.function.Consumer;

/// etcd's `Election`. The oldest key in the queue of a name leads, and its value is what the leader
/// proclaims (etcd-L6 to L8).
final class ElectionService {
  static final MethodTable<ElectionService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  ElectionGrpc.getCampaignMethod(),
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  call -> OwnerQueue.toEnter(call.keys(), call.request().getName()))
              .at("election/campaign")
              .untimed()
              .unary(ElectionService::campaign),
          ApiMethod.of(
                  ElectionGrpc.getProclaimMethod(),
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  call -> toLead(call.keys(), call.request().getLeader()))
              .at("election/proclaim")
              .unary(ElectionService::proclaim),
          ApiMethod.of(
                  ElectionGrpc.getResignMethod(),
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  call -> toLead(call.keys(), call.request().getLeader()))
              .at("election/resign")
              .unary(ElectionService::resign),
          ApiMethod.of(
                  ElectionGrpc.getLeaderMethod(),
                  Scope.GROUP,
                  Effect.READS_DATA,
                  call -> toObserve(call.keys(), call.request()))
              .at("election/leader")
              .unary(ElectionService::leader),
          ApiMethod.of(
              ElectionGrpc.getObserveMethod(),
              Scope.GROUP,
              Effect.READS_DATA,
              call -> toObserve(call.keys(), call.request()))
              .at("election/observe")
              .stream(Right.ToOpen.USER, ElectionService::observe));

  private final ServedGroup served;
  private final LocalCalls calls;
  private final OwnerQueue queue;
  private final WatchHub hub;
  private final LeaderlessStreams leaderless;

  ElectionService(
      ServedGroup served,
      LocalCalls calls,
      OwnerQueue queue,
      WatchHub hub,
      LeaderlessStreams leaderless) {
    this.served = served;
    this.calls = calls;
    this.queue = queue;
    this.hub = hub;
    this.leaderless = leaderless;
  }

  private static Demand toLead(KeyUses keys, LeaderKey leader) {
    return keys.readAndWrite(KeyUses.key(leader.getKey())).demand();
  }

  private static Demand toObserve(KeyUses keys, LeaderRequest request) {
    return keys.read(OwnerQueue.rangeOf(request.getName())).demand().checked();
  }

  private void campaign(Rpc.Metadata metadata, CampaignRequest campaign, Rpc.Reply reply) {
    queue.enter(
        metadata,
        new OwnerQueue.Request(
            campaign.getName(), campaign.getLease(), campaign.getValue(), Failure.NOT_ELECTED),
        reply,
        owned ->
            CampaignResponse.newBuilder()
                .setHeader(owned.entered())
                .setLeader(
                    LeaderKey.newBuilder()
                        .setName(campaign.getName())
                        .setKey(owned.key())
                        .setRev(owned.revision())
                        .setLease(owned.lease()))
                .build());
  }

  private void proclaim(Rpc.Metadata metadata, ProclaimRequest proclaim, Rpc.Reply reply) {
    if (!proclaim.hasLeader()) {
      reply.fail(Failure.LEADER_KEY_MISSING);
      return;
    }
    var leader = proclaim.getLeader();
    var put =
        PutRequest.newBuilder()
            .setKey(leader.getKey())
            .setValue(proclaim.getValue())
            .setLease(leader.getLease())
            // If the request names no lease, the key keeps its present lease. Otherwise the key
            // would lose its lease, and outlive the leader that it stands for.
            .setIgnoreLease(leader.getLease() == 0);
    ifLeader(
        metadata,
        leader,
        RequestOp.newBuilder().setRequestPut(put).build(),
        reply,
        done -> {
          if (done.getSucceeded()) {
            reply.complete(ProclaimResponse.newBuilder().setHeader(done.getHeader()));
          } else {
            reply.fail(Failure.NOT_ELECTED);
          }
        });
  }

  private void resign(Rpc.Metadata metadata, ResignRequest resign, Rpc.Reply reply) {
    if (!resign.hasLeader()) {
      reply.fail(Failure.LEADER_KEY_MISSING);
      return;
    }
    var leader = resign.getLeader();
    ifLeader(
        metadata,
        leader,
        OwnerQueue.delete(leader.getKey()),
        reply,
        done -> {
          reply.complete(ResignResponse.newBuilder().setHeader(done.getHeader()));
        });
  }

  /// Applies a change to the key of an election's leader, unless that leadership has ended.
  private void ifLeader(
      Rpc.Metadata metadata,
      LeaderKey leader,
      RequestOp change,
      Rpc.Reply reply,
      Consumer<TxnResponse> then) {
    var txn =
        TxnRequest.newBuilder()
            .addCompare(OwnerQueue.isCreatedAt(leader.getKey(), leader.getRev()))
            .addSuccess(change);
    calls.of(metadata).txn(txn.build(), why -> reply.fail(LocalCalls.forClient(why)), then);
  }

  private void leader(Rpc.Metadata metadata, LeaderRequest request, Rpc.Reply reply) {
    calls.range(
        OwnerQueue.first(request.getName()).build(),
        why -> reply.fail(LocalCalls.forClient(why)),
        found -> {
          if (found.getKvsCount() == 0) {
            reply.fail(Failure.NOBODY_ELECTED);
          } else {
            var response =
                LeaderResponse.newBuilder().setHeader(found.getHeader()).setKv(found.getKvs(0));
            reply.complete(response);
          }
        });
  }

  private StreamRpc.Requests observe(Rpc.Metadata metadata, StreamRpc.Responses responses) {
    return leaderless.open(
        metadata,
        responses,
        () -> {
          responses.requestNext();
          return new LeaderStream(served, calls, hub, leaderless, responses);
        });
  }
}
