package io.quorate.client;

import io.quorate.client.core.recipes.LockQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// A lock that a client holds. Several clients can hold a read lock.
///
/// @param owner the value of the holder's key: host and process for the Java client
/// @param token the fencing token
/// @param key the key of the holder
/// @param lease the lock is released when this lease ends
/// @param waiters the number of waiting clients
/// @param isShared whether it is a read lock
public record LockStatus(
    String name,
    String owner,
    long token,
    ByteSequence key,
    long lease,
    int waiters,
    boolean isShared) {

  /// Derives the status of each held lock from the keys in the locks' queues.
  ///
  /// @param found the keys of all locks in the order of their creation
  static List<LockStatus> of(List<KeyValue> found) {
    var queues = new LinkedHashMap<String, List<KeyValue>>();
    for (var each : found) {
      queues
          .computeIfAbsent(LockQueue.lockOf(each.key().toString()), name -> new ArrayList<>())
          .add(each);
    }
    var locks = new ArrayList<LockStatus>();
    queues.forEach((name, queue) -> {
      int holders = holders(queue);
      for (var holder : queue.subList(0, holders)) {
        locks.add(
            new LockStatus(
                name,
                holder.value().toString(),
                holder.createRevision(),
                holder.key(),
                holder.lease(),
                queue.size() - holders,
                LockQueue.isSharedKey(holder.key().toString())));
      }
    });
    return locks;
  }

  /// Returns how many clients at the head of a lock's queue hold the lock. The first client always
  /// holds it. If that client is a reader, all readers before the first writer hold it too.
  private static int holders(List<KeyValue> queue) {
    int readers = 0;
    while (readers < queue.size() && LockQueue.isSharedKey(queue.get(readers).key().toString())) {
      readers++;
    }
    return Math.max(1, readers);
  }
}
