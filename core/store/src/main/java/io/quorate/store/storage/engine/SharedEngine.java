package io.quorate.store.storage.engine;

import static io.quorate.base.InvariantException.require;

import io.quorate.replica.ports.Worker;
import java.util.function.Consumer;
import java.util.function.Function;

/// A reference-counted engine: it closes when the last user releases it.
///
/// Only the node loop may use it. A worker's task counts as a user until its result was handled on
/// the loop, so that the handler still finds the engine open.
public final class SharedEngine {
  private static final class Result<T> {
    @SuppressWarnings("NullAway.Init")
    T value;
  }

  private final Engines engines;
  private final Worker storage;
  private final String directory;
  private final Engine engine;
  private int users = 1;
  private boolean delete;
  private Runnable afterEachUse = () -> {};

  /// Wraps an open engine. The caller counts as its first user.
  ///
  /// @param engine the engine, which is already open in `directory`
  /// @param storage the worker that closes the engine once its last user has released it
  public SharedEngine(Engines engines, Worker storage, String directory, Engine engine) {
    this.engines = engines;
    this.storage = storage;
    this.directory = directory;
    this.engine = engine;
  }

  public String directory() {
    return directory;
  }

  public Engine engine() {
    return engine;
  }

  public void retain() {
    require(users > 0, "the engine in %s is used after it was closed", directory);
    users++;
  }

  /// Drops a reference to the engine. Dropping the last reference closes the engine.
  public void release() {
    users--;
    if (users == 0) {
      storage.run(this::close, () -> {});
    } else {
      afterEachUse.run();
    }
  }

  /// Sets an action that runs whenever a user has finished with the engine and the engine stays
  /// open.
  void afterEachUse(Runnable action) {
    afterEachUse = action;
  }

  private void close() {
    engine.close();
    if (delete) {
      engines.delete(directory);
    }
  }

  /// Drops a reference. When the last one is gone, the engine is closed and its directory deleted.
  public void releaseAndDelete() {
    delete = true;
    release();
  }

  /// Runs a task on a worker and passes its result back on the loop.
  public <T> void run(Worker worker, Function<Engine, T> task, Consumer<T> then) {
    retain();
    var result = new Result<T>();
    worker.run(
        () -> result.value = task.apply(engine),
        () -> {
          then.accept(result.value);
          release();
        });
  }
}
