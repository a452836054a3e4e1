package io.quorate.store.storage;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.store.storage.cache.LiveKeyCache;
import io.quorate.store.storage.cache.VersionCacheLoader;
import io.quorate.store.storage.engine.BackgroundJob;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.engine.Tidier;
import io.quorate.store.storage.memtable.LayeredKeys;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.MemtableFlusher;
import io.quorate.store.storage.memtable.Memtables;
import io.quorate.store.storage.mvcc.DeleteRules;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.space.Recount;
import io.quorate.store.storage.space.RemovalPacer;
import io.quorate.store.storage.space.SpaceAccount;
import io.quorate.store.storage.spans.SpanBudget;
import io.quorate.store.storage.spans.SpanCopy;
import io.quorate.store.storage.spans.SpanLoader;
import io.quorate.store.storage.spans.SpanScanner;
import io.quorate.store.storage.spans.Spans;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The storage of one state of a store: its layers from memtable to engine, and the background jobs
/// that maintain them.
public final class Storage {
  /// A store is copied to another replica as the engine's own files only if it has at least
  /// `MIN_EXPORTED_APPENDS * appendBytes` bytes, where `appendBytes` is the least size of an append
  /// to a value file. Copying the files needs a flush, which is not worthwhile for a smaller store.
  private static final int MIN_EXPORTED_APPENDS = 16;

  /// A store is copied to another replica as engine files only if its dead space is at most `1 /
  /// DEAD_PART` of its size in use. The files include the dead space, but the receiver expects to
  /// need only the size in use.
  private static final int DEAD_PART = 4;

  private final StorePorts ports;
  private final StoreLimits limits;
  private final SharedEngine engine;
  private final Layers layers;
  private final DeleteWriter deletes;
  private final CompactionPurger purger;
  private final VersionCacheLoader cacheLoader;
  private final SpanScanner spanScanner;
  private final SpanLoader spanLoader;
  private final RemovalPacer pacer;
  private final List<BackgroundJob> jobs;
  private final StoreDisk disk;
  private final long origin;
  private Consumer<Memtable> beforeFlush = _ -> {};
  private Revisions revisions;
  private long featureLevel;
  private Durable durable;

  /// Opens the storage on top of an engine.
  ///
  /// @param spans creates the spans of the engine, given its newest revision
  /// @param onDeleted takes the number of keys that were deleted in the background, if their
  ///   command did not count them
  public Storage(
      StorePorts ports,
      StoreLimits limits,
      DiskRoom room,
      SharedEngine engine,
      LongFunction<Spans> spans,
      IntConsumer onDeleted) {
    this.ports = ports;
    this.limits = limits;
    this.engine = engine;
    var stored = engine.engine();
    this.revisions = Meta.revisions(stored);
    this.featureLevel = Meta.featureLevel(stored);
    this.durable = Meta.durable(stored);
    this.origin = Meta.origin(stored);
    var account = new SpaceAccount(stored, limits.flushBytes());
    this.layers = layersOf(account, spans.apply(revisions.newest()));
    var worker = ports.storage();
    LongSupplier compacted = () -> revisions.compacted();
    this.pacer = new RemovalPacer(engine, worker, room);
    var space = new DeleteWriter.Space(account, room, pacer, compacted);
    var slice = new DeleteRules.Slice(limits.loopKeys(), limits.flushBytes());
    this.deletes = new DeleteWriter(layers, worker, space, slice, this::featureLevel, onDeleted);
    this.purger =
        new CompactionPurger(engine, worker, layers.flusher(), deletes, account, pacer, compacted);
    deletes.onDeleteWritten(purger::startIfNeeded);
    this.cacheLoader = new VersionCacheLoader(engine, ports.readers().background(), layers.cache());
    this.spanScanner =
        new SpanScanner(engine, worker, layers.spans(), limits.spanKeys(), purger::purged);
    this.spanLoader = new SpanLoader(engine, worker, layers.spans());
    var recount = new Recount(engine, worker, account);
    var tidier = new Tidier(engine, worker);
    this.jobs = List.of(deletes, recount, purger, cacheLoader, spanScanner, spanLoader, tidier);
    Runnable onTick =
        () -> {
          cacheLoader.tick();
          spanLoader.tick();
          // The tidier is checked at each tick, because the engine's background work may have been
          // waiting for disk space, or for the migration of another group.
          tidier.startIfNeeded();
        };
    this.disk = new StoreDisk(layers, worker, limits, space, deletes, purger, onTick);
  }

  private Layers layersOf(SpaceAccount account, Spans spans) {
    var shared = ports.shared();
    spans.useBudget(shared == null ? new SpanBudget(limits.spanCacheBytes()) : shared.spans());
    var memtableBudget = shared == null ? null : shared.memtables();
    var memtables = memtableBudget == null ? new Memtables() : new Memtables(memtableBudget);
    var cache =
        new LiveKeyCache(
            limits.versionCacheBytes(),
            limits.valueCacheBytes(),
            shared == null ? null : shared.caches());
    if (shared != null) {
      cache.takePartIn(shared.largeCaches(), memtableBudget == null);
    }
    var keys = new LayeredKeys(memtables, cache, new EngineKeys(engine.engine()));
    var flusher =
        new MemtableFlusher(
            engine,
            ports.storage(),
            memtables,
            cache,
            spans,
            account,
            Meta.applied(engine.engine()),
            this::revisions,
            memtable -> beforeFlush.accept(memtable),
            this::scanSpansIfNeeded,
            new MemtableFlusher.Size(limits.flushCommands(), limits.flushBytes()));
    return new Layers(engine, ports.readers(), spans, memtables, cache, keys, flusher);
  }

