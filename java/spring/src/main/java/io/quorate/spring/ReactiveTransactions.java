package io.quorate.spring;

import java.lang.reflect.Method;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.core.ReactiveAdapter;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/// Connects the caches to the transactions that Spring binds to a subscriber's context.
final class ReactiveTransactions {
  private static final AnnotationTransactionAttributeSource ANNOTATIONS =
      new AnnotationTransactionAttributeSource(false);

  private ReactiveTransactions() {}

  /// Empty if the subscriber has no transaction.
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
      return blocking(() -> transaction.end(status == STATUS_COMMITTED));
    }
  }

  private static Mono<Void> blocking(Runnable work) {
    return Mono.<Void>fromRunnable(work).subscribeOn(Schedulers.boundedElastic());
  }

  static boolean isTransactional(Method method, Class<?> bean) {
    var attribute = ANNOTATIONS.getTransactionAttribute(method, bean);
    return attribute != null && !attribute.isReadOnly();
  }

  /// Returns a publisher of the same kind whose keys are evicted for as long as it runs. Spring
  /// evicts only after it, which is too late for a commit within it.
  static Object evicting(
      ReactiveAdapter adapter, Object publisher, Consumer<CacheTransaction> evictions) {
    var source = adapter.<Object>toPublisher(publisher);
    var begin = Mono.fromSupplier(CacheTransaction::new);
    Function<CacheTransaction, Mono<Void>> evict = each -> blocking(() -> evictions.accept(each));
    Function<CacheTransaction, Mono<Void>> end = each -> blocking(() -> each.end(false));
    return adapter.fromPublisher(
        adapter.isMultiValue()
            ? Flux.usingWhen(begin, each -> evict.apply(each).thenMany(source), end)
            : Mono.usingWhen(begin, each -> evict.apply(each).then(Mono.from(source)), end));
  }
}
