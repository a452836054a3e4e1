package io.quorate.server.rpc;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Charge;
import io.quorate.services.rpc.RpcError;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counts the memory of a request that has not arrived completely, because its client may never
/// finish it. The request is refused if its account has no room. Used on the connection's loop.
public final class ArrivingRequest {
  private final @Nullable ClientConnection connection;
  private final Consumer<RpcError> refusal;
  private Consumer<Charge> identify = _ -> {};
  private long held;
  private long reported;
  private boolean isChanged;
  private volatile boolean isRefused;

  // The following fields are used only on the node loop.
  private Charge charge = Charge.NONE;
  private long counted;

  /// Creates the counter for the arriving requests of one call.
  ///
  /// @param connection the client's connection; null for a channel that has no account
  /// @param refusal ends the call
  public ArrivingRequest(@Nullable ClientConnection connection, Consumer<RpcError> refusal) {
    this.connection = connection;
    this.refusal = refusal;
  }

  /// Sets how the node loop finds the request's account. By default, it uses the account of the
  /// connection's last call.
  void identifyBy(Consumer<Charge> how) {
    identify = how;
  }

  /// Whether the call is about to fail. Then its request must not be run. Any thread may ask.
  public boolean isRefused() {
    return isRefused;
  }

  /// Sets the number of bytes that the arriving request holds now. The last call must set it to 0.
  public void hold(long bytes) {
    held = bytes;

    if (held != reported && !isChanged && connection != null) {
      isChanged = true;
      connection.reportLater(this);
    }
  }

  void report(ClientLoops loops) {
    isChanged = false;
    long bytes = held;

    if (bytes != reported && connection != null) {
      reported = bytes;
      loops.onNode(() -> count(connection, bytes));
    }
  }

  private void count(ClientConnection from, long bytes) {
    if (bytes > 0 && charge.equals(Charge.NONE)) {
      charge = from.client().open(0);
      identify.accept(charge);
    }
    if (bytes > counted && !charge.isAdmitted(bytes - counted)) {
      from.onOwnLoop(this::refuse);
      return;
    }
    charge.add(bytes - counted);
    counted = bytes;

    if (bytes == 0) {
      charge.release();
      charge = Charge.NONE;
    }
  }

  /// Refuses the request, unless it has arrived completely meanwhile. A complete request is checked
  /// like any other.
  private void refuse() {
    if (held > 0 && !isRefused) {
      isRefused = true;
      refusal.accept(RpcError.of(Failure.TOO_MANY_REQUESTS));
    }
  }
}
