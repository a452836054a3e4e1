package io.quorate.replica.apply;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.log.EntryIndex;
import io.quorate.replica.ports.Commands;
import io.quorate.replica.ports.ReplicaListener;
import io.quorate.replica.ports.SharedBudget;
import io.quorate.replica.ports.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies entries that are decided *and* durable here, in order. Works in time slices, so that a
/// long batch never delays a heartbeat. With local reads, an entry must also be [due][ApplyDelay].
///
/// @param <R> the result of a command
public final class Applier<R> {
  /// An entry of which some commands are not applied yet.
  private final class InProgress {
    final Payload.@Nullable Batch batch;

    /// Whether callers on this replica wait for the results of the batch's commands.
    final boolean isOwn;

    final List<Bytes> commands;
    final List<@Nullable R> results = new ArrayList<>();
    int next;
    boolean isAdmitted;

    /// Creates the state for applying a batch.
    ///
    /// @param next the number of the batch's commands that were applied earlier
    InProgress(Payload.@Nullable Batch batch, boolean isOwn, List<Bytes> commands, int next) {
      require(next <= commands.size(), "%d commands of %d were applied", next, commands.size());
      this.batch = batch;
      this.isOwn = isOwn;
      this.commands = commands;
      this.next = next;
    }
  }

  private final StateMachine<R> machine;
  private final ReplicaId self;
  private final long incarnation;

  /// The era of the next entry to apply.
  private final Supplier<Era> era;

  private final LongSupplier clock;
  private final ReplicaListener<R> listener;

  /// The memory budget for decided entries that wait in the queue. If it is used up, later entries
  /// are read back from the journal.
  private final SharedBudget.Part room;

  private final ArrayDeque<Entry> queue = new ArrayDeque<>();

  private final ApplyDelay delay;
  private BatchWindows windows;
  private Point applied;

  /// How many commands of the next entry were applied before the last start.
  private int appliedBefore;

  private Point decided;
  private @Nullable InProgress inProgress;

  /// Whether the next command has to wait for the state machine's storage, and since when.
  private boolean isWaiting;

  private long waitingSince;
  private long ownBatchBegunAt;

  /// A counter that numbers the waits for the state machine's storage, so that the callback of an
  /// earlier wait, or of a state that has been replaced, has no effect.
  private long waits;

  public Applier(
      StateMachine<R> machine,
      ReplicaId self,
      long incarnation,
      Supplier<Era> era,
      LongSupplier clock,
      SharedBudget.Part room,
      ReplicaListener<R> listener) {
    this.machine = machine;
    this.self = self;
    this.incarnation = incarnation;
    this.era = era;
    this.clock = clock;
    this.delay = new ApplyDelay(clock);
    this.room = room;
    this.listener = listener;
    var durable = machine.durableState();
    this.applied = durable.applied();
    this.appliedBefore = durable.appliedCommands();
    this.decided = applied;
    this.windows = BatchWindows.of(durable);
  }

  /// The last entry that was applied.
  public Point applied() {
    return applied;
  }

  /// The last entry that is known to be decided.
  public Point decided() {
    return decided;
  }

  public ApplyDelay delay() {
    return delay;
  }

  /// Returns the number of decided entries that the apply delay for local reads still holds back.
  public long delayedEntries() {
    return decided.index() - Math.clamp(delay.lastDue(), applied.index(), decided.index());
  }

  /// Whether a batch may still take effect; see [BatchWindows#admits].
  public boolean mayTakeEffect(BatchId id) {
    return windows.admits(id);
  }

  /// Whether the queue is full, so that no more batches should be proposed.
  public boolean isFull() {
    return !queue.isEmpty() && !room.fits(0);
  }

  /// Gives the state machine advance notice of entries that are being journaled and will probably
  /// be decided.
  public void expect(List<Entry> entries) {
    for (var entry : entries) {
      if (entry.payload() instanceof Payload.Batch batch) {
        machine.expect(Commands.of(batch));
      }
    }
  }

  /// Queues newly decided entries to be applied.
  ///
  /// @param entries the entries after the last decided one
  /// @param ofEntries the era to which they belong
  public void onDecided(List<Entry> entries, Era ofEntries) {
    delay.hold(decided.index() + 1, ofEntries.options().applyDelayNanos());
    for (var entry : entries) {
      require(entry.index() == decided.index() + 1, "decided %s after %s", entry, decided);
      if (nextToQueue() == entry.index() && (queue.isEmpty() || room.fits(0))) {
        enqueue(entry);
      }
      decided = entry.point();
    }
  }

  private void enqueue(Entry entry) {
    queue.addLast(entry);
    room.add(entry.size());
  }

  /// Records how far the log is decided according to the journal after a restart, so that the
  /// decided entries that are not applied yet will be read back and applied.
  ///
  /// @param eras a list that includes the eras of these entries. The journal does not record how
  ///   long an entry has already waited, so the entries wait again for the longest apply delay of
  ///   these eras
  public void onRestored(Point lastDecided, List<Era> eras) {
    long longest =
        eras.stream().mapToLong(each -> each.options().applyDelayNanos()).max().orElse(0);
    delay.hold(applied.index() + 1, longest);
    decided = lastDecided;
  }

