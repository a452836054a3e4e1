package io.quorate.store.storage;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.BackgroundJob;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.memtable.MemtableFlusher;
import io.quorate.store.storage.mvcc.ChangeHead;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.PurgeProgress;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.mvcc.VersionSum;
import io.quorate.store.storage.space.RemovalPacer;
import io.quorate.store.storage.space.SpaceAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Deletes versions from the engine that a compaction has discarded, in the background.
///
/// It walks over the changes between the previous compaction and this one. Each change leads to the
/// version that it superseded, so the cost depends on the number of changes, not on the number of
/// keys. If a value is in a value file, the purger reads at most its [ChangeHead]. Each step stores
/// its progress in the engine, so that the walk continues after a crash.
///
/// The walk stops before a pending delete, and lets [DeleteWriter] complete that delete first.
final class CompactionPurger extends BackgroundJob {
  /// The maximum number of changes that one step of the purge examines.
  private static final int STEP = 1000;

  /// A step of the purge also ends after this many bytes of keys, because a key may be as long as a
  /// request.
  private static final long STEP_BYTES = 1 << 20;

  /// A step of the purge also ends when its changes and the versions that they superseded reach
  /// this size. The limit is needed because a value that is not in a value file has to be read
  /// whole, and flushes wait for the same thread meanwhile. Changes with values in files do not
  /// count, because the purge would otherwise fall behind the writes of such values.
  private static final long STEP_VALUE_BYTES = 4 << 20;

  /// The result of one step of the purge.
  ///
  /// @param versions how many versions the step has deleted
  /// @param keptBytes the size, as counted for the quota, of the tombstones that the step has kept
  private record Step(PurgeProgress now, Batch batch, int versions, long keptBytes) {}

  /// Records that the purge for `compaction` has reached the pending delete with the revision
  /// `delete`.
  private record Obstacle(long compaction, long delete) {}

  private record Waiter(long compaction, Runnable action) {}

  private final SharedEngine engine;
  private final Worker storage;
  private final MemtableFlusher flusher;
  private final DeleteWriter deletes;
  private final SpaceAccount account;
  private final RemovalPacer pacer;
  private final LongSupplier compacted;
  private final List<Waiter> waiters = new ArrayList<>();

  private PurgeProgress progress;
  private @Nullable Obstacle obstacle;
  private long purgedVersions;
  private long keptBytes;

  CompactionPurger(
      SharedEngine engine,
      Worker storage,
      MemtableFlusher flusher,
      DeleteWriter deletes,
      SpaceAccount account,
      RemovalPacer pacer,
      LongSupplier compacted) {
    this.engine = engine;
    this.storage = storage;
    this.flusher = flusher;
    this.deletes = deletes;
    this.account = account;
    this.pacer = pacer;
    this.compacted = compacted;
    this.progress = Meta.purgeProgress(engine.engine());
  }

  @Override
  protected boolean isNeeded() {
    return !isDone()
        && !new Obstacle(compacted.getAsLong(), deletes.firstRevision()).equals(obstacle);
  }

  @Override
  protected void begin() {
    long target = compacted.getAsLong();
    // The engine must record the compaction before any version is purged. Otherwise a crash could
    // leave a state that lacks versions without being compacted. The walk also needs all changes up
    // to the target.
    flusher.whenFlushed(() -> advance(target));
  }

  private void advance(long target) {
    long reachable = Math.min(target, deletes.firstRevision() - 1);
    if (progress.done() < reachable) {
      step(reachable);
    } else {
      obstacle = new Obstacle(target, deletes.firstRevision());
      deletes.discardUpTo(Math.min(target - 1, progress.done() + 1));
      end();
    }
  }

  private boolean isDone() {
    return progress.done() >= compacted.getAsLong();
  }

  /// Runs an action on the loop once all versions discarded by this compaction are durably deleted.
  void whenPurged(long compaction, Runnable action) {
    if (isStopped() || progress.done() >= compaction) {
      engine.run(
          storage,
          to -> {
            to.sync();
            return action;
          },
          Runnable::run);
    } else {
      waiters.add(new Waiter(compaction, action));
    }
  }

  /// Runs the next step of the purge on the storage worker, as soon as the pacer allows it.
  ///
  /// @param target the compaction to start with, if none is in progress
  private void step(long target) {
    boolean isInProgress = progress.target() > progress.done();
    var from = isInProgress ? progress : next(progress, target);
    keptBytes = isInProgress ? keptBytes : 0;
    pacer.whenReady(() -> {
      long maxBytes = pacer.stepBytes(STEP_BYTES);
      if (!isStopped()) {
        engine.run(storage, in -> step(in, from, maxBytes), this::onStep);
      }
    });
  }

