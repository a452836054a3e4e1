package io.quorate.store.storage.engine;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One engine that the groups of a node share, except for `default`. Each key begins with the
/// number of the group and the name of the group's directory, so an idle group costs no files and
/// hardly any memory.
///
/// Each directory has a marker in [Engine.Family#META]: its prefix after four zero bytes. No group
/// has number 0.
///
/// Thread-safe as far as an [Engine] is.
public final class GroupEngines {
  /// Less space is left to the engine's own compactions, because reclaiming it also rewrites data
  /// of other groups.
  private static final long MIN_RECLAIMED_BYTES = 64 << 10;

  private static final String SHARED = "1";
  private static final Bytes MARKERS = Bytes.of(new byte[Integer.BYTES]);

  private final Engines engines;
  private @Nullable Engine engine;

  /// Whether something was written since the last sync.
  private volatile boolean isDirty;

  /// @param engines creates the shared engine at its first use. The engine stays open until their
  ///   owner closes it, so it can reclaim the space of the last group
  public GroupEngines(Engines engines) {
    this.engines = engines;
  }

  /// The engines of one group.
  public Engines of(int group) {
    return new OfGroup(group);
  }

  /// Deletes the remains of the groups with numbers from `from` to `to`, which is exclusive.
  public void deleteRemains(int from, int to) {
    var start = markers(from).from(MARKERS.length());
    var end = markers(to).from(MARKERS.length());
    boolean hasDirectories;
    try (var cursor = shared().cursor(Engine.Family.META, markers(from), markers(to))) {
      hasDirectories = cursor.isValid();
    }
    if (hasDirectories || shared().bytesOnDisk(start, end) >= MIN_RECLAIMED_BYTES) {
      remove(start, end);
    }
  }

  /// Removes the directories in a range of prefixes. Their markers go last, so that a start after a
  /// crash finds the rest.
  private void remove(Bytes from, Bytes to) {
    var shared = shared();
    long bytes = shared.bytesOnDisk(from, to);
    for (var family : Engine.Family.values()) {
      shared.removeRange(family, from, to);
    }
    var files = PartFolder.between(shared.folder(), from, to);
    if (!files.isEmpty()) {
      shared.sync(); // no crash may bring back keys without their files
      files.forEach(shared.folder()::delete);
    }
    shared.removeRange(Engine.Family.META, MARKERS.concat(from), MARKERS.concat(to));
    isDirty = true;
    if (bytes >= MIN_RECLAIMED_BYTES) {
      shared.defragment(from, to, _ -> {});
    }
  }

  private synchronized Engine shared() {
    if (engine == null) {
      engine = engines.open(SHARED);
    }
    return engine;
  }

  private static Bytes markers(int group) {
    var out = new WireWriter(2 * Integer.BYTES);
    out.u32(0);
    out.u32(group);
    return out.toBytes();
  }

  private static Bytes after(Bytes prefix) {
    return requireNonNull(prefix.endOfPrefix(), "no key follows the prefix");
  }

  private final class OfGroup implements Engines {
    private final int group;

    OfGroup(int group) {
      this.group = group;
    }

    private Bytes marker(String directory) {
      return MARKERS.concat(prefix(directory));
    }

    private Bytes prefix(String directory) {
      var out = new WireWriter(Integer.BYTES + 1 + directory.length());
      out.u32(group);
      out.string(directory);
      return out.toBytes();
    }

    @Override
    public Engine open(String directory) {
      var shared = shared();
      var marker = marker(directory);
      if (shared.get(Engine.Family.META, marker) == null) {
        var batch = new Batch();
        batch.put(Engine.Family.META, marker, Bytes.EMPTY);
        shared.write(batch);
        isDirty = true;
      }
      return new Part(shared, prefix(directory), markers(group).from(MARKERS.length()));
    }

    @Override
    public void delete(String directory) {
      var prefix = prefix(directory);
      remove(prefix, after(prefix));
    }

    /// The files hold the keys of many groups, so no replica of such a group exports any.
    @Override
    public Folder replaceFiles(String directory) {
      throw new EngineException("group %s has no files of its own".formatted(group));
    }

