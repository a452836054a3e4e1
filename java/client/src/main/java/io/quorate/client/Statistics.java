package io.quorate.client;

import io.quorate.client.core.CallCounter;
import java.time.Duration;

/// What a client has done since it was created, for monitoring.
///
/// @param heldLocks the locks and permits that the program holds now
/// @param lostLocks the locks, permits and leaderships that ended without being released
public record Statistics(Requests reads, Requests writes, int heldLocks, long lostLocks) {

  /// Requests that have ended, including the client's own. A request counts once, however many
  /// nodes it has tried. Cancelled requests, and those that wait at a node, do not count.
  ///
  /// @param count includes the failures
  /// @param time the sum of their durations
  public record Requests(long count, long failures, Duration time) {
    static Requests of(CallCounter counter) {
      var totals = counter.totals();
      return new Requests(totals.count(), totals.failures(), Duration.ofNanos(totals.nanos()));
    }
  }
}
