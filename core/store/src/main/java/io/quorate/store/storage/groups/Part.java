package io.quorate.store.storage.groups;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Folder;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keys and value files of one directory in the shared engine.
final class Part extends PartView implements Engine {
  private final Engine shared;
  private final DirtyFlag dirty;
  private final Location location;
  private final Folder folder;
  private boolean isMarked;

  Part(Engine shared, DirtyFlag dirty, Location location) {
    super(shared, location.prefix());
    this.shared = shared;
    this.dirty = dirty;
    this.location = location;
    this.folder = new PartFolder(shared.folder(), prefix, this::syncMarker);
  }

  /// Makes the directory's marker durable. This must precede the creation of a file, which is
  /// durable at once. Without the marker, a start after a crash would never delete that file.
  void syncMarker() {
    markIfNew();
    if (shared.durable(location.marker()) == null) {
      shared.sync();
    }
  }

  /// Records the directory in the shared engine by writing its marker, if that is missing. This
  /// happens at the first write, not when the directory is opened, because the node loop opens it
  /// and must not write.
  private void markIfNew() {
    if (!isMarked && shared.get(Family.META, location.marker()) == null) {
      mark(Bytes.EMPTY);
    }
    isMarked = true;
  }

  /// Writes the directory's marker, the `META` entry that records the directory in the shared
  /// engine, with the given value.
  void mark(Bytes value) {
    var batch = new Batch();
    batch.put(Family.META, location.marker(), value);
    dirty.set();
    shared.write(batch);
  }

  /// Removes this directory's entries in one family from the shared engine.
  void clear(Family family) {
    dirty.set();
    shared.removeRange(family, prefix, after(prefix));
  }

  @Override
  public Loader load(Family family) {
    syncMarker();
    return new PartLoader(shared.load(family), prefix);
  }

  @Override
  public Folder folder() {
    return folder;
  }

  @Override
  public void write(Batch batch) {
    markIfNew();
    var prefixed = new Batch();
    for (var change : batch.changes()) {
      var key = prefix.concat(change.key());
      if (change.value() == null) {
        prefixed.remove(change.family(), key);
      } else {
        prefixed.put(change.family(), key, change.value());
      }
    }
    dirty.set();
    shared.write(prefixed);
  }

  @Override
  public Snapshot snapshot() {
    return new PartSnapshot(shared.snapshot(), prefix);
  }

  /// Syncs the shared engine. That makes the writes of all groups durable, so the next group's sync
  /// has less to do.
  @Override
  public void sync() {
    if (dirty.clear()) {
      shared.sync();
    }
  }

  @Override
  public @Nullable Bytes durable(Bytes key) {
    return shared.durable(prefix.concat(key));
  }

  /// Defragments all directories of the group, not only this one, because a crash may have left the
  /// dead space of an earlier directory behind.
  @Override
  public void defragment(Consumer<Optional<String>> done) {
    var ofGroup = Location.prefixOf(location.group());
    shared.defragment(ofGroup, after(ofGroup), done);
  }

  @Override
  public void defragment(Bytes from, Bytes to, Consumer<Optional<String>> done) {
    shared.defragment(prefix.concat(from), prefix.concat(to), done);
  }

  /// Returns the disk space of all directories of the group. [#defragment(Consumer)] covers the
  /// same directories.
  @Override
  public long bytesOnDisk() {
    var ofGroup = Location.prefixOf(location.group());
    return shared.bytesOnDisk(ofGroup, after(ofGroup));
  }

  /// The size of the entries of this directory alone.
  long entryBytes() {
    return shared.bytesOnDisk(prefix, after(prefix));
  }

  @Override
  public long bytesUnflushed() {
    return Math.min(shared.bytesUnflushed(), bytesOnDisk());
  }

  @Override
  public void close() {}

  private record PartLoader(Engine.Loader loader, Bytes prefix) implements Engine.Loader {
    @Override
    public void add(Bytes key, Bytes value) {
      loader.add(prefix.concat(key), value);
    }

    @Override
    public void finish() {
      loader.finish();
    }

    @Override
    public void close() {
      loader.close();
    }
  }

  private static final class PartSnapshot extends PartView implements Engine.Snapshot {
    private final Engine.Snapshot snapshot;

    PartSnapshot(Engine.Snapshot snapshot, Bytes prefix) {
      super(snapshot, prefix);
      this.snapshot = snapshot;
    }

    @Override
    public void close() {
      snapshot.close();
    }
  }
}
