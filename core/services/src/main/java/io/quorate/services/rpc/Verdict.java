package io.quorate.services.rpc;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Charge;
import io.quorate.services.rpc.CallTimer.Phase;
import java.util.function.Consumer;

/// What a stage says about a call: it may pass, has to wait, or is refused.
public sealed interface Verdict {
  Verdict PASS = new Pass();

  record Pass() implements Verdict {}

  /// @param isOfRequest whether only the present request of a stream is at fault, so that a stream
  ///   of watches can go on
  record Refuse(RpcError error, boolean isOfRequest) implements Verdict {}

  /// @param phase how the log of slow calls names the wait. A wait in [Phase#QUEUE] fails its call
  ///   when it can no longer finish in time. All other waits end by themselves
  /// @param mostNanos a further limit for a wait in a queue
  /// @param ifLate the error of a call that has waited too long
  /// @param begin starts the wait, and later tells the waiter the stage's next verdict
  record Wait(Phase phase, long mostNanos, Failure ifLate, Consumer<Waiter> begin)
      implements Verdict {}

  /// A call that waits. It ignores the verdict if it has ended meanwhile.
  interface Waiter {
    boolean isWaiting();

    void resume(Verdict next);

    default void pass() {
      resume(PASS);
    }

    default void refuse(RpcError why) {
      resume(Verdict.refuse(why));
    }
  }

  static Verdict refuse(RpcError why) {
    return new Refuse(why, false);
  }

  static Verdict refuse(Failure why) {
    return refuse(RpcError.of(why));
  }

  /// A wait for an answer, such as that to a read barrier.
  static Verdict await(Phase phase, Consumer<Waiter> begin) {
    return new Wait(phase, Charge.NEVER, Failure.TOO_MANY_REQUESTS, begin);
  }

  /// A wait behind other calls.
  static Verdict queue(Consumer<Waiter> begin) {
    return await(Phase.QUEUE, begin);
  }
}
