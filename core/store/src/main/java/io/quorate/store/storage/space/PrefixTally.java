package io.quorate.store.storage.space;

import io.quorate.base.Bytes;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Finds the key prefixes, of any depth, that take the most space. A prefix ends with the
/// separator, or is a whole key.
///
/// The keys arrive in order, so the sums of a prefix are complete at the first key that lacks the
/// prefix. Therefore only the prefixes of the last key and the largest complete prefixes have to be
/// kept, and all sums are still exact.
public final class PrefixTally {
  /// The maximum length of a listed prefix, beyond the prefix that all keys share. Keys that agree
  /// in this many further bytes are counted together under one prefix.
  public static final int MAX_NAME = 256;

  /// The size, as counted for the quota, of the versions whose keys have a given prefix.
  ///
  /// @param oldVersions superseded versions and deletes. `historyBytes` is their size
  public record Size(Bytes prefix, long keys, long liveBytes, long oldVersions, long historyBytes) {
    public long bytes() {
      return liveBytes + historyBytes;
    }
  }

  /// The total size, and the largest prefixes by bytes and by number of keys. Both lists begin with
  /// the largest prefix. They omit a prefix if all its versions share one longer prefix.
  ///
  /// @param byKeys omits the prefixes with fewer than two keys
  public record Result(Size total, List<Size> byBytes, List<Size> byKeys) {}

  /// A prefix whose sums are still incomplete, because further keys may begin with it.
  private static final class Open {
    final Bytes name;
    long keys;
    long liveBytes;
    long oldVersions;
    long historyBytes;
    long lastChildBytes;

    Open(Bytes name) {
      this.name = name;
    }

    Size size() {
      return new Size(name.compact(), keys, liveBytes, oldVersions, historyBytes);
    }
  }

  private final byte separator;
  private final int limit;

  /// The prefixes of the last added key, whose sums may still grow. They range from the prefix that
  /// all keys share to the longest one.
  private final ArrayDeque<Open> path = new ArrayDeque<>();

  private final NavigableSet<Size> byBytes =
      new TreeSet<>(Comparator.comparingLong(Size::bytes).reversed().thenComparing(Size::prefix));
  private final NavigableSet<Size> byKeys =
      new TreeSet<>(Comparator.comparingLong(Size::keys).reversed().thenComparing(Size::prefix));

  /// Creates an empty tally.
  ///
  /// @param common the prefix that all keys share
  /// @param limit the maximum length of each list in the result
  public PrefixTally(Bytes common, byte separator, int limit) {
    this.separator = separator;
    this.limit = limit;
    path.add(new Open(common));
  }

  /// Adds the size of live data to the prefixes of `key`.
  ///
  /// @param keys the number of keys to add; 0 if the bytes belong to a key that is counted
  ///   elsewhere
  public void addLive(Bytes key, int keys, long bytes) {
    var open = moveTo(key);
    open.keys += keys;
    open.liveBytes += bytes;
  }

  public void addHistory(Bytes key, long bytes) {
    var open = moveTo(key);
    open.oldVersions++;
    open.historyBytes += bytes;
  }

  public Result finish() {
    while (path.size() > 1) {
      closeLast();
    }
    return new Result(path.getFirst().size(), List.copyOf(byBytes), List.copyOf(byKeys));
  }

  private Open moveTo(Bytes key) {
    int longest = path.getFirst().name.length() + MAX_NAME;
    var name = key.length() > longest ? key.slice(0, longest).compact() : key;
    while (path.size() > 1 && !covers(path.getLast().name, name)) {
      closeLast();
    }
    for (int end = path.getLast().name.length() + 1; end <= name.length(); end++) {
      if (end == name.length() || name.at(end - 1) == separator) {
        path.addLast(new Open(name.slice(0, end)));
      }
    }
    return path.getLast();
  }

  private boolean covers(Bytes prefix, Bytes name) {
    boolean isFolder = prefix.at(prefix.length() - 1) == separator;
    return isFolder ? name.startsWith(prefix) : name.equals(prefix);
  }

  private void closeLast() {
    var closed = path.removeLast();
    var parent = path.getLast();
    parent.keys += closed.keys;
    parent.liveBytes += closed.liveBytes;
    parent.oldVersions += closed.oldVersions;
    parent.historyBytes += closed.historyBytes;
    var size = closed.size();
    parent.lastChildBytes = size.bytes();
    // A prefix is listed only if it holds more bytes than its last child (the last longer prefix
    // under it). Otherwise that child is its only one, and the list would show the same data twice.
    if (size.bytes() > closed.lastChildBytes) {
      rank(size, byBytes);
      if (size.keys > 1) {
        rank(size, byKeys);
      }
    }
  }

  private void rank(Size size, NavigableSet<Size> largest) {
    largest.add(size);
    if (largest.size() > limit) {
      largest.removeLast();
    }
  }
}
