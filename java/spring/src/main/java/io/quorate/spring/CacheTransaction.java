package io.quorate.spring;

import io.quorate.client.CacheChange;
import io.quorate.client.CacheLookup;
import io.quorate.client.CacheMoment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.util.ClassUtils;

/// Follows one Spring transaction, or one call of a method that changes the source of a cache. The
/// keys that it evicts are held until it ends, because other callers would otherwise load and store
/// the old values. The values that it loads or puts are stored only after its commit.
final class CacheTransaction {
  /// Whether Spring's transactions are on the class path. If not, [ThreadTransactions] and
  /// [ReactiveTransactions] cannot be loaded.
  static final boolean IS_POSSIBLE =
      ClassUtils.isPresent(
          "org.springframework.transaction.TransactionManager",
          CacheTransaction.class.getClassLoader());

  // These limits keep a batch job from filling the memory, and an outage from delaying the end of a
  // transaction by one timeout for each value. A value that is left out only costs a later load.
  private static final int MAX_STORES = 1_000;
  private static final Duration MAX_STORING = Duration.ofSeconds(5);

  private enum State {
    /// The caller has no transaction, so its writes take effect at once.
    ABSENT,
    OPEN,
    ENDED
  }

  private record Entry(OpenCache cache, String key) {}

  private record Store(ValueWrapper value, Runnable write) {}

  /// When the caller first read the source; null if that is only after its cache miss.
  private final @Nullable CacheMoment since;

  /// Guards the state of this transaction, because futures write to it from other threads. It is
  /// not a monitor, because a monitor would pin a virtual thread during each call to the cluster.
  private final Lock lock = new ReentrantLock();

  private final Map<OpenCache, CacheChange> changes = new HashMap<>();
  private final Map<Entry, Store> stores = new LinkedHashMap<>();

  /// The keys that `putIfAbsent` has stored at once, and that a rollback evicts.
  private final Queue<Entry> additions = new ConcurrentLinkedQueue<>();

  /// What each running method does before this transaction is suspended.
  final Map<AnnotatedCall.Run, Runnable> onSuspension = new ConcurrentHashMap<>();

  private volatile State state;

  private CacheTransaction(State state, @Nullable CacheMoment since) {
    this.state = state;
    this.since = since;
  }

  static CacheTransaction open(@Nullable CacheMoment since) {
    return new CacheTransaction(State.OPEN, since);
  }

  static CacheTransaction absent(@Nullable CacheMoment since) {
    return new CacheTransaction(State.ABSENT, since);
  }

  /// The transaction of this thread, which may be [absent][#isAbsent].
  static CacheTransaction current() {
    return IS_POSSIBLE ? ThreadTransactions.current() : absent(null);
  }

  /// Returns a transaction for a method that runs within this one, and sees the same snapshot.
  CacheTransaction forMethod() {
    return open(since);
  }

