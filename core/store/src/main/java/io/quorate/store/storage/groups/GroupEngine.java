package io.quorate.store.storage.groups;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.Meta;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The engine of one directory of a group. Its entries are in the shared engine until they are
/// large, and then migrate to a separate engine. Its value files stay where they are.
final class GroupEngine implements Engine {
  /// Sets how often the size of a group's entries is measured: once per `largeBytes / MEASUREMENTS`
  /// written bytes, where `largeBytes` is the size at which a group migrates to a separate engine.
  private static final int MEASUREMENTS = 16;

  /// The factor by which the bytes of [long keys][Layout#LONG_KEY_BYTES] are multiplied when
  /// deciding whether a group is large enough to migrate to a separate engine. Long keys weigh more
  /// because they slow the reads and flushes of all groups in the shared engine.
  private static final int LONG_KEY_WEIGHT = 16;

  private final Location location;
  private final Part part;
  private final SeparateEngines separate;
  private final DiskRoom disk;
  private final List<Location> inUse;

  /// The engine that currently holds the entries: either `part`, in the shared engine, or a
  /// separate engine.
  private volatile Engine entries;

  private volatile @Nullable EngineCopy migration;

  /// The measured size of the group's entries if the group is large enough to migrate to a separate
  /// engine and has not done so yet; otherwise 0.
  private volatile long dueBytes;

  /// Whether a crash has left entries in the shared engine that were already migrated to the
  /// separate engine.
  private volatile boolean hasRemains;

  /// Whether a migration has found damaged entries. If so, no further migration starts, because it
  /// would find them again.
  private boolean isDamaged;

  private long measuredBytes;
  private long unmeasuredBytes;

  /// The total length of the long keys that were written since the engine was opened.
  private long longKeyBytes;

  /// Creates the engine of one directory, and registers it as open.
  ///
  /// @param inUse the locations of the open engines. This engine's location stays in the list until
  ///   the engine is closed
  GroupEngine(
      Location location,
      Part part,
      Engine entries,
      SeparateEngines separate,
      DiskRoom disk,
      List<Location> inUse) {
    this.inUse = inUse;
    inUse.add(location);
    this.location = location;
    this.part = part;
    this.entries = entries;
    this.separate = separate;
    this.disk = disk;
    this.measuredBytes = part.entryBytes();
    if (isShared()) {
      noteWhetherDue();
    } else {
      hasRemains = measuredBytes >= GroupEngines.MIN_RECLAIMED_BYTES || hasChanges(part);
    }
  }

