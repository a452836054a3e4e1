package io.quorate.store.storage.engine;

import io.quorate.replica.Worker;

/// Lets an engine do its own background work, one step at a time between the other writes.
public final class Tidier {
  private final SharedEngine engine;
  private final Worker storage;
  private boolean isWorking;
  private boolean isStopped;

  public Tidier(SharedEngine engine, Worker storage) {
    this.engine = engine;
    this.storage = storage;
    engine.afterEachUse(this::tidyIfNeeded); // a write may cause work, and so may the end of a read
  }

  /// Starts work if there is some, and none is in progress.
  public void tidyIfNeeded() {
    if (isWorking || isStopped || !engine.engine().needsTidying()) {
      return;
    }
    isWorking = true;
    engine.run(
        storage,
        in -> {
          in.tidy();
          return in;
        },
        _ -> isWorking = false);
  }

  public void stop() {
    isStopped = true;
  }
}