  boolean isAbsent() {
    return state == State.ABSENT;
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  /// Runs work under the lock if this transaction is open. Otherwise the result is empty.
  private <T> Optional<T> whileOpen(Supplier<@Nullable T> work) {
    lock.lock();
    try {
      return isOpen() ? Optional.ofNullable(work.get()) : Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  /// Like [#whileOpen], and returns whether the work has run.
  private boolean ifOpen(Runnable work) {
    return whileOpen(
            () -> {
              work.run();
              return true;
            })
        .isPresent();
  }

  /// Returns a lookup that stores a value only if its key is unchanged since the source was first
  /// read.
  CacheLookup<ValueWrapper> dated(CacheLookup<ValueWrapper> lookup) {
    return since == null ? lookup : lookup.since(since);
  }

  /// Evicts a key, and holds it if this transaction is open.
  ///
  /// @param key null for all keys
  void evict(OpenCache cache, @Nullable String key) {
    if (ifOpen(() -> hold(cache, key))) {
      return;
    } else if (key == null) {
      cache.shared.clear();
    } else {
      cache.shared.evict(key);
    }
  }

  private CacheChange hold(OpenCache cache, @Nullable String key) {
    stores
        .keySet()
        .removeIf(each -> each.cache.equals(cache) && (key == null || key.equals(each.key)));
    var change =
        changes.computeIfAbsent(
            cache, each -> since == null ? each.shared.change() : each.shared.change(since));
    if (key == null) {
      change.clear();
    } else {
      change.evict(key);
    }
    return change;
  }

  /// Holds a key, and stores its new value after the commit. The value is encoded only then,
  /// because the commit may still change an entity, such as its version.
  void put(OpenCache cache, String key, TypedValue value, String caller) {
    Runnable holding =
        () -> {
          var change = hold(cache, key);
          change.expectPut(key);
          Consumer<ValueWrapper> write = encoded -> cache.shared.put(key, encoded, change);
          schedule(cache, key, new Store(value, () -> cache.replace(key, value, caller, write)));
        };
    if (!ifOpen(holding)) {
      cache.shared.evict(key);
    }
  }

  /// Stores a loaded value, after the commit if there is a transaction.
  void load(OpenCache cache, String key, CacheLookup<ValueWrapper> miss, ValueWrapper value) {
    if (isAbsent()) {
      miss.store(value);
    } else if (!covers(cache, key)) {
      ifOpen(() -> schedule(cache, key, new Store(value, () -> miss.store(value))));
    }
  }

  private void schedule(OpenCache cache, String key, Store store) {
    if (stores.size() < MAX_STORES) {
      stores.put(new Entry(cache, key), store);
    }
  }

  /// Whether this transaction holds a key, so that a cache hit could hide its own write.
  boolean covers(OpenCache cache, String key) {
    return whileOpen(() -> changes.containsKey(cache) && changes.get(cache).covers(key))
        .orElse(false);
  }

  /// Returns the value that this transaction will store for a key, or null if there is none.
  @Nullable ValueWrapper pending(OpenCache cache, String key) {
    return this.<Store>whileOpen(() -> stores.get(new Entry(cache, key)))
        .map(Store::value)
        .orElse(null);
  }

  void evictAfterRollback(OpenCache cache, String key) {
    ifOpen(() -> additions.add(new Entry(cache, key)));
  }

  /// Throws if other instances may have ended a change of this transaction, which must then roll
  /// back.
  void confirm() {
    ifOpen(() -> changes.values().forEach(CacheChange::confirm));
  }

  /// Forgets all values so far, because any of them may come from the part that was rolled back.
  void onPartialRollback() {
    ifOpen(() -> {
      stores.clear();
      runAll(undoAdditions());
    });
  }

  private List<Runnable> undoAdditions() {
    var evictions = new ArrayList<Runnable>();
    additions.removeIf(each -> evictions.add(() -> each.cache.shared.evict(each.key)));
    return evictions;
  }

  /// Releases the held keys, and stores the values if the transaction has committed.
  ///
  /// @throws QuorateException if an eviction has failed. The cache repeats it in the background
  void end(boolean isCommitted) {
    ifOpen(() -> {
      state = State.ENDED;
      var evictions = isCommitted ? new ArrayList<Runnable>() : undoAdditions();
      changes.values().forEach(change -> evictions.add(change::close));
      var values = isCommitted ? List.copyOf(stores.values()) : List.<Store>of();
      stores.clear();
      runAll(evictions);
      long end = System.nanoTime() + MAX_STORING.toNanos();
      values.stream()
          .takeWhile(each -> System.nanoTime() - end < 0)
          .forEach(each -> each.write.run());
    });
  }

  /// Runs all writes, and then throws the first failure. Otherwise a failure would leave old values
  /// in the caches of the later writes.
  static void runAll(List<Runnable> writes) {
    RuntimeException first = null;
    for (var write : writes) {
      try {
        write.run();
      } catch (RuntimeException e) {
        first = Objects.requireNonNullElse(first, e);
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
