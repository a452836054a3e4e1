package io.quorate.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.cache.CacheProtocol;
import io.quorate.client.core.cache.LocalCopies;
import io.quorate.client.core.cache.OpenChange;
import io.quorate.client.core.cache.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cache that all programs with the same name, group and namespace share. It is thread-safe.
///
/// - A hit fulfils the cache's [level][CacheBuilder#consistency]. If the cache cannot keep its
///   level, a lookup is a miss, or [fails][CacheBuilder#failingWhenUnavailable].
/// - A value that was loaded before an eviction is never stored after it. So change the source
///   first, and then call [#evict]. Or use a [#change], which also covers the time between those
///   two steps.
/// - A program always sees its own evictions and puts. If one of them fails, the cache misses that
///   key and repeats the eviction, until the cluster confirms it or the cache is closed.
///
/// Hits of a local copy return the same object, so the program must not change values.
///
/// @param <V> the type of the values
public final class SharedCache<V> implements AutoCloseable {
  private static final long WARNING_PAUSE = 60 * Loop.SECOND;

  /// The age from which an open [CacheChange] is reported.
  private static final Duration LONG_CHANGE = Duration.ofMinutes(1);

  /// How often [#putIfAbsent] checks whether a [CacheChange] has ended.
  private static final long CHANGE_POLL = 50 * Loop.MILLISECOND;

  private final String name;
  private final Codec<V> codec;
  private final Function<ByteString, V> decoder;
  private final Calls writes;
  private final Calls lookups;
  private final long loadWait;
  private final boolean failsWhenUnavailable;
  private final LocalCopies<V> copies;
  private final CacheProtocol<V> protocol;
  private final Subscription subscription;
  private final LoadingThreads loading = new LoadingThreads();
  private final CacheCounters counters = new CacheCounters();
  private final AtomicLong nextWarning = new AtomicLong();
  private volatile boolean isClosed;

  SharedCache(CacheBuilder<V> settings) {
    name = settings.name;
    codec = settings.codec;
    decoder = bytes -> Objects.requireNonNull(codec.decode(bytes.toByteArray()), "decoded null");
    writes = settings.calls;
    lookups = writes.with(writes.view().within(Shell.nanos(settings.lookupTimeout)).retryingFor(0));
    loadWait = Shell.nanos(settings.loadWait);
    failsWhenUnavailable = settings.failsWhenUnavailable;
    copies = new LocalCopies<>(new ConcurrentHashMap<>(), settings.maxLocalBytes);
    protocol =
        new CacheProtocol<>(
            name,
            settings.consistency.level(),
            settings.timeToLive.toSeconds(),
            settings.changeSeconds(),
            copies);
    subscription = new Subscription(writes.shell(), failure -> {});
    subscription.begin(writes.view(), this::keepCopies);
  }

  private void keepCopies(Task task) {
    protocol.begin(
        task,
        why -> subscription.tell(() -> warn("drops its local copies", QuorateException.of(why))));
  }

  /// Returns a builder for a cache in the group and namespace of a client.
  public static <V> CacheBuilder<V> builder(QuorateClient client, String name, Codec<V> codec) {
    return new CacheBuilder<>(client.calls(), name, codec);
  }

  public String name() {
    return name;
  }

  /// Returns the present moment, as far as this client has seen it. No node is called.
  public CacheMoment now() {
    return new CacheMoment(protocol.now());
  }

  /// Returns the cached value; empty for a miss.
  public Optional<V> get(String key) {
    var local = localHit(key);
    return local != null ? Optional.of(local) : counted(read(key)).value();
  }

  /// Returns the cached value, or loads and stores it. Callers that miss at the same time each run
  /// their loader.
  ///
  /// @param loader reads the source on the calling thread, and must not return null. The caller
  ///   gets its exceptions
  public V get(String key, Function<String, ? extends V> loader) {
    var local = localHit(key);
    return local != null ? local : valueOrLoad(key, counted(read(key)), loader);
  }

