package io.quorate.store.storage;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.FeatureLevel;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.BackgroundJob;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.memtable.DeleteSlice;
import io.quorate.store.storage.mvcc.DeleteRules;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.PendingDeletes;
import io.quorate.store.storage.space.RemovalPacer;
import io.quorate.store.storage.space.SpaceAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/// Writes the changes of large deletes to the engine in the background, one [DeleteSlice] after the
/// other. Their commands are applied already, and reads see their effect through [PendingDeletes].
///
/// The changes take about as much space as their keys. So a delete waits while the disk has no room
/// for them. Once a compaction has discarded the delete, its slices only remove the old versions.
public final class DeleteWriter extends BackgroundJob {
  /// What the writer needs to manage disk space: the store's size account, the free room on the
  /// disk, and the pacer of removals.
  ///
  /// @param compacted gives the compacted revision
  public record Space(
      SpaceAccount account, DiskRoom disk, RemovalPacer pacer, LongSupplier compacted) {}

  /// The limit on the number of pending deletes, which is needed because each read of a key checks
  /// all of them. Above the limit, commands wait. They do not wait while the disk has no room for
  /// the slices, because one of the commands may be the compaction that frees the space.
  private static final int MAX_PENDING = 64;

  private final Layers layers;
  private final Worker storage;
  private final Space space;
  private final DeleteRules.Slice size;
  private final LongSupplier featureLevel;
  private final IntConsumer onCounted;

  /// The actions to run after the next [DeleteSlice] is written.
  private final List<Runnable> waiters = new ArrayList<>();

  private Runnable onDeleteWritten = () -> {};

  /// The pending deletes up to this revision write no history, because a compaction has discarded
  /// them.
  private long discardedUpTo;

  private long discardedVersions;

  /// Whether the first pending delete is waiting, either for disk space or, if a compaction has
  /// discarded it, for the purge to remove the compacted versions before it.
  private boolean isWaiting;

  private boolean isHoldingCommand;

  /// Creates the writer, and loads the pending deletes that are stored in the engine.
  ///
  /// @param onCounted takes the number of keys that a slice has deleted, if their command did not
  ///   count them
  public DeleteWriter(
      Layers layers,
      Worker storage,
      Space space,
      DeleteRules.Slice size,
      LongSupplier featureLevel,
      IntConsumer onCounted) {
    this.onCounted = onCounted;
    this.layers = layers;
    this.storage = storage;
    this.space = space;
    this.size = size;
    this.featureLevel = featureLevel;
    layers.memtables().setPending(PendingDeletes.of(layers.engine().engine()));
  }

  public DeleteRules.Slice sliceSize() {
    return size;
  }

  private List<PendingDelete> pending() {
    return layers.memtables().pending().all();
  }

  /// Registers the pending deletes of the command that is being applied, and starts to write their
  /// changes.
  public void add(List<PendingDelete> deletes) {
    if (!deletes.isEmpty()) {
      layers.memtables().addPending(deletes);
      startIfNeeded();
    }
  }

  public boolean isBusy() {
    return !pending().isEmpty();
  }

  /// Handles the grant of a lease, which may reuse the id of an ended lease whose keys are still
  /// being deleted.
  public void onGrant(long lease) {
    if (isEnding(lease)) {
      require(mayReuseLeases(), "the keys of lease %s are being deleted", lease);
      layers.memtables().active().addReusedLease(lease);
    }
  }

  private boolean mayReuseLeases() {
    return FeatureLevel.FULL_DISKS.isReachedAt(featureLevel.getAsLong());
  }

  private boolean isEnding(long lease) {
    return lease != 0 && pending().stream().anyMatch(delete -> delete.lease() == lease);
  }

  /// Whether a command may be applied now. If not, `ready` runs after the next slice, so that the
  /// caller sees the progress.
  ///
  /// @param grantedLease gives the lease that the command grants; 0 if the command is not a grant
  public boolean admits(LongSupplier grantedLease, Runnable ready) {
    // Below the feature level for background deletes, every command waits for the pending deletes,
    // because that level's stored format allows no write after a pending delete. A grant also waits
    // if it reuses the id of a lease whose keys are still being deleted, because that delete would
    // then have to search all keys. From the level `FULL_DISKS` on, such a grant waits only while
    // the disk has room for the delete.
    boolean hasRoom = space.disk.hasRoom();
    isHoldingCommand =
        isBusy()
            && (!FeatureLevel.BACKGROUND_DELETES.isReachedAt(featureLevel.getAsLong())
                || (hasRoom && pending().size() > MAX_PENDING)
                || ((hasRoom || !mayReuseLeases()) && isEnding(grantedLease.getAsLong())));
    if (isHoldingCommand) {
      waiters.add(ready);
      resume();
    }
    return !isHoldingCommand;
  }

