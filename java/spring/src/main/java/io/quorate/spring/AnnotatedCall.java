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
/// completes it, which may be an event loop. The cache writes therefore run on other threads, and
/// the method's result completes after them, without blocking a thread.
///
/// If one cache write threw, Spring would skip all later writes, and leave old values in their
/// caches. So the failure of a write is held back, and thrown only at the end of the call.
final class AnnotatedCall {
  /// One cache annotation of the method, as it is used in one call.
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

  /// The transaction of the calling thread, or null if it has none. A reactive transaction becomes
  /// known only when someone subscribes to the method's publisher.
  private volatile @Nullable CacheTransaction transaction = CacheTransaction.current();

  /// The cache writes that were made before anyone subscribed to the method's publisher. They are
  /// repeated if the subscriber turns out to have a reactive transaction.
  private final List<Runnable> earlyWrites = new CopyOnWriteArrayList<>();

  /// The [CacheTransaction] that keeps cache keys evicted while the annotated method runs. It
  /// covers the keys that the method's annotations evict or put.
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

  /// Begins a new [CacheTransaction] for one subscription to the method's publisher. A publisher
  /// does its work after the method has returned, once for each subscription.
  CacheTransaction nextChange() {
    var next = new CacheTransaction();
    change = next;
    return next;
  }

  /// Records that a transaction commits within the annotated method.
  void onCommit() {
    hasCommitted = true;
  }

  /// Records that a transaction rolls back within the annotated method. The method's result may
  /// still reflect the writes that were rolled back.
  void onRollback() {
    hasRolledBack = true;
  }

  /// Whether an annotation may store its value in the cache. Nothing may be stored within a
  /// transaction or after a rollback. After a commit, only the result of a load may be stored,
  /// because puts need not reach the cache in the order of their commits.
  boolean mayStore(Use use) {
    return transaction == null && !hasRolledBack && (use.isLoad() || !hasCommitted);
  }

  private void join(CacheTransaction reactive) {
    transaction = reactive;
    earlyWrites.forEach(Runnable::run);
  }

  /// Runs a cache write, either immediately or after the earlier writes of this call.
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
      // a failure is thrown at once, so that the annotated method does not run and change the data
      // behind the cache
      write.run();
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
        // thrown at once, because the annotated method has already returned: this write was
        // triggered by the end of a transaction
        throw e;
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
      // A failed cache write does not prevent the next write, but it makes the whole call fail.
      writes = CompletableFuture.allOf(writes, afterWrites(start::get));
    }
  }

  synchronized CompletableFuture<?> afterWrites(Supplier<CompletableFuture<?>> step) {
    return writes.handle((result, thrown) -> true).thenCompose(ended -> step.get());
  }

  /// Returns a future for the cache writes so far, and forgets their outcome. So a new subscription
  /// to the same publisher does not inherit their failures.
  private synchronized CompletableFuture<?> takeWrites() {
    var taken = writes;
    writes = taken.handle((result, thrown) -> true);
    return taken;
  }

  /// Wraps the method's result so that it completes only when the cluster has confirmed the cache
  /// writes.
  @SuppressWarnings("FutureReturnValueIgnored") // the method's declared return type is a future
  @Nullable Object delayed(@Nullable Object result) {
    hasReturned = true;
    var first = failure;
    if (first != null) {
      throw first;
    } else if (mayBlock || !usesQuorate || result == null) {
      return result;
    } else if (result instanceof CompletableFuture<?> future) {
      return future.thenCompose(value -> {
        // The method's future has completed, so later cache writes run immediately. They are
        // triggered by the end of a transaction, when the method's result can no longer wait for
        // them.
        hasCompleted = true;
        return takeWrites().thenApply(ended -> value);
      });
    }
    return Publishers.delayed(result, this::join, this::takeWrites);
  }
}
