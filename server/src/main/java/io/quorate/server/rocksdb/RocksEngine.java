package io.quorate.server.rocksdb;

import io.quorate.base.Bytes;
import io.quorate.server.disk.Directories;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.Folder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An engine on a RocksDB database. [Family#META] is the database's default family.
final class RocksEngine implements Engine {
  private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);
  private static final String SIZE_OF_FILES = "rocksdb.total-sst-files-size";

  private static final String SNAPSHOTS = "rocksdb.num-snapshots";
  private static final String OLDEST_SNAPSHOT = "rocksdb.oldest-snapshot-sequence";
  private static final String SIZE_OF_MEMTABLES = "rocksdb.cur-size-all-mem-tables";

  private static final String BACKGROUND_ERRORS = "rocksdb.background-errors";
  private static final String SIZE_OF_ACTIVE_MEMTABLES = "rocksdb.cur-size-active-mem-table";
  private static final String UNFLUSHED_MEMTABLES = "rocksdb.num-immutable-mem-table";
  private static final String RUNNING_FLUSHES = "rocksdb.num-running-flushes";

  /// If this many consecutive checks find a failed flush and no new one running, RocksDB is
  /// considered to have given up flushing.
  private static final long MAX_STUCK_CHECKS = SpaceRecovery.PATIENCE.toSeconds();

  /// Size of RocksDB's own files, such as MANIFEST and OPTIONS, in an empty database.
  private static final long OWN_FILES = 20 << 10;

  /// A block has at most about this many entries.
  private static final int BLOCK_ENTRIES = 256;

  /// The suffix of sorted files that are being written.
  private static final String LOADING = ".loading";

  /// The suffix of the directories of a [RocksExport].
  private static final String EXPORT = ".export";

  private final Path path;
  private final RocksSettings settings;
  private final Set<RocksLoader> loaders = ConcurrentHashMap.newKeySet();

  /// The number in the name of the latest temporary file or directory, which has the suffix
  /// [#LOADING] or [#EXPORT].
  private long lastTemporary;

  /// Whether an export of the files has failed. The entries may still be intact, for example if
  /// only the manifest is damaged.
  private volatile boolean hasExportFailed;

  private final RocksDB database;
  private final StorageTimes times;
  private final FileFolder folder;

  private final List<ColumnFamilyHandle> handles = new ArrayList<>();
  private final ColumnFamilyHandle meta;
  private final ColumnFamilyHandle revisions;
  private final ColumnFamilyHandle index;
  private final RocksView newest;
  private final RocksBatch batches;
  private final LongKeys longKeys = new LongKeys();
  private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
  private final UnflushedParts unflushedParts = new UnflushedParts();
  private final FlushOptions complete =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);

  /// The options for manual compactions. The cancel flag must be set before a compaction starts,
  /// otherwise the compaction cannot be cancelled. The last level is included explicitly, because
  /// by default RocksDB would skip it, although it holds most of the data.
  private final CompactRangeOptions compaction =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
          .setCanceled(false);

  private final ReadOptions persisted = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER);

  /// The number of users of the database: its owner and the running reads. The last user closes the
  /// database, so that no read uses a closed database.
  private final AtomicInteger users = new AtomicInteger(1);

  /// The number of bytes in the batches that were written since the last flush.
  private volatile long unflushed;

  /// The lock that other threads hold while they check the database. Such a check does not count as
  /// a user of the database, because the last user closes it. If checks counted, a check could be
  /// the one that closes the database, while the owner is already deleting its files.
  private final Object checks = new Object();

  private volatile boolean isClosed;
  private boolean defersCompactions;
  private int stuckChecks;
  private int openTables;
  private @Nullable Thread defragmenting;

  /// A key range whose files are to be rewritten. A null bound stands for an open end.
  private record Span(@Nullable Bytes from, @Nullable Bytes to) {}

  /// A request to rewrite the files of a key range.
  ///
  /// @param sequence the sequence number of the last write before the request
  private record Request(long sequence, Consumer<Optional<String>> done) {}

  /// The key ranges that wait for their defragmentation, each with its requests.
  private final LinkedHashMap<Span, List<Request>> waiting = new LinkedHashMap<>();

  /// The key ranges that were rewritten while an older snapshot kept their dead data, each with the
  /// sequence number of its request.
  private final Map<Span, Long> held = new ConcurrentHashMap<>();

  /// The requests to erase a deleted key range from all files, which wait until the snapshots that
  /// are older than the request have been closed.
  private final Map<Span, Request> heldErasures = new ConcurrentHashMap<>();

  RocksEngine(Path path, RocksSettings settings, StorageTimes times, boolean isReadOnly)
      throws IOException, RocksDBException {
    this.path = path;
    this.settings = settings;
    this.times = times;
    this.defersCompactions = settings.defersCompactions();
    this.openTables = settings.openTables(1);
    this.folder = new FileFolder(path.resolve("values"), settings.openValueFiles());
    var families =
        List.of(
            new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, settings.of(Family.META)),
            new ColumnFamilyDescriptor(utf8("rev"), settings.of(Family.REV)),
            new ColumnFamilyDescriptor(utf8("idx"), settings.of(Family.IDX)));
    database =
        isReadOnly
            ? RocksDB.openReadOnly(settings.database(), path.toString(), families, handles)
            : RocksDB.open(settings.database(), path.toString(), families, handles);
    meta = handles.get(0);
    revisions = handles.get(1);
    index = handles.get(2);
    newest = new RocksView(this, null);
    batches = new RocksBatch(meta.getID(), revisions.getID(), index.getID());
    if (isReadOnly) {
      return;
    }
    try (var remains = Files.newDirectoryStream(path, "*{" + LOADING + "," + EXPORT + "}")) {
      for (var file : remains) {
        Directories.delete(file);
      }
    }
    allowCompactionsIfRoom();
  }

  /// Turns automatic compactions on if they were deferred and the disk now has room for them. See
  /// [RocksSettings#defersCompactions].
  private void allowCompactionsIfRoom() throws RocksDBException {
    if (defersCompactions && settings.hasRoomForCompactions(path.toFile().getUsableSpace())) {
      defersCompactions = false;
      database.enableAutoCompaction(handles);
    }
  }

  private static byte[] utf8(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  /// Registers a read until [#leave].
  ///
  /// @throws EngineException if the engine is closed
  void enter() {
    if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      throw new EngineException("the store is closed");
    }
  }

  void leave() {
    if (users.decrementAndGet() == 0) {
      closeDatabase();
    }
  }

  StorageTimes times() {
    return times;
  }

  RocksDB database() {
    return database;
  }

  ColumnFamilyHandle handle(Family family) {
    return switch (family) {
      case META -> meta;
      case REV -> revisions;
      case IDX -> index;
    };
  }

  @Override
  public @Nullable Bytes get(Family family, Bytes key) {
    return newest.get(family, key);
  }

  @Override
  public List<@Nullable Bytes> getAll(Family family, List<Bytes> keys) {
    return newest.getAll(family, keys);
  }

  @Override
  public EngineView.Cursor cursor(Family family, Bytes from, @Nullable Bytes to) {
    return newest.cursor(family, from, to);
  }

  @Override
  public EngineView.Cursor scan(Family family, Bytes from, @Nullable Bytes to) {
    return newest.scan(family, from, to);
  }

  @Override
  public Snapshot snapshot() {
    return new RocksSnapshot(this);
  }

  @Override
  public void write(Batch batch) {
    try (var out = new WriteBatch(batches.encode(batch))) {
      long start = System.nanoTime();
      SpaceRecovery.run(database, () -> database.write(unlogged, out));
      times.onWrite(System.nanoTime() - start);
      setUnflushed(unflushed + out.getDataSize());
      longKeys.onWrite(batch);
      long active = property(SIZE_OF_ACTIVE_MEMTABLES);
      unflushedParts.onWrite(batch, out.getDataSize(), active);
      settings.writeBuffers().afterWrite(this, active);
    } catch (RocksDBException e) {
      throw RocksErrors.of("the store cannot be written", e);
    }
  }

  /// Starts a flush without waiting for it. If it fails, the next write or sync reports that.
  void beginFlush() {
    synchronized (checks) {
      try (var options = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
        if (!isClosed) {
          database.flush(options, handles);
          unflushedParts.clear();
        }
      } catch (RocksDBException e) {
        LOG.debug("an idle store could not begin a flush", e);
      }
    }
  }

  @Override
  public Loader load(Family family) {
    var loader =
        new RocksLoader(
            database,
            handle(family),
            new Options(settings.database(), settings.of(family)),
            path.resolve(++lastTemporary + LOADING),
            loaders::remove);
    loaders.add(loader);
    return loader;
  }

  @Override
  public @Nullable Export export() {
    if (hasExportFailed) {
      return null;
    }
    sync();
    return RocksExport.of(
        database, path.resolve(++lastTemporary + EXPORT), () -> hasExportFailed = true);
  }

  @Override
  public void removeRange(Family family, Bytes from, Bytes to) {
    try {
      SpaceRecovery.run(
          database,
          () ->
              database.deleteRange(
                  handle(family), unlogged, RocksView.exact(from), RocksView.exact(to)));
    } catch (RocksDBException e) {
      throw RocksErrors.of("the store cannot be written", e);
    }
  }

  @Override
  public void sync() {
    try {
      long start = System.nanoTime();
      SpaceRecovery.run(database, this::flushAll);
      times.onFlush(System.nanoTime() - start);
      setUnflushed(0);
      unflushedParts.clear();
      allowCompactionsIfRoom();
    } catch (RocksDBException e) {
      throw RocksErrors.of("the store cannot be flushed", e);
    }
  }

  /// Flushes until no memtable waits. RocksDB's flush can return too early while an earlier flush
  /// is under way, because it compares the memtables of one family with the memtable id of another
  /// (`AtomicFlushMemTables`). Each call waits for at least one family, and no write comes between
  /// the calls, so the loop soon ends.
  private void flushAll() throws RocksDBException {
    do {
      // All families are named, because RocksDB would otherwise flush only one, even with atomic
      // flushes turned on.
      database.flush(complete, handles);
    } while (database.getAggregatedLongProperty(UNFLUSHED_MEMTABLES) > 0);
  }

  @Override
  public @Nullable Bytes durable(Bytes key) {
    enter();
    try {
      var found = database.get(meta, persisted, RocksView.exact(key));
      return found == null ? null : Bytes.of(found);
    } catch (RocksDBException e) {
      throw RocksErrors.ofRead(e);
    } finally {
      leave();
    }
  }

  @Override
  public void defragment(Consumer<Optional<String>> done) {
    sync();
    rewriteSoon(new Span(null, null), done);
  }

  /// Defragments a key range. This needs no sync, because RocksDB first flushes the removal itself,
  /// in all column families at once.
  @Override
  public void defragment(Bytes from, Bytes to, Consumer<Optional<String>> done) {
    rewriteSoon(new Span(from, to), done);
  }

  @Override
  public void erase(Bytes from, Bytes to, Consumer<Optional<String>> done) {
    sync();
    Consumer<Optional<String>> last =
        failure -> done.accept(failure.or(() -> renewManifest(from, to)));
    heldErasures.put(new Span(from, to), new Request(database.getLatestSequenceNumber(), last));
    onSnapshotClosed();
  }

  /// Makes RocksDB replace its manifest, because the old one still holds the first and the last key
  /// of deleted files. RocksDB replaces a manifest only when it adds a change to one that is too
  /// large. So this method lowers the size limit, and causes a change by deleting the already
  /// erased key range once more.
  ///
  /// @return the error message, if there was a failure
  private Optional<String> renewManifest(Bytes from, Bytes to) {
    try {
      database.setDBOptions(RocksSettings.manifestLimit(false));
      try {
        database.deleteRange(meta, unlogged, from.toArray(), to.toArray());
        database.compactRange(meta, from.toArray(), to.toArray(), compaction);
      } finally {
        database.setDBOptions(RocksSettings.manifestLimit(true));
      }
      return Optional.empty();
    } catch (RocksDBException e) {
      LOG.warn("the manifest of {} could not be replaced: {}", path, e.getMessage());
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private void rewriteSoon(Span span, Consumer<Optional<String>> done) {
    synchronized (waiting) {
      waiting
          .computeIfAbsent(span, _ -> new ArrayList<>())
          .add(new Request(database.getLatestSequenceNumber(), done));
      if (defragmenting == null && !isClosed()) {
        times.onDefragmentStart();
        defragmenting =
            Thread.ofPlatform().name("quorate-defragment").daemon().start(this::rewrite);
      }
    }
  }

  /// Rewrites the files of the key ranges that wait for a defragmentation. It repeats the work for
  /// requests that arrived meanwhile, because files that were already rewritten may contain data
  /// removed since.
  private void rewrite() {
    long start = System.nanoTime();
    for (var round = nextRound(); round != null; round = nextRound()) {
      var span = round.getKey();
      long askedAt = round.getValue().getLast().sequence;
      boolean isHeld = hasSnapshotBefore(askedAt);
      var failure = compact(span);
      if (isHeld) {
        held.put(span, askedAt);
        onSnapshotClosed();
      }
      if (!compaction.canceled()) {
        round.getValue().forEach(request -> request.done.accept(failure));
      }
    }
    times.onDefragmentEnd(System.nanoTime() - start);
  }

  private boolean hasSnapshotBefore(long sequence) {
    try {
      return database.getLongProperty(SNAPSHOTS) > 0
          && database.getLongProperty(OLDEST_SNAPSHOT) < sequence;
    } catch (RocksDBException e) {
      throw RocksErrors.ofRead(e);
    }
  }

  /// Rewrites the key ranges whose dead data no snapshot holds any longer. RocksDB alone would wait
  /// a day before it did that.
  void onSnapshotClosed() {
    if ((!held.isEmpty() || !heldErasures.isEmpty()) && !isClosed()) {
      heldErasures.forEach((span, request) -> {
        if (!hasSnapshotBefore(request.sequence) && heldErasures.remove(span, request)) {
          rewriteSoon(span, request.done);
        }
      });
      held.forEach((span, sequence) -> {
        if (!hasSnapshotBefore(sequence) && held.remove(span, sequence)) {
          rewriteSoon(span, _ -> {});
        }
      });
    }
  }

  private Map.@Nullable Entry<Span, List<Request>> nextRound() {
    synchronized (waiting) {
      var round = compaction.canceled() ? null : waiting.pollFirstEntry();
      if (round == null) {
        defragmenting = null;
      }
      return round;
    }
  }

  /// Rewrites the files of each family, level by level, without removed data. Reads and writes
  /// continue.
  ///
  /// @return the error message, if there was a failure
  private Optional<String> compact(Span span) {
    var from = span.from == null ? null : span.from.toArray();
    var to = span.to == null ? null : span.to.toArray();
    Optional<String> failure = Optional.empty();
    for (var handle : handles) {
      try {
        database.compactRange(handle, from, to, compaction);
      } catch (RocksDBException e) {
        if (compaction.canceled()) {
          return failure;
        }
        failure = Optional.of("the store could not be defragmented: " + e.getMessage());
        LOG.warn(failure.get());
      }
    }
    return failure;
  }

  private void endDefragmentation() {
    Thread thread;
    synchronized (waiting) {
      thread = defragmenting;
      if (thread == null) {
        return;
      }
      compaction.setCanceled(true);
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Sets the number of bytes that were written since the last flush. Called on the thread that
  /// writes and flushes.
  private void setUnflushed(long bytes) {
    unflushed = bytes;
  }

  @Override
  public Folder folder() {
    return folder;
  }

  @Override
  public long bytesOnDisk() {
    return OWN_FILES + property(SIZE_OF_FILES) + bytesUnflushed();
  }

  /// The size of the memtables, but at most the bytes written since the last flush. The limit is
  /// needed because memtables are allocated in large blocks. A node with a nearly empty memtable
  /// would otherwise seem 400 times larger than a node that has flushed the same data.
  @Override
  public long bytesUnflushed() {
    return Math.min(property(SIZE_OF_MEMTABLES), unflushed);
  }

  @Override
  public long bytesOnDisk(Bytes from, Bytes to) {
    enter();
    try (var start = new Slice(RocksView.exact(from));
        var end = new Slice(RocksView.exact(to))) {
      var range = List.of(new Range(start, end));
      long bytes =
          estimate(
              range, SizeApproximationFlag.INCLUDE_FILES, SizeApproximationFlag.INCLUDE_MEMTABLES);
      long unflushedOwn = unflushedParts.bytesOf(from);
      if (unflushedOwn > 0) {
        bytes =
            Math.max(bytes, estimate(range, SizeApproximationFlag.INCLUDE_FILES) + unflushedOwn);
      }
      return bytes > 0 ? bytes : firstEntryBytes(from, to);
    } finally {
      leave();
    }
  }

  private long estimate(List<Range> range, SizeApproximationFlag... flags) {
    return handles.stream()
        .mapToLong(handle -> database.getApproximateSizes(handle, range, flags)[0])
        .sum();
  }

  /// Adds up the sizes of the first entries of a range. RocksDB estimates sizes in whole blocks, so
  /// a range within one block would seem to be empty.
  private long firstEntryBytes(Bytes from, Bytes to) {
    long bytes = 0;
    for (var family : Family.values()) {
      try (var entries = cursor(family, from, to)) {
        for (int left = BLOCK_ENTRIES; left > 0 && entries.isValid(); left--, entries.next()) {
          bytes += entries.key().length() + entries.value().length();
        }
      }
    }
    return bytes;
  }

  private long property(String name) {
    enter();
    try {
      return database.getAggregatedLongProperty(name);
    } catch (RocksDBException e) {
      throw RocksErrors.ofRead(e);
    } finally {
      leave();
    }
  }

  /// Closes the engine. Running reads continue to their end, and new reads are refused.
  @Override
  public void close() {
    synchronized (checks) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    endDefragmentation();
    leave();
  }

  /// Detects flushes that are stuck. After a failed flush, RocksDB may let writes block
  /// indefinitely instead of failing them. Called once a second, by one thread.
  ///
  /// @throws EngineException if memtables have waited for a flush since such a failure
  void checkFlushes() {
    try {
      synchronized (checks) {
        boolean isStuck =
            !isClosed
                && database.getLongProperty(BACKGROUND_ERRORS) > 0
                && database.getAggregatedLongProperty(UNFLUSHED_MEMTABLES) > 0
                && database.getLongProperty(RUNNING_FLUSHES) == 0;
        stuckChecks = isStuck ? stuckChecks + 1 : 0;
      }
    } catch (RocksDBException e) {
      throw RocksErrors.ofRead(e);
    }
    if (stuckChecks >= MAX_STUCK_CHECKS) {
      throw new EngineException(
          "the store cannot be flushed: check the free space, and the errors in "
              + path.resolve("LOG"));
    }
  }

  /// Finds a file of this engine that somebody else has deleted or moved. It also measures the
  /// [LongKeys].
  Optional<Path> findLostFile() {
    synchronized (checks) {
      if (isClosed) {
        return Optional.empty();
      }
      // A missing file is looked up in a second listing, because a compaction may have deleted it
      // just after the first one.
      return liveFiles().stream()
          .filter(file -> Files.notExists(file) && liveFiles().contains(file))
          .findFirst()
          .or(folder::findLostFile);
    }
  }

  private List<Path> liveFiles() {
    var current = path.resolve("CURRENT");
    var files = new ArrayList<>(List.of(current));
    try {
      files.add(path.resolve(Files.readString(current).strip())); // CURRENT names the manifest.
    } catch (IOException e) {
      // CURRENT cannot be read, so the manifest that it names is left out of the live files. Either
      // CURRENT itself is lost, or RocksDB will report the failing disk.
    }
    var tables = database.getLiveFilesMetaData();
    longKeys.measure(tables);
    tables.forEach(file -> files.add(Path.of(file.path(), file.fileName())));
    return files;
  }

  long longKeyBytes(BiPredicate<String, Bytes> counts) {
    return isClosed
        ? 0
        : longKeys.bytes(start -> counts.test(path.getFileName().toString(), start));
  }

  boolean isOpenIn(Path parent) {
    return !isClosed() && parent.equals(path.getParent());
  }

  /// Changes how many of its tables RocksDB keeps open. One thread at a time may call it.
  void limitOpenTables(int tables) {
    if (tables == openTables) {
      return;
    }
    try {
      synchronized (checks) {
        if (!isClosed) {
          database.setDBOptions(MutableDBOptions.builder().setMaxOpenFiles(tables).build());
          openTables = tables;
        }
      }
    } catch (RocksDBException e) {
      LOG.warn("cannot change the limit of open files of {}: {}", path, e.getMessage());
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  private void closeDatabase() {
    loaders.forEach(RocksLoader::close);
    compaction.close();
    newest.close();
    handles.forEach(ColumnFamilyHandle::close);
    unlogged.close();
    complete.close();
    persisted.close();
    database.close();
    folder.close();
  }
}
