package io.quorate.replica;

import io.quorate.journal.Journal;
import io.quorate.replica.apply.Applier;
import io.quorate.replica.log.EntryIndex;
import io.quorate.replica.log.EntryReader;
import io.quorate.replica.log.ReplicaLog;
import io.quorate.replica.ports.StateMachine;
import java.util.function.LongSupplier;

/// Feeds the [Applier] with entries that are decided and durable, and flushes the state machine a
/// little later.
final class ApplyDriver {
  /// Nanoseconds that applied commands may wait before they are written to the storage. With few
  /// writes per second and a shorter delay, the flushes would cost more than the writes themselves.
  private static final long FLUSH_DELAY_NANOS = 50_000_000;

  private final Applier<?> applier;
  private final StateMachine<?> stateMachine;
  private final EntryIndex index;
  private final EntryReader reader;
  private final ReplicaLog log;
  private final Journal journal;
  private final LongSupplier clock;
  private boolean isReadingBack;
  private long flushAt = Long.MAX_VALUE;

  ApplyDriver(
      Applier<?> applier,
      StateMachine<?> stateMachine,
      EntryIndex index,
      EntryReader reader,
      ReplicaLog log,
      ReplicaPorts ports) {
    this.applier = applier;
    this.stateMachine = stateMachine;
    this.index = index;
    this.reader = reader;
    this.log = log;
    this.journal = ports.journal();
    this.clock = ports.clock();
  }

  boolean wantsApply() {
    return applier.canApply(index, journal.durable()) || wantsReadBack();
  }

  private boolean wantsReadBack() {
    long missing = applier.missing();
    return missing != 0 && !isReadingBack && index.frameOf(missing) <= journal.durable();
  }

  void apply(long budgetNanos) {
    applier.apply(index, journal.durable(), budgetNanos);
    if (flushAt == Long.MAX_VALUE && !stateMachine.isFlushed()) {
      flushAt = clock.getAsLong() + FLUSH_DELAY_NANOS;
    }
    readBack();
    log.flushStateIfDue();
  }

  private void readBack() {
    if (!wantsReadBack()) {
      return;
    }
    isReadingBack = true;
    reader.read(
        applier.missing(),
        applier.decided().index(),
        entries -> {
          isReadingBack = false;
          applier.onReadBack(entries);
        });
  }

  /// Returns the time at which the state machine must be flushed or a delayed entry may be applied,
  /// whichever comes first.
  long nextDeadline() {
    return Math.min(flushAt, applier.delay().nextDeadline());
  }

  void tick(long now) {
    applier.delay().tick(now);
    if (now >= flushAt) {
      flushAt = Long.MAX_VALUE;
      stateMachine.flush();
    }
  }
}
