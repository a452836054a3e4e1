package io.quorate.client.core;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The writes to one group that have failed with an unknown outcome, and that the client is still
/// cancelling. Later writes and linearizable reads wait until the cancellations have finished, so
/// no failed write takes effect after them.
final class Cancellations {
  private final Set<Promise<Done>> waiters = new LinkedHashSet<>();
  private int unfinished;

  /// The last failure of a cancellation. A call that times out while it waits for the cancellations
  /// fails with this error.
  private CallError obstacle = CallError.late("the cluster");

  void add(Promise<?> cancellation) {
    unfinished++;
    cancellation.whenEnded(() -> {
      if (--unfinished == 0) {
        List.copyOf(waiters).forEach(waiter -> waiter.complete(Done.DONE));
      }
    });
  }

  void onObstacle(CallError why) {
    obstacle = why;
  }

  boolean areFinished() {
    return unfinished == 0;
  }

  /// Completes when the unfinished cancellations have finished.
  Promise<Done> await(Task task) {
    Promise<Done> waiter = task.promise(() -> obstacle);
    waiters.add(waiter);
    waiter.whenEnded(() -> waiters.remove(waiter));
    return waiter;
  }
}
