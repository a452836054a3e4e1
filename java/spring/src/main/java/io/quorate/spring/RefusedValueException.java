package io.quorate.spring;

/// Thrown if a value must not be cached, because it would not come back from JSON unchanged, or
/// because it is not committed.
final class RefusedValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  RefusedValueException(String message) {
    super(message);
  }
}
