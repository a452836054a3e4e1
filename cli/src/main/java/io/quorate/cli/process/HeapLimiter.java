package io.quorate.cli.process;

/// Keeps the heap of a command from growing far beyond its live data.
///
/// Some commands need a large maximum heap for rare inputs, such as an import of ZooKeeper's files.
/// The collector would fill all of it with garbage before its first full collection, and the kernel
/// might then kill the node or the backup that shares the memory. Unlike a node, a command can
/// afford frequent pauses.
public final class HeapLimiter {
  /// The minimum amount of garbage that triggers a collection. It is larger than the young
  /// generation that the launcher gives the commands which use this class.
  private static final long MIN_GARBAGE_BYTES = 48 << 20;

  private static final long INTERVAL_MILLIS = 50;

  private HeapLimiter() {}

  public static void start() {
    Thread.ofPlatform().daemon().name("quorate-heap").start(HeapLimiter::run);
  }

  private static void run() {
    long live = 0;
    try {
      while (true) {
        Thread.sleep(INTERVAL_MILLIS);
        if (used() - live >= Math.max(MIN_GARBAGE_BYTES, live)) {
          System.gc();
          live = used();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static long used() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
