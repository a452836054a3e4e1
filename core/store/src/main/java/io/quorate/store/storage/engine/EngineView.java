package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Read access to an [Engine]: to its latest state or to a snapshot.
public interface EngineView {
  @Nullable Bytes get(Engine.Family family, Bytes key);

  /// The values of many keys, in the order of the keys; null where there is none.
  List<@Nullable Bytes> getAll(Engine.Family family, List<Bytes> keys);

  /// Reads many values, and may read each straight into a buffer that the caller provides, if that
  /// buffer has the right length. The result then contains that buffer. The other buffers may be
  /// overwritten with anything.
  default List<@Nullable Bytes> getAll(
      Engine.Family family, List<Bytes> keys, IntFunction<Bytes> places) {
    return getAll(family, keys);
  }

  /// A cursor over one consistent state, positioned on the first key that is not less than `from`.
  ///
  /// @param to exclusive upper bound; null for none
  Cursor cursor(Engine.Family family, Bytes from, @Nullable Bytes to);

  /// A [#cursor] for one pass over many entries. It may read ahead, and need not fill a cache. The
  /// caller should not keep its values, because they may be slices of large arrays.
  default Cursor scan(Engine.Family family, Bytes from, @Nullable Bytes to) {
    return cursor(family, from, to);
  }

  /// A position in a family: on a key, or past the end.
  interface Cursor extends AutoCloseable {
    /// Whether the cursor is on a key. If not, only [#seek] and [#close] may be called.
    boolean isValid();

    Bytes key();

    Bytes value();

    /// The length of the value, which is known without reading a value file.
    default int valueLength() {
      return value().length();
    }

    /// Returns at least the first `bytes` bytes of the current value. Their checksum is verified
    /// only if they are the whole value.
    default Bytes valueHead(int bytes) {
      return value();
    }

    /// Whether the current entry is known to be a change that created its key. That is known if the
    /// value is in a value file and its pointer is marked as a creation, so this method never reads
    /// the file.
    default boolean isKnownCreation() {
      return false;
    }

    /// Moves to the next key.
    void next();

    /// Moves to the first key that is not less than `key`.
    void seek(Bytes key);

    @Override
    void close();
  }
}
