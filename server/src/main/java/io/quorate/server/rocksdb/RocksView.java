package io.quorate.server.rocksdb;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// Reads the newest state of a database or the state of a snapshot.
class RocksView implements EngineView {
  private static final int READAHEAD_BYTES = 256 << 10;

  private final RocksEngine engine;
  private final @Nullable Snapshot snapshot;
  private final ReadOptions options;

  /// Creates a view of an engine's database.
  ///
  /// @param snapshot the snapshot to read; null for the newest state
  RocksView(RocksEngine engine, @Nullable Snapshot snapshot) {
    this.engine = engine;
    this.snapshot = snapshot;
    this.options = options(snapshot);
  }

  private static ReadOptions options(@Nullable Snapshot snapshot) {
    var options = new ReadOptions();
    return snapshot == null ? options : options.setSnapshot(snapshot);
  }

  /// Returns the given bytes in an array that holds nothing else.
  static byte[] exact(Bytes bytes) {
    return bytes.compact().array();
  }

  private static @Nullable Bytes bytes(byte @Nullable [] found) {
    return found == null ? null : Bytes.of(found);
  }

  @Override
  public @Nullable Bytes get(Family family, Bytes key) {
    engine.enter();
    try {
      return bytes(
          engine
              .database()
              .get(engine.handle(family), options, key.array(), key.offset(), key.length()));
    } catch (RocksDBException e) {
      throw RocksErrors.ofRead(e);
    } finally {
      engine.leave();
    }
  }

  @Override
  public List<@Nullable Bytes> getAll(Family family, List<Bytes> keys) {
    if (family != Family.REV || !DenseLookups.suit(keys)) {
      return lookUp(family, keys);
    }
    var values = new ArrayList<@Nullable Bytes>(denseValues(family, keys));
    values.addAll(lookUp(family, keys.subList(values.size(), keys.size())));
    return Collections.unmodifiableList(values);
  }

  /// Reads the values of the first keys with an iterator, for as long as that is faster than
  /// lookups. See [DenseLookups#firstValues].
  List<Bytes> denseValues(Family family, List<Bytes> keys) {
    engine.enter();
    try (var scanning = forScan(options(snapshot));
        var iterator =
            engine
                .database()
                .newIterator(
                    engine.handle(family),
                    scanning.setMaxSkippableInternalKeys(DenseLookups.MAX_DELETED))) {
      return DenseLookups.firstValues(iterator, keys);
    } finally {
      engine.leave();
    }
  }

  private static ReadOptions forScan(ReadOptions options) {
    return options.setFillCache(false).setReadaheadSize(READAHEAD_BYTES);
  }

  private List<@Nullable Bytes> lookUp(Family family, List<Bytes> keys) {
    if (keys.isEmpty()) {
      return List.of();
    }
    var arrays = new ArrayList<byte[]>(keys.size());
    for (var key : keys) {
      arrays.add(exact(key));
    }
    var handles = Collections.nCopies(keys.size(), engine.handle(family));
    engine.enter();
    try {
      var values = new ArrayList<@Nullable Bytes>(keys.size());
      for (var value : engine.database().multiGetAsList(options, handles, arrays)) {
        // RocksDB's multiGet returns null for missing and for unreadable keys. Only get
        // distinguishes them.
        values.add(value == null ? get(family, keys.get(values.size())) : bytes(value));
      }
      return Collections.unmodifiableList(values);
    } catch (RocksDBException e) {
      throw RocksErrors.ofRead(e);
    } finally {
      engine.leave();
    }
  }

  @Override
  public Cursor cursor(Family family, Bytes from, @Nullable Bytes to) {
    return cursor(family, from, to, false);
  }

  @Override
  public Cursor scan(Family family, Bytes from, @Nullable Bytes to) {
    return cursor(family, from, to, true);
  }

  private Cursor cursor(Family family, Bytes from, @Nullable Bytes to, boolean isScan) {
    var cursor = new RocksCursor(family, to, isScan);
    cursor.seek(from);
    return cursor;
  }

  void close() {
    options.close();
  }

  private final class RocksCursor implements Cursor {
    /// The initial size of the cursor's buffer. Most keys and all values of the index are at most
    /// this long.
    private static final int SHORT = 256;

    private final @Nullable Slice end;
    private final ReadOptions bounded;
    private final RocksIterator iterator;
    private boolean isClosed;

    /// The maximum size to which the cursor's buffer grows if the values need it.
    private static final int MAX_BUFFER = 4 << 10;

    /// The buffer for keys and values. Copying through it is cheaper than letting native code
    /// allocate a short array.
    private byte[] buffer = new byte[SHORT];

    // These fields cache what is known about the iterator's position, so that a repeated question
    // needs no native call.
    private boolean isKnownValid;
    private @Nullable Bytes key;

    RocksCursor(Family family, @Nullable Bytes to, boolean isScan) {
      engine.enter();
      bounded = isScan ? forScan(options(snapshot)) : options(snapshot);
      end = to == null ? null : new Slice(exact(to));
      if (end != null) {
        bounded.setIterateUpperBound(end);
      }
      iterator = engine.database().newIterator(engine.handle(family), bounded);
    }

    @Override
    public boolean isValid() {
      if (isKnownValid || iterator.isValid()) {
        isKnownValid = true;
        return true;
      }
      try {
        // Checking the iterator's status distinguishes the end of the data from a read error.
        iterator.status();
      } catch (RocksDBException e) {
        throw RocksErrors.ofRead(e);
      }
      return false;
    }

    @Override
    public Bytes key() {
      if (key == null) {
        int length = iterator.key(buffer);
        key = Bytes.of(length <= buffer.length ? Arrays.copyOf(buffer, length) : iterator.key());
      }
      return key;
    }

    @Override
    public Bytes value() {
      int length = iterator.value(buffer);
      if (length <= buffer.length) {
        return Bytes.of(Arrays.copyOf(buffer, length));
      } else if (length <= MAX_BUFFER) {
        buffer = new byte[2 * Integer.highestOneBit(length - 1)];
      }
      return Bytes.of(iterator.value());
    }

    @Override
    public void next() {
      forgetPosition();
      iterator.next();
    }

    @Override
    public void seek(Bytes target) {
      forgetPosition();
      iterator.seek(exact(target));
    }

    private void forgetPosition() {
      isKnownValid = false;
      key = null;
    }

    @Override
    public void close() {
      if (isClosed) {
        return;
      }
      isClosed = true;
      iterator.close();
      bounded.close();
      if (end != null) {
        end.close();
      }
      engine.leave();
    }
  }
}
