package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.Folder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Reads an inner engine or its snapshot, and replaces pointers by their values.
///
/// A lookup in `REV` may find a value that is not part of this view, because all snapshots share
/// the cache of pointers. The value is never a wrong one, because a key of `REV` only ever has one
/// value. Cursors return exactly the entries of the view.
class ValueView implements EngineView {
  /// The folder, value files, pointer cache and pins that all views of a store share.
  record Sources(Folder folder, ValueFiles files, PointerCache.Part cache, Pins pins) {}

  private final EngineView view;
  private final Sources sources;

  ValueView(EngineView view, Sources sources) {
    this.view = view;
    this.sources = sources;
  }

  @Override
  public @Nullable Bytes get(Family family, Bytes key) {
    return family == Family.REV ? getAll(family, List.of(key)).getFirst() : view.get(family, key);
  }

  @Override
  public List<@Nullable Bytes> getAll(Family family, List<Bytes> keys) {
    return getAll(family, keys, _ -> Bytes.EMPTY);
  }

  @Override
  public List<@Nullable Bytes> getAll(Family family, List<Bytes> keys, IntFunction<Bytes> places) {
    if (family != Family.REV) {
      return view.getAll(family, keys);
    }
    var pinned = sources.pins.pin();
    try {
      var hints = new ArrayList<@Nullable Pointer>(keys.size());
      keys.forEach(key -> hints.add(hintFor(key)));
      var values = readAll(keys, hints, places);
      var missed = new ArrayList<Bytes>();
      var missedPlaces = new ArrayList<Bytes>();
      for (int i = 0; i < keys.size(); i++) {
        if (values.get(i) == null) {
          missed.add(keys.get(i));
          missedPlaces.add(places.apply(i));
        }
      }
      var found = byEngine(missed, missedPlaces::get).iterator();
      for (int i = 0; i < keys.size(); i++) {
        if (values.get(i) == null) {
          values.set(i, found.next());
        }
      }
      return values;
    } finally {
      pinned.unpin();
    }
  }

  /// Returns the cached pointer for a key if its value file still has live values; otherwise null.
  /// The caller has pinned the value files (see [Pins]), so that file is not deleted during the
  /// read.
  private @Nullable Pointer hintFor(Bytes key) {
    var hint = sources.cache.get(key);
    return hint != null && sources.files.isLive(hint.file()) ? hint : null;
  }

  private List<@Nullable Bytes> byEngine(List<Bytes> keys, IntFunction<Bytes> places) {
    var stored = view.getAll(Family.REV, keys);
    var pointers = new ArrayList<@Nullable Pointer>(keys.size());
    for (var entry : stored) {
      pointers.add(Pointer.in(entry));
    }
    var values = readAll(keys, pointers, places);
    for (int i = 0; i < keys.size(); i++) {
      var pointer = pointers.get(i);
      if (pointer == null) {
        values.set(i, stored.get(i));
      } else if (values.get(i) == null) {
        throw pointer.damage(sources.folder);
      } else {
        sources.cache.put(keys.get(i), pointer);
      }
    }
    return values;
  }

  /// Reads the value of each key through its pointer. A value is null if the key has no pointer, or
  /// if the record at the pointer is damaged or belongs to another key.
  private List<@Nullable Bytes> readAll(
      List<Bytes> keys, List<@Nullable Pointer> pointers, IntFunction<Bytes> places) {
    var extents = new ArrayList<Folder.Extent>();
    var values = new ArrayList<@Nullable Bytes>(keys.size());
    for (var pointer : pointers) {
      if (pointer != null) {
        extents.add(pointer.extent(places.apply(values.size())));
      }
      values.add(pointer == null ? null : extents.getLast().body());
    }
    var heads = sources.folder.readAll(extents).iterator();
    for (int i = 0; i < keys.size(); i++) {
      var value = values.get(i);
      if (value != null && !Records.isIntact(heads.next(), value, keys.get(i))) {
        values.set(i, null);
      }
    }
    return values;
  }

  @Override
  public Cursor cursor(Family family, Bytes from, @Nullable Bytes to) {
    return family == Family.REV ? new ValueCursor(from, to, false) : view.cursor(family, from, to);
  }

  @Override
  public Cursor scan(Family family, Bytes from, @Nullable Bytes to) {
    return family == Family.REV ? new ValueCursor(from, to, true) : view.scan(family, from, to);
  }

  final Folder files() {
    return sources.folder;
  }

  /// Returns the highest number of a value file that may hold a value of this view.
  long lastFile() {
    return sources.files.last();
  }

  private final class ValueCursor implements Cursor {
    private final Pins.Pin pinned = sources.pins.pin();
    private final Cursor cursor;
    private final @Nullable ReadAhead ahead;
    private boolean isClosed;

    /// The value at the cursor's position; null until it has been read.
    private @Nullable Bytes value;

    /// The inner engine's entry at the cursor's position; null until it has been read.
    private @Nullable Bytes stored;

    ValueCursor(Bytes from, @Nullable Bytes to, boolean isScan) {
      cursor = isScan ? view.scan(Family.REV, from, to) : view.cursor(Family.REV, from, to);
      ahead = isScan ? new ReadAhead(sources.folder) : null;
      pinned.limitTo(lastFile());
    }

    @Override
    public boolean isValid() {
      return cursor.isValid();
    }

    @Override
    public Bytes key() {
      return cursor.key();
    }

    @Override
    public Bytes value() {
      if (value == null) {
        var pointer = Pointer.in(stored());
        value = pointer == null ? stored() : read(pointer);
      }
      return value;
    }

    private Bytes read(Pointer pointer) {
      return ahead == null
          ? pointer.read(cursor.key(), sources.folder)
          : pointer.valueIn(ahead.record(pointer), cursor.key(), sources.folder);
    }

    @Override
    public int valueLength() {
      var pointer = Pointer.in(stored());
      return pointer == null ? stored().length() : pointer.valueLength();
    }

    @Override
    public Bytes valueHead(int bytes) {
      var pointer = Pointer.in(stored());
      return pointer == null || pointer.valueLength() <= bytes
          ? value()
          : pointer.readHead(bytes, sources.folder);
    }

    @Override
    public boolean isKnownCreation() {
      return Pointer.marksCreation(stored());
    }

    private Bytes stored() {
      if (stored == null) {
        stored = cursor.value();
      }
      return stored;
    }

    @Override
    public void next() {
      value = null;
      stored = null;
      cursor.next();
    }

    @Override
    public void seek(Bytes key) {
      value = null;
      stored = null;
      cursor.seek(key);
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        cursor.close();
        pinned.unpin();
      }
    }
  }

  /// A snapshot, which pins its files until it is closed.
  static final class OfSnapshot extends ValueView implements Engine.Snapshot {
    private final Pins.Pin pinned;
    private final long lastFile;
    private final Engine.Snapshot snapshot;
    private boolean isClosed;

    /// Wraps a snapshot of the inner engine.
    ///
    /// @param pinned a pin that was made before the snapshot was taken
    OfSnapshot(Pins.Pin pinned, Engine.Snapshot snapshot, Sources sources) {
      super(snapshot, sources);
      this.pinned = pinned;
      this.snapshot = snapshot;
      this.lastFile = sources.files.last();
      pinned.limitTo(lastFile);
    }

    @Override
    long lastFile() {
      return lastFile;
    }

    /// The snapshot of the inner engine, with pointers in place of values.
    EngineView inner() {
      return snapshot;
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        snapshot.close();
        pinned.unpin();
      }
    }
  }
}
