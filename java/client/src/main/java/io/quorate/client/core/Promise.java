package io.quorate.client.core;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A result that comes later, on the loop. Only the first completion or failure counts.
///
/// Callbacks run within the call that completes the promise. Repeated work must therefore not be
/// written as a chain of [#then], because the chain would grow with each iteration.
public final class Promise<T> {
  private final List<Runnable> callbacks = new ArrayList<>(2);
  private @Nullable T value;
  private @Nullable CallError error;

  public static <T> Promise<T> of(T value) {
    var promise = new Promise<T>();
    promise.complete(value);
    return promise;
  }

  public static Promise<Done> done() {
    return of(Done.DONE);
  }

  public static <T> Promise<T> failed(CallError error) {
    var promise = new Promise<T>();
    promise.fail(error);
    return promise;
  }

  /// Returns a promise that completes when all given promises have completed or failed.
  static Promise<Done> allEnded(List<? extends Promise<?>> promises) {
    var all = new Promise<Done>();
    var open = new LinkedHashSet<Promise<?>>(promises);
    for (var each : promises) {
      each.whenEnded(() -> {
        if (open.remove(each) && open.isEmpty()) {
          all.complete(Done.DONE);
        }
      });
    }
    return promises.isEmpty() ? done() : all;
  }

  /// Returns a promise of all results, in order. If any of the promises fails, it fails too, but
  /// only when all have ended.
  public static <T> Promise<List<T>> all(List<Promise<T>> promises) {
    return allEnded(promises)
        .then(done -> {
          var results = new ArrayList<T>();
          for (var each : promises) {
            if (each.error != null) {
              return failed(each.error);
            }
            results.add(Objects.requireNonNull(each.value));
          }
          return of(results);
        });
  }

  public boolean hasEnded() {
    return value != null || error != null;
  }

  public void complete(T result) {
    if (!hasEnded()) {
      value = result;
      runCallbacks();
    }
  }

  public void fail(CallError why) {
    if (!hasEnded()) {
      error = why;
      runCallbacks();
    }
  }

  private void runCallbacks() {
    callbacks.forEach(Runnable::run);
    callbacks.clear();
  }

  public void whenEnded(Runnable callback) {
    if (hasEnded()) {
      callback.run();
    } else {
      callbacks.add(callback);
    }
  }

  public void handle(Consumer<T> onResult, Consumer<CallError> onError) {
    whenEnded(() -> {
      if (error == null) {
        onResult.accept(Objects.requireNonNull(value));
      } else {
        onError.accept(error);
      }
    });
  }

  public void forwardTo(Promise<T> other) {
    handle(other::complete, other::fail);
  }

  public <U> Promise<U> map(Function<T, U> function) {
    var next = new Promise<U>();
    handle(result -> next.complete(function.apply(result)), next::fail);
    return next;
  }

  public <U> Promise<U> then(Function<T, Promise<U>> step) {
    return then(step, Promise::failed);
  }

  /// Continues with `step` if this promise completes, and with `otherwise` if it fails.
  public <U> Promise<U> then(
      Function<T, Promise<U>> step, Function<CallError, Promise<U>> otherwise) {
    var next = new Promise<U>();
    handle(
        result -> step.apply(result).forwardTo(next), why -> otherwise.apply(why).forwardTo(next));
    return next;
  }

  public Promise<T> recover(Function<CallError, Promise<T>> step) {
    return then(Promise::of, step);
  }

  /// Returns a promise that completes when this one has completed or failed.
  public Promise<Done> ended() {
    return then(result -> done(), why -> done());
  }
}
