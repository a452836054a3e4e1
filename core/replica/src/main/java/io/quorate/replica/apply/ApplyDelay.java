package io.quorate.replica.apply;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Holds decided entries back in a group with local reads.
///
/// An entry is *due* when the delay of its own era has passed since this replica learnt of its
/// decision. Local reads at all other replicas rely on that delay, so there is no exception for
/// learners, no-ops, stop-signs or fetched entries. An image needs no delay, because the replica
/// that sent it has already waited for each of its entries.
public final class ApplyDelay {
  /// A delay: the entries from index `from` on must not be applied before the time `until`.
  private record Hold(long from, long until) {}

  private final LongSupplier clock;
  private final ArrayDeque<Hold> holds = new ArrayDeque<>();

  ApplyDelay(LongSupplier clock) {
    this.clock = clock;
  }

  /// Holds back the entries from an index on, which this replica has just learnt to be decided. It
  /// reads the clock instead of using the time of the loop's turn, because the process may have
  /// paused since the turn began.
  void hold(long from, long delayNanos) {
    if (delayNanos > 0) {
      holds.addLast(new Hold(from, clock.getAsLong() + delayNanos));
    }
  }

  /// The last index that no delay holds back.
  long lastDue() {
    return holds.isEmpty() ? Long.MAX_VALUE : holds.getFirst().from - 1;
  }

  /// Returns the time at which the oldest delay ends, when [#tick] has to be called.
  public long nextDeadline() {
    return holds.isEmpty() ? Long.MAX_VALUE : holds.getFirst().until;
  }

  public void tick(long now) {
    while (!holds.isEmpty() && now >= holds.getFirst().until) {
      holds.removeFirst();
    }
  }
}
