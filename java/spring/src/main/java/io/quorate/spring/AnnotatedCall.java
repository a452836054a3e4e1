package io.quorate.spring;

import io.quorate.client.SharedCache;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.util.function.SingletonSupplier;

/// One call of a method with Spring's cache annotations.
///
/// Spring evicts only after the method has returned, which is too late if the method commits. So
/// the keys that the annotations evict or put are held from before the method until the end of the
/// call, or of the caller's transaction.
///
/// Spring's own writes are collected, and made at the end of the call. For a future or a publisher,
/// that happens on another thread, because the one that completes it may be an event loop.
final class AnnotatedCall {
  /// One cache annotation of the method, as it is used in one call.
  record Use(AnnotatedCall call, Class<?> bean, Method method, CacheOperation operation) {}

  /// A key that the method evicts or puts.
  ///
  /// @param text null for all keys of the cache
  /// @param isFromResult whether the key is known only after the method has run
  /// @param onFailure passes a failure to the application's error handler
  record Key(
      OpenCache cache,
      @Nullable String text,
      boolean isFromResult,
      Consumer<RuntimeException> onFailure) {}

  private static final ThreadLocal<@Nullable AnnotatedCall> INNERMOST = new ThreadLocal<>();

  final Supplier<CacheErrorHandler> errors;
  private final Supplier<List<Key>> keys;
  private final @Nullable AnnotatedCall outer = INNERMOST.get();

  /// The caller's transaction. A reactive one becomes known only with the subscription.
  private volatile CacheTransaction transaction = CacheTransaction.current();

  private final Run first = new Run();
  private final AtomicInteger openRuns = new AtomicInteger(1);
  private final Queue<Consumer<CacheTransaction>> writes = new ConcurrentLinkedQueue<>();
  private volatile boolean hasRolledBack;
  private volatile boolean isPublisher;

  /// Whether Spring learns of a miss only when the publisher is subscribed to.
  volatile boolean hasLateLookup;

  /// What the method has returned; null before that.
  private volatile @Nullable Object returned;

  /// The caches of Quorate that the annotations use, by their native caches.
  private final Map<Object, OpenCache> caches = new ConcurrentHashMap<>();

  AnnotatedCall(Function<AnnotatedCall, List<Key>> keys, Supplier<CacheErrorHandler> errors) {
    this.keys = SingletonSupplier.of(() -> keys.apply(this));
    this.errors = errors;
  }

  /// The calls that this thread is running, from the innermost one.
  static Stream<AnnotatedCall> running() {
    return Stream.iterate(INNERMOST.get(), Objects::nonNull, each -> each.outer);
  }

  /// The transactions that hold the keys of this call.
  Stream<CacheTransaction> holders() {
    return Stream.of(transaction, first.own);
  }

  CacheTransaction transaction() {
    return transaction;
  }

  void onCacheUsed(OpenCache cache) {
    caches.put(cache.shared, cache);
  }

  /// Returns the cache of Quorate behind any decorators, or null for a cache of another kind.
  @Nullable OpenCache cacheBehind(Cache cache) {
    return cache.getNativeCache() instanceof SharedCache<?> shared ? caches.get(shared) : null;
  }

  /// Records that a transaction rolls back within the method. Its result may still show the writes
  /// that were rolled back, so it is not stored.
  void onRollback() {
    hasRolledBack = true;
  }

  boolean hasRolledBack() {
    return hasRolledBack;
  }

  /// Makes a write at the end of the call, or at once if the call has ended. The write gets the
  /// transaction that holds its key.
  @SuppressWarnings("FutureReturnValueIgnored") // the subscriber has already cancelled
  void write(Consumer<CacheTransaction> write) {
    writes.add(write);
    if (openRuns.get() == 0) {
      Runnable late = () -> CacheTransaction.runAll(takeWrites(transaction));
      if (isPublisher) {
        inBackground(late);
      } else {
        late.run();
      }
    }
  }

  /// Removes the writes that have been collected so far, for the caller to make them.
  List<Runnable> takeWrites(CacheTransaction holder) {
    return Stream.generate(writes::poll)
        .takeWhile(Objects::nonNull)
        .<Runnable>map(write -> () -> write.accept(holder))
        .toList();
  }

