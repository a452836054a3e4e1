package io.quorate.server.rpc;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Need;
import io.quorate.server.pacing.ArrivingMessages;
import io.quorate.server.pacing.Flow;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes room for a request that has not arrived completely. While its account has none, the
/// request waits, and its transport holds the rest of its bytes back. Used on the connection's
/// loop.
public final class ArrivingRequest implements ArrivingMessages.Request {
  /// A request that needs no more than this is as good as present, because flow control cannot hold
  /// it back.
  private static final long SMALL_BYTES = 128 << 10;

  private final @Nullable ClientConnection connection;
  private final Consumer<RpcError> refusal;
  private Rpc.@Nullable Metadata metadata;
  private Flow flow = Flow.UNCONTROLLED;
  private long held;
  private long wanted;
  private long reportedHeld;
  private long reportedWanted;
  private boolean isChanged;
  private volatile boolean isRefused;

  /// Used only on the node loop; null while nothing is counted.
  private @Nullable Room room;

  /// Creates the counter for the arriving requests of one call.
  ///
  /// @param connection the client's connection; null for a channel that has no account
  /// @param refusal ends the call
  public ArrivingRequest(@Nullable ClientConnection connection, Consumer<RpcError> refusal) {
    this.connection = connection;
    this.refusal = refusal;
  }

  /// Names the request's caller. By default, the request counts in the account of the connection's
  /// last call.
  void identifyBy(Rpc.Metadata ofCall) {
    metadata = ofCall;
  }

  public void controlBy(Flow ofTransport) {
    flow = ofTransport;
  }

  /// Whether the call is about to fail. Then its request must not be run. Any thread may ask.
  public boolean isRefused() {
    return isRefused;
  }

  /// The end of a request is reported at once, so that its call finds the room free.
  @Override
  public void hold(long bytes, long expectedBytes) {
    held = bytes;
    wanted = Math.max(bytes, expectedBytes);
    if (connection == null) {
      return;
    } else if (wanted == 0) {
      report();
    } else if (!isChanged && (held != reportedHeld || wanted != reportedWanted)) {
      isChanged = true;
      connection.reportLater(this);
    }
  }

  void reportChanges() {
    isChanged = false;
    report();
  }

  private void report() {
    if (connection != null && (held != reportedHeld || wanted != reportedWanted)) {
      long bytes = held;
      long all = wanted;
      reportedHeld = bytes;
      reportedWanted = all;
      connection.loops().onNode(() -> count(connection, bytes, all));
    }
  }

  private void count(ClientConnection from, long bytes, long all) {
    if (room == null) {
      room = new Room(from);
    }
    if (all > 0) {
      room.resize(bytes, all);
    } else {
      room.release();
      room = null;
    }
  }

  /// Refuses the request, unless it has arrived completely meanwhile. A complete request is checked
  /// like any other.
  private void refuse() {
    if (wanted > 0 && !isRefused) {
      isRefused = true;
      refusal.accept(RpcError.of(Failure.TOO_MANY_REQUESTS));
    }
  }

  /// The memory of one request in its account.
  private final class Room {
    private final ClientConnection from;
    private final Charge charge;
    private long counted;
    private long granted;
    private long asked;

    /// What the transport was last told; null before the first answer.
    private @Nullable Boolean isHeldBack;

    Room(ClientConnection from) {
      this.from = from;
      this.charge = from.open(metadata);
    }

    void resize(long bytes, long all) {
      asked = all;
      if (all <= granted) {
        charge.stopWaiting();
        charge.add(all - counted);
        charge.onProgress();
        onAnswer(true);
        return;
      }
      charge.add(Math.max(0, bytes - counted));
      counted = Math.max(counted, bytes);
      // A request that has room already goes first, because only its end frees that room.
      var need = granted > 0 || all <= SMALL_BYTES ? Need.PRESENT : Need.ARRIVAL;
      if (charge.takeRoom(need, all - counted)) {
        onAnswer(true);
      } else {
        tell(true);
        charge.awaitRoom(need, all - counted, counted - granted, this::onAnswer);
      }
    }

    private void onAnswer(boolean hasRoom) {
      if (hasRoom) {
        counted = asked;
        granted = asked;
        tell(false);
      } else if (charge.isOpen()) {
        from.onOwnLoop(ArrivingRequest.this::refuse);
      }
    }

    private void tell(boolean now) {
      if (!Objects.equals(isHeldBack, now)) {
        isHeldBack = now;
        from.onOwnLoop(() -> flow.setHeldBack(now));
      }
    }

    void release() {
      charge.release();
      tell(false);
    }
  }
}
