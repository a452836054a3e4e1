package io.quorate.client;

/// The right of a role to use a range of keys.
public record Permission(Access access, KeyRange range) {
  /// What a permission allows.
  public enum Access {
    READ,
    WRITE,
    READWRITE
  }
}
