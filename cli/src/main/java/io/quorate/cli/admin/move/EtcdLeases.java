package io.quorate.cli.admin.move;

import io.grpc.stub.ClientCalls;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseTimeToLiveRequest;
import io.quorate.api.LeaseTimeToLiveResponse;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Reads the leases of etcd. Its watches do not report them.
final class EtcdLeases {
  /// Each lease needs a call of its own.
  private static final int CALLS_AT_ONCE = 128;

  private EtcdLeases() {}

  /// @param known TTLs that need no call. A client may have granted such an id again with another
  ///   TTL, so the cut-over passes none
  /// @return the granted TTL of each lease, by its id. An expired lease counts until etcd revokes
  ///   it
  static Map<Long, Long> read(Etcd etcd, Connection member, Map<Long, Long> known) {
    var list =
        member.call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
    etcd.check(member, list.getHeader());
    var ttls = new HashMap<Long, Long>();
    var calls = new ArrayDeque<Future<LeaseTimeToLiveResponse>>();
    var channel = member.forCalls();
    for (var lease : list.getLeasesList()) {
      var ttl = known.get(lease.getID());
      if (ttl != null) {
        ttls.put(lease.getID(), ttl);
        continue;
      } else if (calls.size() == CALLS_AT_ONCE) {
        add(member, calls.removeFirst(), ttls);
      }
      var call =
          channel.newCall(
              LeaseGrpc.getLeaseTimeToLiveMethod(), member.inTime().withExecutor(Runnable::run));
      calls.add(
          ClientCalls.futureUnaryCall(
              call, LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).build()));
    }
    calls.forEach(call -> add(member, call, ttls));
    return ttls;
  }

  private static void add(
      Connection member, Future<LeaseTimeToLiveResponse> call, Map<Long, Long> ttls) {
    try {
      var lease = call.get();
      if (lease.getGrantedTTL() > 0) {
        ttls.put(lease.getID(), lease.getGrantedTTL());
      }
    } catch (ExecutionException e) {
      throw member.failure(e);
    } catch (InterruptedException e) {
      throw MoveException.interrupted();
    }
  }
}
