package io.quorate.spring;

import io.quorate.client.CacheChange;
import io.quorate.client.SharedCache;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.util.ClassUtils;

/// Tracks the cache evictions of one Spring transaction, or of one method that changes the data
/// behind a cache. The evicted keys stay out of the caches until the transaction or method ends,
/// because other callers would otherwise load the old values, and store them again.
final class CacheTransaction {
  /// Whether Spring's transactions are on the class path. If not, [ThreadTransactions] and
  /// [ReactiveTransactions] cannot be loaded.
  static final boolean IS_POSSIBLE =
      ClassUtils.isPresent(
          "org.springframework.transaction.TransactionManager",
          CacheTransaction.class.getClassLoader());

  private static final Log LOG = LogFactory.getLog(CacheTransaction.class);

  private record Entry(SharedCache<?> cache, String key) {}

  /// The value of a `putIfAbsent`, which is stored only when the transaction commits.
  private record Addition(ValueWrapper value, Runnable store) {}

  /// Guards the state of this transaction, because futures write to it from other threads. It is
  /// not a monitor, because a monitor would pin a virtual thread during each call to the cluster.
  private final Lock lock = new ReentrantLock();

  private final Map<SharedCache<?>, CacheChange> changes = new HashMap<>();
  private final Map<Entry, Addition> additions = new HashMap<>();
  private boolean hasEnded;

  private CacheChange changeOf(SharedCache<?> cache) {
    return changes.computeIfAbsent(cache, SharedCache::change);
  }

  /// The transaction of this thread; null if it has none.
  static @Nullable CacheTransaction current() {
    return IS_POSSIBLE ? ThreadTransactions.current() : null;
  }

  private <T extends @Nullable Object> T locked(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  private void runLocked(Runnable work) {
    locked(() -> {
      work.run();
      return true;
    });
  }

  /// Evicts a key or clears a cache. Within a transaction, the evicted keys stay out of the cache
  /// until the transaction ends.
  ///
  /// @param transaction the caller's transaction, or null if it has none
  /// @param key the key to evict, or null for all keys
  static void evict(
      @Nullable CacheTransaction transaction, SharedCache<?> cache, @Nullable String key) {
    if (transaction != null && transaction.locked(() -> transaction.change(cache, key))) {
      return;
    } else if (key == null) {
      cache.clear();
    } else {
      cache.evict(key);
    }
  }

  /// Evicts a key, or all keys if `key` is null, until this transaction ends. Returns false, and
  /// evicts nothing, if the transaction has already ended.
  private boolean change(SharedCache<?> cache, @Nullable String key) {
    if (hasEnded) {
      return false;
    }
    var change = changeOf(cache);
    if (key == null) {
      additions.keySet().removeIf(each -> each.cache.equals(cache));
      change.clear();
    } else {
      additions.remove(new Entry(cache, key));
      change.evict(key);
    }
    return true;
  }

  /// Evicts a key, and notes that [#put] may store its new value after this transaction has ended.
  ///
  /// @param key the key to evict, or null for all keys
  void expectPut(SharedCache<?> cache, @Nullable String key) {
    runLocked(() -> changeOf(cache).expectPut(key));
  }

  void put(SharedCache<ValueWrapper> cache, String key, ValueWrapper value) {
    runLocked(() -> cache.put(key, value, changeOf(cache)));
  }

  /// Whether this transaction has changed the data behind a cache key, so that a cache hit could
  /// hide the transaction's own write.
  boolean covers(SharedCache<?> cache, String key) {
    return locked(() -> changes.containsKey(cache) && changes.get(cache).covers(key));
  }

  /// Schedules the store of a `putIfAbsent` for the commit. Returns the value that an earlier call
  /// has scheduled for the same key, or null if there is none.
  @Nullable ValueWrapper add(SharedCache<?> cache, String key, ValueWrapper value, Runnable store) {
    var addition = new Addition(value, store);
    var earlier = locked(() -> additions.putIfAbsent(new Entry(cache, key), addition));
    return earlier == null ? null : earlier.value;
  }

  void onPartialRollback() {
    runLocked(additions::clear);
  }

  void end(boolean isCommitted) {
    runLocked(() -> {
      hasEnded = true;
      changes.values().forEach(change -> logFailure(change::close));
      if (isCommitted) {
        additions.values().forEach(addition -> logFailure(addition.store));
      }
    });
  }

  private static void logFailure(Runnable write) {
    try {
      write.run();
    } catch (RuntimeException e) {
      LOG.warn("A cache cannot follow a transaction. It retries each eviction that has failed.", e);
    }
  }
}
