package io.quorate.simulation.world;

import java.util.function.LongSupplier;

/// A node's monotonic clock. It starts at any value, may drift and jump forward, and never goes
/// back.
public final class SimulatedClock implements LongSupplier {
  private final LongSupplier trueTime;
  private long offset;
  private long driftPpm;
  private long since;

  /// The offset of the wall clock from the true time. The wall clock begins at the start of 2027,
  /// because a restore takes its revision from it.
  private long wallOffset = 1_798_761_600_000_000_000L;

  public SimulatedClock(LongSupplier trueTime) {
    this.trueTime = trueTime;
  }

  @Override
  public long getAsLong() {
    return at(trueTime.getAsLong());
  }

  private long at(long time) {
    long elapsed = time - since;
    return offset + elapsed + elapsed * driftPpm / 1_000_000;
  }

  /// The true time at which the clock shows this value, rounded up.
  public long trueTimeOf(long shown) {
    if (shown <= getAsLong()) {
      return trueTime.getAsLong();
    }
    double elapsed = (shown - offset) / (1 + driftPpm / 1e6);
    long time = since + (long) elapsed;
    while (at(time) < shown) {
      time += Math.max(1, shown - at(time));
    }
    return time;
  }

  /// Sets the drift of the clock in ppm; negative is slow.
  public void drift(long ppm) {
    long time = trueTime.getAsLong();
    offset = at(time);
    since = time;
    driftPpm = ppm;
  }

  public void jump(long nanos) {
    offset += nanos;
  }

  /// The node's wall clock in nanoseconds, which neither drifts nor jumps with the monotonic one.
  public long wallTime() {
    return trueTime.getAsLong() + wallOffset;
  }

  public void shiftWallClock(long nanos) {
    wallOffset += nanos;
  }
}
