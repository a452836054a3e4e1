package io.quorate.server.metrics;

import io.quorate.base.Bytes;
import io.quorate.node.DurationHistogram;
import io.quorate.store.CommandObserver;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.apply.CommandTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts and times the commands of a store, by kind. Used only on the node's loop.
final class CommandCounts implements CommandObserver {
  /// Receives the durations of one kind of command.
  interface Visitor {
    /// Receives the durations of either the successful or the failed commands of one kind.
    ///
    /// @param success whether the commands succeeded
    void visit(CommandType type, boolean success, DurationHistogram times);
  }

  private final KvStore store;
  private final LockCounts locks;
  private final AllLocks allLocks;
  private final long slowNanos;

  /// The durations of the commands that were applied successfully, by the kind of command.
  private final Map<CommandType, DurationHistogram> done = new HashMap<>();

  private final Map<CommandType, DurationHistogram> failed = new HashMap<>();
  private long slow;
  private long transactions;

  /// The kind of the command that is being applied; null if the command is invalid.
  private @Nullable CommandType current;

  private long changedBefore;
  private long startNanos;

  /// Starts to count and time the commands of a store.
  ///
  /// @param allLocks counts the locks of this store until it is deleted
  /// @param slowApply a command that takes longer counts as slow (etcd-F6)
  CommandCounts(KvStore store, AllLocks allLocks, Duration slowApply) {
    this.store = store;
    this.locks = new LockCounts(store);
    this.allLocks = allLocks;
    this.slowNanos = slowApply.toNanos();
    allLocks.add(locks);
    store.observeCommands(this);
  }

  /// An empty histogram with etcd's buckets (etcd-P4).
  private static DurationHistogram noTimes() {
    return new DurationHistogram(100_000, 20);
  }

  LockCounts locks() {
    return locks;
  }

  void forEachKind(Visitor visitor) {
    var none = noTimes();
    for (var type : CommandTable.types()) {
      visitor.visit(type, true, done.getOrDefault(type, none));
      visitor.visit(type, false, failed.getOrDefault(type, none));
    }
  }

  /// The number of commands that took longer than `--warning-apply-duration`.
  long slow() {
    return slow;
  }

  /// The number of transactions that changed more than one key.
  long transactions() {
    return transactions;
  }

  @Override
  public void onCommandStart(Bytes command) {
    current = CommandTable.typeOf(command).orElse(null);
    locks.onCommand(current == LeaseCommands.EXPIRE);
    changedBefore = changed();
    startNanos = System.nanoTime();
  }

  @Override
  public void onCommandEnd(Outcome outcome) {
    if (current != null) {
      count(current, outcome, System.nanoTime() - startNanos, changed() - changedBefore);
    }
  }

  private long changed() {
    return store.counts().puts() + store.counts().deletes();
  }

  private void count(CommandType type, Outcome outcome, long took, long changed) {
    var answer = outcome instanceof Outcome.Settled(var settled, _) ? settled : outcome;
    var times = answer instanceof Outcome.Done ? done : failed;
    times.computeIfAbsent(type, _ -> noTimes()).record(took);
    slow += took > slowNanos ? 1 : 0;
    transactions += type == KeyCommands.TXN && changed > 1 ? 1 : 0;
  }

  @Override
  public void onDelete() {
    allLocks.remove(locks);
  }
}