  /// Returns the cached value, or loads and stores it. Only one caller among all programs runs its
  /// loader, while the others wait. A waiting caller loads the value itself after
  /// [CacheBuilder#loadWait], or if the cluster is unavailable.
  ///
  /// If the loading program dies, the others wait up to ten seconds before one of them takes over.
  public V getLoadingOnce(String key, Function<String, ? extends V> loader) {
    return lookupInTurn(key, found -> valueOrLoad(key, found, loader));
  }

  /// Like [#getLoadingOnce], for a caller that loads and stores the value by itself. After a miss,
  /// the other callers wait until `use` has returned.
  ///
  /// @return the result of `use`
  public <T> T lookupInTurn(String key, Function<CacheLookup<V>, T> use) {
    var local = localLookup(key);
    if (local != null) {
      return use.apply(local);
    }
    long end = lookups.shell().now() + loadWait;
    while (true) {
      // A thread that has waited for another thread's load reads the cache again instead of taking
      // that thread's value, which may be older than an eviction.
      var found = read(key);
      long left = end - lookups.shell().now();
      if (found.value().isPresent() || !found.canStore() || left <= 0) {
        return use.apply(counted(found));
      } else if (loading.enterOrAwait(key, left)) {
        try {
          return loadInTurn(key, left, use);
        } finally {
          loading.leave(key);
        }
      }
    }
  }

  private <T> T loadInTurn(String key, long limit, Function<CacheLookup<V>, T> use) {
    var turn =
        unlessUnavailable(() -> lookups.run(task -> protocol.awaitTurn(task, key, limit)))
            .flatMap(Function.identity());
    try {
      return use.apply(counted(read(key)));
    } finally {
      turn.ifPresent(hold -> lookups.shell().post(hold::release));
    }
  }

  /// Looks a key up, for a caller that loads the value by itself.
  public CacheLookup<V> lookup(String key) {
    var local = localLookup(key);
    return local != null ? local : counted(read(key));
  }

  private @Nullable CacheLookup<V> localLookup(String key) {
    var copy = copy(key);
    var value = decode(copy);
    if (value == null) {
      return null;
    }
    counters.localHits.increment();
    return new CacheLookup<>(this, key, copy, value);
  }

  private @Nullable Reading<V> copy(String key) {
    requireOpen();
    return protocol.copy(key);
  }

  private @Nullable V localHit(String key) {
    var value = decode(copy(key));
    if (value != null) {
      counters.localHits.increment();
    }
    return value;
  }

  private CacheLookup<V> read(String key) {
    requireValid(key);
    try {
      var found =
          unlessUnavailable(() -> lookups.run(task -> protocol.read(task, key))).orElse(null);
      if (found != null) {
        found.changes().forEach(this::checkChange);
      }
      return new CacheLookup<>(this, key, found, decode(found));
    } catch (QuorateException e) {
      counters.misses.increment();
      throw e;
    }
  }

  /// Ends an open [CacheChange] if its program is gone, and reports it if it takes long. In either
  /// case, the current lookup stores no value.
  private void checkChange(OpenChange change) {
    var began = Instant.ofEpochMilli(change.beganMillis());
    if (change.isAbandoned()) {
      // Every change that is ended after its timeout is logged, because it may explain why a
      // program saw an old value.
      unlessUnavailable(() -> lookups.run(task -> protocol.endAbandoned(task, change)))
          .ifPresent(done ->
              log(
                  "has ended a change after its timeout",
                  "the process \"%s\" began the change %s at %s"
                      .formatted(change.owner(), change.name().toStringUtf8(), began)));
    } else if (began.plus(LONG_CHANGE).isBefore(Instant.now())) {
      counters.failures.increment();
      var namespace = writes.view().namespace();
      warn(
          "stores no values for the keys of an open change",
          () ->
              "the process \"%s\" began that change at %s. If that process has ended, you can end the change before its timeout: quorate del --group %s -- '%s'"
                  .formatted(
                      change.owner(),
                      began,
                      writes.view().group(),
                      ((namespace == null ? "" : namespace.prefix().toStringUtf8())
                              + change.keyToDelete())
                          .replace("'", "'\\''")));
    }
  }

