package io.quorate.bench.machines;

import java.util.concurrent.CompletableFuture;

/// One of three replicas of a counter. A command is answered when two replicas have it on disk.
interface Counter {
  boolean leads();

  /// Adds one to the counter. This method is called only on the leader.
  CompletableFuture<?> increment();

  /// The value of this replica, which may lag.
  long value();
}
