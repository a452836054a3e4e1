package io.quorate.spring;

import io.quorate.client.AsyncClient;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheableOperation;

/// One call of a method with Spring's cache annotations.
///
/// If the method returns a future or a publisher, Spring writes to the cache on the thread that
/// completes it, which may be an event loop. So the writes run on other threads, and the result
/// waits for them without blocking.
///
/// Spring would skip all writes after one that throws, and leave old values in those caches. So a
/// failure is held back, and thrown only at the end of the call.
final class AnnotatedCall {
  /// One annotation of the method.
  record Use(AnnotatedCall call, Class<?> bean, Method method, CacheOperation operation) {
    boolean isLoad() {
      return operation instanceof CacheableOperation;
    }

    boolean isBeforeInvocation() {
      return operation instanceof CacheEvictOperation evict && evict.isBeforeInvocation();
    }
  }

  private final Supplier<CacheErrorHandler> errors;
  private CompletableFuture<?> writes = CompletableFuture.completedFuture(null);
  private final boolean mayBlock;

  /// Whether the future of an asynchronous method has completed.
  private volatile boolean hasCompleted;

  /// The transaction of the caller's thread. A reactive transaction is known only at the
  /// subscription.
  private volatile @Nullable CacheTransaction transaction = CacheTransaction.current();

  /// The cache writes that were made before the subscription. They are repeated if the subscriber
  /// turns out to have a reactive transaction.
  private final List<Runnable> earlyWrites = new CopyOnWriteArrayList<>();

  /// Keeps the method's keys out of the caches while it runs.
  private volatile CacheTransaction change = new CacheTransaction();

  private volatile boolean hasCommitted;
  private volatile boolean hasRolledBack;
  private volatile boolean usesQuorate;
  private volatile boolean hasReturned;
  private volatile @Nullable RuntimeException failure;

  AnnotatedCall(boolean mayBlock, Supplier<CacheErrorHandler> errors) {
    this.mayBlock = mayBlock;
    this.errors = errors;
  }

  void onHandleCreated() {
    usesQuorate = true;
  }

  @Nullable CacheTransaction transaction() {
    return transaction;
  }

  CacheTransaction change() {
    return change;
  }

  /// Begins a new change for one subscription. A publisher does its work after the method has
  /// returned, once for each subscription.
  CacheTransaction nextChange() {
    var next = new CacheTransaction();
    change = next;
    return next;
  }

  /// A transaction commits within the method.
  void onCommit() {
    hasCommitted = true;
  }

  /// A transaction rolls back within the method, whose result may still show its writes.
  void onRollback() {
    hasRolledBack = true;
  }

  /// Whether an annotation may store its value. It may not within a transaction or after a
  /// rollback. After a commit, only a loaded value may be stored, because puts need not arrive in
  /// the order of their commits.
  boolean mayStore(Use use) {
    return transaction == null && !hasRolledBack && (use.isLoad() || !hasCommitted);
  }

  private void join(CacheTransaction reactive) {
    transaction = reactive;
    earlyWrites.forEach(Runnable::run);
  }

  /// Runs a write, at once or after the earlier ones of this call.
  ///
  /// @param onFailure passes a failure to the application's handler
  void write(
      Use use,
      AsyncClient threads,
      Runnable write,
      BiConsumer<CacheErrorHandler, RuntimeException> onFailure) {
    Runnable handled =
        () -> {
          try {
            write.run();
          } catch (RuntimeException e) {
            onFailure.accept(errors.get(), e);
          }
        };
    boolean isImmediate = mayBlock || hasCompleted;
    if (isImmediate && use.isBeforeInvocation()) {
      write.run(); // its failure prevents the change of the source
    } else if (isImmediate) {
      writeNow(handled);
    } else {
      writeLater(threads, handled);
      if (use.isBeforeInvocation()) {
        earlyWrites.add(() -> writeLater(threads, handled));
      }
    }
  }

  private void writeNow(Runnable write) {
    try {
      write.run();
    } catch (RuntimeException e) {
      if (hasReturned) {
        throw e; // at the end of a transaction
      } else if (failure == null) {
        failure = e;
      }
    }
  }

  private void writeLater(AsyncClient threads, Runnable write) {
    Supplier<CompletableFuture<Boolean>> start =
        () ->
            threads.call(client -> {
              write.run();
              return true;
            });
    synchronized (this) {
      // A failed write does not prevent the next one, but fails the call.
      writes = CompletableFuture.allOf(writes, afterWrites(start::get));
    }
  }

  synchronized CompletableFuture<?> afterWrites(Supplier<CompletableFuture<?>> step) {
    return writes.handle((result, thrown) -> true).thenCompose(ended -> step.get());
  }

  /// Returns the writes so far. A publisher that is subscribed to again begins without them.
  private synchronized CompletableFuture<?> takeWrites() {
    var taken = writes;
    writes = taken.handle((result, thrown) -> true);
    return taken;
  }

  /// Returns a result that completes only when the cluster has confirmed the writes.
  @SuppressWarnings("FutureReturnValueIgnored") // the method has declared a future
  @Nullable Object delayed(@Nullable Object result) {
    hasReturned = true;
    var first = failure;
    if (first != null) {
      throw first;
    } else if (mayBlock || !usesQuorate || result == null) {
      return result;
    } else if (result instanceof CompletableFuture<?> future) {
      return future.thenCompose(value -> {
        // Any later write runs at once. It comes from the end of a transaction, when the method's
        // result can no longer wait for it.
        hasCompleted = true;
        return takeWrites().thenApply(ended -> value);
      });
    }
    return Publishers.delayed(result, this::join, this::takeWrites);
  }
}
