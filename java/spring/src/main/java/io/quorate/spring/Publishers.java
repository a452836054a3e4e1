package io.quorate.spring;

import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;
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

  static boolean isOfReactor(Class<?> type) {
    return type.getName().startsWith("reactor.core.publisher.");
  }

  /// The code that needs Reactor. It is a separate class so that the JVM loads it only if a
  /// reactive adapter exists, and Reactor is therefore present.
  static final class WithReactor {

    private WithReactor() {}

    static Mono<Void> blocking(Runnable work) {
      return Mono.<Void>fromRunnable(work).subscribeOn(Schedulers.boundedElastic());
    }

    /// Wraps a publisher in one of the same kind, which holds the method's keys during each
    /// subscription, and terminates only after the cache writes.
    ///
    /// @param runs gets the subscriber's transaction, if it has one
    static Object following(
        ReactiveAdapter adapter,
        Supplier<Object> publisher,
        Function<Optional<CacheTransaction>, AnnotatedCall.Run> runs) {
      Mono<CacheTransaction> reactive =
          CacheTransaction.IS_POSSIBLE ? ReactiveTransactions.current() : Mono.empty();
      var all =
          reactive
              .singleOptional()
              .flatMapMany(transaction -> {
                var run = runs.apply(transaction);
                Mono<Object> end = blocking(() -> run.end(null)).then(Mono.empty());
                return blocking(() -> run.hold(transaction.isEmpty()))
                    .thenMany(adapter.<Object>toPublisher(publisher.get()))
                    .onErrorResume(e -> blocking(() -> run.end(e)).then(Mono.error(e)))
                    .concatWith(end)
                    .doOnCancel(() -> Mono.delay(run.afterCancellation()).then(end).subscribe());
              });
      return adapter.fromPublisher(adapter.isMultiValue() ? all : all.singleOrEmpty());
    }
  }
}
