package io.quorate.store.storage.memtable;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.cache.LiveKeyCache;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.space.SpaceAccount;
import io.quorate.store.storage.spans.Spans;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Flushes memtables to the engine: one at a time, in one batch together with the applied index.
/// Later changes go into the next memtable meanwhile.
///
/// A memtable may end between any two commands, so that an entry with many large commands need not
/// fit into memory. Therefore the stored position consists of the last complete entry and the
/// number of applied commands of the next one.

public final class MemtableFlusher {
  /// The limits at which a memtable is flushed. Reaching either one is enough.
  ///
  /// @param commands number of commands
  /// @param bytes size of their changes
  public record Size(int commands, long bytes) {}

  /// An action that waits for a flush.
  ///
  /// @param memtable number of the memtable that has to be flushed
  /// @param betweenEntries whether the engine must not contain a partly applied log entry when the
  ///   action runs
  private record Waiter(long memtable, boolean betweenEntries, Runnable action) {}

  /// The number of bits that hold the place of a command within its log entry: see
  /// [#commandPosition()].
  private static final int PLACE_BITS = 16;

  private final SharedEngine engine;
  private final Worker storage;
  private final Memtables memtables;
  private final LiveKeyCache cache;
  private final Spans spans;
  private final SpaceAccount account;
  private final Supplier<Meta.Revisions> revisions;
  private final Consumer<Memtable> beforeFlush;
  private final Runnable afterFlush;
  private final Size flushSize;
  private final List<Waiter> waiters = new ArrayList<>();
  private final List<Runnable> roomWaiters = new ArrayList<>();

  /// The callbacks that each get a snapshot of the engine once the active memtable is flushed.
  private final List<Consumer<Engine.Snapshot>> snapshotTakers = new ArrayList<>();

  /// The sequence number of the active memtable, by which a waiting action names the flush that it
  /// needs.
  private long activeNumber = 1;

  private int commands;
  private boolean dirty;
  private boolean flushRequested;

  /// The size, as counted for the quota, of the memtable that is being flushed. It is kept here
  /// until the storage worker adds it to the `SpaceAccount`.
  private volatile long sealedBytes;

  /// Whether a command is being applied. An observer may request a flush meanwhile, but a memtable
  /// must not end within a command.
  private boolean withinCommand;

  private Point applied;
  private Supplier<Bytes> kept;

  /// How many commands have been applied since the last completely applied log entry.
  private int begun;

  /// Creates a flusher that continues from the state in the engine.
  ///
  /// @param stored the log position stored in the engine
  /// @param beforeFlush adds the changes that are not in the active memtable yet
  public MemtableFlusher(
      SharedEngine engine,
      Worker storage,
      Memtables memtables,
      LiveKeyCache cache,
      Spans spans,
      SpaceAccount account,
      Durable stored,
      Supplier<Meta.Revisions> revisions,
      Consumer<Memtable> beforeFlush,
      Runnable afterFlush,
      Size flushSize) {
    this.engine = engine;
    this.storage = storage;
    this.memtables = memtables;
    this.cache = cache;
    this.spans = spans;
    this.account = account;
    this.applied = stored.applied();
    this.kept = stored::metadata;
    this.begun = stored.appliedCommands();
    this.revisions = revisions;
    this.beforeFlush = beforeFlush;
    this.afterFlush = afterFlush;
    this.flushSize = flushSize;
  }

  /// Records that a command starts to be applied. The active memtable is not flushed until the
  /// command ends.
  public void onCommandStart() {
    require(!withinCommand, "a command starts within another");

    withinCommand = true;
    begun++;
    commands++;
    dirty = true;
  }

  /// Records that the current command is completely applied.
  public void onCommandEnd() {
    withinCommand = false;
  }

  /// The position of the current command in the log, as one number: the position of its entry, and
  /// its place within the entry. The number is the same on all replicas.
  public long commandPosition() {
    require(begun < 1 << PLACE_BITS, "an entry has %s commands", begun);
    return ((applied.index() + 1) << PLACE_BITS) | begun;
  }

  /// The index of the entry that has the command at a [position][#commandPosition].
  public static long entryAt(long position) {
    return position >>> PLACE_BITS;
  }

  /// Records that all commands of a log entry are applied, and flushes the active memtable if that
  /// is due.
  public void onEntryApplied(Point point, Supplier<Bytes> newKept) {
    applied = point;
    kept = newKept;
    begun = 0;
    dirty = true;
    flushIfDue();
  }

  public boolean isWithinEntry() {
    return begun > 0;
  }

  /// The size, as counted for the quota, of the versions in the memtables that have not been added
  /// to the `SpaceAccount` yet.
  public long unflushedBytes() {
    return memtables.active().sum().countedBytes() + sealedBytes;
  }

