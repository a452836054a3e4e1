package io.quorate.node.requests;

/// A time by both clocks of the machine. The monotonic clock does not advance while the machine is
/// suspended, and the wall clock can be set.
///
/// @param monotonic nanoseconds
/// @param wall nanoseconds
public record Moment(long monotonic, long wall) {
  /// The time until a later moment, in nanoseconds: the larger one by the two clocks.
  public long until(Moment later) {
    return Math.max(later.monotonic - monotonic, later.wall - wall);
  }

  /// This moment, or the earlier moment at which the monotonic clock showed the given reading.
  Moment notAfter(long reading) {
    long since = Math.max(0, monotonic - reading);
    return new Moment(monotonic - since, wall - since);
  }
}
