package io.quorate.store.apply;

import static io.quorate.base.InvariantException.require;

import io.quorate.store.engine.Engine;
import io.quorate.store.memtable.Memtable;
import io.quorate.store.mvcc.Meta;
import io.quorate.store.mvcc.PendingDelete;
import io.quorate.store.request.KeySet;
import io.quorate.store.txn.DeleteRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the changes of large deletes to the engine, one slice after the other.
///
/// The command is applied already. It has stored its revision together with a [PendingDelete] for
/// each large delete. Each slice is a memtable that records the remaining keys. So the work
/// continues after a crash, without the log.
///
/// The next slice is read while one is written.
///
/// Until the last slice is in the engine, no command is applied and reads of the keys wait.
public final class PendingDeletes {
  /// @param rest null after the last slice of a delete
  private record Slice(Memtable changes, @Nullable PendingDelete rest) {}

  private final Layers layers;
  private final DeleteRules.Slice size;

  /// The index of each is its number in the engine. The last one is written first.
  private final List<PendingDelete> pending = new ArrayList<>();

  private final List<Runnable> waiters = new ArrayList<>();

  /// The slice that waits until the one before it is in the engine.
  private @Nullable Slice next;

  private boolean isReading;
  private boolean isWriting;
  private boolean stopped;

  /// Continues the deletes that are pending in the engine.
  public PendingDeletes(Layers layers, DeleteRules.Slice size) {
    this.layers = layers;
    this.size = size;
    start(Meta.pendingDeletes(layers.engine().engine()));
  }

  DeleteRules.Slice sliceSize() {
    return size;
  }

  /// Takes the pending deletes of the command that is being applied.
  ///
  /// @param deletes they have no key in common
  public void add(List<PendingDelete> deletes) {
    for (int i = 0; i < deletes.size(); i++) {
      layers.memtables().active().putPendingDelete(i, deletes.get(i));
    }
    start(deletes);
  }

  private void start(List<PendingDelete> deletes) {
    if (!deletes.isEmpty()) {
      pending.addAll(deletes);
      layers.flusher().beginSlices(new KeySet(deletes.stream().map(PendingDelete::range).toList()));
      layers.flusher().whenWritten(this::proceed);
    }
  }

  public boolean isBusy() {
    return layers.memtables().hasPendingDeletes();
  }

  /// Runs an action on the loop after the next slice. So a caller that waits sees the progress.
  void afterSlice(Runnable action) {
    waiters.add(action);
  }

  /// Ends the work, because the store is closed. It continues when the store is opened again.
  public void stop() {
    stopped = true;
  }

  /// No slice is being written.
  private void proceed() {
    if (stopped) {
      return;
    }
    isWriting = false;
    var ready = next;
    next = null;
    if (ready != null) {
      write(ready);
    } else if (pending.isEmpty()) {
      layers.flusher().endSlices();
    } else if (!isReading) {
      read(pending.getLast());
    }
    var due = List.copyOf(waiters);
    waiters.clear();
    due.forEach(Runnable::run);
  }

  private void read(PendingDelete delete) {
    isReading = true;
    layers.engine().run(layers.readers().preparer(), from -> slice(from, delete), this::onRead);
  }

  private void onRead(Slice slice) {
    isReading = false;
    if (isWriting) {
      next = slice;
    } else if (!stopped) {
      write(slice);
    }
  }

  private Slice slice(Engine from, PendingDelete delete) {
    var changes = new Memtable();
    long bytes = 0;
    try (var snapshot = from.snapshot();
        var walk = delete.walk(layers.spans().view(snapshot).keys())) {
      while (changes.size() < delete.count()) {
        require(walk.next(), "the engine lacks keys of %s", delete);
        var key = walk.key();
        bytes += key.length();
        if (changes.size() > 0 && !size.holds(changes.size() + 1, bytes)) {
          return new Slice(changes, delete.after(changes.size(), key));
        }
        changes.addDelete(key, delete.revision(), delete.sub() + changes.size(), walk.version());
      }
      require(!walk.next(), "the engine has more keys than %s", delete);
    }
    return new Slice(changes, null);
  }

  private void write(Slice slice) {
    isWriting = true;
    pending.removeLast();
    slice.changes.putPendingDelete(pending.size(), slice.rest);
    if (slice.rest != null) {
      pending.add(slice.rest);
      read(slice.rest);
    }
    layers.flusher().writeSlice(slice.changes, this::proceed);
  }
}
