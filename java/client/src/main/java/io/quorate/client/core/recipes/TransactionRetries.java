package io.quorate.client.core.recipes;

import io.grpc.Status;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;

/// Repeats a transaction after conflicts, until the timeout of its view.
public final class TransactionRetries {
  private static final long MAX_PAUSE = 100 * Loop.MILLISECOND;

  /// After this number of conflicts, a transaction reserves the keys that it has used so far.
  private static final int CONFLICTS_BEFORE_RESERVATION = 3;

  private final long start;
  private int conflicts;

  /// Starts to count the conflicts of one transaction.
  ///
  /// @param start the time at which the first attempt began
  public TransactionRetries(long start) {
    this.start = start;
  }

  /// Returns the next attempt. Its caller must [release][BufferedTransaction#release] it.
  public Promise<BufferedTransaction> afterConflict(Task task, BufferedTransaction failed) {
    long timeout = task.view().timeout();
    // The pause is random and grows, so that clients with the same keys stop disturbing each other.
    long pause =
        task.core().loop().random(Math.min(Loop.MILLISECOND << Math.min(conflicts, 10), MAX_PAUSE));
    conflicts++;
    if (task.now() - start >= timeout) {
      return Promise.failed(
          CallError.refused(
              Status.ABORTED,
              "others changed the same keys during each of %s attempts within %s ms: use a faster function or a longer timeout"
                  .formatted(conflicts, timeout / Loop.MILLISECOND)));
    }
    var next = new BufferedTransaction();
    return task.sleep(pause)
        .then(done ->
            conflicts >= CONFLICTS_BEFORE_RESERVATION ? next.reserve(task, failed) : Promise.done())
        .map(done -> next);
  }
}
