package io.quorate.node;

import java.util.PriorityQueue;

/// Runs actions in the first turn after their time, given in monotonic nanoseconds.
final class Timers {
  private record Timer(long time, Runnable action) implements Comparable<Timer> {
    @Override
    public int compareTo(Timer other) {
      return Long.compare(time, other.time);
    }
  }

  private final PriorityQueue<Timer> timers = new PriorityQueue<>();

  void schedule(long time, Runnable action) {
    timers.add(new Timer(time, action));
  }

  /// Runs all actions that are due.
  void run(long now) {
    while (now >= nextDeadline()) {
      timers.remove().action.run();
    }
  }

  long nextDeadline() {
    var next = timers.peek();
    return next == null ? Long.MAX_VALUE : next.time;
  }
}
