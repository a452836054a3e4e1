package io.quorate.spring;

import java.util.ArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// Connects the caches to the transactions that Spring binds to a thread.
final class ThreadTransactions {
  /// An annotated method on this thread's stack.
  private record Invocation(AnnotatedCall call, Runnable evict, @Nullable Invocation outer) {}

  private static final ThreadLocal<@Nullable Invocation> INNERMOST = new ThreadLocal<>();

  private ThreadTransactions() {}

  /// Returns the [CacheTransaction] of this thread's Spring transaction, or null if the thread has
  /// no transaction.
  static @Nullable CacheTransaction current() {
    if (!TransactionSynchronizationManager.isActualTransactionActive()
        || !TransactionSynchronizationManager.isSynchronizationActive()) {
      return null;
    }
    for (var each : TransactionSynchronizationManager.getSynchronizations()) {
      if (each instanceof Synchronization own) {
        return own.transaction;
      }
    }
    var added = new CacheTransaction();
    TransactionSynchronizationManager.registerSynchronization(new Synchronization(added));
    return added;
  }

  private record Synchronization(CacheTransaction transaction)
      implements TransactionSynchronization {
    @Override
    public void savepointRollback(Object savepoint) {
      transaction.onPartialRollback();
    }

    @Override
    public void afterCompletion(int status) {
      transaction.end(status == STATUS_COMMITTED);
    }
  }

  /// Invokes an annotated method, and notifies its [AnnotatedCall] of the transactions that end
  /// within the method.
  ///
  /// @param evict evicts the method's keys before each commit. If it throws, Spring rolls back
  static @Nullable Object invoke(CacheOperationInvoker method, AnnotatedCall call, Runnable evict) {
    return BindingInterceptor.with(
        INNERMOST, new Invocation(call, evict, INNERMOST.get()), method::invoke);
  }

  /// Registers a listener with a bean if the bean is a transaction manager, so that its commits and
  /// rollbacks are reported to [#invoke].
  static void listenTo(Object bean) {
    if (bean instanceof PlatformTransactionManager
        && bean instanceof ConfigurableTransactionManager manager) {
      var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
      listeners.add(new Listener());
      manager.setTransactionExecutionListeners(listeners);
    }
  }

  private static final class Listener implements TransactionExecutionListener {
    @Override
    public void beforeCommit(TransactionExecution transaction) {
      tell(
          transaction,
          each -> {
            each.call.onCommit();
            each.evict.run();
          });
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
      tell(transaction, each -> each.call.onRollback());
    }

    private static void tell(TransactionExecution transaction, Consumer<Invocation> event) {
      var each = transaction.isReadOnly() ? null : INNERMOST.get();
      for (; each != null; each = each.outer) {
        event.accept(each);
      }
    }
  }
}
