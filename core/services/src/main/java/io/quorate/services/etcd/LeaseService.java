package io.quorate.services.etcd;

import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseLeasesResponse;
import io.quorate.api.LeaseStatus;
import io.quorate.api.LeaseTimeToLiveRequest;
import io.quorate.api.LeaseTimeToLiveResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.base.Bytes;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.LeaderlessStreams;
import io.quorate.services.groups.ReplicatedMemory.Kind;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.lease.Lessor;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Reader;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.space.Quota;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.function.LongConsumer;

/// etcd's `Lease` (etcd-153 to 168). Grants and revocations are proposed. Renewals and remaining
/// times come from the lessor.
final class LeaseService {
  static final MethodTable<LeaseService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  LeaseGrpc.getLeaseGrantMethod(),
                  Request.LeaseGrant::read,
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  Right.NEW_LEASE)
              .at("lease/grant")
              .unary(LeaseService::grant),
          ApiMethod.of(
                  SessionsGrpc.getOpenMethod(), Scope.GROUP, Effect.WRITES_DATA, Right.NEW_LEASE)
              .unary(LeaseService::openSession),
          ApiMethod.of(
                  LeaseGrpc.getLeaseRevokeMethod(),
                  Request.LeaseRevoke::read,
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  Right.USER)
              .at("lease/revoke", "kv/lease/revoke")
              .unaryWithBytes(LeaseService::revoke),
          ApiMethod.of(
                  LeaseGrpc.getLeaseTimeToLiveMethod(),
                  Scope.GROUP,
                  Effect.READS_DATA,
                  Right.FILTERED)
              .at("lease/timetolive", "kv/lease/timetolive")
              .unary(LeaseService::timeToLive),
          ApiMethod.of(
                  LeaseGrpc.getLeaseLeasesMethod(),
                  Reader.UNREAD,
                  Scope.GROUP,
                  Effect.READS_DATA,
                  Right.FILTERED)
              .at("lease/leases", "kv/lease/leases")
              .unary(LeaseService::leases),
          ApiMethod.of(LeaseGrpc.getLeaseKeepAliveMethod(), Scope.GROUP, Effect.RENEWS, Right.USER)
              .at("lease/keepalive")
              .limitingItself()
              .stream(Right.ToOpen.USER, LeaseService::keepAlive));

  private static final long NANOS = 1_000_000_000;

  private final ServedGroup served;
  private final Quota quota;
  private final Lessor lessor;
  private final LeaderlessStreams leaderless;

  LeaseService(ServedGroup served, Quota quota, Lessor lessor, LeaderlessStreams leaderless) {
    this.served = served;
    this.quota = quota;
    this.lessor = lessor;
    this.leaderless = leaderless;
  }

  private void grant(Rpc.Metadata metadata, Request.LeaseGrant asked, Rpc.Reply reply) {
    quota.admit(
        asked,
        reply,
        () -> admitTtl(Kind.LEASES, asked, reply, ttl -> grant(ttl, asked.id(), metadata, reply)));
  }

  /// Opens a session, possibly with a new lease. Even a group that has reached its quota keeps some
  /// space in reserve for the leases of sessions.
  private void openSession(Rpc.Metadata metadata, OpenSessionRequest request, Rpc.Reply reply) {
    var asked = new Request.LeaseGrant(request.getTtl(), 0);
    Runnable withNewLease =
        () ->
            admitTtl(
                Kind.SESSIONS,
                asked,
                reply,
                ttl -> served.sessions().open(metadata.caller(), pick(), ttl, reply));

    if (request.getTtl() == 0 && request.getLeaseId() != 0) {
      admitGrowth(
          Kind.SESSIONS,
          reply,
          () -> served.sessions().open(metadata.caller(), request.getLeaseId(), 0, reply));
    } else if (request.getTtl() <= 0 || request.getLeaseId() != 0) {
      reply.fail(
          Failure.INVALID_REQUEST,
          "quorate: a session needs either a lease_id or a positive ttl, but not both");
    } else if (served.store().subject(Sessions.class).hasReserve()) {
      withNewLease.run();
    } else {
      quota.admit(asked, reply, withNewLease);
    }
  }

  /// Checks that the requested TTL is not too large and that the group has memory for another
  /// lease, and otherwise fails the call.
  ///
  /// @param then takes the TTL in seconds with which the caller may grant a lease
  private void admitTtl(Kind kind, Request.LeaseGrant asked, Rpc.Reply reply, LongConsumer then) {
    if (asked.ttlSeconds() > Request.LeaseGrant.MAX_TTL) {
      reply.fail(Failure.LEASE_TTL_TOO_LARGE);
    } else {
      admitGrowth(
          kind, reply, () -> then.accept(Math.max(asked.ttlSeconds(), lessor.minTtlSeconds())));
    }
  }

  private void admitGrowth(Kind kind, Rpc.Reply reply, Runnable then) {
    if (served.mayGrow(kind)) {
      then.run();
    } else {
      reply.fail(kind == Kind.LEASES ? Failure.TOO_MANY_LEASES : Failure.NO_ROOM_FOR_SESSION);
    }
  }

  /// Proposes the grant of a lease.
  ///
  /// @param id the lease's id, or 0 to let the node choose one. If another lease has the chosen id,
  ///   the node chooses again, except in a session, where the first answer is final
  private void grant(long ttlSeconds, long id, Rpc.Metadata metadata, Rpc.Reply reply) {
    var grant = new Request.LeaseGrant(ttlSeconds, id == 0 ? pick() : id);
    var answer = served.replyTo(reply);
    served.propose(
        LeaseCommands.GRANT,
        metadata,
        grant,
        grant.encode(),
        Callback.of(
            outcome -> {
              if (id == 0
                  && outcome instanceof Outcome.Failed(var why)
                  && why == Failure.LEASE_EXISTS) {
                grant(ttlSeconds, 0, metadata, reply);
              } else {
                answer.onResult(outcome);
              }
            },
            answer::onFailure));
  }

  private long pick() {
    return 1 + (served.node().random().nextLong() >>> 1) % Long.MAX_VALUE;
  }

  private void revoke(
      Rpc.Metadata metadata, Request.LeaseRevoke revoke, Bytes bytes, Rpc.Reply reply) {
    served.propose(LeaseCommands.REVOKE, metadata, revoke, bytes, served.replyTo(reply));
  }

  // The methods below serve the call that asks for a lease's time to live.

  private void timeToLive(Rpc.Metadata metadata, LeaseTimeToLiveRequest request, Rpc.Reply reply) {
    if (served.group().awaitsDefault()) {
      served
          .availability()
          .whenConfirmed(served.replyTo(reply), () -> timeToLive(metadata, request, reply));
    } else if (request.getKeys()) {
      withKeys(request.getID(), readable(metadata), reply);
    } else {
      timeToLive(request.getID(), Bytes.EMPTY, reply);
    }
  }

  /// Answers a request for the time to live and the keys of a lease. The keys are read first,
  /// because a lease that exists afterwards also existed when its keys were read.
  private void withKeys(long lease, KeySet readable, Rpc.Reply reply) {
    served
        .group()
        .barrier(
            Callback.of(
                _ -> {
                  served
                      .store()
                      .reads()
                      .leaseKeys(
                          lease,
                          readable,
                          reply,
                          outcome -> {
                            switch (outcome) {
                              case Outcome.Done(long _, Bytes keys, _) ->
                                  timeToLive(lease, keys, reply);
                              case Outcome other -> served.answer(other, reply);
                            }
                          });
                },
                why -> reply.fail(errorOf(why))));
  }

  /// Asks the lessor for the remaining time of a lease, and answers the call.
  ///
  /// @param keys the encoded keys of the lease, which are appended to the response
  private void timeToLive(long lease, Bytes keys, Rpc.Reply reply) {
    served
        .group()
        .askLessor(
            false,
            lease,
            Bytes.EMPTY,
            Callback.of(
                state -> {
                  var response =
                      LeaseTimeToLiveResponse.newBuilder()
                          .setHeader(served.header(served.store().revision()))
                          .setID(lease)
                          .setTTL(secondsLeft(state))
                          .setGrantedTTL(state.ttlSeconds())
                          .build();
                  reply.complete(
                      Bytes.of(response.toByteArray()).concat(state.isGone() ? Bytes.EMPTY : keys));
                },
                why -> reply.fail(errorOf(why))));
  }

  /// Returns the remaining seconds of a lease: -1 if the lease does not exist, and 0 if it is about
  /// to expire (etcd-167).
  private static long secondsLeft(LeaseState state) {
    return state.isGone() ? -1 : Math.max(0, state.remainingNanos() / NANOS);
  }

  /// The error of a request that the lessor did not answer (etcd-163, 167).
  static RpcError errorOf(CallFailure why) {
    return why == CallFailure.NO_LEADER_IN_TIME ? RpcError.of(Failure.NO_LEADER) : RpcError.of(why);
  }

  private StreamRpc.Requests keepAlive(Rpc.Metadata metadata, StreamRpc.Responses responses) {
    return leaderless.open(
        metadata,
        responses,
        () -> new KeepAliveStream(served, metadata.caller(), leaderless, responses));
  }

  // The methods below serve the call that lists all leases.

  private void leases(Rpc.Metadata metadata, Bytes bytes, Rpc.Reply reply) {
    served.group().whenLeaderIsCurrent(() -> listIfReadable(metadata, reply));
  }

  private void listIfReadable(Rpc.Metadata metadata, Rpc.Reply reply) {
    if (metadata.caller().permit().rights().isRoot()) {
      list(reply);
      return;
    }
    served
        .store()
        .reads()
        .checkLeasedKeys(
            readable(metadata),
            reply,
            outcome -> {
              if (outcome instanceof Outcome.Done) {
                list(reply);
              } else {
                served.answer(outcome, reply);
              }
            });
  }

  private void list(Rpc.Reply reply) {
    var response =
        LeaseLeasesResponse.newBuilder().setHeader(served.header(served.store().revision()));
    lessor.leases().forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
    reply.complete(response);
  }

  private KeySet readable(Rpc.Metadata metadata) {
    return metadata.caller().permit().rights().readable(served.group().number());
  }
}
