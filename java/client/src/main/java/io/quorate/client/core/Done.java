package io.quorate.client.core;

/// The result of work that returns no value.
public enum Done {
  DONE
}
