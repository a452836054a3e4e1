package io.quorate.move.ports;

import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The connection to one server. A failed call throws [MoveException#ofCall].
public interface Link extends AutoCloseable {
  /// The responses of a streaming call.
  interface Responses<A> extends AutoCloseable {
    /// Returns the next response, or null if none arrives within the time, or if the server has
    /// sent all responses.
    @Nullable A next(Duration time);

    /// Whether the call has ended, with or without a failure, and all its responses have been
    /// taken.
    boolean hasEnded();

    @Override
    void close();
  }

  /// The answer to an HTTP request.
  record Page(int status, String text) {}

  /// Sends all requests at once, and returns the responses in their order.
  <Q, A> List<A> call(
      MethodDescriptor<Q, A> method,
      List<Q> requests,
      Map<String, String> headers,
      Duration timeout);

  /// Begins a streaming call.
  ///
  /// @param request the request to send, or null for a stream that only stays open
  <Q, A> Responses<A> open(
      MethodDescriptor<Q, A> method, @Nullable Q request, Map<String, String> headers);

  /// Sends an HTTP `GET` for a path to the server, and returns its answer.
  Page get(String path, Duration timeout);

  @Override
  void close();
}
