package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Read access to the keys of a store, at the newest and at every retained revision.
public interface Keys {
  /// A revision argument that stands for whichever revision is the newest.
  long NEWEST = Long.MAX_VALUE;

  /// A key with a version.
  ///
  /// @param keyValue the encoded `mvccpb.KeyValue`, if it was found in a cache; otherwise null
  record Found(Bytes key, Version version, @Nullable Bytes keyValue) {
    public Found(Bytes key, Version version) {
      this(key, version, null);
    }
  }

  /// The version of a key at a revision; null if the key did not exist.
  @Nullable Version live(Bytes key, long revision);

  /// The last change of a key up to a revision, which may be a delete; null if none is retained.
  @Nullable Version last(Bytes key, long revision);

  /// Iterates over the keys of a range that existed at a revision, in key order.
  Walk walk(KeyRange range, long revision);

  /// The number of keys in a range that existed at a revision.
  default long count(KeyRange range, long revision) {
    return count(walk(range, revision));
  }

  /// Counts the keys of a walk, and closes it.
  static long count(Walk walk) {
    try (walk) {
      long count = 0;
      while (walk.next()) {
        count++;
      }
      return count;
    }
  }

  /// Iterates over the keys that are attached to a lease now, in key order.
  Walk attached(long lease);

  /// Whether any key of a range is attached to a lease. The cost does not grow with the number of
  /// the lease's keys outside the range.
  boolean hasAttached(long lease, KeyRange range);

  /// The encoded `mvccpb.KeyValue` of a version that was read from this object.
  Bytes keyValue(Bytes key, Version version);

  /// Returns the encoded `mvccpb.KeyValue` of each of many versions, in the order of the versions.
  default List<Bytes> keyValues(List<Found> found) {
    return keyValues(found, _ -> Bytes.EMPTY);
  }

  /// Reads the encoded `mvccpb.KeyValue` of each of many versions. Each is written into the
  /// caller's buffer for it, unless that buffer is empty.
  ///
  /// @param places gives the caller's buffer for the version at an index. The buffer has the size
  ///   of that version
  List<Bytes> keyValues(List<Found> found, IntFunction<Bytes> places);

  /// Announces that values of this number and total size are about to be read. A read with a limit
  /// on its work is aborted at once if they would exceed that limit.
  default void expectValues(long count, long bytes) {}

  /// Iterates over all stored changes from a revision on, in order. The result may include changes
  /// that a compaction has discarded.
  Changes changes(long from);

  /// An iterator, initially before the first element.
  interface Cursor extends AutoCloseable {
    /// Moves to the next element, and returns false at the end.
    boolean next();

    @Override
    void close();
  }

  /// Iterates over keys.
  interface Walk extends Cursor {
    Bytes key();

    Version version();

    default Found found() {
      return new Found(key(), version());
    }
  }

  /// Iterates over changes.
  interface Changes extends Cursor {
    long mod();

    int sub();

    Bytes keyValue();

    /// The length of [#keyValue], which may be known without reading it.
    default int length() {
      return keyValue().length();
    }
  }

  /// A base class for walks, which holds the current key and its version.
  abstract class AbstractWalk implements Walk {
    private @Nullable Found current;

    /// Makes this key and version the walk's current element. It always returns true, so that
    /// [#next()] can return its result.
    public final boolean found(Bytes here, Version as) {
      return found(new Found(here, as));
    }

    /// Makes `here` the walk's current element. It always returns true, so that [#next()] can
    /// return its result.
    public final boolean found(Found here) {
      current = here;
      return true;
    }

    @Override
    public final Found found() {
      if (current == null) {
        throw new IllegalStateException("no key");
      }
      return current;
    }

    @Override
    public final Bytes key() {
      return found().key();
    }

    @Override
    public final Version version() {
      return found().version();
    }
  }

  /// A walk over keys that are known already.
  final class Listed extends AbstractWalk {
    private final Iterator<Found> keys;

    public Listed(List<Found> keys) {
      this.keys = keys.iterator();
    }

    /// Creates a walk over one key, or over no key if `version` is null.
    public Listed(Bytes key, @Nullable Version version) {
      this(version == null ? List.of() : List.of(new Found(key, version)));
    }

    @Override
    public boolean next() {
      return keys.hasNext() && found(keys.next());
    }

    @Override
    public void close() {}
  }
}
