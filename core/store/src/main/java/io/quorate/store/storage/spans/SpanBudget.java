package io.quorate.store.storage.spans;

/// The memory for the cached spans of all stores of a node. Any thread may use it.
///
/// A full cache admits no further span, and evicts only spans that nobody reads. Otherwise, when a
/// client repeatedly lists a range that exceeds the cache, each span would be evicted before it is
/// read again.
public final class SpanBudget {
  private final long capacityBytes;
  private long usedBytes;

  public SpanBudget(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  synchronized void add(long bytes) {
    usedBytes += bytes;
  }

  /// Whether a store may cache further spans. A store leaves a part of the budget free for other
  /// groups, and for the changes of its own spans.
  synchronized boolean admitsMore(long ownBytes) {
    return ownBytes < 3 * (capacityBytes - usedBytes);
  }

  synchronized boolean isExceeded() {
    return usedBytes > capacityBytes;
  }
}
