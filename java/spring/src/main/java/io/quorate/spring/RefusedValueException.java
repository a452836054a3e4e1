package io.quorate.spring;

/// A value would not come back from JSON as it is, so it must not be cached.
final class RefusedValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  RefusedValueException(String message) {
    super(message);
  }
}
