package io.quorate.store.apply;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.replica.Worker;
import io.quorate.store.command.Action;
import io.quorate.store.command.Command;
import io.quorate.store.engine.Engine;
import io.quorate.store.memtable.DeleteSlice;
import io.quorate.store.mvcc.PendingDelete;
import io.quorate.store.mvcc.PendingDeletes;
import io.quorate.store.space.SpaceAccount;
import io.quorate.store.txn.DeleteRules;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/// Writes the changes of large deletes to the engine in the background, one [DeleteSlice] after the
/// other. Their commands are applied already, and reads see their effect through [PendingDeletes].
public final class DeleteWriter {
  /// Each read of a key looks at all pending deletes. So with more of them, commands wait.
  private static final int MAX_PENDING = 64;

  private final Layers layers;
  private final Worker storage;
  private final SpaceAccount account;
  private final DeleteRules.Slice size;
  private final LongSupplier featureLevel;
  private final IntConsumer onCounted;

  /// Run after the next slice.
  private final List<Runnable> waiters = new ArrayList<>();

  private boolean isHoldingCommand;
  private boolean isWorking;
  private boolean isStopped;

  /// Continues the deletes that are pending in the engine.
  ///
  /// @param onCounted takes the number of deleted keys that no command has counted
  public DeleteWriter(
      Layers layers,
      Worker storage,
      SpaceAccount account,
      DeleteRules.Slice size,
      LongSupplier featureLevel,
      IntConsumer onCounted) {
    this.onCounted = onCounted;
    this.layers = layers;
    this.storage = storage;
    this.account = account;
    this.size = size;
    this.featureLevel = featureLevel;
    layers.memtables().setPending(PendingDeletes.of(layers.engine().engine()));
    writeIfNeeded();
  }

  DeleteRules.Slice sliceSize() {
    return size;
  }

  private List<PendingDelete> pending() {
    return layers.memtables().pending().all();
  }

  /// Takes the pending deletes of the command that is being applied.
  public void add(List<PendingDelete> deletes) {
    if (!deletes.isEmpty()) {
      layers.memtables().addPending(deletes);
      writeIfNeeded();
    }
  }

  public boolean isBusy() {
    return !pending().isEmpty();
  }

  /// Whether the keys of an ended lease with this id are being deleted. The delete finds them by
  /// that id, so no key may be attached to it meanwhile.
  public boolean isEnding(long lease) {
    return lease != 0 && pending().stream().anyMatch(delete -> delete.lease() == lease);
  }

  /// Whether a command may be applied now. If not, `ready` runs after the next slice, so that the
  /// caller sees the progress.
  boolean admits(Bytes command, Runnable ready) {
    // An earlier version could not complete a delete whose keys were put again.
    isHoldingCommand =
        isBusy()
            && (!FeatureLevel.BACKGROUND_DELETES.isReachedAt(featureLevel.getAsLong())
                || pending().size() > MAX_PENDING
                || grantsEndingLease(command));
    if (isHoldingCommand) {
      waiters.add(ready);
    }
    return !isHoldingCommand;
  }

  private boolean grantsEndingLease(Bytes encoded) {
    try {
      var command = Command.decode(encoded);
      return command.type() == Command.Type.LEASE_GRANT
          && command.action() instanceof Action.Grant(var grant)
          && isEnding(grant.id());
    } catch (MalformedException e) {
      return false;
    }
  }

  /// Whether the next command waits for slices.
  boolean isHoldingCommand() {
    return isHoldingCommand;
  }

  /// Runs an action on the loop once the deletes up to a revision are completely in the engine.
  public void whenWritten(long revision, Runnable action) {
    if (isBusy() && pending().getFirst().revision() <= revision) {
      waiters.add(() -> whenWritten(revision, action));
    } else {
      action.run();
    }
  }

  /// Ends the work, because this state is about to be replaced or closed.
  public void stop() {
    isStopped = true;
  }

  private void writeIfNeeded() {
    if (isBusy() && !isWorking && !isStopped) {
      isWorking = true;
      layers.flusher().whenFlushed(this::writeSlice);
    }
  }

  private void writeSlice() {
    if (isStopped) {
      runWaiters();
    } else {
      Worker worker = isHoldingCommand ? storage : storage::runGently;
      layers.engine().run(worker, this::write, this::onWritten);
    }
  }

  private DeleteSlice write(Engine to) {
    var state = layers.spans().view(to);
    var slice = DeleteSlice.of(state, size.keys(), size.bytes());
    layers.spans().beforeWrite(slice.newest().values(), state.revisions().newest());
    account.write(slice.batch(), slice.countedBytes());
    return slice;
  }

  private void onWritten(DeleteSlice slice) {
    layers.cache().onFlush(slice.newest());
    onCounted.accept(slice.uncountedKeys());
    if (slice.isLast()) {
      layers.memtables().setPending(layers.memtables().pending().withoutFirst());
      isWorking = false;
      writeIfNeeded();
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