  private static boolean hasChanges(Part part) {
    try (var changes = part.cursor(Family.REV, Bytes.EMPTY, null)) {
      return changes.isValid();
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean isShared() {
    return entries == part;
  }

  // The methods below migrate the entries from the shared engine to a separate engine.

  private void noteWhetherDue() {
    boolean isDue =
        !isDamaged
            && Math.max(measuredBytes, LONG_KEY_WEIGHT * longKeyBytes)
                >= separate.limits().largeBytes()
            && FeatureLevel.SEPARATE_ENGINES.isReachedAt(Meta.featureLevel(part));
    if (isDue && dueBytes == 0 && separate.isFull()) {
      separate.log(
          location,
          "waits, because this node has %s such databases"
              .formatted(separate.limits().maxSeparate()));
    } else if (isDue && dueBytes == 0 && !fits(measuredBytes)) {
      separate.log(location, "waits for room on the disk");
    }
    dueBytes = isDue ? Math.max(1, measuredBytes) : 0;
  }

  private void onWritten(Batch batch) {
    var running = migration;
    if (running != null) {
      running.onWritten(batch);
      return;
    }
    for (var change : batch.changes()) {
      unmeasuredBytes += EngineCopy.bytesOf(change);
      longKeyBytes += change.key().length() > Layout.LONG_KEY_BYTES ? change.key().length() : 0;
    }
    if (unmeasuredBytes >= separate.limits().largeBytes() / MEASUREMENTS) {
      unmeasuredBytes = 0;
      measuredBytes = part.entryBytes();
    }
    noteWhetherDue();
  }

  private boolean mayBegin() {
    long bytes = dueBytes;
    return bytes > 0 && separate.admitsMigration() && fits(bytes);
  }

  private boolean fits(long bytes) {
    return DiskRoom.withMargin(bytes) < disk.roomBytes();
  }

  @Override
  public boolean needsTidying() {
    return migration != null || hasRemains || mayBegin();
  }

  @Override
  public void tidy() {
    var running = migration;
    if (hasRemains) {
      removeRemains();
    } else if (running == null) {
      if (mayBegin()) {
        separate.log(location, "begins, and copies about %s MiB".formatted(dueBytes >> 20));
        part.syncMarker();
        migration = new EngineCopy(part, separate.beginMigration(location));
      }
    } else if (!disk.hasRoom()) {
      abandonMigration();
      separate.log(location, "is cancelled, and begins again when the disk has room for all of it");
    } else if (running.isDone()) {
      switchTo(running.target());
    } else {
      step(running);
    }
  }

  /// Copies the next entries from the shared engine to the group's separate engine. If the copy
  /// finds damaged data, the migration is cancelled and the node keeps running, because damage
  /// stops a node only when a client or a command needs the damaged data.
  private void step(EngineCopy running) {
    try {
      running.step(separate.limits().stepBytes());
    } catch (EngineException e) {
      if (!e.isDamage()) {
        throw e;
      }
      isDamaged = true;
      dueBytes = 0;
      abandonMigration();
      separate.log(location, "is cancelled until the next start: " + e.getMessage());
    }
  }

  private void switchTo(Engine target) {
    target.sync();
    migration = null; // once the marker may be durable, a failure must not delete the target engine
    part.mark(Location.SEPARATE);
    part.sync();
    entries = target;
    dueBytes = 0;
    separate.endMigration();
    removeRemains();
    separate.log(location, "is complete");
  }

  private void removeRemains() {
    vacate(part);
    part.defragment(_ -> {});
    hasRemains = false;
  }

  /// Durably removes a directory's entries from the shared engine. In their place it leaves a
  /// feature level that earlier versions refuse. Without it, an earlier version would see an empty
  /// store, and delete the store's value files.
  static void vacate(Part part) {
    var level = new Batch();
    Meta.putFeatureLevel(level, FeatureLevel.SEPARATE_ENGINES.number());
    part.clear(Family.META);
    part.write(level);
    part.clear(Family.IDX);
    part.clear(Family.REV);
    part.sync();
  }

  private void abandonMigration() {
    var running = migration;
    if (running != null) {
      migration = null;
      running.target().close();
      separate.delete(location);
      separate.endMigration();
    }
  }

  // The methods below read entries, and may run on other threads during a migration.

  /// Runs a read. A read on another thread may overlap with the end of the migration, and miss the
  /// entries that are then removed from the shared engine. Such a read is repeated in the separate
  /// engine.
  @SuppressWarnings("ReferenceEquality")
  private <T extends @Nullable Object> T read(Function<Engine, T> read, Consumer<T> discard) {
    var before = entries;
    var result = read.apply(before);
    if (before == entries) {
      return result;
    }
    discard.accept(result);
    return read.apply(entries);
  }

  @Override
  public @Nullable Bytes get(Family family, Bytes key) {
    return this.<@Nullable Bytes>read(from -> from.get(family, key), _ -> {});
  }

  @Override
  public List<@Nullable Bytes> getAll(Family family, List<Bytes> keys) {
    return read(from -> from.getAll(family, keys), _ -> {});
  }

  @Override
  public Cursor cursor(Family family, Bytes from, @Nullable Bytes to) {
    return read(in -> in.cursor(family, from, to), Cursor::close);
  }

  @Override
  public Cursor scan(Family family, Bytes from, @Nullable Bytes to) {
    return read(in -> in.scan(family, from, to), Cursor::close);
  }

  @Override
  public Snapshot snapshot() {
    return read(Engine::snapshot, Snapshot::close);
  }

  @Override
  public @Nullable Bytes durable(Bytes key) {
    return this.<@Nullable Bytes>read(from -> from.durable(key), _ -> {});
  }

  // The methods below implement the rest of the `Engine` interface.

  @Override
  public void write(Batch batch) {
    entries.write(batch);
    if (isShared()) {
      onWritten(batch);
    }
  }

  /// Begins a bulk load of entries. No migration to a separate engine can be running then, because
  /// only the receiver of a snapshot loads entries, and it runs no background work meanwhile.
  @Override
  public Loader load(Family family) {
    require(migration == null, "entries are loaded into %s while it migrates", location);
    unmeasuredBytes = separate.limits().largeBytes() / MEASUREMENTS;
    return entries.load(family);
  }

  @Override
  public @Nullable Export export() {
    return entries.export();
  }

  @Override
  public void sync() {
    entries.sync();
  }

  @Override
  public void defragment(Consumer<Optional<String>> done) {
    entries.defragment(done);
  }

  @Override
  public void defragment(Bytes from, Bytes to, Consumer<Optional<String>> done) {
    entries.defragment(from, to, done);
  }

  @Override
  public Folder folder() {
    return part.folder();
  }

  /// Returns the disk space of the entries. The second copy that a migration makes is left out,
  /// because it must not count against a quota.
  @Override
  public long bytesOnDisk() {
    return entries.bytesOnDisk();
  }

  @Override
  public long bytesUnflushed() {
    return entries.bytesUnflushed();
  }

  @Override
  public void close() {
    abandonMigration();
    entries.close();
    inUse.remove(location);
  }
}
