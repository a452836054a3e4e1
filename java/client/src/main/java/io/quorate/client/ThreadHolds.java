package io.quorate.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The [DistributedLock]s of a client that each thread holds. Each method concerns the current
/// thread.
final class ThreadHolds {

  /// A lock that a thread has locked a number of times.
  static final class Entry {
    final HeldLock lock;
    int count = 1;

    Entry(HeldLock lock) {
      this.lock = lock;
    }
  }

  private record Key(Thread thread, String group, String name) {
    Key(DistributedLock lock) {
      this(Thread.currentThread(), lock.group(), lock.name());
    }
  }

  private final Map<Key, Map<DistributedLock, Entry>> entries = new ConcurrentHashMap<>();

  /// Returns the current thread's holds through all lock objects that stand for the same lock in
  /// the store as the given object.
  Map<DistributedLock, Entry> ofSameName(DistributedLock lock) {
    return entries.getOrDefault(new Key(lock), Map.of());
  }

  void add(DistributedLock lock, HeldLock held) {
    entries.computeIfAbsent(new Key(lock), key -> new HashMap<>()).put(lock, new Entry(held));
  }

  void remove(DistributedLock lock) {
    var others = ofSameName(lock);
    others.remove(lock);
    if (others.isEmpty()) {
      entries.remove(new Key(lock));
    }
  }
}
