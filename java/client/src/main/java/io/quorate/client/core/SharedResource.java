package io.quorate.client.core;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A lease or session that is created on demand. Callers share its creation, each with its own
/// deadline. The creation ends when no caller waits.
public final class SharedResource<T> {

  public interface Factory<T> {
    /// Creates the shared lease or session.
    ///
    /// @param onRetry receives each failure after which the creation continues
    Promise<T> create(Task task, Consumer<CallError> onRetry);
  }

  private final Factory<T> factory;
  private final Predicate<T> isUsable;
  private @Nullable T current;
  private @Nullable Creation creation;

  public SharedResource(Factory<T> factory, Predicate<T> isUsable) {
    this.factory = factory;
    this.isUsable = isUsable;
  }

  public Promise<T> get(Task task) {
    if (current != null && isUsable.test(current)) {
      return Promise.of(current);
    } else if (creation != null) {
      return creation.join(task);
    }
    var begun = new Creation(task);
    creation = begun;
    var result = begun.join(task);
    begun.start();
    return result;
  }

  private final class Creation {
    private final Task own;
    private final Set<Promise<T>> waiters = new LinkedHashSet<>();
    private CallError lastError = CallError.late("the cluster");

    Creation(Task first) {
      // The creation uses the first caller's timeout, which decides how soon the next node is
      // tried. Its time for retries decides how long a session lasts.
      var view = first.view();
      var background = view.inBackground().within(view.timeout()).retryingFor(view.retryFor());
      own = first.core().begin(background).endless();
    }

    Promise<T> join(Task task) {
      Promise<T> waiter = task.promise(() -> lastError);
      waiters.add(waiter);
      waiter.whenEnded(() -> {
        if (waiters.remove(waiter) && waiters.isEmpty()) {
          own.cancel(lastError);
        }
      });
      return waiter;
    }

    void start() {
      factory
          .create(own, why -> lastError = why)
          .handle(
              created -> {
                current = created;
                end().forEach(each -> each.complete(created));
              },
              why -> end().forEach(each -> each.fail(why.with(CallError.Effect.NONE))));
    }

    private List<Promise<T>> end() {
      creation = null;
      var ended = List.copyOf(waiters);
      waiters.clear();
      return ended;
    }
  }
}
