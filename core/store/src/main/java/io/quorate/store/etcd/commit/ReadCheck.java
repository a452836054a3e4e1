package io.quorate.store.etcd.commit;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The result of checking whether the ranges that a transaction has read are still unchanged.
///
/// @param isUnchanged whether each range holds as many keys as when it was read, and no key that
///   was written since
/// @param leases the leases of these keys; 0 stands for keys without a lease
public record ReadCheck(boolean isUnchanged, List<Long> leases) {
  private static final ReadCheck CHANGED = new ReadCheck(false, List.of());

  /// Checks whether the ranges that a transaction has read are unchanged. The check scans each key
  /// at most once, even if the ranges overlap. It keeps no key in memory, because keys may be long.
  ///
  /// @param revisions the store's current revisions. A range that was read at a later revision, or
  ///   at one in the gap that a restore has left, counts as changed, because it is from the history
  ///   before a restore
  public static ReadCheck of(List<SeenRange> reads, Keys now, Meta.Revisions revisions) {
    long expected =
        Math.min(reads.stream().mapToLong(SeenRange::count).sum(), WriteLimits.MAX_READ_KEYS);
    var live = new Found(reads);
    for (var range : scannedBy(reads)) {
      try (var walk = now.walk(range, Keys.NEWEST)) {
        while (walk.next()) {
          live.put(walk.key(), walk.version());
          if (live.versions.size() > expected) {
            return CHANGED;
          }
        }
      }
    }
    var mods = live.versions.stream().mapToLong(Version::mod).toArray();
    for (var seen : reads) {
      if (seen.revision() > revisions.newest()
          || revisions.gap().contains(seen.revision())
          || !matches(seen, live, mods)) {
        return CHANGED;
      }
    }
    return new ReadCheck(true, live.versions.stream().map(Version::lease).toList());
  }

  /// The result of scanning the read ranges: the live versions in key order, and the indexes in
  /// that list at which the ranges begin and end.
  private static final class Found {
    final List<Version> versions = new ArrayList<>();
    private final TreeSet<Bytes> bounds = new TreeSet<>();

    /// Maps the start or end key of a read range to the index in `versions` of the first scanned
    /// key at or after it. A start or end key has no entry if no scanned key lies between it and
    /// the next start or end key.
    private final TreeMap<Bytes, Integer> positions = new TreeMap<>();

    Found(List<SeenRange> reads) {
      for (var range : SeenRange.keysOf(reads)) {
        bounds.add(range.from());
        bounds.add(requireNonNullElse(range.to(), range.from()));
      }
    }

    void put(Bytes key, Version version) {
      positions.putIfAbsent(requireNonNull(bounds.floor(key)), versions.size());
      versions.add(version);
    }

    /// Returns the number of scanned keys that lie before a bound of a range. A null bound means
    /// the end of all keys.
    int before(@Nullable Bytes bound) {
      var next = bound == null ? null : positions.ceilingEntry(bound);
      return next == null ? versions.size() : next.getValue();
    }
  }

  /// Returns the disjoint ranges that the check of these reads has to scan.
  public static List<KeyRange> scannedBy(List<SeenRange> reads) {
    return new KeySet(SeenRange.keysOf(reads)).ranges();
  }

  private static boolean matches(SeenRange seen, Found live, long[] mods) {
    int from = live.before(seen.keys().from());
    int to = Math.max(from, live.before(seen.keys().to()));
    for (int i = from; i < to; i++) {
      if (mods[i] > seen.revision()) {
        return false;
      }
    }
    return to - from == seen.count();
  }

  /// Whether the ranges were unchanged at every revision since they were read. Unlike [#of], this
  /// notices a key that was created and deleted again.
  public static boolean wasNeverChanged(List<SeenRange> reads, StoreView state) {
    return of(reads, state.keys(), state.revisions()).isUnchanged && !mayHaveDeletes(reads, state);
  }

  /// Looks for a key that was written or deleted since it was read, to explain a conflict. The
  /// search is bounded, so it may miss such a key.
  ///
  /// @return empty if it has found none
  public static Bytes changedKey(List<SeenRange> reads, StoreView state) {
    long readAt = reads.stream().mapToLong(SeenRange::revision).max().orElse(0);
    int steps = 2 * WriteLimits.MAX_READ_KEYS;
    for (var range : scannedBy(reads)) {
      try (var walk = state.keys().walkWithDeleted(range)) {
        while (steps-- > 0 && walk.next()) {
          if (walk.version().mod() > readAt) {
            return walk.key().detach();
          }
        }
      }
    }
    return Bytes.EMPTY;
  }

  private static boolean mayHaveDeletes(List<SeenRange> reads, StoreView state) {
    // A read of a single key that existed needs no search for deletes, because the key's unchanged
    // revision already shows that it was not deleted.
    var open = reads.stream().filter(seen -> seen.count() == 0 || !seen.keys().isSingle()).toList();
    long since = open.stream().mapToLong(SeenRange::revision).min().orElse(Long.MAX_VALUE);
    if (since >= state.revisions().newest()) {
      return false;
    } else if (since < state.revisions().compacted()) {
      return true;
    }
    for (var range : scannedBy(open)) {
      try (var walk = state.keys().walkWithDeleted(range)) {
        while (walk.next()) {
          if (walk.version().isDelete() && walk.version().mod() > since) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
