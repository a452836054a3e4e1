package io.quorate.simulation.world;

import java.util.PriorityQueue;
import java.util.function.LongSupplier;

/// Virtual time with its scheduled events. Events with equal times run in the order in which they
/// were scheduled.
public final class Timeline {
  private record Event(long time, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(time, other.time);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long now;
  private long planned;
  private long happened;

  /// The true time in nanoseconds since the start, which no node knows.
  public long now() {
    return now;
  }

  /// The number of events so far.
  public long happened() {
    return happened;
  }

  public void at(long time, Runnable action) {
    events.add(new Event(Math.max(time, now), planned++, action));
  }

  public void in(long delay, Runnable action) {
    at(now + delay, action);
  }

  /// Schedules a repeated event.
  ///
  /// @param until the event stops at the first occurrence at or after this time
  /// @param gap draws the interval to the next occurrence
  public void repeat(long from, long until, LongSupplier gap, Runnable action) {
    if (from < until) {
      long next = from + gap.getAsLong();
      at(
          next,
          () -> {
            action.run();
            repeat(next, until, gap, action);
          });
    }
  }

  /// Runs the next event if it is due by the given time.
  ///
  /// @return false if no event is due; the clock then advances to the given time
  public boolean step(long until) {
    var next = events.peek();
    if (next == null || next.time > until) {
      now = Math.max(now, until);
      return false;
    }
    events.remove();
    now = next.time;
    happened++;
    next.action.run();
    return true;
  }
}
