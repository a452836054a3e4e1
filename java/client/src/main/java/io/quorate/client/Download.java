package io.quorate.client;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Exchange;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The responses of a call that streams a snapshot.
final class Download<A> implements AutoCloseable {
  /// How long to wait for the first piece of a snapshot. The time is long because the node reads
  /// its whole state once, to learn the size, before it sends that piece.
  private static final Duration FIRST_PIECE_TIMEOUT = Duration.ofMinutes(10);

  private record Opened<A>(Exchange<?, A> exchange, A first) {}

  private final Calls calls;
  private final Opened<A> opened;
  private boolean isAtStart = true;

  /// Starts the streaming call, and waits for its first response.
  <Q> Download(Calls calls, MethodDescriptor<Q, A> method, Q request) {
    this.calls = calls;
    this.opened =
        calls.run(task -> {
          long wait = FIRST_PIECE_TIMEOUT.toNanos();
          var call =
              task.until(task.deadline() + wait)
                  .call(Call.Kind.LONG_READ, method, request)
                  .waitingAtNode(wait);
          return call.start().map(first -> new Opened<>(call.exchange(), first));
        });
  }

  /// Returns the next response; null after the last one.
  @Nullable A next() {
    if (isAtStart) {
      isAtStart = false;
      return opened.first;
    }
    return next(calls);
  }

  private @Nullable A next(Calls timed) {
    return timed
        .run(task ->
            opened.exchange.next(task).recover(why -> Promise.failed(described(why, timed))))
        .orElse(null);
  }

  /// Like [#next()], but with the longer timeout that the first piece of a further snapshot needs.
  @Nullable A nextSnapshot() {
    return next(calls.with(calls.view().within(FIRST_PIECE_TIMEOUT.toNanos())));
  }

  private static CallError described(CallError why, Calls timed) {
    return why.is(Status.Code.DEADLINE_EXCEEDED)
        ? CallError.refused(
            why.status(),
            "no part of the snapshot arrived for %s ms"
                .formatted(timed.view().timeout() / Loop.MILLISECOND))
        : why;
  }

  @Override
  public void close() {
    calls.shell().post(opened.exchange::cancel);
  }
}
