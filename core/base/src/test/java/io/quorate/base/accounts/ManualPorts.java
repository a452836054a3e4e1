package io.quorate.base.accounts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// A clock that the test advances.
final class ManualPorts implements AccountTree.Ports {
  static final long SECOND = 1_000_000_000;

  private record Timer(long time, Runnable action) {}

  final List<String> log = new ArrayList<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::time));
  private long now;

  @Override
  public long now() {
    return now;
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    timers.add(new Timer(now + delayNanos, action));
  }

  @Override
  public void log(String line) {
    log.add(line);
  }

  /// Lets time pass without running any timer, as in a pause of the process.
  void standStill(long nanos) {
    now += nanos;
  }

  void run(long nanos) {
    long end = now + nanos;

    while (!timers.isEmpty() && timers.element().time <= end) {
      var next = timers.remove();
      now = Math.max(now, next.time);
      next.action.run();
    }
    now = end;
  }
}
