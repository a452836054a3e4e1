package io.quorate.client;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Lets one thread of the program at a time load a key, so that the others need no place in the
/// cluster's queue.
final class LoadingThreads {
  private final ConcurrentMap<String, CountDownLatch> loads = new ConcurrentHashMap<>();

  /// Returns true if no thread loads the key. The caller must then call [#leave]. Otherwise it
  /// waits for that thread, and returns false. An interrupt ends the wait, and stays set.
  boolean enterOrAwait(String key, long nanos) {
    var running = loads.putIfAbsent(key, new CountDownLatch(1));
    if (running == null) {
      return true;
    }
    try {
      running.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  void leave(String key) {
    var ended = loads.remove(key);
    if (ended != null) {
      ended.countDown();
    }
  }
}
