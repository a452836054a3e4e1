package io.quorate.client;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Lets only one thread of the program at a time load the value of a cache key, so that its other
/// threads need not join the cluster's queue for that load.
final class LoadingThreads {
  private record Load(Thread thread, CountDownLatch end) {}

  private final ConcurrentMap<String, Load> loads = new ConcurrentHashMap<>();

  /// Returns true if no other thread is loading the key; the caller must then call [#leave]. If
  /// another thread is loading the key, waits for that thread and returns false. An interrupt ends
  /// the wait, and the interrupt flag stays set.
  boolean enterOrAwait(String key, long nanos) {
    var running = loads.putIfAbsent(key, new Load(Thread.currentThread(), new CountDownLatch(1)));
    if (running == null) {
      return true;
    } else if (running.thread.equals(Thread.currentThread())) {
      throw new IllegalStateException(
          "the loader of the key \"%s\" asks the cache for the same key, so it would wait for itself"
              .formatted(key));
    }
    try {
      running.end.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  void leave(String key) {
    var ended = loads.remove(key);
    if (ended != null) {
      ended.end.countDown();
    }
  }
}