  /// Decodes a cached value. A value that the codec cannot read, such as one from another version
  /// of the program, counts as a miss, so that a load replaces it.
  private @Nullable V decode(@Nullable Reading<V> reading) {
    try {
      return reading == null ? null : reading.value(decoder);
    } catch (RuntimeException e) {
      counters.failures.increment();
      warn("ignores a value that its codec cannot read", e);
      return null;
    }
  }

  private CacheLookup<V> counted(CacheLookup<V> found) {
    (found.value().isPresent() ? counters.remoteHits : counters.misses).increment();
    return found;
  }

  private V valueOrLoad(String key, CacheLookup<V> found, Function<String, ? extends V> loader) {
    var cached = found.value();
    if (cached.isPresent()) {
      return cached.get();
    }
    V loaded =
        Objects.requireNonNull(
            loader.apply(key),
            "the loader of a cache has returned null: return a placeholder value instead");
    found.store(loaded);
    return loaded;
  }

  /// Stores a loaded value. A failure to store it is never thrown, because the caller already has
  /// its value.
  boolean store(Reading<V> miss, V value) {
    var bytes = encode(value);
    try {
      boolean isStored = lookups.run(task -> protocol.store(task, miss, bytes));
      (isStored ? counters.puts : counters.rejectedLoads).increment();
      return isStored;
    } catch (QuorateException e) {
      counters.failures.increment();
      warn("cannot store a loaded value", e);
      return false;
    }
  }

  /// Replaces the value of a key, after its source has changed. Of two concurrent puts, the older
  /// value may stay. So prefer [#evict] if several threads can change the same source.
  ///
  /// @throws QuorateException if other programs may still get the old value, or the new one is
  ///   refused
  public void put(String key, V value) {
    requireValid(key);
    var bytes = encodeOrEvict(key, value);
    write(task -> protocol.put(task, key, bytes));
    counters.puts.increment();
  }

  /// Stores the new value of a key after a closed change that has [expected][CacheChange#expectPut]
  /// this put. If another change of the key has overlapped that change, the key is evicted instead,
  /// because either value may be the newer one.
  public void put(String key, V value, CacheChange change) {
    requireValid(key);
    var miss = change.missFor(key);
    if (miss == null) {
      evict(key);
    } else {
      storeOrEvict(key, miss.missOf(key), value);
    }
  }

  void storeOrEvict(String key, Reading<V> miss, V value) {
    var bytes = encodeOrEvict(key, value);
    write(task -> protocol.storeOrEvict(task, miss, bytes));
    counters.puts.increment();
  }

  private ByteString encodeOrEvict(String key, V value) {
    try {
      return encode(Objects.requireNonNull(value, "the value is null: use evict"));
    } catch (RuntimeException e) {
      evict(key); // the old value is outdated even though the new one cannot be stored
      throw e;
    }
  }

  private ByteString encode(V value) {
    try {
      return ByteString.copyFrom(codec.encode(value));
    } catch (RuntimeException e) {
      counters.failures.increment();
      throw e;
    }
  }

  /// Stores a value unless the key already has one. The operation is linearizable at every
  /// consistency level. Like [#put], it ignores earlier evictions, so it is not suitable for
  /// storing the result of a load. While a [CacheChange] covers the key, it waits.
  ///
  /// @return the value that the key has; empty if the given one was stored
  /// @throws QuorateException if the outcome is not known, or a change outlasts the timeout
  public Optional<V> putIfAbsent(String key, V value) {
    requireOpen();
    requireValid(key);
    var bytes = encode(Objects.requireNonNull(value, "the value is null"));
    long end = writes.shell().now() + writes.view().timeout();
    while (true) {
      var found = writes.run(task -> protocol.readLatest(task, key));
      var present = decode(found);
      if (present != null) {
        return Optional.of(present);
      } else if (found.isChanging()) {
        found.changes().forEach(this::checkChange);
        if (writes.shell().now() >= end) {
          counters.failures.increment();
          throw QuorateException.of(
              CallError.refused(
                  Status.ABORTED,
                  "cache \"%s\" stores nothing for this key while its source changes: try again later"
                      .formatted(name)));
        }
        writes.run(task -> task.sleep(CHANGE_POLL));
      } else if (writes.run(task -> protocol.storeOnce(task, found, bytes))) {
        counters.puts.increment();
        return Optional.empty();
      }
      // The loop tries again, because another client has stored the key first, or has evicted a key
      // that shares its eviction marker with this key.
    }
  }

