package io.quorate.client.core;

/// The result of work that has no other.
public enum Done {
  DONE
}
