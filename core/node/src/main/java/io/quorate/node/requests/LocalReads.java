package io.quorate.node.requests;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Supplier;

/// Serves linearizable reads without a round trip, in a group with local reads. See
/// `docs/decisions/0023-local-reads-wait-at-the-write.md`.
///
/// A barrier's read index covers every entry that any replica knew as decided when the barrier
/// began. So at that moment no replica knew that the next entry was decided, and no replica applies
/// that entry until the [apply delay][io.quorate.replica.apply.ApplyDelay] has passed. Until then,
/// once this replica has applied the read index, its state includes everything that any client has
/// seen.
public final class LocalReads {
  /// How long a read barrier stays valid, in percent of the apply delay. The margin covers the case
  /// that this node's clock is 1 % slow and another replica's is 1 % fast, because 0.99 / 1.01 is
  /// above 0.98.
  private static final int VALID_PERCENT = 98;

  /// Barriers are renewed in the background until no read has arrived for this long. The renewals
  /// then stop, so that the group can sleep.
  private static final long RENEWING_NANOS = 10_000_000_000L;

  /// How many times the read barrier is renewed within one apply delay. With the suggested apply
  /// delay, a barrier takes four renewal intervals to complete. So each barrier completes before
  /// the previous one expires.
  private static final int RENEWALS_PER_DELAY = 6;

  /// The minimum interval between two renewals of the barrier. It keeps a very short apply delay
  /// from flooding the links with barriers.
  private static final long MIN_RENEWAL_NANOS = 1_000_000;

  /// A read that waits for a barrier. It is answered when its own barrier completes, or sooner if
  /// an earlier barrier completes that is still valid at the read's arrival.
  private final class Waiting implements Callback<Long> {
    final Moment arrival;
    final Callback<Long> call;

    Waiting(Moment arrival, Callback<Long> call) {
      this.arrival = arrival;
      this.call = call;
    }

    @Override
    public void onResult(Long index) {
      if (waiting.remove(this)) {
        call.onResult(index);
      }
    }

    @Override
    public void onFailure(CallFailure why) {
      if (waiting.remove(this)) {
        call.onFailure(why);
      }
    }
  }

  private final GroupReads reads;
  private final Barriers barriers;
  private final Supplier<Moment> clocks;
  private final SequencedSet<Waiting> waiting = new LinkedHashSet<>();
  private long lastReadAt;
  private long renewAt = Long.MAX_VALUE;

  public LocalReads(GroupReads reads, Supplier<Moment> clocks) {
    this.reads = reads;
    this.barriers = reads.barriers();
    this.clocks = clocks;
    barriers.onCurrent(this::releaseWaiting);
  }

  /// Calls back when the state includes everything that was completed before this call.
  ///
  /// @return whether the read was local: it did not have to wait
  public boolean await(Callback<Long> call) {
    var arrival = clocks.get();
    lastReadAt = arrival.monotonic();
    renewAt = Math.min(renewAt, lastReadAt + renewalNanos());
    if (isValidFor(arrival)) {
      call.onResult(reads.replica().applied());
      return true;
    }
    var read = new Waiting(arrival, call);
    waiting.add(read);
    barriers.await(arrival.monotonic(), read);
    return false;
  }

  private boolean isValidFor(Moment arrival) {
    var current = barriers.current();
    return current != null && current.until(arrival) < validNanos();
  }

  /// Returns how long the latest read barrier stays valid for local reads. The result is based on
  /// the apply delay of the era to which the next entry to apply belongs. The replica's present era
  /// is not used, because it may already be a later one with a longer delay.
  public long validNanos() {
    var replica = reads.replica();
    return !replica.hasBegun() || replica.isWithheld()
        ? 0
        : replica.eraOfNextEntry().options().applyDelayNanos() * VALID_PERCENT / 100;
  }

  private void releaseWaiting() {
    while (!waiting.isEmpty() && isValidFor(waiting.getFirst().arrival)) {
      waiting.getFirst().onResult(reads.replica().applied());
    }
  }

  private long renewalNanos() {
    long delay = reads.replica().era().options().applyDelayNanos();
    return Math.max(MIN_RENEWAL_NANOS, delay / RENEWALS_PER_DELAY);
  }

  /// When [#turn] has to be called; `Long.MAX_VALUE` unless barriers are being renewed.
  public long nextDeadline() {
    return renewAt;
  }

  public void turn(long now) {
    if (now < renewAt) {
      return;
    } else if (now - lastReadAt > RENEWING_NANOS
        || !reads.replica().era().options().hasLocalReads()) {
      stopRenewing();
      return;
    }
    renewAt = now + renewalNanos();
    barriers.renew(now);
    // The leader is asked to announce its decisions at once, because the later this replica learns
    // of a decision, the longer its reads wait for that entry.
    reads.awaitDecisions();
  }

  public void stopRenewing() {
    renewAt = Long.MAX_VALUE;
  }
}
