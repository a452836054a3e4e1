package io.quorate.store.state.snapshot;

import io.quorate.replica.ports.StateMachine.Image;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import org.jspecify.annotations.Nullable;

/// An image that is read from a snapshot of an engine.
///
/// A subclass must synchronize its reads, because a node that stops closes its images while the
/// reader may use them.
public abstract class EngineImage implements Image {
  final Engine.Snapshot snapshot;
  private @Nullable SharedEngine user;
  private boolean isClosed;

  EngineImage(Engine.Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /// Keeps the engine open until this image is closed.
  public final void use(SharedEngine engine) {
    engine.retain();
    user = engine;
  }

  final boolean isClosed() {
    return isClosed;
  }

  abstract void closeCursors();

  @Override
  public final synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      closeCursors();
      snapshot.close();
      if (user != null) {
        user.release();
      }
    }
  }
}
