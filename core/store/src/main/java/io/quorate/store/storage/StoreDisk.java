package io.quorate.store.storage;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.space.HeldStates;
import io.quorate.store.storage.space.StoreSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The disk space of a store: how much the store takes, which work waits for space, and how space
/// is reclaimed.
public final class StoreDisk {
  private final Layers layers;
  private final Worker storage;
  private final StoreLimits limits;
  private final DeleteWriter.Space ofDeletes;
  private final DeleteWriter deletes;
  private final CompactionPurger purger;
  private final StoreSpace space;
  private final HeldStates held;
  private final Runnable onTick;

  /// The callers who wait for a defragmentation.
  private final List<Consumer<Optional<String>>> defragmenting = new ArrayList<>();

  private LongSupplier recordBytes = () -> 0;
  private boolean isRetired;
  private boolean isDeleted;

  StoreDisk(
      Layers layers,
      Worker storage,
      StoreLimits limits,
      DeleteWriter.Space ofDeletes,
      DeleteWriter deletes,
      CompactionPurger purger,
      Runnable onTick) {
    this.onTick = onTick;
    this.layers = layers;
    this.storage = storage;
    this.limits = limits;
    this.ofDeletes = ofDeletes;
    this.deletes = deletes;
    this.purger = purger;
    this.space =
        new StoreSpace(
            layers.engine(),
            storage,
            ofDeletes.account(),
            layers.flusher()::unflushedBytes,
            () -> recordBytes.getAsLong());
    this.held = new HeldStates(ofDeletes.account(), space, ofDeletes.disk());
  }

  /// Sets the supplier of the size of the records that count towards [#bytesInUse] in addition to
  /// the keys.
  public void countRecords(LongSupplier bytes) {
    recordBytes = bytes;
  }

  /// The free space of the disk beyond its reserve.
  public long roomBytes() {
    return ofDeletes.disk().roomBytes();
  }

  public boolean hasRoom() {
    return ofDeletes.disk().hasRoom();
  }

  /// Whether the removal of compacted versions is paused, because its latest attempt freed no disk
  /// space.
  public boolean isPurgeWaiting() {
    return !isDeleted && ofDeletes.pacer().isStarved();
  }

  /// Disk space that the store takes, in bytes: an estimate.
  public long bytesOnDisk() {
    return isDeleted ? 0 : space.bytesOnDisk();
  }

  /// The size to which the quota applies: see [io.quorate.store.storage.space].
  public long bytesInUse() {
    return isDeleted ? 0 : space.bytesInUse();
  }

  /// The amount of dead space that is never worth a rewrite. A value file that is still growing may
  /// contain this much.
  public long slackBytes() {
    return limits.valueFiles().fileBytes() / 8;
  }

  /// Returns the store's sizes in detail. Must not be called after the store has been deleted.
  public StoreSpace space() {
    return space;
  }

  /// Returns the old states of the store that are kept open for clients.
  public HeldStates held() {
    return held;
  }

  /// Computes from scratch what [StoreSpace#countedBytes] should be. This reads all changes, so it
  /// is meant for simulations and tests.
  public long recountedBytes() {
    long bytes = layers.flusher().unflushedBytes();
    try (var changes = layers.engine().engine().cursor(Engine.Family.REV, Bytes.EMPTY, null)) {
      for (; changes.isValid(); changes.next()) {
        bytes += changes.value().length() + Version.OVERHEAD;
      }
    }
    return bytes;
  }

  /// Whether a large delete is applied, but not all of its changes are written.
  public boolean hasPendingDeletes() {
    return !isDeleted && deletes.isBusy();
  }

  /// The large delete that waits for room on the disk, if there is one.
  public Optional<DeleteWait> waitingDelete() {
    return isDeleted ? Optional.empty() : deletes.waitForRoom();
  }

  /// Continues the work that was postponed or that waits for disk space. Call this method about
  /// once a second.
  public void retryWaitingWork() {
    ofDeletes.pacer().tick();
    deletes.resume();
    onTick.run();
  }

  /// The size of the tombstones at the compacted revision, as far as it is known. These tombstones
  /// stay until the next compaction.
  public long keptDeletionBytes() {
    return purger.keptDeletionBytes();
  }

  /// How many compacted versions were deleted from this engine.
  public long purgedVersions() {
    return purger.purgedVersions();
  }

  /// Whether versions that a compaction has discarded still count for [#bytesInUse].
  public boolean isPurging() {
    return !isDeleted && purger.purged() < ofDeletes.compacted().getAsLong();
  }

  /// Runs an action on the loop once all versions discarded by a compaction are durably deleted on
  /// this node.
  public void whenPurged(long compacted, Runnable action) {
    purger.whenPurged(compacted, action);
  }

  /// Reclaims disk space of deleted data, and converts data of earlier formats, in the background.
  ///
  /// @param maxBytes the conversion ends early if the storage reaches this size; 0 skips the
  ///   conversion
  /// @param done is called on the loop at the end, with the error if there was one
  public void defragment(long maxBytes, Consumer<Optional<String>> done) {
    defragmenting.add(done);
    whenPurged(
        ofDeletes.compacted().getAsLong(),
        () -> {
          space.onReclaim();
          layers.engine().run(storage, to -> rewrite(to, maxBytes, done), _ -> {});
        });
  }

  private Engine rewrite(Engine engine, long maxBytes, Consumer<Optional<String>> done) {
    if (maxBytes > 0) {
      engine.convert(maxBytes);
    }
    engine.defragment(failure -> storage.run(() -> {}, () -> onDefragmented(done, failure)));
    return engine;
  }

  private void onDefragmented(Consumer<Optional<String>> done, Optional<String> failure) {
    if (!isRetired) {
      space.measure(() -> {
        if (defragmenting.remove(done)) {
          done.accept(failure);
        }
      });
    }
  }

  void retire(boolean delete) {
    isRetired = true;
    if (delete) {
      isDeleted = true;
      var ended = List.copyOf(defragmenting);
      defragmenting.clear();
      // deleting the store frees all the space that these callers wait for
      ended.forEach(done -> done.accept(Optional.empty()));
    }
  }
}
