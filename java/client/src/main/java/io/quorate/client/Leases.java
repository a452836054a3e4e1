package io.quorate.client;

import io.grpc.MethodDescriptor;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseTimeToLiveRequest;
import io.quorate.api.errors.Failure;
import io.quorate.client.core.AdminSessions;
import io.quorate.client.core.CallError;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Renewals;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Grants, renews, revokes and inspects leases. The keys attached to a lease are deleted when it
/// expires or is revoked. Calls fail like the calls of [QuorateClient].
public final class Leases {
  private final Calls calls;

  Leases(Calls calls) {
    this.calls = calls;
  }

  private <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
    return calls.run(task -> KeyValueCalls.write(task, method, request));
  }

  /// A granted lease.
  ///
  /// @param seconds its TTL, which may be longer than requested
  public record Granted(long id, long seconds) {}

  /// Grants a lease.
  ///
  /// @param seconds its TTL; the server enforces a minimum
  /// @param id an unused ID, or 0 to let the server choose one
  public Granted grant(long seconds, long id) {
    var request = LeaseGrantRequest.newBuilder().setTTL(seconds).setID(id).build();
    var response = write(LeaseGrpc.getLeaseGrantMethod(), request);
    return new Granted(response.getID(), response.getTTL());
  }

  /// Grants a lease whose ID the server chooses.
  ///
  /// @param ttl is rounded up to whole seconds
  public Granted grant(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("the TTL of a lease must be positive: " + ttl);
    }
    return grant(Math.min(ttl.minusNanos(1).toSeconds(), Long.MAX_VALUE - 1) + 1, 0);
  }

  /// Revokes a lease and deletes its keys, all at one revision.
  public void revoke(long id) {
    var request = LeaseRevokeRequest.newBuilder().setID(id).build();
    var method = LeaseGrpc.getLeaseRevokeMethod();
    calls.run(task ->
        KeyValueCalls.write(task, method, request)
            .recover(why ->
                leavesOnlyAdminSessions(why.reason())
                    ? AdminSessions.ofGroup(task).change(task, method, request)
                    : Promise.failed(why)));
  }

  /// Whether the group has refused a session with a lease. An administrator can still revoke
  /// leases, to end a session of ZooKeeper or to make room.
  private static boolean leavesOnlyAdminSessions(@Nullable Failure why) {
    return why == Failure.WRITE_IN_TREE
        || why == Failure.NO_ROOM_FOR_SESSION
        || why == Failure.NO_SPACE;
  }

  /// Returns the state of a lease; refused with `NOT_FOUND` if it does not exist.
  ///
  /// @param keys whether to return the attached keys
  public LeaseStatus status(long id, boolean keys) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build();
    var response = calls.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request);
    // The granted TTL, not the remaining one, shows whether the lease exists. An expired lease
    // still exists until it is revoked, with a negative remaining time.
    if (response.getGrantedTTL() == 0) {
      throw QuorateException.of(CallError.leaseGone(id));
    }
    return new LeaseStatus(
        response.getID(),
        response.getGrantedTTL(),
        response.getTTL(),
        response.getKeysList().stream().map(Wire::bytes).toList());
  }

  /// Returns the IDs of all leases.
  public List<Long> list() {
    var request = LeaseLeasesRequest.getDefaultInstance();
    return calls.read(LeaseGrpc.getLeaseLeasesMethod(), request).getLeasesList().stream()
        .map(io.quorate.api.LeaseStatus::getID)
        .toList();
  }

  /// Renews a lease once; refused with `NOT_FOUND` if it does not exist.
  ///
  /// @return its TTL from now on, in seconds
  public long renew(long id) {
    return calls.run(task -> Renewals.once(task, id));
  }

  /// Keeps a lease alive until the result is closed.
  public KeepAlive keepAlive(long id, LeaseListener listener) {
    return new KeepAlive(calls, id, listener);
  }

  /// Keeps a lease alive until the result is closed, without a listener.
  public KeepAlive keepAlive(long id) {
    return keepAlive(
        id,
        new LeaseListener() {
          @Override
          public void onRenewal(long seconds) {}

          @Override
          public void onEnd(QuorateException failure) {}
        });
  }
}
