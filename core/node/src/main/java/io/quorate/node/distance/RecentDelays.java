package io.quorate.node.distance;

/// The mean of the delays of the last five seconds.
///
/// Each quarter of a second has the same weight, however many delays it has. Otherwise the many
/// short delays before a fault would hide the few long ones after it. The worst quarter is left
/// out, so a single pause does not count.
final class RecentDelays {
  static final long WINDOW_NANOS = 5_000_000_000L;

  private static final int SLOTS = 20;
  private static final long SLOT_NANOS = WINDOW_NANOS / SLOTS;

  /// For each slot, the number of the quarter second whose delays it holds.
  private final long[] quarters = new long[SLOTS];

  private final long[] sums = new long[SLOTS];
  private final int[] counts = new int[SLOTS];

  void add(long now, long nanos) {
    long quarter = Math.floorDiv(now, SLOT_NANOS);
    int slot = Math.floorMod(quarter, SLOTS);
    if (quarters[slot] != quarter) {
      quarters[slot] = quarter;
      sums[slot] = 0;
      counts[slot] = 0;
    }
    sums[slot] += Math.clamp(nanos, 0, WINDOW_NANOS);
    counts[slot]++;
  }

  long meanNanos(long now) {
    long oldest = Math.floorDiv(now, SLOT_NANOS) - SLOTS + 1;
    long sum = 0;
    long worst = 0;
    int used = 0;
    for (int slot = 0; slot < SLOTS; slot++) {
      if (counts[slot] > 0 && quarters[slot] >= oldest) {
        long mean = sums[slot] / counts[slot];
        sum += mean;
        worst = Math.max(worst, mean);
        used++;
      }
    }
    return used < 2 ? 0 : (sum - worst) / (used - 1);
  }
}
