package io.quorate.store.state.apply;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.ReadCheck;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides when the next commands can be applied. It delays them while there is too little memory,
/// while data they need is being fetched from the engine, while the reader prepares a command that
/// scans many keys, and in the few cases in which the [DeleteWriter] needs that.
public final class ApplyGate {
  /// Progress of fetching the data for the next batch.
  private Fetching fetching = Fetching.NOTHING;

  /// Whether a command of the batch scans ranges or the keys of leases.
  private boolean scansKeys;

  /// The prepared changes of the next command; null if it is applied directly.
  private @Nullable PreparedCommand prepared;

  /// The same for a command that checks the reads of a transaction across groups.
  private @Nullable ReadCheck checkedReads;

  private boolean isPreparing;

  private @Nullable WriteObserver observer;

  private enum Fetching {
    NOTHING,
    /// Waits for what was fetched when the batch was announced.
    IN_PROGRESS,
    /// The rest has been fetched as well.
    FETCHED
  }

  private final Layers layers;
  private final DeleteWriter deletes;
  private final long maxMemtableBytes;
  private final int maxLoopKeys;
  private final Function<Boolean, ResponseBudget> responseBudget;

  /// @param maxMemtableBytes above this size of the memtables, no further command is applied
  /// @param maxLoopKeys how many keys a command may scan on the loop
  /// @param responseBudget gives the budget for the response to the next command. Its parameter
  ///   says whether the command belongs to a session
  public ApplyGate(
      Layers layers,
      DeleteWriter deletes,
      long maxMemtableBytes,
      int maxLoopKeys,
      Function<Boolean, ResponseBudget> responseBudget) {
    this.layers = layers;
    this.deletes = deletes;
    this.maxMemtableBytes = maxMemtableBytes;
    this.maxLoopKeys = maxLoopKeys;
    this.responseBudget = responseBudget;
  }

  public void setObserver(WriteObserver by) {
    observer = by;
  }

  /// Whether the next command is prepared.
  public boolean isPrepared() {
    return prepared != null || checkedReads != null;
  }

  /// The next command in its prepared form.
  public PreparedCommand prepared() {
    return requireNonNull(prepared);
  }

  /// The result of the check that the next command needs, if the command is prepared.
  public ReadCheck checkedReads() {
    return requireNonNull(checkedReads);
  }

  /// The command was applied or rejected.
  public void onCommandEnd() {
    prepared = null;
    checkedReads = null;
  }

  public void expect(Iterable<Bytes> commands) {
    var readSet = ReadSet.of(commands, layers.keys(), observer);
    if (!readSet.isEmpty()) {
      layers.fetcher().fetch(readSet, () -> {});
    }
  }

  /// @param responseNeeded whether a local caller waits for responses
  public boolean ready(Iterable<Bytes> commands, boolean responseNeeded, Runnable ready) {
    var first = commands.iterator().hasNext() ? commands.iterator().next() : Bytes.EMPTY;
    if (layers.flusher().mustFlushFirst()) {
      layers.flusher().whenMemoryFreed(ready);
      return false;
    } else if (!hasRoom(first, ready)) {
      return false;
    } else if (isPrepared()) {
      return true;
    }
    if (fetching == Fetching.FETCHED) {
      fetching = Fetching.NOTHING;
      return canBeApplied(first, responseNeeded, ready);
    }
    var missing = ReadSet.of(commands, layers.keys(), observer);
    scansKeys = missing.hasScans();
    if (missing.isEmpty()) {
      fetching = Fetching.NOTHING;
      return true;
    }
    if (fetching == Fetching.NOTHING && layers.fetcher().isBusy()) {
      fetching = Fetching.IN_PROGRESS;
      layers.fetcher().whenFetched(ready);
    } else {
      fetching = Fetching.FETCHED;
      layers.fetcher().fetch(missing, ready);
    }
    return false;
  }

  /// Whether the next command is being prepared, or waits for pending deletes.
  public boolean isPreparing() {
    return isPreparing || deletes.isHoldingCommand();
  }

  /// @param responseNeeded whether a local caller waits for the response
  public boolean hasRoom(Bytes next, boolean responseNeeded, Runnable ready) {
    return hasRoom(next, ready) && canBeApplied(next, responseNeeded, ready);
  }

  /// Whether a command can be applied on the loop. If it would scan too many keys, its preparation
  /// starts.
  private boolean canBeApplied(Bytes next, boolean responseNeeded, Runnable ready) {
    if (isPrepared() || !scansKeys) {
      return true;
    }
    var scans = ReadSet.of(List.of(next), layers.keys(), observer);
    if (!new ScanBudget(layers, maxLoopKeys).isExceededBy(scans)) {
      return true;
    }
    if (scans.seen().isEmpty()) {
      boolean isInSession = Command.isInSession(next);
      var budget = responseBudget.apply(isInSession);
      prepare(
          state ->
              PreparedCommand.of(
                  next, state, deletes.sliceSize(), budget, responseNeeded || isInSession),
          done -> prepared = done,
          ready);
    } else {
      prepare(
          state -> ReadCheck.of(scans.seen(), state.keys(), state.revisions().newest()),
          done -> checkedReads = done,
          ready);
    }
    return false;
  }

  /// No command is applied until the preparation is done.
  private <T> void prepare(Function<StoreView, T> work, Consumer<T> keep, Runnable ready) {
    require(!isPreparing, "another command is being prepared");
    isPreparing = true;
    layers
        .flusher()
        .whenFlushed(() ->
            layers
                .engine()
                .run(
                    layers.readers().preparer(),
                    from -> {
                      try (var snapshot = from.snapshot()) {
                        return work.apply(layers.spans().view(snapshot));
                      }
                    },
                    done -> {
                      keep.accept(done);
                      isPreparing = false;
                      ready.run();
                    }));
  }

  private boolean hasRoom(Bytes next, Runnable ready) {
    layers.flusher().flushIfDue();
    if (!deletes.admits(next, ready)) {
      return false;
    } else if (layers.memtables().hasRoom(maxMemtableBytes)) {
      return true;
    }
    layers.flusher().whenMemoryFreed(ready);
    return false;
  }
}
