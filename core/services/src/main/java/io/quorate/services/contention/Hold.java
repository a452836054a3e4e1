package io.quorate.services.contention;

import io.quorate.node.requests.Countdown;
import java.util.ArrayList;
import java.util.List;

/// A one-time latch: the actions that wait for a hold run when the hold ends. It delays requests
/// while a claim or a pause is in force.

public final class Hold {
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean hasEnded;

  Hold() {}

  /// Runs an action when all of these holds have ended; immediately if there are none.
  public static void afterAll(List<Hold> holds, Runnable then) {
    Countdown.forAll(holds, Hold::after, then);
  }

  void after(Runnable then) {
    if (hasEnded) {
      then.run();
    } else {
      waiting.add(then);
    }
  }

  void end() {
    hasEnded = true;
    waiting.forEach(Runnable::run);
    waiting.clear();
  }
}
