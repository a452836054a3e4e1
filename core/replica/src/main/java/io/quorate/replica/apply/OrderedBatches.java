package io.quorate.replica.apply;

import io.quorate.consensus.BatchId;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Predicate;

/// The batches that a leader has appended to its log in its current era and term. They take effect
/// unless the leader changes, so appending a second copy would only load the log and the network.
public final class OrderedBatches {
  private final SequencedSet<BatchId> open = new LinkedHashSet<>();
  private final Predicate<BatchId> mayTakeEffect;

  /// Creates an empty set of batches.
  ///
  /// @param mayTakeEffect returns false for a batch that has been applied
  public OrderedBatches(Predicate<BatchId> mayTakeEffect) {
    this.mayTakeEffect = mayTakeEffect;
  }

  public boolean contains(BatchId id) {
    return open.contains(id) || !mayTakeEffect.test(id);
  }

  public void add(BatchId id) {
    while (!open.isEmpty() && !mayTakeEffect.test(open.getFirst())) {
      open.removeFirst();
    }
    open.add(id);
  }

  public void onRefused(BatchId id) {
    open.remove(id);
  }

  /// Forgets all batches, because the leadership or the era has changed.
  public void clear() {
    open.clear();
  }
}
