package io.quorate.store.storage.groups;

/// Whether any group has written to the shared engine since its last sync. One thread at a time
/// writes and syncs, so [#clear] need not be atomic.
final class DirtyFlag {
  private volatile boolean isSet;

  void set() {
    isSet = true;
  }

  /// Clears the flag, and returns whether it was set.
  boolean clear() {
    boolean wasSet = isSet;
    isSet = false;
    return wasSet;
  }
}
