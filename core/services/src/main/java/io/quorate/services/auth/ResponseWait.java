package io.quorate.services.auth;

import io.quorate.base.accounts.Charge;
import io.quorate.node.Node;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets a read whose response found no room in the caller's account wait until the client has taken
/// its earlier responses. This is needed because a node that was stalled answers many reads at
/// once, faster than even a healthy client takes them.
final class ResponseWait {
  /// The wait for room ends if the client reads none of its responses for this long.
  private static final long STALL_NANOS = 5_000_000_000L;

  private final Node<?> node;
  private final Charge charge;

  /// The callback for the end of the wait. It is set to null once the wait is over, so that the
  /// timer does not keep the request in memory.
  private @Nullable Consumer<Boolean> then;

  private ResponseWait(Node<?> node, Charge charge, Consumer<Boolean> then) {
    this.node = node;
    this.charge = charge;
    this.then = then;
  }

  /// Starts to wait until the caller's account has room for a response of `bytes` bytes.
  ///
  /// @param then runs at the end of the wait, with true if the response now has room
  static void begin(Node<?> node, Charge charge, long bytes, Consumer<Boolean> then) {
    var wait = new ResponseWait(node, charge, then);
    charge.awaitResponse(bytes, () -> wait.end(charge.hasRoom(bytes)));
    wait.continueWhileClientReads(charge.patience());
  }

  /// Sets a timer that ends the wait, unless the client has read more data by then and the call may
  /// still wait.
  ///
  /// @param patience the time for which the call may still wait
  private void continueWhileClientReads(long patience) {
    long sentBytes = charge.sentBytesOfConnection();
    node.after(
        Math.min(STALL_NANOS, patience),
        () -> {
          if (then != null
              && patience > STALL_NANOS
              && charge.sentBytesOfConnection() > sentBytes) {
            continueWhileClientReads(patience - STALL_NANOS);
          } else {
            end(false);
          }
        });
  }

  private void end(boolean hasRoom) {
    var action = then;
    then = null;

    if (action != null) {
      action.accept(hasRoom);
    }
  }
}
