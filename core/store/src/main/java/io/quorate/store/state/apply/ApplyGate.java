package io.quorate.store.state.apply;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.PartCheck;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.DeleteWriter;
import io.quorate.store.storage.Layers;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.LimitedView;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Decides when the next commands can be applied. It delays them while there is too little memory,
/// while data they need is being fetched from the engine, while a worker prepares a command that
/// scans many keys, and in the few cases in which the [DeleteWriter] needs a delay.
public final class ApplyGate {
  /// The progress of fetching the data that the next batch of commands needs.
  private Fetching fetching = Fetching.NOTHING;

  /// Whether a command of the batch scans ranges or the keys of leases, or reads a long key.
  private boolean scansKeys;

  private boolean isPreparing;

  private enum Fetching {
    NOTHING,
    /// The gate is waiting for the prefetch that began when the batch was announced.
    IN_PROGRESS,
    /// The data that the prefetch did not cover have been requested as well.
    FETCHED
  }

  private final ApplyContext context;
  private final Layers layers;
  private final Fetcher fetcher;
  private final DeleteWriter deletes;
  private final StoreLimits limits;

  public ApplyGate(ApplyContext context, Fetcher fetcher) {
    this.context = context;
    this.layers = context.storage().layers();
    this.fetcher = fetcher;
    this.deletes = context.storage().deletes();
    this.limits = context.storage().limits();
  }

  private boolean isPrepared() {
    return context.prepared(Object.class) != null;
  }

  private ReadSet readSetOf(Iterable<Bytes> commands) {
    return ReadSet.of(commands, layers.keys(), context.observers().find(WriteObserver.class));
  }

  public void expect(Iterable<Bytes> commands) {
    var readSet = readSetOf(commands);
    if (!readSet.isEmpty()) {
      fetcher.fetch(readSet, () -> {});
    }
  }

  /// Returns whether the first of these commands can be applied now. If it cannot, `ready` runs
  /// when the caller should ask again.
  ///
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
    var missing = readSetOf(commands);
    scansKeys = missing.hasScans() || missing.hasLongKey();
    if (missing.isEmpty()) {
      fetching = Fetching.NOTHING;
      return true;
    }
    if (fetching == Fetching.NOTHING && fetcher.isBusy()) {
      fetching = Fetching.IN_PROGRESS;
      fetcher.whenFetched(ready);
    } else {
      fetching = Fetching.FETCHED;
      fetcher.fetch(missing, ready);
    }
    return false;
  }

  /// Whether the next command is being prepared, or waits for pending deletes.
  public boolean isPreparing() {
    return isPreparing || deletes.isHoldingCommand();
  }

  /// Returns whether the next command of a batch can be applied now. If it cannot, `ready` runs
  /// when the caller should ask again.
  ///
  /// @param responseNeeded whether a local caller waits for the response
  public boolean hasRoom(Bytes next, boolean responseNeeded, Runnable ready) {
    return hasRoom(next, ready) && canBeApplied(next, responseNeeded, ready);
  }

  /// Whether a command can be applied on the node loop now. If it would scan too many keys or look
  /// up a long key, this method starts to prepare it on a worker instead.
  private boolean canBeApplied(Bytes next, boolean responseNeeded, Runnable ready) {
    if (isPrepared() || !scansKeys) {
      return true;
    }
    var scans = readSetOf(List.of(next));
    if (!new ScanBudget(layers, limits.loopKeys()).isExceededBy(scans)) {
      return true;
    }
    var part = scans.lastPart();
    if (part == null) {
      boolean isInSession = Command.isInSession(next);
      var budget = context.get(KeyCommands.class).responseBudget(isInSession);
      prepare(
          state ->
              PreparedCommand.of(
                      next, state, deletes.sliceSize(), budget, responseNeeded || isInSession)
                  .in(context),
          budget::heldBytes,
          ready);
    } else {
      prepare(state -> new PartCheck(part, state.keys(), state.revisions()), () -> 0, ready);
    }
    return false;
  }

  /// Computes the result of a command on a worker. This group applies no command until that is
  /// done. The preparations of all groups take turns, so other groups are not held up.
  private void prepare(Function<StoreView, Object> work, LongSupplier heldBytes, Runnable ready) {
    require(!isPreparing, "another command is being prepared");
    isPreparing = true;
    var preparer = layers.readers().preparer();
    Runnable endStep = () -> preparer.endStep(heldBytes.getAsLong());
    layers
        .flusher()
        .whenFlushed(() ->
            layers
                .engine()
                .run(
                    preparer,
                    from -> {
                      try (var snapshot = from.snapshot()) {
                        var inSteps =
                            LimitedView.inSteps(snapshot, limits.shortReadSteps(), endStep);
                        return work.apply(layers.spans().view(inSteps));
                      }
                    },
                    done -> {
                      context.setPrepared(done);
                      isPreparing = false;
                      ready.run();
                    }));
  }

  private boolean hasRoom(Bytes next, Runnable ready) {
    layers.flusher().flushIfDue();
    if (!deletes.admits(() -> grantedLease(next), ready)) {
      return false;
    } else if (layers.memtables().hasRoom(limits.memtableBytes())) {
      return true;
    }
    layers.flusher().whenMemoryFreed(ready);
    return false;
  }

  private static long grantedLease(Bytes command) {
    return CommandTable.typeOf(command).orElse(null) == LeaseCommands.GRANT
            && CommandTable.requestOf(command) instanceof Request.LeaseGrant grant
        ? grant.id()
        : 0;
  }
}
