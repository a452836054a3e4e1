package io.quorate.store.storage.cache;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Divides the memory for large caches among those groups of a node that need it. The name of a
/// group gives it no lasting priority.
///
/// A group begins with small caches, which count towards the [CacheBudget]. Once its live versions
/// no longer fit into them, the group gets an equal share of the memory for large caches. At that
/// moment, any group for which small caches suffice gives its share back. The group `default`
/// begins with all the memory for large caches.
public final class CacheShares {
  /// The capacities of a group's caches.
  public record Size(long versionBytes, long valueBytes) {}

  private final Size whole;
  private final Size small;
  private final Set<LiveKeyCache> large = new LinkedHashSet<>();

  public CacheShares(Size whole, Size small) {
    this.whole = whole;
    this.small = small;
  }

  boolean has(LiveKeyCache cache) {
    return large.contains(cache);
  }

  /// Handles a cache that has evicted versions for lack of space, by giving it a share of the
  /// memory for large caches. It gets that share only if the share is large enough to justify
  /// reloading the cache.
  void onOverflow(LiveKeyCache cache) {
    for (var other : List.copyOf(large)) {
      if (!other.equals(cache) && other.fitsEasilyInto(small)) {
        large.remove(other);
        other.resize(small);
      }
    }
    if (whole.versionBytes / (large.size() + 1) >= 2 * small.versionBytes) {
      large.add(cache);
    }
    divide();
  }

  public void add(LiveKeyCache cache) {
    large.add(cache);
    divide();
  }

  void remove(LiveKeyCache cache) {
    large.remove(cache);
    divide();
  }

  private void divide() {
    for (var cache : large) {
      cache.resize(new Size(whole.versionBytes / large.size(), whole.valueBytes / large.size()));
    }
  }
}
