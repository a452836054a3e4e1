package io.quorate.store.engine;

/// The storage failed, or contains data that the store cannot have written. The node has to stop,
/// because it could otherwise answer from a wrong state.
public final class EngineException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public EngineException(String message) {
    super(message);
  }

  public EngineException(String message, Throwable cause) {
    super(message, cause);
  }
}
