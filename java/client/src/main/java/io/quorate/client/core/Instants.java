package io.quorate.client.core;

/// A point in time on two clocks. Java's monotonic clock stops while a machine is suspended, and
/// the wall clock can be set back. So the elapsed time is the larger of the two measurements.
public record Instants(long nanos, long wallMillis) {
  public static Instants now(Loop loop) {
    return new Instants(loop.nanos(), loop.wallMillis());
  }

  public long elapsedNanos(Loop loop) {
    return Math.max(loop.nanos() - nanos, (loop.wallMillis() - wallMillis) * Loop.MILLISECOND);
  }
}
