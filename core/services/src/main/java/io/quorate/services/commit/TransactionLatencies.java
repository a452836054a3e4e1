package io.quorate.services.commit;

import io.quorate.node.DurationHistogram;

/// The durations of commits across groups that this node has driven. Belongs to the node's loop.
public final class TransactionLatencies {
  private final DurationHistogram committed = new DurationHistogram(1_000_000, 15);
  private final DurationHistogram aborted = new DurationHistogram(1_000_000, 15);

  void onEnd(boolean isCommitted, long nanos) {
    of(isCommitted).record(nanos);
  }

  /// Returns the histogram of the durations of either committed or aborted transactions.
  ///
  /// @param isCommitted false for transactions that were aborted because of a conflict
  public DurationHistogram of(boolean isCommitted) {
    return isCommitted ? committed : aborted;
  }
}
