package io.quorate.bench.scenes;

import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Locker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;

/// Measures locks in two ways: with many clients that compete for one lock, and with a single
/// client that locks and unlocks repeatedly.
public final class Locks {
  private static final int CONTENDERS = 32;
  private static final String ALONE = "lock and unlock, one client";
  private static final String TOGETHER = "one lock, %s clients".formatted(CONTENDERS);

  private final Product system;
  private final Table table;
  private final int warmUpSeconds;
  private final int seconds;
  private final int leader;
  private final IntFunction<Locker> lockers;

  /// The time at which the last holder began to release the lock. The lock itself guards this
  /// field.
  private volatile long released;

  /// Prepares the lock measurements for one system.
  ///
  /// @param warmUpSeconds the warm-up time before each kind of measurement
  /// @param seconds time of each measurement
  /// @param leader the node that the lone client calls
  /// @param lockers creates a client that calls the node with this number
  public Locks(
      Product system,
      Table table,
      int warmUpSeconds,
      int seconds,
      int leader,
      IntFunction<Locker> lockers) {
    this.leader = leader;
    this.warmUpSeconds = warmUpSeconds;
    this.system = system;
    this.table = table;
    this.seconds = seconds;
    this.lockers = lockers;
  }

  public void measure() throws Exception {
    var all = new ArrayList<Locker>();
    try {
      for (int i = 0; i < CONTENDERS; i++) {
        all.add(lockers.apply(i % Contender.NODES));
      }
      compete(all, warmUpSeconds);
      long[] nanos = compete(all, seconds);
      add(TOGETHER + ": hand-overs per second", (double) nanos.length / seconds);
      add(TOGETHER + ": p50 us from release to next holder", percentile(nanos, 50));
      add(TOGETHER + ": p99 us from release to next holder", percentile(nanos, 99));
    } finally {
      for (var locker : all) {
        locker.close();
      }
    }
    try (var locker = lockers.apply(leader)) {
      pairs(locker, warmUpSeconds);
      long[] nanos = pairs(locker, seconds);
      add(ALONE + ": pairs per second", (double) nanos.length / seconds);
      add(ALONE + ": p50 us of a pair", percentile(nanos, 50));
    }
  }

  private void add(String row, double value) {
    System.err.printf(Locale.ROOT, "  %-60s %,10.0f%n", row, value);
    table.add(row, system, value);
  }

  private static double percentile(long[] nanos, int percent) {
    return nanos.length == 0 ? 0 : nanos[(int) ((long) nanos.length * percent / 100)] / 1e3;
  }

  private static long end(int seconds) {
    return System.nanoTime() + seconds * 1_000_000_000L;
  }

  /// Locks and unlocks repeatedly with one client, and returns the sorted durations of these pairs
  /// of calls in nanoseconds.
  private static long[] pairs(Locker locker, int seconds) throws Exception {
    var nanos = new ArrayList<Long>();
    long end = end(seconds);
    for (long start = System.nanoTime(); start < end; start = System.nanoTime()) {
      locker.lock();
      locker.unlock();
      nanos.add(System.nanoTime() - start);
    }
    return sorted(nanos);
  }

  /// Lets all clients compete for the lock, and returns the sorted durations of the hand-overs from
  /// one holder to the next.
  private long[] compete(List<Locker> all, int seconds) throws Exception {
    released = 0;
    long end = end(seconds);
    var nanos = new ArrayList<Long>();
    try (var threads = Executors.newFixedThreadPool(all.size())) {
      var running = new ArrayList<Future<List<Long>>>();
      for (var locker : all) {
        running.add(threads.submit(() -> compete(locker, end)));
      }
      for (var each : running) {
        nanos.addAll(each.get());
      }
    }
    return sorted(nanos);
  }

  private List<Long> compete(Locker locker, long end) throws Exception {
    var nanos = new ArrayList<Long>();
    while (System.nanoTime() < end) {
      locker.lock();
      long now = System.nanoTime();
      if (released != 0 && now < end) {
        nanos.add(now - released);
      }
      released = System.nanoTime();
      locker.unlock();
    }
    return nanos;
  }

  private static long[] sorted(List<Long> values) {
    long[] sorted = values.stream().mapToLong(Long::longValue).toArray();
    Arrays.sort(sorted);
    return sorted;
  }
}
