package io.quorate.services.watch;

import io.quorate.store.KeyView;
import io.quorate.store.etcd.watch.HeldHistory;
import io.quorate.store.storage.space.HeldStates;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keeps the history that a compaction would take from watchers that were synced and have fallen
/// behind. Only those watchers read the kept history. For all other readers, the compaction takes
/// effect at once.
///
/// Held history takes disk space, so it is released when one of the three limits below, or a limit
/// of [HeldStates], is reached. A watcher that still needs it then ends as compacted.
final class HistoryKeeper {
  /// The maximum total number of seconds for which a watcher's client may fail to read its
  /// responses while history is kept for that watcher. The time that the node itself takes does not
  /// count.
  static final int MAX_STALLED_SECONDS = 60;

  /// How long the history before one compaction is held at most.
  static final int MAX_HELD_SECONDS = 600;

  /// For how many compactions history is held at a time.
  static final int MAX_HOLDS = 100;

  /// The history as it was before one compaction, which is held for watchers that have fallen
  /// behind.
  ///
  /// @param since the value of `seconds` at the compaction
  private record Hold(HeldHistory history, long since, HeldStates.Hold space) {
    void release() {
      history.release();
      space.end();
    }
  }

  private final KeyView store;
  private final Timers timers;

  /// The watchers for which history is kept, with the seconds that their clients were not ready.
  private final Map<Watcher, Integer> behind = new LinkedHashMap<>();

  /// The held histories, oldest first.
  private final ArrayDeque<Hold> holds = new ArrayDeque<>();

  /// A clock that counts seconds, and runs only while a watcher is behind.
  private long seconds;

  private boolean isTicking;

  HistoryKeeper(KeyView store, Timers timers) {
    this.store = store;
    this.timers = timers;
  }

  /// Starts keeping history for a synced watcher that has fallen behind.
  void add(Watcher watcher) {
    behind.put(watcher, 0);
    tickLater();
  }

  /// Stops keeping history for a watcher, because it is synced again or closed.
  void remove(Watcher watcher) {
    if (behind.remove(watcher) != null && behind.isEmpty()) {
      releaseUnneeded();
    }
  }

  /// Forgets all watchers, and releases the history that was held for them.
  void clear() {
    behind.clear();
    releaseUnneeded();
  }

  /// Holds the history that a coming compaction would remove, if a watcher that is behind needs it.
  /// That includes a watcher whose next revision is the compacted revision itself, because the
  /// events of that revision would lose their previous values.
  void beforeCompaction(long revision) {
    boolean isHeld = !holds.isEmpty() && revision <= holds.getLast().history.newest();
    var history = isHeld || revision < lowestNeeded() ? null : store.reads().holdHistory();
    if (history != null) {
      if (holds.size() == MAX_HOLDS) {
        holds.removeFirst().release();
      }
      var space = store.disk().held().add(HeldStates.Use.WATCH, () -> giveUp(history));
      holds.add(new Hold(history, seconds, space));
    }
  }

  /// Releases history that was kept beyond a compaction, and stops tracking the watchers that
  /// needed it. Those watchers now have a gap in their events, so keeping newer history would not
  /// help them.
  private void giveUp(HeldHistory history) {
    history.release();
    holds.removeIf(hold -> hold.history.equals(history));
    behind
        .keySet()
        .removeIf(watcher -> watcher.next <= store.compacted() && historyOf(watcher) == null);
    releaseUnneeded();
  }

  /// Returns the held history from which a watcher continues; null if the watcher reads the store's
  /// present history.
  @Nullable HeldHistory historyOf(Watcher watcher) {
    if (watcher.next > store.compacted() || !behind.containsKey(watcher)) {
      return null;
    }
    for (var hold : holds.reversed()) {
      if (hold.history.covers(watcher.next)) {
        return hold.history;
      }
    }
    return null;
  }

  private long lowestNeeded() {
    return behind.keySet().stream().mapToLong(watcher -> watcher.next).min().orElse(Long.MAX_VALUE);
  }

  private void tickLater() {
    if (!isTicking && !behind.isEmpty()) {
      isTicking = true;
      timers.after(Timers.SECOND, this::tick);
    }
  }

  private void tick() {
    isTicking = false;
    seconds++;
    behind.replaceAll((watcher, stalled) -> watcher.sink().isReady() ? stalled : stalled + 1);
    behind.values().removeIf(stalled -> stalled >= MAX_STALLED_SECONDS);
    releaseUnneeded();
    tickLater();
  }

  private void releaseUnneeded() {
    long needed = lowestNeeded();
    while (!holds.isEmpty()
        && (needed > Math.min(store.compacted(), holds.getFirst().history.newest())
            || seconds - holds.getFirst().since >= MAX_HELD_SECONDS)) {
      holds.removeFirst().release();
    }
  }
}
