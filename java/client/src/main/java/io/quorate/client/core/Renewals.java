package io.quorate.client.core;

import io.grpc.Status;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseKeepAliveResponse;

/// Renews a lease every third of its TTL, until its task is cancelled.
public final class Renewals {

  /// Receives the results of the renewals.
  public interface Listener {
    /// Called after each renewal of the lease.
    ///
    /// @param seconds the lease's TTL
    void onRenewal(long seconds);

    /// Called when an attempt to renew the lease has failed. Further attempts follow.
    void onInterruption(CallError why);

    /// Called when the renewals have ended for good.
    void onEnd(CallError why);
  }

  private final Task task;
  private final long id;
  private final Listener listener;

  /// The time at which the last successful renewal request was sent.
  private Instants renewed;

  /// The lease's TTL in nanoseconds; 0 until it is known.
  private long ttl;

  Renewals(Task task, long id, Listener listener) {
    this.task = task;
    this.id = id;
    this.listener = listener;
    this.renewed = Instants.now(task.core().loop());
  }

  /// Keeps a lease of the program alive. If the client has never reached a node, the first renewal
  /// times out like any other call instead of being retried forever, because the endpoints are
  /// probably wrong.
  public static void keepAlive(Task task, long id, Listener listener) {
    new Renewals(task, id, listener).renew(task.core().wasAnswered() ? task.endless() : task);
  }

  /// Renews a lease once, and returns its TTL in seconds.
  public static Promise<Long> once(Task task, long id) {
    return ttlOf(call(task, id), id);
  }

  private static Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call(Task task, long id) {
    return task.call(
        Call.Kind.READ,
        LeaseGrpc.getLeaseKeepAliveMethod(),
        LeaseKeepAliveRequest.newBuilder().setID(id).build());
  }

  private static Promise<Long> ttlOf(Call<?, LeaseKeepAliveResponse> call, long id) {
    return call.start()
        .then(response ->
            response.getTTL() > 0
                ? Promise.of(response.getTTL())
                : Promise.failed(CallError.leaseGone(id)));
  }

  static long nanos(long seconds) {
    return Math.min(seconds, Loop.FOREVER / Loop.SECOND) * Loop.SECOND;
  }

  Instants renewed() {
    return renewed;
  }

  private void renew(Task attempts) {
    var call = call(attempts, id).requiringLeader().onRetry(listener::onInterruption);
    if (ttl > 0) {
      call.tryingAllWithin(ttl / 3);
    }
    ttlOf(call, id).handle(seconds -> onRenewed(call.exchange().sent(), seconds), this::onFailure);
  }

  /// Starts to renew a lease that was just granted. The grant may have waited for an election, so
  /// the first renewal is due at once.
  void begin(long seconds) {
    ttl = nanos(seconds);
    renew(task);
  }

  private void onRenewed(Instants sent, long seconds) {

    renewed = sent;
    ttl = nanos(seconds);
    task.after(ttl / 3 - sent.elapsedNanos(task.core().loop()), () -> renew(task.endless()));
    listener.onRenewal(seconds);
  }

  private void onFailure(CallError why) {
    if (task.isCancelled() || why.is(Status.Code.NOT_FOUND) || (ttl == 0 && !why.isOverload())) {
      end(why);
      return;
    }
    // The renewal is retried at another endpoint, because the refusal of one node says nothing
    // about the lease.
    task.core().endpoints().avoid(task.group().route().first(task.view()));
    listener.onInterruption(why);
    task.after(Math.max(Call.MIN_PAUSE, ttl / 30), () -> renew(task.endless()));
  }

  private void end(CallError why) {
    if (!task.isCancelled()) {
      task.cancel();
      listener.onEnd(why);
    }
  }
}
