package io.quorate.server.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// The memory budget of a node's caches, divided among them. Each size is a limit in bytes: a cache
/// takes memory only as it fills.
///
/// A group gets the large caches when its versions outgrow 4 MiB, which is about 80,000 keys. The
/// caches on the heap take at most an eighth of it, or up to a sixth if that is below 32 MiB.
///
/// @param storage RocksDB's blocks, indexes, filters and write buffers, outside the heap
/// @param versions the cache of the keys' live versions in the groups that get the large caches; at
///   first that is `default`
/// @param values the frequently read values of those groups
/// @param otherGroups the versions and values of all other groups together
/// @param pointers the locations of large values in their files, for all groups
public record CacheSizes(
    long storage, long versions, long values, long otherGroups, long pointers) {
  private static final long MIB = 1 << 20;
  private static final long MIN_BUDGET = 32 * MIB;
  private static final long MAX_BUDGET = 1L << 40;
  private static final long MIN_DEFAULT = 96 * MIB;
  private static final long MAX_DEFAULT = 2048 * MIB;

  /// The default cache budget is the maximum heap size divided by this number. The JVM sets the
  /// maximum heap size to a quarter of the machine's or the container's memory.
  private static final int DEFAULT_PART = 16;

  /// The type of `--cache-size`. The value 0 stands for `auto`.
  static final FlagType<Long> BUDGET =
      new FlagType<>("BYTES", FlagType.Notation.NUMBER, CacheSizes::budget)
          .or(text -> text.strip().matches("(?i)auto|0"), 0L);

  /// Computes the cache sizes from `--cache-size`, or from the heap size if that flag is `auto`.
  ///
  /// @param heapBytes the maximum heap of the process
  /// @param nodes the number of nodes that share the process
  /// @throws UsageException if the flag is not valid
  static CacheSizes of(Flags flags, long heapBytes, int nodes) {
    var flag = ServerFlags.CACHE_SIZE;
    if (flags.get(flag) != 0) {
      return divide(
          flags.get(flag, size -> withinMemory(size, flags.text(flag), nodes)), heapBytes / nodes);
    }
    long ofProcess = Math.clamp(heapBytes / DEFAULT_PART, MIN_DEFAULT, MAX_DEFAULT);
    return divide(Math.max(MIN_BUDGET, ofProcess / nodes), heapBytes / nodes);
  }

  private static long budget(String flag, String text) {
    try {
      return Quantities.bytes(flag, text, MIN_BUDGET, MAX_BUDGET);
    } catch (UsageException e) {
      throw UsageException.mustBe(
          flag, "auto, or a size from 32MiB to 1TiB such as 512MiB or 1.5GiB", text);
    }
  }

  /// Refuses a budget above the memory of the machine or container. Otherwise the node would start,
  /// and the kernel would kill it later, when its caches have filled.
  private static long withinMemory(long budget, String text, int nodes) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        && budget > system.getTotalMemorySize() / nodes) {
      throw new UsageException(
          "--cache-size %s%s exceeds the %sMiB of memory of this machine or container: choose a smaller size, or auto"
              .formatted(
                  text,
                  nodes == 1 ? "" : " for each of %s nodes".formatted(nodes),
                  system.getTotalMemorySize() / MIB));
    }
    return budget;
  }

  /// Divides a budget among the caches. The cache of live versions gets the most, because a put
  /// reads from the storage unless all live versions fit. The storage can also use the kernel's
  /// page cache, so its own cache gets only the part of the budget for which the heap has no room.
  private static CacheSizes divide(long budget, long heapBytes) {
    long onHeap =
        Math.min(
            budget - part(budget, 4, 48 * MIB),
            Math.max(heapBytes / 8, Math.min(32 * MIB, heapBytes / 6)));
    long otherGroups = onHeap / 4;
    long values = part(onHeap - otherGroups, 8, 16 * MIB);
    long pointers = Math.min((budget - onHeap) / 8, heapBytes / 64);
    return new CacheSizes(
        budget - onHeap - pointers, onHeap - otherGroups - values, values, otherGroups, pointers);
  }

  /// Returns `total` divided by `divisor`. A small result is raised to `least`, but not above half
  /// of the total.
  private static long part(long total, int divisor, long least) {
    return Math.max(total / divisor, Math.min(least, total / 2));
  }

  /// Returns the sum of the caches that are on the heap.
  long onHeap() {
    return total() - storage;
  }

  /// Returns the whole memory budget, which is the sum of all cache sizes, in bytes.
  public long total() {
    return storage + versions + values + otherGroups + pointers;
  }
}
