package io.quorate.server.metrics;

import java.util.ArrayList;
import java.util.List;

/// Adds up the locks of all groups of a node. Used only on the node's loop.
final class AllLocks {
  private final List<LockCounts> groups = new ArrayList<>();

  /// The number of locks that were lost in groups that have since been deleted. It is kept because
  /// the total of a counter must not decrease.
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

  /// Returns the number of held locks in all groups. See [LockCounts#held].
  int held() {
    return groups.stream().mapToInt(LockCounts::held).sum();
  }

  /// Returns the number of keys that wait for a lock in all groups. See [LockCounts#waiters].
  long waiters() {
    return groups.stream().mapToLong(LockCounts::waiters).sum();
  }

  /// Returns how many locks were lost through expired leases in all groups, including deleted ones.
  /// See [LockCounts#lost].
  long lost() {
    return lostInDeleted + groups.stream().mapToLong(LockCounts::lost).sum();
  }
}
