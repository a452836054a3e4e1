package io.quorate.server.metrics;

import java.util.ArrayList;
import java.util.List;

/// Adds up the locks of all groups of a node. Used only on the node's loop.
final class AllLocks {
  private final List<LockCounts> groups = new ArrayList<>();

  /// The locks that deleted groups had lost. The total of a counter must not decrease.
  private long lostInDeleted;

  void add(LockCounts group) {
    groups.add(group);
  }

  /// Removes a group that was deleted.
  void remove(LockCounts group) {
    if (groups.remove(group)) {
      lostInDeleted += group.lost();
    }
  }

  /// See [LockCounts#held].
  int held() {
    return groups.stream().mapToInt(LockCounts::held).sum();
  }

  /// See [LockCounts#waiters].
  long waiters() {
    return groups.stream().mapToLong(LockCounts::waiters).sum();
  }

  /// See [LockCounts#lost].
  long lost() {
    return lostInDeleted + groups.stream().mapToLong(LockCounts::lost).sum();
  }
}
