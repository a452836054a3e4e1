package io.quorate.services.rpc;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Measures where the time of a call goes. The call is in one phase at a time, so its phases add up
/// to its duration. Used only on the node's loop.
@SuppressWarnings("EnumOrdinal") // the ordinals serve as array indexes that never leave this class
public final class CallTimer {
  /// The timer for calls that are not timed. It never runs.
  public static final CallTimer NONE = new CallTimer(() -> 0, SlowCalls.Thresholds.NEVER);

  /// A call's phases are recorded only once the call has run for the lower of the slow-call
  /// thresholds divided by this number. A phase that ends earlier is counted as [Phase#OTHER], so
  /// that a fast call needs no array of phases.
  private static final int UNRECORDED_PART = 20;

  /// The phases of a call. The log shows these names in lower case.
  public enum Phase {
    RIGHTS,
    QUEUE,
    FORWARDED,
    READ_INDEX,
    PAUSE,
    LOCKS,
    READING,
    CONSENSUS,
    APPLYING,
    COMMIT,
    OTHER
  }

  private final LongSupplier clock;
  private final SlowCalls.Thresholds thresholds;
  private long startedAt;
  private long enteredAt;
  private long forwardedTo;
  private String slowestGroup = "";
  private long slowestStepNanos;

  /// The present phase; null unless the timer runs.
  private @Nullable Phase phase;

  private long @Nullable [] nanos;

  CallTimer(LongSupplier clock, SlowCalls.Thresholds thresholds) {
    this.clock = clock;
    this.thresholds = thresholds;
  }

  /// Starts timing a call, or the next request of a stream. If no threshold for slow calls is set,
  /// the timer does not run.
  public void start() {
    if (thresholds.lowerNanos() != Long.MAX_VALUE) {
      startedAt = clock.getAsLong();
      enteredAt = startedAt;
      phase = Phase.OTHER;
      nanos = null;
    }
  }

  public void enter(Phase next) {
    if (phase != null && phase != next) {
      enterAt(next, clock.getAsLong());
    }
  }

  /// Ends the present phase of the call at the given time, and enters the next phase.
  ///
  /// @param time a time by the node's clock that is not in the future
  public void enterAt(Phase next, long time) {
    if (phase == null) {
      return;
    }
    long end = Math.max(time, enteredAt);
    if (end - startedAt > thresholds.lowerNanos() / UNRECORDED_PART) {
      if (nanos == null) {
        nanos = new long[Phase.OTHER.ordinal() + 1];
        nanos[Phase.OTHER.ordinal()] = enteredAt - startedAt;
      }
      nanos[phase.ordinal()] += end - enteredAt;
    }
    phase = next;
    enteredAt = end;
  }

  public void onForwarded(long node) {
    if (phase != null) {
      forwardedTo = node;
      enter(Phase.FORWARDED);
    }
  }

  /// Notes how long a group has taken for one step of a commit.
  public void onStep(String group, long stepNanos) {
    if (phase != null && stepNanos > slowestStepNanos) {
      slowestGroup = group;
      slowestStepNanos = stepNanos;
    }
  }

  /// The group that has taken longest for a step of the call's commit; empty if there is none.
  String slowestGroup() {
    return slowestGroup;
  }

  /// Stops timing the call.
  ///
  /// @return whether the timer was running, and the call was slow
  public boolean stop() {
    if (phase == null) {
      return false;
    }
    enterAt(Phase.OTHER, clock.getAsLong());
    phase = null;
    return isSlowBeyond(0);
  }

  /// Whether the stopped call was slow even without the time that it had to wait by design.
  public boolean isSlowBeyond(long excusedNanos) {
    return totalNanos() - excusedNanos > thresholds.callNanos()
        || nanosIn(Phase.READING) + nanosIn(Phase.APPLYING) > thresholds.storeNanos();
  }

  long totalNanos() {
    return enteredAt - startedAt;
  }

  long nanosIn(Phase past) {
    return nanos == null ? 0 : nanos[past.ordinal()];
  }

  /// The last node that was asked to serve the call.
  long forwardedTo() {
    return forwardedTo;
  }
}