  /// Whether all changes in the memtables have been flushed to the engine.
  public boolean isFlushed() {
    return !dirty && memtables.flushing() == null;
  }

  /// Flushes the active memtable as soon as possible, however small it is.
  public void flushSoon() {
    flushRequested = flushRequested || dirty;
    flushIfDue();
  }

  /// Runs an action on the loop once the engine contains everything applied so far. If the engine
  /// is already that far, the action runs at once.
  public void whenFlushed(Runnable action) {
    await(false, action);
  }

  /// Like [#whenFlushed], but waits for a moment at which the engine contains no partly applied log
  /// entry.
  public void whenFlushedBetweenEntries(Runnable action) {
    await(true, action);
  }

  /// Takes a snapshot of the engine that contains everything applied so far, including the command
  /// that is being applied. If that command or a later one is a compaction, the snapshot is taken
  /// before the storage starts any work for it.
  ///
  /// @param taker runs on the loop, and has to close the snapshot
  public void takeSnapshot(Consumer<Engine.Snapshot> taker) {
    if (dirty) {
      snapshotTakers.add(taker);
      flushSoon();
    } else if (isFlushed()) {
      taker.accept(engine.engine().snapshot());
    } else {
      // The storage worker takes the snapshot directly after the flush that is in progress.
      engine.run(storage, Engine::snapshot, taker);
    }
  }

  private void await(boolean betweenEntries, Runnable action) {
    boolean unfinished = betweenEntries && isWithinEntry();
    if (isFlushed() && !unfinished) {
      action.run();
    } else {
      waiters.add(
          new Waiter(
              dirty || unfinished ? activeNumber : activeNumber - 1, betweenEntries, action));
      flushIfDue();
    }
  }

  /// Whether the memtable has to be flushed before the next log entry is applied, because a caller
  /// waits for the engine to reach a boundary between two entries. Without this rule, every
  /// memtable might end within an entry, and the caller would wait forever.
  public boolean mustFlushFirst() {
    return dirty && !isWithinEntry() && waiters.stream().anyMatch(Waiter::betweenEntries);
  }

  /// Runs an action on the loop when the next flush has freed memory.
  public void whenMemoryFreed(Runnable action) {
    roomWaiters.add(action);
    flushSoon();
  }

  /// Flushes the active memtable if that is due.
  public void flushIfDue() {
    if (dirty && !withinCommand && memtables.flushing() == null && isFlushDue()) {
      flush();
    }
  }

  private boolean isFlushDue() {
    return flushRequested
        || commands >= flushSize.commands
        || memtables.active().bytes() >= flushSize.bytes
        || (!waiters.isEmpty()
            && (!isWithinEntry() || waiters.stream().anyMatch(waiter -> !waiter.betweenEntries)));
  }

  private void flush() {
    var batch = new Batch();
    boolean betweenEntries = !isWithinEntry();
    Meta.putApplied(batch, new Durable(applied, kept.get(), begun));
    var now = revisions.get();
    Meta.putRevisions(batch, now);
    beforeFlush.accept(memtables.active());
    var memtable = memtables.seal();
    long number = activeNumber++;
    commands = 0;
    dirty = false;
    flushRequested = false;
    sealedBytes = memtable.sum().countedBytes();
    var takers = List.copyOf(snapshotTakers);
    snapshotTakers.clear();
    Consumer<List<Engine.Snapshot>> then =
        snapshots -> {
          onFlushed(number, betweenEntries);
          for (int i = 0; i < takers.size(); i++) {
            takers.get(i).accept(snapshots.get(i));
          }
        };
    engine.run(
        storage,
        to -> {
          memtable.addTo(batch);
          var changes = HiddenVersions.replace(memtable, to, batch);
          spans.beforeFlush(changes, memtable.pendingDeletes(), now.newest());
          sealedBytes = 0;
          account.write(batch, memtable.sum());
          return takers.stream().map(_ -> to.snapshot()).toList();
        },
        then);
  }

  private void onFlushed(long number, boolean betweenEntries) {
    cache.onFlush(memtables.dropFlushed().newest());
    runWaiters(number, betweenEntries);
    var forRoom = List.copyOf(roomWaiters);
    roomWaiters.clear();
    flushIfDue();
    forRoom.forEach(Runnable::run);
    afterFlush.run();
  }

  private void runWaiters(long number, boolean betweenEntries) {
    var due = new ArrayDeque<Waiter>();
    waiters.removeIf(waiter -> {
      if (waiter.memtable > number || (waiter.betweenEntries && !betweenEntries)) {
        return false;
      } else if (waiter.betweenEntries) {
        // Actions that require the engine to be between two log entries run first, because the
        // other waiting actions may start a flush that ends in the middle of an entry.
        due.addFirst(waiter);
      } else {
        due.addLast(waiter);
      }
      return true;
    });
    due.forEach(waiter -> waiter.action.run());
  }
}
