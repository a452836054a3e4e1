package io.quorate.spring;

import io.quorate.client.CacheMoment;
import java.util.ArrayList;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// Connects the caches to the transactions and persistence contexts that Spring binds to a thread.

final class ThreadTransactions {
  /// When this thread's web request began; null outside of requests.
  static final ThreadLocal<@Nullable CacheMoment> REQUEST = new ThreadLocal<>();

  /// When the transaction that this thread is beginning first reads its source.
  private static final ThreadLocal<@Nullable CacheMoment> BEGINNING = new ThreadLocal<>();

  private ThreadTransactions() {}

  static CacheTransaction current() {
    return TransactionSynchronizationManager.isActualTransactionActive()
        ? join(CacheMoment.UNKNOWN)
        : CacheTransaction.absent(persistenceContextStart());
  }

  /// Returns the [CacheTransaction] of this thread's Spring transaction.
  ///
  /// @param start applies if the transaction is not known yet
  private static CacheTransaction join(CacheMoment start) {
    if (!TransactionSynchronizationManager.isSynchronizationActive()) {
      return CacheTransaction.absent(CacheMoment.UNKNOWN); // the transaction is completing
    }
    for (var each : TransactionSynchronizationManager.getSynchronizations()) {
      if (each instanceof Synchronization own) {
        return own.transaction;
      }
    }
    var added = CacheTransaction.open(start);
    TransactionSynchronizationManager.registerSynchronization(new Synchronization(added));
    return added;
  }

  /// When this thread's persistence context was opened at the earliest; null if it has none. Such a
  /// context returns an entity as it first read it, also in a later transaction.
  private static @Nullable CacheMoment persistenceContextStart() {
    boolean isOpen =
        TransactionSynchronizationManager.getResourceMap().values().stream()
            .anyMatch(each -> each.getClass().getName().startsWith("org.springframework.orm."));
    return isOpen ? Objects.requireNonNullElse(REQUEST.get(), CacheMoment.UNKNOWN) : null;
  }

  private record Synchronization(CacheTransaction transaction)
      implements TransactionSynchronization {
    @Override
    public void suspend() {
      transaction.onSuspension.values().forEach(Runnable::run);
    }

    @Override
    public void savepointRollback(Object savepoint) {
      transaction.onPartialRollback();
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {
      transaction.confirm();
    }

    @Override
    public void afterCompletion(int status) {
      transaction.end(status == STATUS_COMMITTED); // Spring logs a failure
    }
  }

  /// Registers a listener with a bean if the bean is a transaction manager.
  static void listenTo(Object bean, Supplier<CacheMoment> clock) {
    if (bean instanceof PlatformTransactionManager
        && bean instanceof ConfigurableTransactionManager manager) {
      var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
      listeners.add(new Listener(clock));
      manager.setTransactionExecutionListeners(listeners);
    }
  }

  /// Notes the start of each transaction, and reports its end to the annotated methods around it.
  private record Listener(Supplier<CacheMoment> clock) implements TransactionExecutionListener {
    @Override
    public void beforeBegin(TransactionExecution transaction) {
      // The transaction of another manager stays in use, and has an older snapshot.
      boolean isWithinAnother =
          TransactionSynchronizationManager.getResourceMap().values().stream()
              .anyMatch(each ->
                  each instanceof ResourceHolderSupport holder
                      && holder.isSynchronizedWithTransaction());
      BEGINNING.set(
          isWithinAnother
              ? CacheMoment.UNKNOWN
              : Objects.requireNonNullElseGet(persistenceContextStart(), clock));
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      var start = BEGINNING.get();
      BEGINNING.remove();
      if (failure == null && start != null && transaction.isNewTransaction()) {
        join(start);
      }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
      if (!transaction.isReadOnly()) {
        AnnotatedCall.running().flatMap(AnnotatedCall::holders).forEach(CacheTransaction::confirm);
      }
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
      if (!transaction.isReadOnly()) {
        AnnotatedCall.running().forEach(AnnotatedCall::onRollback);
      }
    }
  }
}
