package io.quorate.spring;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/// Supports the reactive return types whose content Spring caches. Spring does that only if Reactor
/// is on the class path.
final class Publishers {
  private static final boolean HAS_REACTOR =
      ClassUtils.isPresent("reactor.core.publisher.Mono", Publishers.class.getClassLoader());

  private Publishers() {}

  /// Returns Spring's reactive adapter for a class, or null if the class is not a publisher.
  static @Nullable ReactiveAdapter adapterOf(Class<?> type) {
    return HAS_REACTOR && !CompletionStage.class.isAssignableFrom(type)
        ? ReactiveAdapterRegistry.getSharedInstance().getAdapter(type)
        : null;
  }

  /// Whether the method is a `suspend` function of Kotlin, whose result Spring turns into a `Mono`.
  static boolean isSuspending(Method method) {
    int count = method.getParameterCount();
    return count > 0
        && method.getParameterTypes()[count - 1].getName().equals("kotlin.coroutines.Continuation");
  }

  /// Wraps a publisher in one of the same kind that terminates only after the supplied future has
  /// completed.
  ///
  /// @param onTransaction receives the transaction of each subscriber that has one
  static Object delayed(
      Object publisher,
      Consumer<CacheTransaction> onTransaction,
      Supplier<CompletableFuture<?>> future) {
    var adapter = adapterOf(publisher.getClass());
    return adapter == null
        ? publisher
        : WithReactor.delayed(adapter, publisher, onTransaction, future);
  }

  /// The code that needs Reactor. It is a separate class so that the JVM loads it only if a
  /// reactive adapter exists, and Reactor is therefore present.
  static final class WithReactor {
    /// How long cache keys stay evicted after a subscription is cancelled. A database statement
    /// that was sent before the cancellation may still be committed.
    private static final Duration AFTER_CANCELLATION = Duration.ofSeconds(10);

    private WithReactor() {}

    static Mono<Void> blocking(Runnable work) {
      return Mono.<Void>fromRunnable(work).subscribeOn(Schedulers.boundedElastic());
    }

    /// Wraps a publisher in one of the same kind that keeps the method's cache keys evicted for as
    /// long as it runs.
    static Object evicting(
        ReactiveAdapter adapter,
        Object publisher,
        Supplier<CacheTransaction> changes,
        Consumer<CacheTransaction> evictions) {
      var source = adapter.<Object>toPublisher(publisher);
      var begin = Mono.fromSupplier(changes);
      Function<CacheTransaction, Mono<Void>> evict = each -> blocking(() -> evictions.accept(each));
      Function<CacheTransaction, Mono<Void>> end = each -> blocking(() -> each.end(false));
      BiFunction<CacheTransaction, Throwable, Mono<Void>> fail = (each, e) -> end.apply(each);
      Function<CacheTransaction, Mono<Void>> cancel =
          each -> Mono.delay(AFTER_CANCELLATION).then(end.apply(each));
      return adapter.fromPublisher(
          adapter.isMultiValue()
              ? Flux.usingWhen(begin, each -> evict.apply(each).thenMany(source), end, fail, cancel)
              : Mono.usingWhen(
                  begin, each -> evict.apply(each).then(Mono.from(source)), end, fail, cancel));
    }

    static Object delayed(
        ReactiveAdapter adapter,
        Object publisher,
        Consumer<CacheTransaction> onTransaction,
        Supplier<CompletableFuture<?>> future) {
      Mono<CacheTransaction> begin =
          CacheTransaction.IS_POSSIBLE
              ? ReactiveTransactions.current().doOnNext(onTransaction)
              : Mono.empty();
      Mono<Object> end = Mono.defer(() -> Mono.fromFuture(future.get(), true)).then(Mono.empty());
      var source = adapter.<Object>toPublisher(publisher);
      return adapter.fromPublisher(
          adapter.isMultiValue()
              ? begin.thenMany(source).concatWith(end)
              : begin.then(Mono.from(source)).delayUntil(value -> end).switchIfEmpty(end));
    }
  }
}
