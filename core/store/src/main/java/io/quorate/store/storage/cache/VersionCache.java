package io.quorate.store.storage.cache;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.mvcc.Version;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Caches the live versions of millions of keys, about 50 bytes each, without an object per key. So
/// a put finds the previous version without a read, and the garbage collector has nothing to scan.
///
/// The hash of a key selects a page, as in a set-associative CPU cache. A [VersionPage] is an array
/// that grows with its records. When a page is full, its oldest records are evicted.
final class VersionCache {
  /// The average capacity of a page in bytes. A page may grow beyond it while others are smaller.
  private static final int SHARE = 1 << 10;

  private static final int MAX_PAGE = 4 * SHARE;

  /// The maximum length of a cached key, which ensures that each record fits into a page of average
  /// capacity. Longer keys are rare, and reading one always goes to the engine.
  private static final int MAX_KEY = SHARE / 2;

  private final long capacityBytes;

  /// The pages of the cache. Until the first key is added there is only one empty page, because a
  /// node may have many groups without keys.
  private byte[][] pages = {VersionPage.EMPTY};

  private final WireWriter record = new WireWriter();
  private long taken;

  /// Creates an empty cache.
  ///
  /// @param capacityBytes the capacity, which is slightly exceeded if keys are distributed unevenly
  VersionCache(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  private int page(int hash) {
    return (int) (((hash & 0xffff_ffffL) * pages.length) >>> Integer.SIZE);
  }

  /// Distributes keys that differ in few bits over all pages by multiplicative hashing (Knuth, "The
  /// Art of Computer Programming", 6.4).
  private static int hash(Bytes key) {
    int hash = key.hashCode() * 0x9e37_79b9;
    return hash ^ (hash >>> (Integer.SIZE / 2));
  }

  /// Whether the key is short enough for this cache.
  static boolean canHold(Bytes key) {
    return key.length() <= MAX_KEY;
  }

  /// The version last put for a key; null if it is not cached.
  @Nullable Version get(Bytes key) {
    if (!canHold(key)) {
      return null;
    }
    int hash = hash(key);
    var version = VersionPage.get(pages[page(hash)], hash, key);
    return version == null ? null : Version.ofStored(version);
  }

  /// Adds or replaces the version of a key.
  ///
  /// @return false if other keys were evicted
  boolean put(Bytes key, Version version) {
    if (!canHold(key)) {
      return true;
    }
    int hash = hash(key);
    record.clear();
    record.raw(key);
    Version.CODEC.write(version, record);
    if (taken == 0) {
      pages = new byte[(int) Math.max(1, capacityBytes / SHARE)][];
      Arrays.fill(pages, VersionPage.EMPTY);
    }
    int number = page(hash);
    VersionPage.remove(pages[number], hash, key);
    int needed = VersionPage.lengthWith(pages[number], record.length());
    pages[number] = withRoom(pages[number], needed);
    VersionPage.add(
        pages[number], hash, key.length(), Bytes.of(record.array(), 0, record.length()));
    return needed <= pages[number].length;
  }

  /// Grows a page to at least `needed` bytes, or as far as the cache's capacity allows.
  private byte[] withRoom(byte[] page, int needed) {
    if (needed <= page.length) {
      return page;
    }
    int grown = Math.min(needed * 5 / 4, MAX_PAGE);
    int length =
        taken + grown - page.length <= capacityBytes ? grown : Math.max(page.length, SHARE);
    if (length == page.length) {
      return page;
    }
    taken += length - page.length;
    return VersionPage.grown(page, length);
  }

  /// Removes a key.
  void remove(Bytes key) {
    if (canHold(key)) {
      int hash = hash(key);
      VersionPage.remove(pages[page(hash)], hash, key);
    }
  }

  /// The estimated heap use of the pages and their table, in bytes.
  long bytes() {
    return taken == 0 ? 0 : taken + (long) Integer.BYTES * pages.length;
  }

  /// The total size of the pages, without the array that refers to them.
  long recordBytes() {
    return taken;
  }

  /// Removes all keys.
  void clear() {
    pages = new byte[][] {VersionPage.EMPTY};
    taken = 0;
  }
}
