package io.quorate.spring;

/// A value must not be cached: it would not come back from JSON as it is, or is not committed.
final class RefusedValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  RefusedValueException(String message) {
    super(message);
  }
}
