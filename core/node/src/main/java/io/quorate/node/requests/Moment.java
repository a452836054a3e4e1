package io.quorate.node.requests;

/// A time by both clocks of the machine. The monotonic clock does not advance while the machine is
/// suspended, and the wall clock can be set.
///
/// @param monotonic the reading of the monotonic clock, in nanoseconds
/// @param wall the reading of the wall clock, in nanoseconds
public record Moment(long monotonic, long wall) {
  /// Returns the nanoseconds from this moment until a later one. If the two clocks disagree, the
  /// longer duration counts.
  public long until(Moment later) {
    return Math.max(later.monotonic - monotonic, later.wall - wall);
  }

  /// Returns the earlier of this moment and the moment at which the monotonic clock showed
  /// `reading`. In the second case, the wall clock's reading is moved back by the same amount.
  Moment notAfter(long reading) {
    long since = Math.max(0, monotonic - reading);
    return new Moment(monotonic - since, wall - since);
  }
}
