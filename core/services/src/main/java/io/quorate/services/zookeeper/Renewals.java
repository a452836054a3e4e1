package io.quorate.services.zookeeper;

import io.quorate.api.errors.Failure;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.lease.Lessor;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.RpcError;
import java.util.function.Consumer;

/// Renews the lease of a session while its client sends requests, and says whether the node may
/// send.
///
/// With a session timeout T, a client closes its connection after 2T/3 of silence, and the lease
/// lasts T plus 2 seconds. The node sends only within T/3 plus 1.5 seconds from the start of a
/// confirmed renewal. So the client notices the silence at least half a second before its session
/// can expire.
final class Renewals {
  private static final long MILLISECOND = 1_000_000;
  private static final long INTERVAL_NANOS = 1_000 * MILLISECOND;

  /// After a renewal of the session's lease, the node may send for a third of the session timeout
  /// (T/3) plus this time. An idle client pings T/3 after its last request. The last renewal may be
  /// one renewal interval older than that request, and half a second remains for the ping's
  /// transit.
  private static final long GRACE_NANOS = 1_500 * MILLISECOND;

  private final ServedGroup served;
  private final Caller caller;
  private final long session;
  private final long windowNanos;
  private final Runnable onConfirmed;
  private final Consumer<RpcError> onFailed;

  /// The time at which the last renewal began.
  private long began;

  /// The time at which the last confirmed renewal began.
  private long confirmed;

  Renewals(
      ServedGroup served,
      Caller caller,
      long session,
      int timeoutMillis,
      Runnable onConfirmed,
      Consumer<RpcError> onFailed) {
    this.served = served;
    this.caller = caller;
    this.session = session;
    this.windowNanos = timeoutMillis * MILLISECOND / 3 + GRACE_NANOS;
    this.onConfirmed = onConfirmed;
    this.onFailed = onFailed;
    this.began = served.node().now() - windowNanos;
    this.confirmed = began;
  }

  /// Records the grant of the session's lease, which counts as a confirmed renewal.
  ///
  /// @param proposedAt when the command was proposed
  void onGrant(long proposedAt) {
    began = proposedAt;
    confirmed = proposedAt;
  }

  boolean maySend() {
    return served.node().now() - confirmed < windowNanos;
  }

  void onRequest() {
    if (served.node().now() - began >= INTERVAL_NANOS) {
      renew();
    }
  }

  private void renew() {
    long start = served.node().now();
    began = start;
    var authority = caller.permit().authority(served.group().number(), true);
    served
        .group()
        .askLessor(
            true,
            session,
            Lessor.encoded(authority),
            Callback.of(state -> onAnswer(start, state), why -> onFailed.accept(RpcError.of(why))));
  }

  private void onAnswer(long start, LeaseState state) {
    if (state.refusal() == LeaseState.Refusal.POLICY_CHANGED) {
      caller.checkAgain(this::renew, onFailed);
    } else if (state.refusal() != null) {
      onFailed.accept(RpcError.of(Failure.PERMISSION_DENIED));
    } else if (state.isGone()) {
      onFailed.accept(Closing.SESSION_ENDED);
    } else {
      confirmed = Math.max(confirmed, start);
      onConfirmed.run();
    }
  }
}