  /// Runs the call.
  ///
  /// @param spring applies the annotations around the invoker that it is given
  @SuppressWarnings("FutureReturnValueIgnored") // a subscription repeats the early evictions
  @Nullable Object run(
      Method method,
      CacheOperationInvoker invoker,
      Function<CacheOperationInvoker, @Nullable Object> spring) {
    var type = method.getReturnType();
    Supplier<@Nullable Object> holding =
        () -> {
          if (Publishers.adapterOf(type) == null && !Publishers.isSuspending(method)) {
            first.hold(Future.class.isAssignableFrom(type) || type == CompletionStage.class);
          }
          returned = invoker.invoke();
          return returned;
        };
    Object result;
    try {
      result = inside(() -> spring.apply(() -> inside(holding)));
    } catch (RuntimeException | Error e) {
      first.end(e);
      throw e;
    }
    var adapter = result == null ? null : Publishers.adapterOf(result.getClass());
    if (caches.isEmpty()) {
      return result;
    } else if (result != null && adapter != null) {
      isPublisher = true;
      openRuns.decrementAndGet();
      var early = new ArrayList<>(takeWrites(transaction));
      early.add(first::release);
      inBackground(() -> CacheTransaction.runAll(early));
      // After a late miss, Spring's publisher fails at its second subscription. So a retry gets the
      // method's own publisher.
      var cached = result;
      Supplier<Object> source =
          () -> hasLateLookup ? Objects.requireNonNullElse(returned, cached) : cached;
      return Publishers.WithReactor.following(adapter, source, this::subscribe);
    } else if (result instanceof CompletableFuture<?> future) {
      var ended =
          future
              .handle((value, e) -> inBackground(() -> first.end(e)))
              .thenCompose(end -> end.thenCompose(done -> future));
      return type.isInstance(ended) ? ended : future;
    }
    first.end(null);
    return result;
  }

  private CompletableFuture<Boolean> inBackground(Runnable work) {
    return caches
        .values()
        .iterator()
        .next()
        .threads
        .call(client -> {
          work.run();
          return true;
        });
  }

  private @Nullable Object inside(Supplier<@Nullable Object> work) {
    return BindingInterceptor.with(INNERMOST, this, work);
  }

  private Run subscribe(Optional<CacheTransaction> reactive) {
    reactive.ifPresent(each -> transaction = each);
    openRuns.incrementAndGet();
    return new Run();
  }

  /// One execution of the method. A publisher does its work after the method has returned, once for
  /// each subscription.
  final class Run {
    /// Holds the keys that the caller's transaction does not hold for long enough.
    private final CacheTransaction own = transaction.forMethod();

    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private volatile @Nullable Key held;

    /// Holds the keys. If that fails, the method does not run, unless the application's error
    /// handler ignores the failure.
    ///
    /// @param mayOutlast whether the method may still run after the caller's transaction has ended
    void hold(boolean mayOutlast) {
      boolean isInTransaction = transaction.isOpen();
      if (isInTransaction) {
        hold(transaction, key -> !key.isFromResult);
        // While the transaction is suspended, the method can commit before its result is known.
        transaction.onSuspension.put(this, () -> hold(own, Key::isFromResult));
      }
      if (!isInTransaction || mayOutlast) {
        hold(own, key -> true);
      }
    }

    private void hold(CacheTransaction holder, Predicate<Key> which) {
      for (var key : keys.get().stream().filter(which).toList()) {
        try {
          holder.evict(key.cache, key.text);
          held = key;
        } catch (RuntimeException e) {
          key.onFailure.accept(e);
        }
      }
    }

    /// How long this run continues after its subscription is cancelled. A statement that was sent
    /// before the cancellation may still be committed.
    Duration afterCancellation() {
      return Duration.ofSeconds(keys.get().isEmpty() ? 0 : 10);
    }

    /// Makes the collected writes, and releases the keys.
    ///
    /// @param failure what the method has thrown. The caller gets that instead of a cache's failure
    void end(@Nullable Throwable failure) {
      if (hasEnded.compareAndSet(false, true)) {
        openRuns.decrementAndGet();
        var all = new ArrayList<>(takeWrites(transaction.isAbsent() ? own : transaction));
        all.add(this::release);
        try {
          CacheTransaction.runAll(all);
        } catch (RuntimeException e) {
          if (failure == null) {
            throw e;
          }
        }
      }
    }

    private void release() {
      transaction.onSuspension.remove(this);
      try {
        own.end(true);
      } catch (RuntimeException e) {
        var key = held;
        if (key != null) {
          key.onFailure.accept(e);
        }
      }
    }
  }
}
