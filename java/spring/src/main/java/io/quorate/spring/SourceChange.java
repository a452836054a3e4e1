package io.quorate.spring;

import io.quorate.client.SharedCache;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheOperationInvoker;

/// Keeps cache keys evicted while an annotated method runs, for all keys that the method's
/// annotations evict or put. Spring itself evicts only after the method has returned, which is too
/// late if the method commits a transaction.
record SourceChange(AnnotatedCall call, List<Key> keys, Supplier<CacheErrorHandler> errors) {
  /// The threads that let the evicted keys be cached again after the method's future has completed.
  /// The thread that completes the future may be an event loop, which must not wait for the
  /// cluster.
  private static final Executor THREADS =
      Executors.newCachedThreadPool(work -> {
        var thread = new Thread(work, "quorate-cache-change");
        thread.setDaemon(true);
        return thread;
      });

  /// A cache key that the method evicts or puts.
  ///
  /// @param key the key, or null for all keys of the cache
  record Key(Cache cache, SharedCache<?> shared, @Nullable Object key, boolean isPut) {}

  @Nullable Object invoke(CacheOperationInvoker invoker, Method method, Class<?> bean) {
    var type = method.getReturnType();
    var change = call.change();
    var outer = call.transaction();
    boolean isFuture = CompletionStage.class.isAssignableFrom(type);
    boolean endsNow = true;
    try {
      if (Publishers.adapterOf(type) == null && !Publishers.isSuspending(method)) {
        evict(outer != null ? outer : change);
        if (outer != null && isFuture) {
          // the keys are also evicted for the method itself, because its future may complete after
          // the transaction has ended
          evict(change);
        }
      }
      var result =
          CacheTransaction.IS_POSSIBLE
              ? ThreadTransactions.invoke(invoker, call, () -> evict(change))
              : invoker.invoke();
      if (keys.isEmpty() || result == null) {
        return result;
      } else if (result instanceof CompletableFuture<?> future) {
        endsNow = false;
        var ended = future.whenCompleteAsync((value, e) -> change.end(false), THREADS);
        return type.isInstance(ended) ? ended : future;
      }
      var adapter = Publishers.adapterOf(result.getClass());
      if (adapter == null) {
        return result;
      } else if (CacheTransaction.IS_POSSIBLE
          && ReactiveTransactions.isTransactional(method, bean)) {
        call.onCommit();
      }
      return Publishers.WithReactor.evicting(adapter, result, call::nextChange, this::evict);
    } finally {
      if (endsNow) {
        change.end(false);
      }
    }
  }

  /// Evicts the method's keys until the given [CacheTransaction] ends. If an eviction fails, the
  /// source data are not changed, unless the application's error handler ignores the failure.
  private void evict(CacheTransaction until) {
    for (var each : keys) {
      var key = each.key;
      try {
        var text = key == null ? null : KeyTexts.of(key);
        if (each.isPut && call.transaction() == null) {
          until.expectPut(each.shared, text);
        } else {
          CacheTransaction.evict(until, each.shared, text);
        }
      } catch (RuntimeException e) {
        if (key == null) {
          errors.get().handleCacheClearError(e, each.cache);
        } else if (each.isPut) {
          errors.get().handleCachePutError(e, each.cache, key, null);
        } else {
          errors.get().handleCacheEvictError(e, each.cache, key);
        }
      }
    }
  }
}
