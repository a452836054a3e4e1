package io.quorate.cli.admin.move.adapters;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.MoveException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Receives the responses of a streaming call. It requests the next response only when the caller
/// has taken the previous one.
final class StreamedResponses<A> extends ClientCall.Listener<A> implements Link.Responses<A> {
  private final ClientCall<?, A> call;
  private final BiFunction<Status, Metadata, MoveException> toFailure;
  private @Nullable A waiting;
  private @Nullable Status end;
  private Metadata trailers = new Metadata();

  /// Starts the streaming call, and requests its first response.
  StreamedResponses(ClientCall<?, A> call, BiFunction<Status, Metadata, MoveException> toFailure) {
    this.call = call;
    this.toFailure = toFailure;
    call.start(this, new Metadata());
    call.request(1);
  }

  @Override
  public synchronized void onMessage(A response) {
    waiting = response;
    notifyAll();
  }

  @Override
  public synchronized void onClose(Status status, Metadata metadata) {
    end = status;
    trailers = metadata;
    notifyAll();
  }

  @Override
  public @Nullable A next(Duration time) {
    A response;
    Status status;
    synchronized (this) {
      try {
        long deadline = System.nanoTime() + time.toNanos();
        while (waiting == null && end == null && deadline - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
      } catch (InterruptedException e) {
        throw SystemClock.interrupted();
      }
      response = waiting;
      status = end;
      waiting = null;
    }
    if (response != null) {
      call.request(1);
    } else if (status != null && !status.isOk()) {
      throw toFailure.apply(status, trailers);
    }
    return response;
  }

  @Override
  public synchronized boolean hasEnded() {
    return end != null && waiting == null;
  }

  @Override
  public void close() {
    call.cancel("the client needs no further responses", null);
  }
}
