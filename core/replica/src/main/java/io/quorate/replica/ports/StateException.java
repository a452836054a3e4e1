package io.quorate.replica.ports;

import org.jspecify.annotations.Nullable;

/// Thrown when the storage of a state machine has failed, or contains data that cannot have been
/// written there.
public class StateException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isDamage;

  protected StateException(String message, @Nullable Throwable cause, boolean isDamage) {
    super(message, cause);
    this.isDamage = isDamage;
  }

  /// Whether stored data are damaged. Otherwise the disk may only have refused an access.
  public final boolean isDamage() {
    return isDamage;
  }
}
