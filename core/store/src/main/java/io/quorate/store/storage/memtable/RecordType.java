package io.quorate.store.storage.memtable;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.MetaKey;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// One kind of record, such as a lease or a session, that the store keeps beside the clients' keys.
/// A change of a record goes to a memtable, so it becomes durable together with its command.
///
/// @param <V> the value of a record. It must be immutable, because it is encoded at the flush
public final class RecordType<V> {
  private final MetaKey kind;
  private final Codec<V> codec;

  private RecordType(MetaKey kind, Codec<V> codec) {
    this.kind = kind;
    this.codec = codec;
  }

  public static <V> RecordType<V> of(MetaKey kind, Codec<V> codec) {
    return new RecordType<>(kind, codec);
  }

  /// Reads the only record of this kind.
  public V get(EngineView view, V otherwise) {
    var stored = view.get(Family.META, kind.key());
    return stored == null ? otherwise : Meta.decode(stored, codec);
  }

  /// Replaces the only record of this kind.
  public void set(Memtable memtable, V value) {
    memtable.putRecord(kind.key(), codec, value, 0);
  }

  /// Replaces one record of a kind that has many records.
  ///
  /// @param key the record's key, which comes from [MetaKey#with]
  /// @param value null to delete the record
  /// @param bytes the size of the record's variable parts, which counts towards the size of the
  ///   memtable
  public void put(Memtable memtable, Bytes key, @Nullable V value, long bytes) {
    memtable.putRecord(key, codec, value, Memtable.CHANGE_OVERHEAD + bytes);
  }

  /// Passes on all records with their keys, in the order of the keys.
  public void forEach(EngineView view, BiConsumer<Bytes, V> action) {
    try (var records = scan(view)) {
      while (records.next()) {
        action.accept(records.key(), records.value());
      }
    }
  }

  public Scan scan(EngineView view) {
    return scan(view, kind.key(), kind.end());
  }

  /// Iterates over the stored records whose keys lie from `from` (inclusive) to `to` (exclusive).
  public Scan scan(EngineView view, Bytes from, Bytes to) {
    return new Scan(view.cursor(Family.META, from, to));
  }

  /// Iterates over stored records. It begins before the first one.
  public final class Scan implements AutoCloseable {
    private final EngineView.Cursor cursor;
    private boolean hasBegun;
    private boolean hasEnded;

    private Scan(EngineView.Cursor cursor) {
      this.cursor = cursor;
    }

    /// Moves to the next record, and returns false at the end. Further calls after the end cost
    /// nothing.
    public boolean next() {
      if (hasBegun && !hasEnded) {
        cursor.next();
      }
      hasBegun = true;
      hasEnded = hasEnded || !cursor.isValid();
      return !hasEnded;
    }

    public Bytes key() {
      return cursor.key();
    }

    /// Returns the number at position `place` in the current record's key: see [MetaKey#numberIn].
    public long number(int place) {
      return MetaKey.numberIn(cursor.key(), place);
    }

    public V value() {
      return Meta.decode(cursor.value(), codec);
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
