package io.quorate.store.storage.engine;

import io.quorate.replica.ports.Worker;

/// Lets an engine do its own background work, one step at a time between the other writes.
public final class Tidier extends BackgroundJob {
  private final SharedEngine engine;
  private final Worker storage;

  public Tidier(SharedEngine engine, Worker storage) {
    this.engine = engine;
    this.storage = storage;
    // Both a write and the end of a read may give the engine new background work, so this job
    // checks for work after each use of the engine.
    engine.afterEachUse(this::startIfNeeded);
  }

  @Override
  protected boolean isNeeded() {
    return engine.engine().needsTidying();
  }

  @Override
  protected void begin() {
    engine.run(
        storage,
        in -> {
          in.tidy();
          return in;
        },
        _ -> end());
  }
}