  /// Starts the background jobs.
  ///
  /// @param isCatchingUp whether the state has just come from another replica
  public void start(boolean isCatchingUp) {
    if (isCatchingUp) {
      cacheLoader.postpone();
    }
    jobs.forEach(BackgroundJob::startIfNeeded);
  }

  /// Registers an action that may add to each memtable just before it is flushed.
  public void beforeFlush(Consumer<Memtable> action) {
    beforeFlush = beforeFlush.andThen(action);
  }

  public StoreLimits limits() {
    return limits;
  }

  public Layers layers() {
    return layers;
  }

  public DeleteWriter deletes() {
    return deletes;
  }

  public StoreDisk disk() {
    return disk;
  }

  /// Identifies the snapshot from which the store was restored; 0 if it began empty.
  public long origin() {
    return origin;
  }

  public Revisions revisions() {
    return revisions;
  }

  public void setRevisions(Revisions now) {
    revisions = now;
  }

  public long featureLevel() {
    return featureLevel;
  }

  public void setFeatureLevel(long level) {
    featureLevel = level;
    layers.memtables().active().putFeatureLevel(level);
  }

  /// Starts the background jobs that scan and cache spans (key ranges with their counts of live
  /// keys), if any span needs that. This is called after reads and flushes, because both may find
  /// spans that need a scan.
  public void scanSpansIfNeeded() {
    spanScanner.startIfNeeded();
    spanLoader.startIfNeeded();
  }

  public void onEntryApplied(Point point, Supplier<Bytes> kept) {
    layers.flusher().onEntryApplied(point, kept);
    purger.startIfNeeded();
    cacheLoader.startIfNeeded();
  }

  public Durable durable() {
    return durable;
  }

  /// Makes all applied commands durable, and then runs `done`.
  public void makeDurable(Runnable done) {
    layers
        .flusher()
        .whenFlushed(() -> engine.run(ports.storage(), Storage::sync, now -> onDurable(now, done)));
  }

  private static Durable sync(Engine engine) {
    engine.sync();
    return Meta.durable(engine);
  }

  private void onDurable(Durable now, Runnable done) {
    require(
        now.applied().index() >= durable.applied().index(),
        "the durable state fell from %s to %s",
        durable.applied(),
        now.applied());
    durable = now;
    done.run();
  }

  /// Takes a snapshot that contains no partly applied log entry, and passes it to `open` on a
  /// reader thread.
  public <T> void snapshot(Function<Engine.Snapshot, T> open, Consumer<T> then) {
    layers
        .flusher()
        .whenFlushedBetweenEntries(() -> {
          // The snapshot is taken on the loop, because the engine may hold a partly applied log
          // entry by the time the reader runs.
          var snapshot = engine.engine().snapshot();
          engine.run(ports.readers().background(), _ -> open.apply(snapshot), then);
        });
  }

  /// Takes a snapshot that contains no partly applied log entry, together with the spans, and with
  /// the engine's own files if they are cheaper to copy. The storage worker takes all of them in
  /// one task, so no write comes between.
  public <T> void copySource(Function<CopySource, T> open, Consumer<T> then) {
    layers
        .flusher()
        .whenFlushedBetweenEntries(() -> {
          boolean exports = isWorthExporting();
          engine.run(ports.storage(), from -> open.apply(copySource(from, exports)), then);
        });
  }

  private CopySource copySource(Engine from, boolean exports) {
    var files = exports ? from.export() : null;
    return new CopySource(from.snapshot(), new SpanCopy.Writer(layers.spans()), files);
  }

  /// Whether an image should consist of the engine's files. The files also contain dead entries,
  /// for which a receiver with a full disk has no room. The sender needs room too, because it has
  /// to keep the exported files while the engine's compactions replace them.
  private boolean isWorthExporting() {
    long bytes = disk.bytesOnDisk();
    long inUse = disk.bytesInUse();
    return bytes >= (long) MIN_EXPORTED_APPENDS * limits.valueFiles().appendBytes()
        && bytes <= inUse + inUse / DEAD_PART
        && bytes <= disk.roomBytes();
  }

  /// Stops the jobs, and releases the engine. Pending reads are still answered from the engine.
  ///
  /// @param delete whether to delete the data as well
  public void retire(boolean delete) {
    jobs.reversed().forEach(BackgroundJob::stop);
    pacer.endPause();
    layers.cache().close();
    disk.retire(delete);
    if (delete) {
      layers.flusher().whenFlushed(engine::releaseAndDelete);
    } else {
      engine.release();
    }
  }
}
