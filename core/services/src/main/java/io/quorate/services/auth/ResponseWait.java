package io.quorate.services.auth;

import io.quorate.base.accounts.Charge;
import io.quorate.node.Node;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets a read whose response found no room in the caller's account wait until the client has taken
/// its earlier responses. This is needed because a node that was stalled answers many reads at
/// once, faster than even a healthy client takes them.
final class ResponseWait {
  private static final long MAX_NANOS = 5_000_000_000L;

  /// Null once the wait is over, so that the timer does not keep the request in memory.
  private @Nullable Consumer<Boolean> then;

  private ResponseWait(Consumer<Boolean> then) {
    this.then = then;
  }

  /// @param then learns whether the response has room now
  static void begin(Node<?> node, Charge charge, long bytes, Consumer<Boolean> then) {
    var wait = new ResponseWait(then);
    charge.awaitResponse(bytes, () -> wait.end(charge.hasRoom(bytes)));
    node.after(Math.min(MAX_NANOS, charge.patience()), () -> wait.end(false));
  }

  private void end(boolean hasRoom) {
    var action = then;
    then = null;

    if (action != null) {
      action.accept(hasRoom);
    }
  }
}