  /// The index after the last entry in memory.
  private long nextToQueue() {
    return queue.isEmpty() ? applied.index() + 1 : queue.getLast().index() + 1;
  }

  /// The index of the next entry if it has to be read back from the journal; 0 if not.
  public long missing() {
    return queue.isEmpty() && applied.index() < decided.index() ? applied.index() + 1 : 0;
  }

  public void onReadBack(List<Entry> entries) {
    for (var entry : entries) {
      if (entry.index() == nextToQueue() && entry.index() <= decided.index()) {
        enqueue(entry);
      }
    }
  }

  /// When the next command began to wait for storage, in monotonic nanoseconds. [Long#MAX_VALUE] if
  /// it does not wait.
  public long waitingSince() {
    return isWaiting ? waitingSince : Long.MAX_VALUE;
  }

  /// When applying began for the latest batch with callers at this replica, in monotonic
  /// nanoseconds.
  public long ownBatchBegunAt() {
    return ownBatchBegunAt;
  }

  /// Whether [#apply] would apply a command, or at least ask the state machine to.
  public boolean canApply(EntryIndex index, long durableFrame) {
    return !isWaiting
        && !queue.isEmpty()
        && applied.index() < delay.lastDue()
        && isDurable(queue.getFirst(), index, durableFrame);
  }

  private static boolean isDurable(Entry entry, EntryIndex index, long durableFrame) {
    return index.frameOf(entry.index()) <= durableFrame;
  }

  /// Applies commands, at least one, until none is left, the state machine has to wait, or the time
  /// is up.
  public void apply(EntryIndex index, long durableFrame, long budgetNanos) {
    long end = clock.getAsLong() + budgetNanos;
    var before = applied;
    while (canApply(index, durableFrame)) {
      var current = inProgress == null ? begin(queue.getFirst()) : inProgress;
      inProgress = current;
      if (!work(current, end)) {
        break;
      }
      inProgress = null;
      finish(current);
      if (clock.getAsLong() - end >= 0) {
        break;
      }
    }
    if (applied.index() > before.index()) {
      listener.onProgress();
    }
  }

  private InProgress begin(Entry entry) {
    int next = appliedBefore;
    appliedBefore = 0;
    var batch = windows.effectOf(entry, era.get());
    var commands = Commands.of(batch);
    boolean isOwn =
        batch != null
            && !commands.isEmpty()
            && batch.id().origin().equals(self)
            && batch.id().incarnation() == incarnation;
    if (isOwn) {
      ownBatchBegunAt = clock.getAsLong();
    }
    return new InProgress(batch, isOwn, commands, next);
  }

  /// Applies commands of the current entry until the time is up or the state machine has to wait.
  ///
  /// @return whether all commands of the entry are applied
  private boolean work(InProgress current, long end) {
    while (current.next < current.commands.size()) {
      isWaiting = true;
      if (!isReady(current)) {
        waitingSince = clock.getAsLong();
        return false;
      }
      isWaiting = false;
      var result = machine.apply(current.commands.get(current.next++), current.isOwn);
      if (current.isOwn) {
        current.results.add(result);
      }
      if (current.next < current.commands.size() && clock.getAsLong() - end >= 0) {
        return false;
      }
    }
    return true;
  }

  private boolean isReady(InProgress current) {
    long wait = ++waits;
    Runnable ready = () -> isWaiting = isWaiting && wait != waits;
    if (current.isAdmitted) {
      return machine.hasRoom(current.commands.get(current.next), current.isOwn, ready);
    }
    var rest = current.commands.subList(current.next, current.commands.size());
    current.isAdmitted = machine.isReady(rest, current.isOwn, ready);
    return current.isAdmitted;
  }

  private void finish(InProgress done) {
    var entry = queue.removeFirst();
    require(
        entry.index() == applied.index() + 1 && entry.index() <= decided.index(),
        "applied entry %d after %s, with %s decided",
        entry.index(),
        applied,
        decided);
    room.add(-entry.size());
    applied = entry.point();
    windows.onApplied(entry, done.batch);
    machine.onEntryApplied(applied, this::metadata);
    if (done.batch != null && done.isOwn) {
      listener.onApplied(done.batch.id(), done.results);
    }
  }

  private Bytes metadata() {
    return new ReplicaMetadata(era.get(), windows).encode();
  }

  /// Continues from a newer state, which the state machine has installed from another replica's
  /// image.
  public void onInstalled(StateMachine.Durable installed) {
    var point = installed.applied();
    require(point.index() > applied.index(), "installed %s over %s", point, applied);
    applied = point;
    appliedBefore = installed.appliedCommands();
    windows = BatchWindows.of(installed);
    if (decided.index() < applied.index()) {
      decided = applied;
    }
    inProgress = null;
    isWaiting = false;
    waits++;
    while (!queue.isEmpty() && queue.getFirst().index() <= applied.index()) {
      room.add(-queue.removeFirst().size());
    }
    listener.onInstalled(windows::admits);
    listener.onProgress();
  }
}
