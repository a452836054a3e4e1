package io.quorate.server.gateway;

import io.grpc.Status;
import io.grpc.StatusOr;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.server.rpc.OnDemandThread;
import io.quorate.server.rpc.Statuses;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Parses requests outside the loop. The thread exists only while the gateway is in use.
final class ParserThread {
  private static final Logger LOG = LoggerFactory.getLogger(ParserThread.class);

  /// The upper limit for the size of a JSON request. It keeps buffers of twice this size below the
  /// maximum size of an array.
  private static final int MOST_JSON_BYTES = 1_000 << 20;

  private final int maxMessageBytes;
  private final OnDemandThread thread = new OnDemandThread("quorate-json", Duration.ofMinutes(1));

  /// Creates the parser for the JSON requests of a node.
  ///
  /// @param maxMessageBytes the limit of an encoded request, as for gRPC
  ParserThread(int maxMessageBytes) {
    this.maxMessageBytes = maxMessageBytes;
  }

  /// The limit of a request as JSON. It leaves room for base64 and the names of fields.
  int maxJsonBytes() {
    return (int) Math.min(2L * maxMessageBytes, MOST_JSON_BYTES);
  }

  /// Parses a JSON request on the parser's thread.
  ///
  /// @param then takes the encoded request on the loop
  /// @return the task for [#cancel]
  Runnable parse(Route route, Bytes json, Executor loop, Consumer<StatusOr<Bytes>> then) {
    Runnable task =
        () -> {
          var result = parse(route, json);
          try {
            loop.execute(() -> then.accept(result));
          } catch (RejectedExecutionException e) {
            // The result is dropped, because the node has stopped and has closed the connection.
          }
        };
    thread.execute(task);
    return task;
  }

  private StatusOr<Bytes> parse(Route route, Bytes json) {
    try {
      var message = JsonParser.parse(route.schema().getInputType(), json);
      return message.length() <= maxMessageBytes
          ? StatusOr.fromValue(message)
          : StatusOr.fromStatus(JsonErrors.tooLarge(maxMessageBytes));
    } catch (MalformedException e) {
      return StatusOr.fromStatus(
          Statuses.of(Status.Code.INVALID_ARGUMENT.value(), "quorate: " + e.getMessage()));
    } catch (RuntimeException e) {
      LOG.warn("cannot parse a request for {}", route.method().getFullMethodName(), e);
      return StatusOr.fromStatus(
          Status.INTERNAL.withDescription("quorate: internal error: see the node's log"));
    }
  }

  /// Frees the memory of a request that has not been parsed yet.
  void cancel(Runnable task) {
    thread.remove(task);
  }

  void close() {
    thread.shutdownNow();
  }
}