  /// Removes the value of a key, after its source has changed.
  ///
  /// If the group has reached its quota, the value is removed, but the call still throws, because
  /// it cannot guard against slow loads. The same holds for [#put] and [#clear].
  ///
  /// @throws QuorateException if other programs may still get the old value
  public void evict(String key) {
    requireValid(key);
    write(task -> protocol.evict(task, key));
    counters.evictions.increment();
  }

  /// Evicts all keys at once.
  ///
  /// @throws QuorateException if other programs may still get old values
  public void clear() {
    write(protocol::clear);
    counters.evictions.increment();
  }

  /// Returns a new [CacheChange] that covers no keys yet. No node is called.
  public CacheChange change() {
    return new CacheChange(this, protocol, null);
  }

  /// Like [#change()], for a caller that has read the source since an earlier moment. A
  /// [put][#put(String, Object, CacheChange)] after the change is stored only if no other change of
  /// its key has ended since that moment.
  public CacheChange change(CacheMoment since) {
    return new CacheChange(this, protocol, since.moment);
  }

  /// Runs a write to the cache. An interrupt does not prevent it, because the source has already
  /// changed.
  private void write(Function<Task, Promise<Done>> work) {
    requireOpen();
    await(start(work));
  }

  /// Runs an eviction, waits for its result, and counts it.
  ///
  /// @param key the evicted key; null for all keys
  <T> T evict(@Nullable String key, Function<Task, Promise<T>> work) {
    requireOpen();
    requireValid(Objects.requireNonNullElse(key, ""));
    var result = await(start(work));
    counters.evictions.increment();
    return result;
  }

  <T> Shell.Job<T> start(Function<Task, Promise<T>> work) {
    return writes.start(work);
  }

  <T> T await(Shell.Job<T> write) {
    try {
      return write.awaitUninterruptibly();
    } catch (QuorateException e) {
      counters.failures.increment();
      throw e;
    }
  }

  private <T> Optional<T> unlessUnavailable(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (QuorateException e) {
      counters.failures.increment();
      if (failsWhenUnavailable) {
        throw e;
      }
      warn("answers with misses", e);
      return Optional.empty();
    }
  }

  private void warn(String what, RuntimeException cause) {
    warn(what, cause::getMessage);
  }

  private void warn(String what, Supplier<@Nullable String> reason) {
    long now = writes.shell().now();
    long due = nextWarning.get();
    if (now >= due && nextWarning.compareAndSet(due, now + WARNING_PAUSE)) {
      log(what, reason.get());
    }
  }

  private void log(String what, @Nullable String reason) {
    System.getLogger("io.quorate.client")
        .log(System.Logger.Level.WARNING, "cache \"%s\" %s: %s".formatted(name, what, reason));
  }

  private static void requireValid(String key) {
    ByteSequence.of(
        // called only to refuse a key that UTF-8 cannot encode
        Objects.requireNonNull(key, "the key is null"));
  }

  private void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException("cache \"%s\" is closed".formatted(name));
    }
  }

  /// Returns the counters of this object. It calls no node.
  public CacheStatistics statistics() {
    return counters.statistics(copies);
  }

  /// Closes the cache, which drops its local copies and ends the watch that keeps them current. The
  /// entries stay in the cluster.
  @Override
  public void close() {
    isClosed = true;
    subscription.close();
  }
}