  private void onStep(Step step) {
    var now = step.now;
    progress = now;
    purgedVersions += step.versions;
    keptBytes += step.keptBytes;
    if (!isStopped()) {
      pacer.onWritten(step.batch);
    }
    if (now.target() > now.done() && !isStopped()) {
      step(now.target());
    } else {
      end();
    }
    runWaiters();
  }

  private void runWaiters() {
    var due =
        waiters.stream()
            .filter(waiter -> isStopped() || waiter.compaction <= progress.done())
            .toList();
    waiters.removeAll(due);
    due.forEach(waiter -> whenPurged(waiter.compaction, waiter.action));
  }

  /// The number of compacted versions that have been deleted from the engine.
  long purgedVersions() {
    return purgedVersions + deletes.discardedVersions();
  }

  /// The size, as counted for the quota, of the tombstones at the compacted revision, which stay
  /// until the next compaction. The result is 0 until the purge has found them all, and after a
  /// restart.
  long keptDeletionBytes() {
    return isDone() ? keptBytes : 0;
  }

  /// The last compaction whose discarded versions are deleted.
  long purged() {
    return progress.done();
  }

  @Override
  public void stop() {
    super.stop();
    runWaiters();
  }

  /// Takes one step of the purge's walk over the changes. It deletes the versions that the next
  /// changes have superseded, and the tombstones that are older than the compaction (etcd-93).
  private Step step(Engine in, PurgeProgress from, long maxBytes) {
    long kept = 0;
    var discarded = new TreeMap<Bytes, Version>();
    var now = PurgeProgress.upTo(from.target());
    try (var changes =
            in.cursor(
                Family.REV,
                Layout.revision(from.mod(), from.sub()),
                Layout.revision(from.target() + 1, 0));
        var index = in.cursor(Family.IDX, Bytes.EMPTY, null)) {
      int looked = 0;
      long bytes = 0;
      long valueBytes = 0;
      while (changes.isValid()
          && looked < STEP
          && bytes < maxBytes
          && valueBytes < STEP_VALUE_BYTES) {
        looked++;
        if (changes.isKnownCreation() && Layout.mod(changes.key()) < from.target()) {
          // a change that created its key leaves nothing to discard: see findDiscarded
          changes.next();
          continue;
        }
        var change = ChangeHead.at(changes, index);
        var version = change.version();
        bytes += change.escaped().length();
        int supersededSize = findDiscarded(change, index, from.target(), discarded);
        valueBytes += change.isInFile() ? 0 : version.size() + supersededSize;
        kept += version.mod() == from.target() && version.isDelete() ? version.countedBytes() : 0;
        changes.next();
      }
      if (changes.isValid()) {
        var next = changes.key();
        now = new PurgeProgress(from.done(), from.target(), Layout.mod(next), Layout.sub(next));
      }
    }
    var batch = new Batch();
    discarded.forEach((entry, version) -> {
      batch.remove(Family.IDX, entry);
      batch.remove(Family.REV, Layout.revision(version.mod(), version.sub()));
    });
    Meta.putPurgeProgress(batch, now);
    account.write(
        batch,
        discarded.values().stream()
            .map(VersionSum::of)
            .reduce(VersionSum.NONE, VersionSum::plus)
            .negated());
    return new Step(now, batch, discarded.size(), kept);
  }

  /// Returns the position at which the purge for a compaction starts to walk over the changes. The
  /// walk includes the revision of the previous compaction, because the tombstones of that revision
  /// were kept.
  private static PurgeProgress next(PurgeProgress before, long target) {
    return new PurgeProgress(before.done(), target, Math.max(before.done(), 0), 0);
  }

  /// Finds the versions to discard because of a change: the version that it superseded, and the
  /// change itself if it is a deletion older than the compaction.
  ///
  /// @param discarded receives these versions, keyed by their entries in `IDX`
  /// @return the size of the superseded version; 0 if there is none
  private static int findDiscarded(
      ChangeHead change, EngineView.Cursor index, long target, Map<Bytes, Version> discarded) {
    var escaped = change.escaped();
    var version = change.version();
    long mod = version.mod();
    // A change that creates a key can have superseded only a tombstone, and the walk has already
    // handled that tombstone.
    if (mod < target && version.isCreation()) {
      return 0;
    }
    if (mod < target && version.isDelete()) {
      discarded.put(Layout.history(escaped, mod, version.sub()), version);
    }
    index.seek(Layout.historyBefore(escaped, mod, version.sub()));
    if (!index.isValid() || !Layout.escapedKeyOf(index.key()).equals(escaped)) {
      return 0;
    }
    var superseded = Version.ofStored(index.value());
    discarded.put(index.key(), superseded);
    return superseded.size();
  }
}
