package io.quorate.consensus.shared;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Decides when a leader tells the other members which entries are decided.
///
/// Each message with entries carries the decided index, so a busy leader needs few separate
/// notices. A member that [awaits][Input.Awaits] decisions gets a notice at the end of the step.
/// All other members get one after a delay.
public final class DecisionNotices {
  private static final long DELAY = 2_000_000;
  private static final long NONE = Long.MAX_VALUE;

  /// For each member that has asked for immediate notices of decisions, the last index that it
  /// waits for.
  private final Map<ReplicaId, Long> awaited = new TreeMap<>();

  private long dueAt = NONE;

  public void onAwaits(Input.Awaits wish) {
    awaited.put(wish.member(), wish.upTo());
  }

  /// Notifies the replicas that proposed the newly decided batches at once, because clients are
  /// waiting at these replicas.
  ///
  /// @param entries gives the entry at an index from `from` to `upTo`
  /// @param tell sends a notice, unless the replica is no member or knows the decided index
  public void onDecided(
      long now, long from, long upTo, LongFunction<Entry> entries, Consumer<ReplicaId> tell) {
    for (long index = from; index <= upTo; index++) {
      if (entries.apply(index).payload() instanceof Payload.Batch batch) {
        tell.accept(batch.id().origin());
      }
    }
    dueAt = Math.min(dueAt, now + DELAY);
  }

  /// Sends the decided index to the members that have asked for immediate notices of decisions. It
  /// is called at the end of each step, after new entries were sent.
  ///
  /// @param tell sends a notice, unless the member knows the decided index
  public void tellAwaiting(long decided, Consumer<ReplicaId> tell) {
    if (!awaited.isEmpty()) {
      awaited.keySet().forEach(tell);
      awaited.values().removeIf(upTo -> upTo <= decided);
    }
  }

  public boolean isDue(long now) {
    return now >= dueAt;
  }

  public void onAllTold() {
    dueAt = NONE;
  }

  public long nextDeadline() {
    return dueAt;
  }
}