  /// Whether the next command is held back until more slices of the pending deletes are written.
  public boolean isHoldingCommand() {
    return isHoldingCommand;
  }

  /// The revision of the first pending delete; `Long.MAX_VALUE` if there is none.
  public long firstRevision() {
    return isBusy() ? pending().getFirst().revision() : Long.MAX_VALUE;
  }

  /// Sets the action that runs whenever a delete is completely in the engine.
  public void onDeleteWritten(Runnable action) {
    onDeleteWritten = action;
  }

  /// Records that a compaction has discarded the pending deletes up to `revision`, so that they
  /// only remove the old versions and write no history. The engine must have recorded a later
  /// compaction, and all changes before that revision must be purged.
  public void discardUpTo(long revision) {
    discardedUpTo = Math.max(discardedUpTo, revision);
    resume();
  }

  /// The number of old versions that were removed on behalf of pending deletes which a compaction
  /// had already discarded.
  public long discardedVersions() {
    return discardedVersions;
  }

  /// Checks again whether the first pending delete can continue, if it is waiting.
  public void resume() {
    if (isWaiting) {
      isWaiting = false;
      writeSlice();
    }
  }

  /// Returns the pending delete that waits for disk space, if there is one.
  public Optional<DeleteWait> waitForRoom() {
    return isWaiting && !isFirstCompacted()
        ? Optional.of(new DeleteWait(firstRevision(), Math.max(1, space.disk.missingRoomBytes())))
        : Optional.empty();
  }

  @Override
  public void stop() {
    super.stop();
    resume();
  }

  @Override
  protected boolean isNeeded() {
    return isBusy();
  }

  @Override
  protected void begin() {
    layers.flusher().whenFlushed(this::writeSlice);
  }

  private void writeSlice() {
    if (isStopped()) {
      runWaiters();
    } else if (firstRevision() <= discardedUpTo) {
      space.pacer.whenReady(() -> writeSlice(true));
    } else if (!isFirstCompacted() && hasRoom()) {
      writeSlice(false);
    } else {
      isWaiting = true;
    }
  }

  /// Whether a compaction has discarded the first pending delete. A compaction at the delete's own
  /// revision keeps its changes (etcd-93).
  private boolean isFirstCompacted() {
    return firstRevision() < space.compacted.getAsLong();
  }

  /// Whether the disk has room for the next [DeleteSlice]. At a low feature level, a command may be
  /// waiting for the slices, and it blocks all later commands. In that case the slices may also use
  /// the disk's reserve.
  private boolean hasRoom() {
    return space.disk.hasRoom() || (isHoldingCommand && space.disk.hasReserveLeft());
  }

  private void writeSlice(boolean isCompacted) {
    if (isStopped()) {
      runWaiters();
      return;
    }
    Worker worker = isHoldingCommand ? storage : storage::runGently;
    long maxBytes = space.pacer.stepBytes(size.bytes());
    layers
        .engine()
        .run(
            worker,
            to -> write(to, maxBytes, isCompacted),
            slice -> {
              if (isCompacted && !isStopped()) {
                space.pacer.onWritten(slice.batch());
              }
              onWritten(slice);
            });
  }

  private DeleteSlice write(Engine to, long maxBytes, boolean isCompacted) {
    var state = layers.spans().view(to);
    var slice = DeleteSlice.of(state, new DeleteRules.Slice(size.keys(), maxBytes), isCompacted);
    layers.spans().beforeWrite(slice.newest().values(), state.revisions().newest());
    space.account.write(slice.batch(), slice.sum());
    return slice;
  }

  private void onWritten(DeleteSlice slice) {
    layers.cache().onFlush(slice.newest());
    discardedVersions += slice.discardedVersions();
    onCounted.accept(slice.uncountedKeys());
    if (slice.isLast()) {
      layers.memtables().setPending(layers.memtables().pending().withoutFirst());
      end();
      onDeleteWritten.run();
    } else {
      writeSlice();
    }
    runWaiters();
  }

  private void runWaiters() {
    isHoldingCommand = false;
    var due = List.copyOf(waiters);
    waiters.clear();
    due.forEach(Runnable::run);
  }
}
