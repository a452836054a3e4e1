package io.quorate.spring;

import java.lang.reflect.Method;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/// Connects the caches to the transactions that Spring binds to a subscriber's context.
final class ReactiveTransactions {
  private static final AnnotationTransactionAttributeSource ANNOTATIONS =
      new AnnotationTransactionAttributeSource(false);

  private ReactiveTransactions() {}

  /// Whether a method has a `@Transactional` that is not read-only.
  static boolean isTransactional(Method method, Class<?> bean) {
    var attribute = ANNOTATIONS.getTransactionAttribute(method, bean);
    return attribute != null && !attribute.isReadOnly();
  }

  /// Returns the [CacheTransaction] of the subscriber's reactive transaction. The result is empty
  /// if the subscriber has no transaction.
  static Mono<CacheTransaction> current() {
    return TransactionSynchronizationManager.forCurrentTransaction()
        .onErrorComplete(NoTransactionException.class)
        .filter(each -> each.isActualTransactionActive() && each.isSynchronizationActive())
        .map(ReactiveTransactions::join);
  }

  private static CacheTransaction join(TransactionSynchronizationManager manager) {
    for (var each : manager.getSynchronizations()) {
      if (each instanceof Synchronization own) {
        return own.transaction;
      }
    }
    var added = new CacheTransaction();
    manager.registerSynchronization(new Synchronization(added));
    return added;
  }

  private record Synchronization(CacheTransaction transaction)
      implements TransactionSynchronization {
    @Override
    public Mono<Void> afterCompletion(int status) {
      return Publishers.WithReactor.blocking(() -> transaction.end(status == STATUS_COMMITTED));
    }
  }
}
