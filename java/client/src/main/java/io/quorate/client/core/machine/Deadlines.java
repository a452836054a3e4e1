package io.quorate.client.core.machine;

import io.grpc.Status;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Fails the calls of a copy that take too long. All calls have the same timeout, so one timer is
/// enough.
final class Deadlines {
  /// The largest margin by which a call to the store times out before the caller that waits for it.
  /// The store's call should fail first, because its error is more informative than the caller's
  /// timeout.
  private static final long MAX_MARGIN = 100 * Loop.MILLISECOND;

  private final Task life;
  private final long timeout;

  /// The [Pending] calls whose deadlines are watched, oldest first. Finished ones are removed when
  /// they reach the front.
  private final Deque<Pending> calls = new ArrayDeque<>();

  private boolean isTimerSet;

  /// The last failure of a call to the store; null if a later call has succeeded.
  private @Nullable CallError trouble;

  Deadlines(Task life) {
    this.life = life;
    this.timeout = life.view().timeout() + life.view().retryFor();
  }

  Pending add(Reply<?> reply) {
    var call = new Pending(reply, life.now() + timeout);
    dropDone();
    calls.addLast(call);
    setTimer();
    return call;
  }

  /// Calls the store on behalf of waiting callers.
  ///
  /// @param deadline the latest of their deadlines
  <T> Promise<T> callUntil(long deadline, Function<Task, Promise<T>> call) {
    var result = call.apply(life.until(deadline - Math.min(timeout / 20, MAX_MARGIN)));
    result.handle(answer -> trouble = null, why -> trouble = why);
    return result;
  }

  /// The deadline of a call that begins now.
  long next() {
    return life.now() + timeout;
  }

  boolean isIdle() {
    dropDone();
    return calls.isEmpty();
  }

  void failAll(CallError why) {
    while (!calls.isEmpty()) {
      calls.removeFirst().fail(why);
    }
  }

  private void dropDone() {
    while (!calls.isEmpty() && calls.getFirst().isDone()) {
      calls.removeFirst();
    }
  }

  private void setTimer() {
    if (!isTimerSet && !calls.isEmpty()) {
      isTimerSet = true;
      life.after(calls.getFirst().deadline() - life.now(), this::expire);
    }
  }

  private void expire() {
    while (!isIdle() && calls.getFirst().deadline() <= life.now()) {
      var late = calls.removeFirst();
      late.fail(CallError.refused(Status.DEADLINE_EXCEEDED, describe(late)));
    }
    isTimerSet = false;
    setTimer();
  }

  private String describe(Pending late) {
    if (late.effect() == CallError.Effect.APPLIED) {
      return "the command is in the log, but this copy has not applied it in time";
    }
    return trouble == null
        ? "the copy has not answered in time: its machine is busy, the cluster is slow, or it has"
            + " not reached the position that the read asks for"
        : "the copy has not answered in time: " + trouble.explained().getDescription();
  }
}
