package io.quorate.server.pacing;

import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Computes a result once for all requests of one iteration of the node loop. Writing the metrics
/// of many groups takes milliseconds, so a client with many connections could otherwise keep the
/// loop from its sockets for seconds.
public final class SharedResult<T> {
  private final Supplier<T> compute;
  private final Executor nextIteration;
  private final List<Consumer<Supplier<T>>> waiting = new ArrayList<>();

  public SharedResult(Supplier<T> compute, Executor nextIteration) {
    this.compute = compute;
    this.nextIteration = nextIteration;
  }

  /// @param then gets a supplier instead of the result, so that it can catch the exceptions of the
  ///   computation
  public void request(Consumer<Supplier<T>> then) {
    waiting.add(then);
    if (waiting.size() == 1) {
      nextIteration.execute(this::answerAll);
    }
  }

  private void answerAll() {
    var due = List.copyOf(waiting);
    waiting.clear();
    Supplier<T> result = Suppliers.memoize(compute::get)::get;
    due.forEach(each -> each.accept(result));
  }
}
