package io.quorate.cli.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Set;

/// Keeps the heap of a node small. The collector lets the old generation grow up to the maximum
/// heap size before it collects it, although hardly any of its objects live long.
///
/// A full collection pauses the node for some 50 ms. So this class triggers one only when the node
/// has little to do, or when much garbage has accumulated. With much live data the pause is longer,
/// so it then waits until the garbage is as large as the live data.
public final class HeapTrimmer {
  public static final int INTERVAL_SECONDS = 5;

  /// The names of the old generation's memory pool in the serial and the parallel collector.
  private static final Set<String> OLD_GENERATIONS = Set.of("Tenured Gen", "PS Old Gen");

  private static final long SMALL_HEAP_BYTES = 128 << 20;
  private static final long MIN_GARBAGE_BYTES = 24 << 20;
  private static final long MAX_GARBAGE_BYTES = 128 << 20;

  /// The node has little to do if the old generation grows less than this in an interval.
  private static final long IDLE_GROWTH_BYTES = 1 << 20;

  private long usedBefore = Long.MAX_VALUE;

  /// Collects the garbage if that is worth a pause. Call it once per interval.
  public void run() {
    for (var pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (OLD_GENERATIONS.contains(pool.getName())
          && isDue(live(pool), pool.getUsage().getUsed())) {
        System.gc();
      }
    }
  }

  /// Returns the used size of a memory pool after the last full collection, or 0.
  private static long live(MemoryPoolMXBean pool) {
    var collected = pool.getCollectionUsage();
    return collected == null ? 0 : collected.getUsed();
  }

  boolean isDue(long live, long used) {
    long garbage = used - live;
    boolean isIdle = used - usedBefore < IDLE_GROWTH_BYTES && used >= usedBefore;
    usedBefore = used;
    if (live > SMALL_HEAP_BYTES) {
      return garbage >= live;
    }
    return garbage >= (isIdle ? MIN_GARBAGE_BYTES : MAX_GARBAGE_BYTES);
  }
}
