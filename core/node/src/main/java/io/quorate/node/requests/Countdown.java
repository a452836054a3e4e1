package io.quorate.node.requests;

import java.util.List;
import java.util.function.BiConsumer;

/// Waits for asynchronous steps that run in parallel, and then runs a callback. Unlike a chain of
/// callbacks, it does not deepen the stack when steps finish immediately.

public final class Countdown {
  private final Runnable then;
  private int missing;

  private Countdown(int missing, Runnable then) {
    this.missing = missing;
    this.then = then;
  }

  /// Starts a step for each item.
  ///
  /// @param step gets an item and a callback, which it runs at most once
  /// @param then runs when all steps have run their callbacks
  public static <T> void forAll(List<T> items, BiConsumer<T, Runnable> step, Runnable then) {
    var countdown = new Countdown(items.size() + 1, then);
    items.forEach(item -> step.accept(item, countdown::count));
    countdown.count();
  }

  private void count() {
    missing--;
    if (missing == 0) {
      then.run();
    }
  }
}
