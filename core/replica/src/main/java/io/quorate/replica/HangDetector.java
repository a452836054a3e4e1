package io.quorate.replica;

import io.quorate.journal.Journal;
import io.quorate.replica.apply.Applier;
import io.quorate.replica.ports.StateMachine;

/// Notices when the journal or the storage of a replica does not answer.
///
/// @param timeoutNanos how long either may take
record HangDetector(
    Journal journal,
    Applier<?> applier,
    StateMachine<?> stateMachine,
    SlowDisks slowDisks,
    Participation replica,
    long timeoutNanos) {
  /// The multiple of the usual timeout that the state machine may take to prepare a command that
  /// scans many keys, before its storage counts as hanging.
  private static final int PREPARATION_TIMEOUTS = 10;

  /// Returns how long the running journal flush or the present wait for storage has lasted, or 0 if
  /// there is neither. The extra time that the preparation of a command is allowed does not count.
  long delayNanos(long now) {
    long deadline = deadline();
    return deadline == Long.MAX_VALUE ? 0 : Math.max(0, now - (deadline - timeoutNanos));
  }

  /// Returns the time from which the running journal flush or wait for storage counts as hanging,
  /// or `Long.MAX_VALUE` if there is neither.
  private long deadline() {
    long flushing = journal.flushingSince();
    long waiting = applier.waitingSince();
    return Math.min(
        flushing == Long.MAX_VALUE ? flushing : flushing + timeoutNanos,
        waiting == Long.MAX_VALUE
            ? waiting
            : waiting + (stateMachine.isPreparing() ? PREPARATION_TIMEOUTS : 1) * timeoutNanos);
  }

  /// The time at which the journal or the storage will have been unresponsive for this many
  /// election timeouts, and also for much longer than the disks of a quorum take.
  long deadline(int timeouts) {
    long usual = deadline();
    if (usual == Long.MAX_VALUE || replica.era().voters().size() == 1) {
      return Long.MAX_VALUE;
    }
    return usual
        - timeoutNanos
        + Math.max(timeouts * timeoutNanos, slowDisks.usualNanos(replica.era().voters()));
  }
}
