package io.quorate.store.storage.cache;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.Version;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Caches the engine's newest state: live versions of keys, the fact that keys do not exist, and
/// values of frequently read keys.
///
/// Newer changes are in the memtables, which are read first. When a memtable is flushed, its
/// changes enter this cache. A key may be flushed while a slow read of the same key is in progress.
/// The result of that read is outdated then and is ignored.
public final class LiveKeyCache {
  /// If a flush has changed more keys than this, the cache is cleared instead of updated. Updating
  /// would block the loop for more than 10 ms.
  private static final int MAX_FLUSHED_KEYS = 10_000;

  private static final Version NONE = Version.deleted(0, 0);

  /// Which keys have their live version in the cache.
  private enum Extent {
    /// The cache holds only some keys, and loading the rest has not started.
    UNKNOWN,
    /// The cache holds only some keys, and the rest are being loaded.
    LOADING,
    /// The cache holds all keys, so a key that is not in the cache does not exist.
    ALL,
    /// The cache holds only some keys, because there is not enough space for all.
    SOME
  }

  private final @Nullable CacheBudget budget;
  private @Nullable CacheShares shares;
  private CacheShares.Size size;
  private VersionCache versions;
  private ValueCache values;
  private boolean hasOverflowed;
  private Extent extent = Extent.UNKNOWN;

  /// The keys that are being read from the engine, except those that a flush has changed since
  /// their read began.
  private final Set<Bytes> fetching = new LinkedHashSet<>();

  /// A cache that shares no limit with others.
  public LiveKeyCache(long versionBytes, long valueBytes) {
    this(versionBytes, valueBytes, null);
  }

  /// Creates a cache that may share a limit with the caches of other groups.
  ///
  /// @param versionBytes capacity for live versions
  /// @param valueBytes capacity for values
  /// @param budget the limit that it shares with the caches of other groups, if any
  public LiveKeyCache(long versionBytes, long valueBytes, @Nullable CacheBudget budget) {
    this.budget = budget;
    this.size = new CacheShares.Size(versionBytes, valueBytes);
    this.versions = new VersionCache(versionBytes);
    this.values = new ValueCache(valueBytes);
  }

  /// Returns the live version of a key, or a delete if the key does not exist; null if the cache
  /// does not know the key.
  public @Nullable Version version(Bytes key) {
    var version = versions.get(key);
    return version == null && extent == Extent.ALL && VersionCache.canHold(key) ? NONE : version;
  }

  /// The encoded `mvccpb.KeyValue` of a version; null if it is not cached.
  public @Nullable Bytes keyValue(Bytes key, Version version) {
    return values.get(key, version);
  }

  /// Whether the key is short enough for this cache.
  public boolean canHold(Bytes key) {
    return VersionCache.canHold(key);
  }

  /// Records that a key is read. If its value is in the memtables, the value is also cached,
  /// because the next flush removes it from the memtables.
  public void onRead(Bytes key, @Nullable Change overlaid) {
    if (!values.onRead(key) && overlaid != null && !overlaid.version().isDelete()) {
      values.put(overlaid.version(), overlaid.keyValue());
    }
    onUse();
  }

  /// Updates the cache with the changes of a memtable that was flushed.
  ///
  /// @param newest the last change of each key
  public void onFlush(SortedMap<Bytes, Change> newest) {
    if (newest.size() > MAX_FLUSHED_KEYS) {
      versions.clear();
      fetching.clear();
      extent = Extent.UNKNOWN;
      return;
    }
    newest.forEach((key, change) -> {
      fetching.remove(key);
      if (change.version().isDelete() && extent == Extent.ALL) {
        versions.remove(key);
      } else {
        put(key, change.version());
      }
      values.onChange(key, change.version(), change.keyValue());
    });
    onUse();
  }

  /// Records that a read of this key from the engine is starting.
  public void onFetchStart(Bytes key) {
    fetching.add(key);
  }

  /// Caches the result of a read from the engine, unless the key was flushed during the read.
  ///
  /// @param version the live version; null if the key does not exist
  /// @param keyValue the encoded `mvccpb.KeyValue`; null if it was not read
  public void onFetched(Bytes key, @Nullable Version version, @Nullable Bytes keyValue) {
    if (!fetching.remove(key)) {
      return;
    }
    put(key, version == null ? NONE : version);
    if (version != null && keyValue != null) {
      values.put(version, keyValue);
    }
    onUse();
  }

  private void put(Bytes key, Version version) {
    if (!versions.put(key, version)) {
      hasOverflowed = true;
      extent = extent == Extent.UNKNOWN ? extent : Extent.SOME;
    }
  }

  // The methods below handle the memory limits that this cache shares with other groups.

  /// Lets this cache grow and shrink with its need, by sharing memory with other groups, until
  /// [#close].
  ///
  /// @param beginsLarge whether the cache gets a share at once
  public void takePartIn(CacheShares all, boolean beginsLarge) {
    shares = all;
    if (beginsLarge) {
      all.add(this);
    }
  }

  /// Gives this cache's share of the memory back to the other groups. The cache can still be used.
  public void close() {
    if (shares != null) {
      shares.remove(this);
      shares = null;
    }
  }

  /// Reports this cache's size, and whether it has overflowed, to the limits that it shares with
  /// other groups.
  void onUse() {
    if (hasOverflowed && shares != null) {
      hasOverflowed = false;
      shares.onOverflow(this);
    }
    if (budget != null) {
      budget.onUse(this, shares != null && shares.has(this) ? 0 : bytes());
    }
  }

  /// Whether the cache holds all live versions, and its contents would also fit into a cache of the
  /// size `other`, with room to grow.
  boolean fitsEasilyInto(CacheShares.Size other) {
    return extent == Extent.ALL
        && versions.recordBytes() <= other.versionBytes() / 2
        && values.bytes() <= other.valueBytes();
  }

  /// Changes the capacity. A change empties the cache, so the versions are loaded again.
  void resize(CacheShares.Size to) {
    if (!to.equals(size)) {
      size = to;
      versions = new VersionCache(to.versionBytes());
      values = new ValueCache(to.valueBytes());
      hasOverflowed = false;
      extent = Extent.UNKNOWN;
    }
  }

  /// The estimated heap use of this cache, in bytes.
  long bytes() {
    return versions.bytes() + values.bytes();
  }

  /// Empties the cache to free its memory. The keys are not loaded again, because loading them
  /// would in turn evict another group's cache.
  void evictAll() {
    versions.clear();
    values.clear();
    extent = Extent.SOME;
  }

  // The methods below serve the background job that loads all live versions into the cache.

  /// Whether loading the live versions from the engine could add anything to the cache.
  boolean needsLoading() {
    return extent == Extent.UNKNOWN;
  }

  void onLoadStart() {
    extent = Extent.LOADING;
  }

  /// Whether the loading of live versions into the cache should continue.
  boolean isLoading() {
    return extent == Extent.LOADING;
  }

  /// Adds a key that was read from the engine. If the key is already cached, that version is newer
  /// and stays.
  void onLoaded(Bytes key, Version version) {
    if (isLoading() && versions.get(key) == null) {
      put(key, version);
    }
  }

  /// Records that the loader has read all keys from the engine.
  void onLoadEnd() {
    if (isLoading()) {
      extent = Extent.ALL;
    }
  }
}
