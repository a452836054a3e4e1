package io.quorate.server.metrics;

import io.quorate.base.Bytes;
import io.quorate.store.KeyView;
import io.quorate.store.etcd.watch.History;
import io.quorate.store.etcd.watch.WriteEvent;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts the locks below `quorate/lock/`, whose keys `docs/guides/locks.md` describes. It reads
/// these keys when the store is opened or replaced and after a large delete, and then follows the
/// writes. Used only on the node's loop.
final class LockCounts implements WriteObserver {
  private static final Bytes LOCKS = Bytes.utf8("quorate/lock/");
  private static final KeyRange ALL_LOCKS = KeyRange.of(LOCKS, Bytes.utf8("quorate/lock0"));

  /// The prefix of the last segment of a read lock's key.
  private static final Bytes SHARED = Bytes.utf8("read-");

  /// The keys of locks that one write changed.
  private record Changes(long revision, boolean isExpiry, List<Bytes> deleted, List<Bytes> put) {}

  private final KeyView store;
  private final Map<Bytes, Queue> queues = new HashMap<>();
  private long lost;
  private boolean isExpiry;
  private int reads;

  /// The changes of lock keys since the running read of all lock keys began; null unless such a
  /// read is under way.
  private @Nullable List<Changes> pending;

  LockCounts(KeyView store) {
    this.store = store;
    store.observe(this);
    readAll(false);
  }

  /// The number of locks that are held.
  int held() {
    return queues.size();
  }

  /// The number of keys that wait for a lock.
  long waiters() {
    return queues.values().stream().mapToLong(Queue::waiters).sum();
  }

  /// How many keys held a lock when their lease expired.
  long lost() {
    return lost;
  }

  /// Notes whether the command that is about to be applied expires leases.
  ///
  /// @param expiry true for a command that expires leases
  void onCommand(boolean expiry) {
    isExpiry = expiry;
  }

  @Override
  public boolean needsPrevious(Bytes key) {
    return false;
  }

  @Override
  public boolean needsPrevious() {
    return false;
  }

  @Override
  public void onWrite(WriteEvent write) {
    if (!write.isComplete() && write.mayChange(ALL_LOCKS)) {
      readAll(isExpiry && pending == null);
      return;
    }
    Changes changes = null;
    for (int i = 0; i < write.size(); i++) {
      var key = write.key(i);
      if (key.startsWith(LOCKS)) {
        if (changes == null) {
          changes = new Changes(write.revision(), isExpiry, new ArrayList<>(), new ArrayList<>());
        }
        (write.event(i, false).isDelete() ? changes.deleted : changes.put).add(key.compact());
      }
    }
    if (changes == null) {
      return;
    } else if (pending == null) {
      apply(changes);
    } else {
      pending.add(changes);
    }
  }

  @Override
  public void onReplace() {
    readAll(false);
  }

  /// Rebuilds the counts by reading all keys of locks from the store.
  ///
  /// @param afterExpiry whether the read follows an expiry of leases, so that holders that are gone
  ///   count as having lost their locks
  private void readAll(boolean afterExpiry) {
    int read = ++reads;
    pending = new ArrayList<>();
    long revision = store.revision();
    store
        .reads()
        .history(
            revision + 1,
            state -> oldestFirst(state, revision),
            found -> {
              if (read == reads) {
                onRead(found, afterExpiry);
              }
            });
  }

  private static List<Keys.Found> oldestFirst(History state, long revision) {
    var found = new ArrayList<Keys.Found>();
    try (var walk = state.walk(ALL_LOCKS, revision)) {
      while (walk.next()) {
        found.add(new Keys.Found(walk.key().compact(), walk.version()));
      }
    }
    found.sort((one, other) -> Long.compare(one.version().create(), other.version().create()));
    return found;
  }

  private void onRead(List<Keys.Found> found, boolean afterExpiry) {
    if (afterExpiry) {
      long holders = queues.values().stream().mapToLong(Queue::holders).sum();
      lost += holders - found.stream().map(Keys.Found::key).filter(this::isHolder).count();
    }
    queues.clear();
    found.forEach(each -> add(each.key(), each.version().create()));
    var since = pending;
    pending = null;
    if (since != null) {
      since.forEach(this::apply);
    }
  }

  private void apply(Changes changes) {
    if (changes.isExpiry) {
      // Counts the lost locks before any key is removed, because one lease may have both the
      // holder's key and the next waiter's key.
      lost += changes.deleted.stream().filter(this::isHolder).count();
    }
    changes.deleted.forEach(this::remove);
    changes.put.forEach(key -> add(key, changes.revision));
  }

  private boolean isHolder(Bytes key) {
    var queue = queues.get(directory(key));
    return queue != null && queue.isHolder(key);
  }

  private void add(Bytes key, long revision) {
    queues.computeIfAbsent(directory(key), _ -> new Queue()).add(key, revision);
  }

  private void remove(Bytes key) {
    queues.computeIfPresent(directory(key), (_, queue) -> queue.remove(key) ? null : queue);
  }

  /// Returns a key up to and including its last slash, which identifies the key's lock.
  private static Bytes directory(Bytes key) {
    int end = key.length();
    while (key.at(end - 1) != '/') {
      end--;
    }
    return key.slice(0, end);
  }

  /// The keys of one lock with their create revisions, oldest first.
  private static final class Queue {
    private final Map<Bytes, Long> exclusive = new LinkedHashMap<>();
    private final Map<Bytes, Long> shared = new LinkedHashMap<>();

    private static boolean isShared(Bytes key) {
      return key.from(directory(key).length()).startsWith(SHARED);
    }

    private Map<Bytes, Long> keys(boolean isShared) {
      return isShared ? shared : exclusive;
    }

    /// Adds a key to the lock's queue. A put of an existing key does not change its place in the
    /// queue.
    void add(Bytes key, long revision) {
      keys(isShared(key)).putIfAbsent(key, revision);
    }

    /// Removes a key from the lock's queue.
    ///
    /// @return whether the queue is empty now
    boolean remove(Bytes key) {
      keys(isShared(key)).remove(key);
      return exclusive.isEmpty() && shared.isEmpty();
    }

    boolean isHolder(Bytes key) {
      boolean isShared = isShared(key);
      var created = keys(isShared).get(key);
      return created != null && created <= lastHolder(isShared);
    }

    long holders() {
      return exclusive.size() + shared.size() - waiters();
    }

    long waiters() {
      return waiters(false) + waiters(true);
    }

    private long waiters(boolean isShared) {
      var keys = keys(isShared);
      long last = lastHolder(isShared);
      return keys.size() - keys.values().stream().takeWhile(created -> created <= last).count();
    }

    /// Returns the highest create revision that a key may have and still hold the lock, for a
    /// shared or an exclusive key. Keys that were created later wait.
    private long lastHolder(boolean isShared) {
      return isShared ? first(exclusive) : Math.min(first(exclusive), first(shared));
    }

    private static long first(Map<Bytes, Long> keys) {
      return keys.isEmpty() ? Long.MAX_VALUE : keys.values().iterator().next();
    }
  }
}
