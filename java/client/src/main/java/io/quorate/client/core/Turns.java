package io.quorate.client.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/// Limits how much work of one kind runs at a time. The rest waits in order. The limit rises with
/// each piece of work that ends well while others wait, and falls with each that does not.
final class Turns {
  private static final int FIRST_LIMIT = 32;
  private static final int MAX_LIMIT = 1_024;

  private final int minLimit;
  private final Deque<Promise<Done>> waiting = new ArrayDeque<>();
  private int limit = FIRST_LIMIT;
  private int running;
  private boolean isAdmitting;

  Turns(int minLimit) {
    this.minLimit = minLimit;
  }

  /// Starts work when it is its turn. The work must call [#end] once.
  ///
  /// @param ifLate the result if the turn has not come by the task's deadline
  <T> Promise<T> take(Task task, CallError ifLate, Supplier<Promise<T>> work) {
    if (running < limit && waiting.isEmpty()) {
      return start(work);
    }
    Promise<Done> turn = task.promise(() -> ifLate);
    waiting.addLast(turn);
    return turn.then(done -> start(work));
  }

  private <T> Promise<T> start(Supplier<Promise<T>> work) {
    running++;
    return work.get();
  }

  /// Starts waiting work. It does not call itself, although work may end as it starts.
  void end(boolean wentWell) {
    running--;
    if (!wentWell) {
      limit = Math.max(minLimit, limit - 1);
    } else if (!waiting.isEmpty()) {
      limit = Math.min(MAX_LIMIT, limit + 1);
    }
    if (!isAdmitting) {
      isAdmitting = true;
      while (running < limit && !waiting.isEmpty()) {
        waiting.removeFirst().complete(Done.DONE);
      }
      isAdmitting = false;
    }
  }
}
