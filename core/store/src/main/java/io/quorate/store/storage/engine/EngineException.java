package io.quorate.store.storage.engine;

import io.quorate.replica.ports.StateException;
import org.jspecify.annotations.Nullable;

/// Signals that the storage failed, or contains data that the store cannot have written. The node
/// has to stop, because it could otherwise answer from a wrong state. Only damage that is found
/// while the store is copied does not stop the node, because no answer depends on those data yet.
public final class EngineException extends StateException {
  private static final long serialVersionUID = 1;

  public EngineException(String message) {
    this(message, null, false);
  }

  public EngineException(String message, Throwable cause) {
    this(message, cause, false);
  }

  public EngineException(String message, @Nullable Throwable cause, boolean isDamage) {
    super(message, cause, isDamage);
  }

  public static EngineException damage(String message) {
    return new EngineException(message, null, true);
  }
}