    @Override
    public List<String> list() {
      var all = new ArrayList<String>();
      var from = markers(group);
      var shared = shared();
      try (var cursor = shared.cursor(Engine.Family.META, from, after(from))) {
        for (; cursor.isValid(); cursor.next()) {
          all.add(new WireReader(cursor.key().from(from.length())).string());
        }
      } catch (MalformedException e) {
        throw new EngineException("the store of the groups has an invalid key", e);
      }
      return all;
    }
  }

  /// Reads the keys with a prefix, which the caller does not see.
  private static class PartView implements EngineView {
    private final EngineView view;
    final Bytes prefix;

    PartView(EngineView view, Bytes prefix) {
      this.view = view;
      this.prefix = prefix;
    }

    @Override
    public @Nullable Bytes get(Engine.Family family, Bytes key) {
      return view.get(family, prefix.concat(key));
    }

    @Override
    public List<@Nullable Bytes> getAll(Engine.Family family, List<Bytes> keys) {
      return view.getAll(family, keys.stream().map(prefix::concat).toList());
    }

    @Override
    public Cursor cursor(Engine.Family family, Bytes from, @Nullable Bytes to) {
      return new PartCursor(view.cursor(family, prefix.concat(from), endOf(to)), prefix);
    }

    @Override
    public Cursor scan(Engine.Family family, Bytes from, @Nullable Bytes to) {
      return new PartCursor(view.scan(family, prefix.concat(from), endOf(to)), prefix);
    }

    private Bytes endOf(@Nullable Bytes to) {
      return to == null ? after(prefix) : prefix.concat(to);
    }
  }

  private record PartCursor(EngineView.Cursor cursor, Bytes prefix) implements EngineView.Cursor {
    @Override
    public boolean isValid() {
      return cursor.isValid();
    }

    @Override
    public Bytes key() {
      return cursor.key().from(prefix.length());
    }

    @Override
    public Bytes value() {
      return cursor.value();
    }

    @Override
    public void next() {
      cursor.next();
    }

    @Override
    public void seek(Bytes key) {
      cursor.seek(prefix.concat(key));
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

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

  /// The engine of one directory.
  private final class Part extends PartView implements Engine {
    private final Engine shared;
    private final Folder folder;

    /// The prefix of all directories of the group. A crash may leave the dead space of an earlier
    /// one.
    private final Bytes ofGroup;

    Part(Engine shared, Bytes prefix, Bytes ofGroup) {
      super(shared, prefix);
      this.ofGroup = ofGroup;
      this.shared = shared;
      this.folder = new PartFolder(shared.folder(), prefix, this::syncMarker);
    }

    /// Files are durable at once. Without the marker, no start after a crash would delete them.
    private void syncMarker() {
      if (shared.durable(MARKERS.concat(prefix)) == null) {
        shared.sync();
      }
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
      var prefixed = new Batch();
      for (var change : batch.changes()) {
        var key = prefix.concat(change.key());
        if (change.value() == null) {
          prefixed.remove(change.family(), key);
        } else {
          prefixed.put(change.family(), key, change.value());
        }
      }
      isDirty = true;
      shared.write(prefixed);
    }

    @Override
    public Snapshot snapshot() {
      return new PartSnapshot(shared.snapshot(), prefix);
    }

    /// Makes all groups durable, so the next one has less to do.
    @Override
    public void sync() {
      if (isDirty) {
        isDirty = false;
        shared.sync();
      }
    }

    @Override
    public @Nullable Bytes durable(Bytes key) {
      return shared.durable(prefix.concat(key));
    }

    @Override
    public void defragment(Consumer<Optional<String>> done) {
      shared.defragment(ofGroup, after(ofGroup), done);
    }

    @Override
    public void defragment(Bytes from, Bytes to, Consumer<Optional<String>> done) {
      shared.defragment(prefix.concat(from), prefix.concat(to), done);
    }

    @Override
    public long bytesOnDisk() {
      return shared.bytesOnDisk(ofGroup, after(ofGroup));
    }

    @Override
    public long bytesUnflushed() {
      return Math.min(shared.bytesUnflushed(), bytesOnDisk());
    }

    @Override
    public void close() {}
  }
}
