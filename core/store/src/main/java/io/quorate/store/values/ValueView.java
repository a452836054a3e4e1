package io.quorate.store.values;

import io.quorate.base.Bytes;
import io.quorate.store.engine.Engine;
import io.quorate.store.engine.Engine.Family;
import io.quorate.store.engine.EngineView;
import io.quorate.store.engine.Folder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads an inner engine or its snapshot, and replaces pointers by their values.
class ValueView implements EngineView {
  private final EngineView view;
  private final Folder folder;
  private final Pins pins;

  ValueView(EngineView view, Folder folder, Pins pins) {
    this.view = view;
    this.folder = folder;
    this.pins = pins;
  }

  private Bytes resolved(Bytes stored) {
    var pointer = Pointer.in(stored);
    return pointer == null ? stored : pointer.read(folder);
  }

  @Override
  public @Nullable Bytes get(Family family, Bytes key) {
    if (family != Family.REV) {
      return view.get(family, key);
    }
    var pinned = pins.pin();
    try {
      var stored = view.get(family, key);
      return stored == null ? null : resolved(stored);
    } finally {
      pinned.unpin();
    }
  }

  @Override
  public List<@Nullable Bytes> getAll(Family family, List<Bytes> keys) {
    if (family != Family.REV) {
      return view.getAll(family, keys);
    }
    var pinned = pins.pin();
    try {
      var values = new ArrayList<@Nullable Bytes>(keys.size());
      for (var stored : view.getAll(family, keys)) {
        values.add(stored == null ? null : resolved(stored));
      }
      return values;
    } finally {
      pinned.unpin();
    }
  }

  @Override
  public Cursor cursor(Family family, Bytes from, @Nullable Bytes to) {
    return family == Family.REV ? new ValueCursor(from, to) : view.cursor(family, from, to);
  }

  private final class ValueCursor implements Cursor {
    private final Pins.Generation pinned = pins.pin();
    private final Cursor cursor;
    private boolean isClosed;

    /// The value at the position, once it was read.
    private @Nullable Bytes value;

    ValueCursor(Bytes from, @Nullable Bytes to) {
      cursor = view.cursor(Family.REV, from, to);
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
        value = resolved(cursor.value());
      }
      return value;
    }

    @Override
    public void next() {
      value = null;
      cursor.next();
    }

    @Override
    public void seek(Bytes key) {
      value = null;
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
    private final Pins.Generation pinned;
    private final Engine.Snapshot snapshot;
    private boolean isClosed;

    /// @param pinned before the snapshot was taken
    OfSnapshot(Pins.Generation pinned, Engine.Snapshot snapshot, Folder folder, Pins pins) {
      super(snapshot, folder, pins);
      this.pinned = pinned;
      this.snapshot = snapshot;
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
