package io.quorate.store.storage.engine;

import org.jspecify.annotations.Nullable;

/// The storage failed, or contains data that the store cannot have written. The node has to stop,
/// because it could otherwise answer from a wrong state.
public final class EngineException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isDamage;

  public EngineException(String message) {
    this(message, null, false);
  }

  public EngineException(String message, Throwable cause) {
    this(message, cause, false);
  }

  public EngineException(String message, @Nullable Throwable cause, boolean isDamage) {
    super(message, cause);
    this.isDamage = isDamage;
  }

  public static EngineException damage(String message) {
    return new EngineException(message, null, true);
  }

  /// Whether stored data are damaged. Otherwise the disk may only have refused an access.
  public boolean isDamage() {
    return isDamage;
  }
}
