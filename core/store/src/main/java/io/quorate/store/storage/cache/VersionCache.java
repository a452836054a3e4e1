package io.quorate.store.storage.cache;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.mvcc.Version;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Caches the live versions of millions of keys, about 50 bytes each, without an object per key. So
/// a put finds the previous version without a read, and the garbage collector has nothing to scan.
///
/// The hash of a key selects a page, as in a set-associative CPU cache. A page is an array that
/// grows with its records, which are stored without gaps. When a page is full, its oldest records
/// are evicted.
final class VersionCache {
  /// The average capacity of a page in bytes. A page may grow beyond it while others are smaller.
  private static final int SHARE = 1 << 10;

  private static final int MAX_PAGE = 4 * SHARE;

  /// Longer keys are not cached, so that each record fits into a page's share. They are rare, and
  /// reading one always goes to the engine.
  private static final int MAX_KEY = SHARE / 2;

  // A page starts with its length. A record starts with a header of the same size: a part of the
  // key's hash, the length of the key and the length of the record. The hash part avoids most
  // comparisons with other keys.
  private static final int HEAD = Integer.BYTES;
  private static final int LENGTH_BITS = 11;
  private static final int LENGTH = (1 << LENGTH_BITS) - 1;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /// The initial state of all pages; never written to.
  private static final byte[] EMPTY = new byte[HEAD];

  static {
    INT.set(EMPTY, 0, HEAD);
  }

  private final long capacityBytes;

  /// A single empty page before the first key, because a node may have many groups without keys.
  private byte[][] pages = {EMPTY};

  private final WireWriter record = new WireWriter();
  private long taken;

  /// @param capacityBytes slightly exceeded if keys are distributed unevenly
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

  /// The header of a key's record, without the length of the record.
  private static int mark(int hash, Bytes key) {
    return (hash << (2 * LENGTH_BITS)) | (key.length() << LENGTH_BITS);
  }

  /// The position of a key's record; 0 if there is none.
  private static int find(byte[] page, int mark, Bytes key) {
    int end = (int) INT.get(page, 0);
    int length = key.length();
    int at = HEAD;
    while (at < end) {
      int head = (int) INT.get(page, at);
      int from = at + HEAD;
      if ((head & ~LENGTH) == mark
          && Arrays.equals(
              page, from, from + length, key.array(), key.offset(), key.offset() + length)) {
        return at;
      }
      at += head & LENGTH;
    }
    return 0;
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
    var page = pages[page(hash)];
    int at = find(page, mark(hash, key), key);
    if (at == 0) {
      return null;
    }
    int version = at + HEAD + key.length();
    int end = at + ((int) INT.get(page, at) & LENGTH);
    return Version.ofStored(Bytes.of(page, version, end - version));
  }

  /// Adds or replaces the version of a key.
  ///
  /// @return false if other keys were evicted
  boolean put(Bytes key, Version version) {
    if (!canHold(key)) {
      return true;
    }
    int hash = hash(key);
    int mark = mark(hash, key);
    record.clear();
    record.u32(mark);
    record.raw(key);
    Version.CODEC.write(version, record);
    int length = record.length();
    record.u32At(0, mark | length);

    if (taken == 0) {
      pages = new byte[(int) Math.max(1, capacityBytes / SHARE)][];
      Arrays.fill(pages, EMPTY);
    }
    int number = page(hash);
    remove(pages[number], mark, key);
    int needed = (int) INT.get(pages[number], 0) + length;
    var page = withRoom(pages[number], needed);
    pages[number] = page;
    boolean hasRoom = needed <= page.length;
    if (!hasRoom) {
      remove(page, HEAD, firstLeft(page, needed - page.length));
    }
    int end = (int) INT.get(page, 0);
    System.arraycopy(record.array(), 0, page, end, length);
    INT.set(page, 0, end + length);
    return hasRoom;
  }

  /// Grows a page to this size, or as far as the capacity allows.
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
    return Arrays.copyOf(page, length);
  }

  /// Removes a key.
  void remove(Bytes key) {
    if (canHold(key)) {
      int hash = hash(key);
      remove(pages[page(hash)], mark(hash, key), key);
    }
  }

  private static void remove(byte[] page, int mark, Bytes key) {
    int at = find(page, mark, key);
    if (at > 0) {
      remove(page, at, at + ((int) INT.get(page, at) & LENGTH));
    }
  }

  /// The position of the first record that remains if at least this many bytes are evicted.
  private static int firstLeft(byte[] page, int bytes) {
    int at = HEAD;
    while (at < HEAD + bytes) {
      at += (int) INT.get(page, at) & LENGTH;
    }
    return at;
  }

  private static void remove(byte[] page, int from, int to) {
    int end = (int) INT.get(page, 0);
    System.arraycopy(page, to, page, from, end - to);
    INT.set(page, 0, end - (to - from));
  }

  /// The estimated heap use.
  long bytes() {
    return taken == 0 ? 0 : taken + (long) Integer.BYTES * pages.length;
  }

  /// The size of the pages, without their table.
  long recordBytes() {
    return taken;
  }

  /// Removes all keys.
  void clear() {
    pages = new byte[][] {EMPTY};
    taken = 0;
  }
}
