package io.quorate.store.storage.engine;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Engines on the heap, for tests and simulations. They behave like those in production.
///
/// This object stands in for the disk: it outlives its engines and keeps the durable state of each.
/// To simulate a crash, drop the engine and open its directory again. States are immutable, so
/// snapshots, syncs and restarts cost nothing.
public final class HeapEngines implements Engines {
  /// Injects faults of the disk.
  public interface Medium {
    /// A disk without faults, which loses everything that was not synced.
    Medium GOOD =
        new Medium() {
          @Override
          public void onWrite(String what) {}

          @Override
          public int batchesFound(int written) {
            return 0;
          }
        };

    /// Called before each change on the disk. If it throws, the change does not happen.
    void onWrite(String what);

    /// Called before the stored data grow. If this method throws, the data do not grow.
    default void onGrowth(long bytes) {}

    /// Called before each read. If it throws, nothing is read.
    default void onRead() {}

    /// How many of the batches written since the last sync survive a crash: an engine may also
    /// write to disk by itself.
    ///
    /// @param written the number of these batches
    int batchesFound(int written);
  }

  /// A complete state of an engine.
  ///
  /// @param dead the removed and replaced entries of `REV`. As in RocksDB, they take space until a
  ///   defragmentation
  private record State(Map<Engine.Family, PersistentMap> families, PersistentMap dead) {
    static final State EMPTY = new State(Collections.emptyMap(), PersistentMap.EMPTY);

    PersistentMap of(Engine.Family family) {
      return families.getOrDefault(family, PersistentMap.EMPTY);
    }

    State with(Batch batch) {
      var changed = new EnumMap<Engine.Family, PersistentMap>(Engine.Family.class);
      changed.putAll(families);
      var removed = dead;
      for (var change : batch.changes()) {
        var map = changed.getOrDefault(change.family(), PersistentMap.EMPTY);
        var value = change.value();
        var before = change.family() == Engine.Family.REV ? map.get(change.key()) : null;
        if (before != null) {
          removed = removed.put(change.key(), before);
        }
        changed.put(
            change.family(),
            value == null ? map.remove(change.key()) : map.put(change.key(), value));
      }
      return new State(changed, removed);
    }

    State withoutDead(Bytes from, @Nullable Bytes to) {
      var left = dead;
      try (var cursor = dead.cursor(from, to)) {
        for (; cursor.isValid(); cursor.next()) {
          left = left.remove(cursor.key());
        }
      }
      return new State(families, left);
    }

    long bytes(Bytes from, Bytes to) {
      long bytes = bytesOf(dead, from, to);
      for (var map : families.values()) {
        bytes += bytesOf(map, from, to);
      }
      return bytes;
    }

    private static long bytesOf(PersistentMap map, Bytes from, Bytes to) {
      long bytes = 0;
      try (var cursor = map.cursor(from, to)) {
        for (; cursor.isValid(); cursor.next()) {
          bytes += cursor.key().length() + cursor.value().length();
        }
      }
      return bytes;
    }

    long bytes() {
      long bytes = dead.bytes();
      for (var map : families.values()) {
        bytes += map.bytes();
      }
      return bytes;
    }
  }

  private static final class Slot {
    volatile State durable = State.EMPTY;
    volatile @Nullable HeapEngine user;
    final HeapFolder folder;

    /// The files that were imported from another engine's export. They are kept until the engine is
    /// opened.
    @Nullable HeapFolder imported;

    Slot(Medium medium) {
      folder = new HeapFolder(medium);
    }
  }

  private final Medium medium;
  private final Map<String, Slot> slots = new TreeMap<>();

  public HeapEngines() {
    this(Medium.GOOD);
  }

  public HeapEngines(Medium medium) {
    this.medium = medium;
  }

  @Override
  public synchronized Engine open(String directory) {
    var slot = slots.computeIfAbsent(directory, name -> new Slot(medium));
    var crashed = slot.user;
    if (crashed != null) {
      slot.durable = crashed.found();
    }
    if (slot.imported != null) {
      slot.durable = State.EMPTY.with(HeapExport.entriesOf(slot.imported));
      slot.imported = null;
    }
    var engine = new HeapEngine(medium, slot);
    slot.user = engine;
    return engine;
  }

  @Override
  public synchronized @Nullable Engine openToRead(String directory) {
    return slots.containsKey(directory) ? open(directory) : null;
  }

  @Override
  public synchronized void delete(String directory) {
    medium.onWrite("delete " + directory);
    slots.remove(directory);
  }

  @Override
  public synchronized Folder replaceFiles(String directory) {
    medium.onWrite("delete the files of " + directory);
    var slot = requireNonNull(slots.get(directory));
    slot.durable = State.EMPTY;
    slot.imported = new HeapFolder(medium);
    return slot.imported;
  }

  @Override
  public synchronized List<String> list() {
    return List.copyOf(slots.keySet());
  }

