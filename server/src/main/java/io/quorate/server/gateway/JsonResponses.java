package io.quorate.server.gateway;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.server.http.Exchange;
import io.quorate.server.rpc.ClientConnection;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the responses of a call (etcd-J4). The next part is printed when the socket has taken the
/// previous part. Used only on the connection's loop.
///
/// As in etcd, the HTTP status is sent only with the first response or the error, and each message
/// of a stream is one chunk, because some clients parse chunks. A chunk begins with its length. So
/// a message with several parts is printed twice, the first time only to measure it.
final class JsonResponses {
  private static final Logger LOG = LoggerFactory.getLogger(JsonResponses.class);

  /// The size of one printed part. It bounds the time of one task on the loop.
  private static final int PART_BYTES = 256 << 10;

  /// The callbacks of the call whose responses this class writes.
  interface Sender {
    /// Called when [#unwrittenBytes] has decreased.
    void onWritten();

    /// Called when the end of the response has been written, or the client has gone.
    void onDone();
  }

  private final Exchange exchange;
  private final Route route;
  private final Sender sender;
  private final ArrayDeque<Bytes> waiting = new ArrayDeque<>();

  /// The printer for the first response in the queue `waiting`.
  private @Nullable JsonPrinter printer;

  /// The length so far of the first waiting response as JSON, while that response is printed only
  /// to measure it.
  private long measuredBytes;

  private boolean isMeasured;
  private @Nullable Status status;
  private long unwrittenBytes;

  /// The encoded size of the responses that are being written to the socket.
  private long bytesInFlight;

  private boolean isWriting;
  private boolean hasBegun;
  private boolean isOver;

  JsonResponses(Exchange exchange, Route route, Sender sender) {
    this.exchange = exchange;
    this.route = route;
    this.sender = sender;
  }

  /// Queues a response. If the call has a single response, it is not written before [#finish],
  /// because its metadata come with the status.
  void add(Bytes response) {
    if (!isOver) {
      waiting.add(response);
      unwrittenBytes += response.length();
      if (route.streamsResponses()) {
        writeSoon();
      }
    }
  }

  void finish(Status status) {
    this.status = status;
    writeSoon();
  }

  /// The encoded size of the responses that the client has not taken.
  long unwrittenBytes() {
    return unwrittenBytes;
  }

  /// Discards the waiting responses, and writes nothing more.
  void drop() {
    isOver = true;
    waiting.clear();
    printer = null;
  }

  private void writeSoon() {
    if (!isWriting && !isOver) {
      isWriting = true;
      exchange.channel().eventLoop().execute(this::write);
    }
  }

  private void write() {
    try {
      int room = PART_BYTES;
      while (room > 0 && !waiting.isEmpty()) {
        room -= writePart();
      }
      reportSent(PART_BYTES - room);
    } catch (MalformedException | IOException | RuntimeException e) {
      LOG.warn("cannot print a response of {}", route.method().getFullMethodName(), e);
      drop();
      exchange.abort();
    }
    if (isOver) {
      return;
    }
    if (waiting.isEmpty() && status != null) {
      writeEnd(status);
    } else {
      // The task is scheduled instead of submitted, because the loop then reads its sockets before
      // it runs the task.
      var loop = exchange.channel().eventLoop();
      exchange.flush().addListener(done -> loop.schedule(this::onFlushed, 0, TimeUnit.SECONDS));
    }
  }

  /// A part is written only when the last one has left, so this shows that the client reads.
  private void reportSent(int bytes) {
    var connection = bytes < PART_BYTES ? null : ClientConnection.of(exchange.channel());
    if (connection != null) {
      connection.onSent(bytes);
    }
  }

  private void onFlushed() {
    isWriting = false;
    unwrittenBytes -= bytesInFlight;
    bytesInFlight = 0;
    if (!waiting.isEmpty() || status != null) {
      writeSoon();
    }
    sender.onWritten();
  }

  /// Prints the next part of the first waiting response, and writes or only measures it.
  ///
  /// @return the length of the part
  private int writePart() throws MalformedException, IOException {
    var part = exchange.channel().alloc().buffer();
    boolean isLast;
    try {
      isLast = print(part);
    } catch (MalformedException | IOException | RuntimeException e) {
      part.release();
      throw e;
    }
    int length = part.readableBytes();
    if (route.streamsResponses()
        && !exchange.isWebSocket()
        && !isMeasured
        && (!isLast || measuredBytes > 0)) {
      part.release();
      onMeasured(length, isLast);
      return length;
    } else if (isLast) {
      isMeasured = false;
      bytesInFlight += waiting.remove().length();
    }
    if (!hasBegun) {
      setHeadersOfSuccess();
      if (isLast && !route.streamsResponses()) {
        endWith(exchange.respond(HttpResponseStatus.OK, part));
        return length;
      }
      begin(HttpResponseStatus.OK);
    }
    exchange.write(part, isLast);
    return length;
  }

  private void onMeasured(int length, boolean isLast) {
    measuredBytes += length;
    if (isLast) {
      if (!hasBegun) {
        setHeadersOfSuccess();
        begin(HttpResponseStatus.OK);
      }
      exchange.beginMessage(measuredBytes);
      measuredBytes = 0;
      isMeasured = true;
    }
  }

  /// Prints the next part of the first waiting response into a buffer.
  ///
  /// @return whether that response is now complete
  private boolean print(ByteBuf part) throws MalformedException, IOException {
    if (printer == null) {
      printer = new JsonPrinter(route.schema().getOutputType(), waiting.element());
      if (route.streamsResponses()) {
        JsonPrinter.ascii("{\"result\":", part);
      }
    }
    if (!printer.print(part, PART_BYTES)) {
      return false;
    }
    printer = null;
    if (route.streamsResponses()) {
      endLine(part);
    }
    return true;
  }

  private void endLine(ByteBuf line) {
    JsonPrinter.ascii(exchange.isWebSocket() ? "}" : "}\n", line);
  }

  private void setHeadersOfSuccess() {
    exchange
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .set("Grpc-Metadata-Content-Type", "application/grpc");
  }

  private void begin(HttpResponseStatus first) {
    hasBegun = true;
    exchange.begin(first);
  }

  private void writeEnd(Status last) {
    if (!hasBegun) {
      if (!route.streamsResponses()) {
        endWith(JsonErrors.respond(exchange, last));
        return;
      }
      begin(JsonErrors.prepare(exchange, last));
    }
    if (!last.isOk()) {
      var line = exchange.channel().alloc().buffer();
      JsonPrinter.ascii("{\"error\":", line);
      JsonErrors.print(last, line);
      endLine(line);
      exchange.write(line, true);
    }
    endWith(exchange.end());
  }

  private void endWith(ChannelFuture lastWrite) {
    drop();
    lastWrite.addListener(done -> sender.onDone());
  }
}
