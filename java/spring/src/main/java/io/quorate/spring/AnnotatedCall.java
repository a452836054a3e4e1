package io.quorate.spring;

import io.quorate.client.AsyncClient;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheableOperation;

/// One call of a method with Spring's cache annotations.
///
/// If the method returns a future or a publisher, Spring writes to the cache on the thread that
/// completes it, which may be an event loop. So the writes run on other threads, and the result
/// waits for them without blocking.
final class AnnotatedCall {
  /// One annotation of the method.
  record Use(AnnotatedCall call, Class<?> bean, Method method, CacheOperation operation) {
    boolean isLoad() {
      return operation instanceof CacheableOperation;
    }
  }

  private final Supplier<CacheErrorHandler> errors;
  private CompletableFuture<?> writes = CompletableFuture.completedFuture(null);
  private volatile boolean mayBlock;
  private volatile boolean usesQuorate;

  AnnotatedCall(boolean mayBlock, Supplier<CacheErrorHandler> errors) {
    this.mayBlock = mayBlock;
    this.errors = errors;
  }

  void onHandleCreated() {
    usesQuorate = true;
  }

  /// Runs a write, at once or after the earlier ones of this call.
  ///
  /// @param onFailure passes a failure in the background to the application's handler
  void write(
      AsyncClient threads,
      Runnable write,
      BiConsumer<CacheErrorHandler, RuntimeException> onFailure) {
    if (mayBlock) {
      write.run();
      return;
    }
    Supplier<CompletableFuture<Boolean>> start =
        () ->
            threads.call(client -> {
              try {
                write.run();
              } catch (RuntimeException e) {
                onFailure.accept(errors.get(), e);
              }
              return true;
            });
    synchronized (this) {
      // A failed write does not prevent the next one, but fails the call.
      writes = CompletableFuture.allOf(writes, afterWrites(start::get));
    }
  }

  synchronized CompletableFuture<?> afterWrites(Supplier<CompletableFuture<?>> step) {
    return writes.handle((result, failure) -> true).thenCompose(ended -> step.get());
  }

  /// Returns the writes so far. A publisher that is subscribed to again begins without them.
  private synchronized CompletableFuture<?> takeWrites() {
    var taken = writes;
    writes = taken.handle((result, failure) -> true);
    return taken;
  }

  /// Returns a result that completes only when the cluster has confirmed the writes.
  @SuppressWarnings("FutureReturnValueIgnored") // the method has declared a future
  @Nullable Object delayed(@Nullable Object result) {
    if (mayBlock || !usesQuorate || result == null) {
      return result;
    } else if (result instanceof CompletableFuture<?> future) {
      return future.thenCompose(value -> {
        // A later write comes from the end of a transaction, and no result can wait for it.
        mayBlock = true;
        return takeWrites().thenApply(ended -> value);
      });
    }
    return Publishers.delayed(result, this::takeWrites);
  }
}
