package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import org.jspecify.annotations.Nullable;

/// Remembers where values are in the value files, so that a read needs no lookup in the inner
/// engine. All stores of a node share it, and any thread may use it.
///
/// Its answers are only hints: the reader checks the key and the checksum of the record there. So
/// entries may be outdated, lost, or torn by concurrent writes, and need no lock.
///
/// It is a hash table with four entries in a bucket. An entry has two words: the key's hash and the
/// file, then the position and the length.
public final class PointerCache {
  private static final int WAYS = 4;
  private static final int BUCKET_WORDS = 2 * WAYS;
  private static final int FIRST_BUCKETS = 256;
  private static final int MAX_BUCKETS = 1 << 26;
  private static final int SMALL_BYTES = 1 << 10;
  private static final int LENGTH_BITS = 28;
  private static final long MIXER = 0x9e3779b97f4a7c15L;

  private final int maxBuckets;
  private volatile long[] words;

  /// The approximate number of entries of the table that are in use.
  private int entries;

  /// Creates an empty cache, whose table grows as needed.
  ///
  /// @param capacityBytes the maximum size of the table. Each cached pointer needs 16 bytes
  public PointerCache(long capacityBytes) {
    maxBuckets = Math.clamp(capacityBytes / (BUCKET_WORDS * Long.BYTES), 1, MAX_BUCKETS);
    words = new long[BUCKET_WORDS * Math.min(maxBuckets, FIRST_BUCKETS)];
  }

  /// A small cache for one store.
  public static Part small() {
    return new PointerCache(SMALL_BYTES).of(0);
  }

  /// Returns the part of this cache that holds the pointers of one group's store.
  public Part of(int group) {
    return new Part(group);
  }

  /// The part of the cache that holds the pointers of one group's store: see [PointerCache#of].
  public final class Part {
    private final int group;

    private Part(int group) {
      this.group = group;
    }

    /// Returns the part of the same cache that holds the pointers of another group.
    public Part ofGroup(int other) {
      return new Part(other);
    }

    private int hash(Bytes key) {
      var bytes = key.asByteBuffer();
      long hash = (bytes.getLong() * MIXER + bytes.getInt()) * MIXER + group;
      return (int) (((hash ^ (hash >>> Integer.SIZE)) * MIXER) >>> Integer.SIZE);
    }

    @Nullable Pointer get(Bytes key) {
      var table = words;
      int hash = hash(key);
      int at = find(table, hash);
      if (at < 0 || table[at] == 0) {
        return null;
      }
      long place = table[at + 1];
      return new Pointer(
          Integer.toUnsignedLong((int) table[at]),
          place >>> LENGTH_BITS,
          (int) (place & ((1 << LENGTH_BITS) - 1)));
    }

    void put(Bytes key, Pointer pointer) {
      long name = (long) hash(key) << Integer.SIZE | Integer.toUnsignedLong((int) pointer.file());
      var table = words;
      if (insert(table, name, pointer.position() << LENGTH_BITS | pointer.length())
          && ++entries > table.length / BUCKET_WORDS * WAYS / 3
          && table.length / BUCKET_WORDS < maxBuckets) {
        grow(table);
      }
    }

    void remove(Bytes key) {
      var table = words;
      int at = find(table, hash(key));
      if (at >= 0 && table[at] != 0) {
        table[at] = 0;
        entries--;
      }
    }
  }

  private static int bucket(long[] table, int hash) {
    long buckets = table.length / BUCKET_WORDS;
    return BUCKET_WORDS * (int) ((Integer.toUnsignedLong(hash) * buckets) >>> Integer.SIZE);
  }

  /// Returns the index of the entry with this hash or, if there is none, of a free entry in its
  /// bucket; -1 if the bucket is full.
  private static int find(long[] table, int hash) {
    int first = bucket(table, hash);
    int free = -1;
    for (int at = first; at < first + BUCKET_WORDS; at += 2) {
      if (table[at] == 0) {
        free = at;
      } else if ((int) (table[at] >>> Integer.SIZE) == hash) {
        return at;
      }
    }
    return free;
  }

  /// Stores an entry in the table, and returns whether it took a free slot instead of replacing
  /// another entry.
  private static boolean insert(long[] table, long name, long place) {
    int hash = (int) (name >>> Integer.SIZE);
    int at = find(table, hash);
    if (at < 0) {
      at = bucket(table, hash) + 2 * (hash & (WAYS - 1));
    }
    boolean wasFree = table[at] == 0;
    table[at] = name;
    table[at + 1] = place;
    return wasFree;
  }

  private synchronized void grow(long[] full) {
    if (words.length > full.length) {
      return; // another thread has already grown the table
    }
    var larger = new long[Math.min(2 * full.length, BUCKET_WORDS * maxBuckets)];
    for (int at = 0; at < full.length; at += 2) {
      if (full[at] != 0) {
        insert(larger, full[at], full[at + 1]);
      }
    }
    words = larger;
  }

  /// The current size of the hash table, in bytes.
  long bytes() {
    return (long) Long.BYTES * words.length;
  }
}