  /// The total size in bytes of the engines and files in all directories.
  public synchronized long bytes() {
    long bytes = 0;
    for (var slot : slots.values()) {
      var user = slot.user;
      bytes += (user == null ? slot.durable : user.state).bytes() + slot.folder.bytes();
      bytes += slot.imported == null ? 0 : slot.imported.bytes();
    }
    return bytes;
  }

  private record HeapSnapshot(Medium medium, State state) implements Engine.Snapshot {
    @Override
    public @Nullable Bytes get(Engine.Family family, Bytes key) {
      medium.onRead();
      return state.of(family).get(key);
    }

    @Override
    public List<@Nullable Bytes> getAll(Engine.Family family, List<Bytes> keys) {
      var values = new ArrayList<@Nullable Bytes>(keys.size());
      for (var key : keys) {
        values.add(get(family, key));
      }
      return values;
    }

    @Override
    public EngineView.Cursor cursor(Engine.Family family, Bytes from, @Nullable Bytes to) {
      medium.onRead();
      return new HeapCursor(medium, state.of(family).cursor(from, to));
    }

    @Override
    public void close() {}
  }

  /// A cursor that calls the [Medium] before each read, so that a fault can be injected.
  private record HeapCursor(Medium medium, EngineView.Cursor keys) implements EngineView.Cursor {
    @Override
    public boolean isValid() {
      return keys.isValid();
    }

    @Override
    public Bytes key() {
      return keys.key();
    }

    @Override
    public Bytes value() {
      return keys.value();
    }

    @Override
    public void next() {
      medium.onRead();
      keys.next();
    }

    @Override
    public void seek(Bytes key) {
      medium.onRead();
      keys.seek(key);
    }

    @Override
    public void close() {
      keys.close();
    }
  }

  private static final class HeapEngine implements Engine {
    private final Medium medium;
    private final Slot slot;
    private volatile State state;

    /// The state after each batch since the last sync.
    private final List<State> written = new ArrayList<>();

    HeapEngine(Medium medium, Slot slot) {
      this.medium = medium;
      this.slot = slot;
      this.state = slot.durable;
    }

    /// Returns the state in which the engine would reopen after a crash now: the last synced state,
    /// plus the later batches that the [Medium] lets survive.
    State found() {
      int found = medium.batchesFound(written.size());
      return found == 0 ? slot.durable : written.get(found - 1);
    }

    /// Rejects the use of an engine whose directory was opened again after a crash.
    private void requireInUse() {
      if (slot.user != this) {
        throw new EngineException("the engine was closed, or its directory was opened again");
      }
    }

    @Override
    public void write(Batch batch) {
      requireInUse();
      medium.onWrite("write to storage");
      var next = state.with(batch);
      medium.onGrowth(next.bytes() - state.bytes());
      state = next;
      written.add(state);
    }

    @Override
    public Loader load(Family family) {
      return new HeapLoader(family, this::ingest);
    }

    /// Adds a sorted file. Its entries are durable at once, even if earlier batches are lost in a
    /// crash.
    private void ingest(Batch file) {
      requireInUse();
      medium.onWrite("ingest a sorted file");
      var next = state.with(file);
      medium.onGrowth(next.bytes() - state.bytes());
      state = next;
      slot.durable = slot.durable.with(file);
      written.replaceAll(earlier -> earlier.with(file));
    }

    @Override
    public HeapSnapshot snapshot() {
      requireInUse();
      return new HeapSnapshot(medium, state);
    }

    @Override
    public Export export() {
      sync();
      return new HeapExport(medium, this);
    }

    @Override
    public void sync() {
      requireInUse();
      medium.onWrite("flush storage");
      slot.durable = state;
      written.clear();
    }

    @Override
    public @Nullable Bytes durable(Bytes key) {
      medium.onRead();
      return slot.durable.of(Family.META).get(key);
    }

    @Override
    public @Nullable Bytes get(Family family, Bytes key) {
      return snapshot().get(family, key);
    }

    @Override
    public List<@Nullable Bytes> getAll(Family family, List<Bytes> keys) {
      return snapshot().getAll(family, keys);
    }

    @Override
    public EngineView.Cursor cursor(Family family, Bytes from, @Nullable Bytes to) {
      return snapshot().cursor(family, from, to);
    }

    @Override
    public void defragment(Consumer<Optional<String>> done) {
      reclaim(Bytes.EMPTY, null, done);
    }

    @Override
    public void defragment(Bytes from, Bytes to, Consumer<Optional<String>> done) {
      reclaim(from, to, done);
    }

    private void reclaim(Bytes from, @Nullable Bytes to, Consumer<Optional<String>> done) {
      state = state.withoutDead(from, to);
      sync();
      done.accept(Optional.empty());
    }

    @Override
    public Folder folder() {
      return slot.folder;
    }

    @Override
    public long bytesOnDisk() {
      return state.bytes();
    }

    @Override
    public long bytesOnDisk(Bytes from, Bytes to) {
      return state.bytes(from, to);
    }

    @Override
    public void close() {
      requireInUse();
      slot.user = null;
    }
  }
}
