package io.quorate.services.watch;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Lets the groups of a node take turns in the [Lane]s whose replays of watch events have many
/// steps. So the memory of these replays does not grow with the number of groups.
public final class ReplayTurns {
  /// How long the result of a replay may wait for clients that are not ready.
  private static final long KEEP_NANOS = 60 * Timers.SECOND;

  private final Timers timers;
  private final Turn ofLong = new Turn();
  private final Turn ofLarge = new Turn();

  public ReplayTurns(Timers timers) {
    this.timers = timers;
  }

  Timers timers() {
    return timers;
  }

  /// Returns the [Turn] that a group must hold to run a replay in the given lane.
  Turn of(Lane lane) {
    return switch (lane) {
      // Short replays need no shared turn, because the reader thread runs one step at a time
      // anyway.
      case SHORT -> new Turn();
      case LONG -> ofLong;
      case LARGE -> ofLarge;
    };
  }

  /// A lock on the memory for one replay. One group holds it at a time, and the others wait in
  /// order.
  final class Turn {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private boolean isTaken;
    private boolean isPassing;
    private long number;

    /// The action that frees the events which the last replay has kept in memory for clients that
    /// were not ready.
    private @Nullable Runnable eviction;

    /// Queues a group that wants to replay watch events, because the groups take turns at running
    /// their replays.
    ///
    /// @param start runs when it is the caller's turn, perhaps at once
    void take(Runnable start) {
      waiting.add(start);
      pass();
    }

    /// Keeps the result of a replay until the next replay needs the memory, or for a limited time.
    /// Called before [#release].
    void keepUntil(Runnable evict) {
      eviction = evict;
      long kept = number;
      timers.after(
          KEEP_NANOS,
          () -> {
            if (number == kept) {
              evict();
            }
          });
    }

    void release() {
      isTaken = false;
      pass();
    }

    /// Gives the right to run a replay to the next waiting group. This is a loop instead of a
    /// recursion, because a group may return its turn at once.
    private void pass() {
      if (isPassing) {
        return;
      }
      isPassing = true;
      while (!isTaken && !waiting.isEmpty()) {
        isTaken = true;
        number++;
        evict();
        waiting.remove().run();
      }
      isPassing = false;
    }

    private void evict() {
      if (eviction != null) {
        eviction.run();
        eviction = null;
      }
    }
  }
}
