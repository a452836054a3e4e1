package io.quorate.services.watch;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The unsynced watchers of a group that wait for a replay in one [Lane]. The queue runs one replay
/// at a time.
final class ReplayQueue {
  /// Maximum number of watchers in one replay (etcd-129).
  private static final int MAX_WATCHERS_PER_REPLAY = 512;

  /// The maximum distance between the revisions at which the watchers of one replay continue. So a
  /// watcher that is far behind does not delay others.
  private static final long MAX_REVISIONS_APART = 1_000;

  private final Lane lane;
  private final ReplayTurns.Turn turn;
  private final Consumer<ReplayQueue> begin;

  /// The watchers that wait for a replay, and whose clients are ready for events.
  private final SequencedSet<Watcher> waiting = new LinkedHashSet<>();

  /// The batches of events that the last replay has read, but could not deliver because their
  /// watchers' clients were not ready.
  private final Map<Watcher, Replay.Batch> kept = new LinkedHashMap<>();

  private boolean isBusy;

  /// Creates the queue of one lane.
  ///
  /// @param begin starts a replay, and calls [#end] afterwards
  ReplayQueue(Lane lane, ReplayTurns turns, Consumer<ReplayQueue> begin) {
    this.lane = lane;
    this.turn = turns.of(lane);
    this.begin = begin;
  }

  Lane lane() {
    return lane;
  }

  void add(Watcher watcher) {
    waiting.add(watcher);
  }

  void remove(Watcher watcher) {
    waiting.remove(watcher);
    kept.remove(watcher);
  }

  /// Begins a replay as soon as the lane is free, if a watcher waits and no replay of this queue is
  /// under way.
  void beginIfDue() {
    if (!isBusy && hasReadyWatcher()) {
      isBusy = true;
      turn.take(() -> begin.accept(this));
    }
  }

  private boolean hasReadyWatcher() {
    // Drops the watchers whose clients are not ready, because a large response may have gone out
    // since they were queued. `onReady` queues them again.
    while (!waiting.isEmpty() && !waiting.getFirst().sink().isReady()) {
      waiting.removeFirst();
    }
    return !waiting.isEmpty();
  }

  /// Removes and returns the first waiting watcher, together with the watchers that can share its
  /// replay. Returns an empty list if no watcher waits.
  ///
  /// @param haveSameHistory whether two watchers read the same state of the store
  List<Watcher> take(BiPredicate<Watcher, Watcher> haveSameHistory) {
    if (!hasReadyWatcher()) {
      return List.of();
    }
    var first = waiting.getFirst();
    var watchers =
        waiting.stream()
            .filter(watcher -> Math.abs(watcher.next - first.next) <= MAX_REVISIONS_APART)
            .filter(watcher -> haveSameHistory.test(first, watcher))
            .limit(MAX_WATCHERS_PER_REPLAY)
            .toList();
    watchers.forEach(waiting::remove);
    return watchers;
  }

  /// Keeps a batch whose client is not ready, unless it is cheap to read again. One large response
  /// often makes all other clients wait, and each of them would need a replay of its own.
  void keep(Replay.Batch batch) {
    if (lane != Lane.SHORT) {
      kept.put(batch.watcher, batch);
    }
  }

  /// Removes and returns the batch of replayed events that was kept because the watcher's client
  /// was not ready; null if there is none.
  Replay.@Nullable Batch takeKept(Watcher watcher) {
    return kept.remove(watcher);
  }

  /// Records that this queue's running replay has ended, and frees the lane for the next replay.
  void end() {
    isBusy = false;
    if (!kept.isEmpty()) {
      turn.keepUntil(kept::clear);
    }
    turn.release();
  }
}
