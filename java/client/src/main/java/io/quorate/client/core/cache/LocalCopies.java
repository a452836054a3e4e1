package io.quorate.client.core.cache;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The entries that a client keeps in memory, up to a number of bytes. It makes room by the
/// second-chance algorithm, so a hit takes no lock and at most sets a flag.
///
/// Only the loop changes it. Any thread may call [#use] and the public methods.
public final class LocalCopies<V> {
  private final Map<String, Reading<V>> index;
  private final long maxBytes;

  /// The same local copies as in the index, in the order in which they are dropped to make room.
  private final Map<String, Reading<V>> queue = new LinkedHashMap<>();

  private volatile long bytes;
  private volatile long displaced;

  /// Creates an empty set of local copies with a limit on their size.
  ///
  /// @param index an empty map that other threads can read while the loop changes it
  public LocalCopies(Map<String, Reading<V>> index, long maxBytes) {
    this.index = index;
    this.maxBytes = maxBytes;
  }

  public int size() {
    return index.size();
  }

  public long bytes() {
    return bytes;
  }

  /// The number of copies that were dropped to make room.
  public long displaced() {
    return displaced;
  }

  @Nullable Reading<V> use(String key) {
    var copy = index.get(key);
    if (copy != null && !copy.isUsed) {
      copy.isUsed = true;
    }
    return copy;
  }

  /// Adds a local copy, unless its key already has one or it is larger than the whole limit.
  void add(Reading<V> copy) {
    if (copy.weight() <= maxBytes && !queue.containsKey(copy.key)) {
      makeRoom(copy.weight());
      queue.put(copy.key, copy);
      index.put(copy.key, copy);
      bytes = bytes() + copy.weight();
    }
  }

  private void makeRoom(long needed) {
    // The number of second chances for recently used copies is limited, because other threads could
    // keep marking all copies as used.
    int chances = queue.size();
    while (bytes + needed > maxBytes) {
      var oldest = queue.values().iterator().next();
      if (oldest.isUsed && chances-- > 0) {
        oldest.isUsed = false;
        queue.remove(oldest.key);
        queue.put(oldest.key, oldest);
      } else {
        remove(oldest);
        displaced = displaced() + 1;
      }
    }
  }

  /// Removes the copy of a key if it was read before a revision.
  void removeBefore(String key, long revision) {
    var copy = queue.get(key);
    if (copy != null && copy.revision < revision) {
      remove(copy);
    }
  }

  private void remove(Reading<V> copy) {
    queue.remove(copy.key);
    index.remove(copy.key);
    bytes = bytes() - copy.weight();
  }

  void clear() {
    queue.clear();
    index.clear();
    bytes = 0;
  }
}
