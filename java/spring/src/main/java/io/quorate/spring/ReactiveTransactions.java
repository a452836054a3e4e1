package io.quorate.spring;

import io.quorate.client.CacheMoment;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/// Connects the caches to the transactions that Spring binds to a subscriber's context.
final class ReactiveTransactions {

  private ReactiveTransactions() {}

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
    // Spring tells no listener which subscriber begins a transaction.
    var added = CacheTransaction.open(CacheMoment.UNKNOWN);
    manager.registerSynchronization(new Synchronization(added));
    return added;
  }

  private record Synchronization(CacheTransaction transaction)
      implements TransactionSynchronization {
    @Override
    public Mono<Void> suspend() {
      return Publishers.WithReactor.blocking(
          () -> transaction.onSuspension.values().forEach(Runnable::run));
    }

    @Override
    public Mono<Void> beforeCommit(boolean isReadOnly) {
      return Publishers.WithReactor.blocking(transaction::confirm);
    }

    @Override
    public Mono<Void> afterCompletion(int status) {
      return Publishers.WithReactor.blocking(() -> transaction.end(status == STATUS_COMMITTED));
    }
  }
}
