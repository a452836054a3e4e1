package io.quorate.server.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.Status;
import io.grpc.StatusOr;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpUtil;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.server.http.Exchange;
import io.quorate.server.rpc.ArrivingRequest;
import io.quorate.server.rpc.ClientConnection;
import io.quorate.server.rpc.Statuses;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The requests in the HTTP body of a call. One request is parsed ahead; then reading pauses until
/// the call takes it. Used only on the connection's loop.
final class JsonRequests {
  private static final Bytes EMPTY_OBJECT = Bytes.of("{}".getBytes(US_ASCII));

  /// While a parsed request waits, up to this many bytes of later requests are still read, so that
  /// the node notices if the client has gone.
  private static final int READ_AHEAD = 32 << 10;

  /// The callbacks of the call that takes the parsed requests.
  interface Receiver {
    /// Called when [#hasNext] or [#isExhausted] may have become true.
    void onProgress();

    void onFailure(Status why);
  }

  private final Exchange exchange;
  private final Route route;
  private final ParserThread parser;
  private final ArrivingRequest memory;
  private final Receiver receiver;

  /// The most that the call's single request takes, as text and parsed; 0 if that is unknown.
  private final long expectedBytes;

  private final JsonSplitter splitter = new JsonSplitter();

  /// The task that parses the next request.
  private @Nullable Runnable parsing;

  private @Nullable Bytes parsed;
  private int nextBytes;
  private int frameBytes;
  private boolean isHeldBack;
  private boolean hasBodyEnded;

  /// Whether the last request of the body has been reached, or the call is closed, so that further
  /// bytes of the body are discarded.
  private boolean hasAll;

  private boolean isClosed;

  JsonRequests(Exchange exchange, Route route, ParserThread parser, Receiver receiver) {

    this.exchange = exchange;
    this.route = route;
    this.parser = parser;
    this.receiver = receiver;
    this.memory =
        new ArrivingRequest(
            ClientConnection.of(exchange.channel()), why -> receiver.onFailure(Statuses.of(why)));
    memory.controlBy(isHeld -> {
      isHeldBack = isHeld;
      account();
    });
    long announced =
        route.streamsRequests() ? 0 : HttpUtil.getContentLength(exchange.request(), 0L);
    this.expectedBytes = 2 * Math.min(announced, parser.maxJsonBytes());
  }

  void onContent(ByteBuf content) {
    if (!hasAll) {
      splitter.add(content);
      advance();
    }
  }

  void onIncompleteFrame(int bytes) {
    if (isClosed && bytes > READ_AHEAD) {
      // The connection is aborted, because the call is closed, so the memory of the incomplete
      // WebSocket frame would count in no client's account.
      exchange.abort();
    }
    frameBytes = bytes;
    account();
  }

  void onEnd() {
    hasBodyEnded = true;
    advance();
    receiver.onProgress();
  }

  /// Whether a parsed request is ready. If the call takes a single request, that request waits for
  /// the end of the body, so that a truncated body has no effect.
  boolean hasNext() {
    return parsed != null
        && !memory.isRefused()
        && (hasBodyEnded || route.streamsRequests() || exchange.isWebSocket());
  }

  Bytes next() {
    var request = Objects.requireNonNull(parsed);
    parsed = null;
    nextBytes = 0;
    advance();
    return request;
  }

  /// Whether the call is about to fail, because its account has no room for the request.
  boolean isRefused() {
    return memory.isRefused();
  }

  /// Whether the body is not read, because its request waits for room.
  boolean isHeldBack() {
    return isHeldBack && !isClosed;
  }

  /// Whether the call has taken all requests of the HTTP body.
  boolean isExhausted() {
    return hasAll && !isBusy() && !isRefused();
  }

  private boolean isBusy() {
    return parsing != null || parsed != null;
  }

  private void advance() {
    try {
      if (!hasAll && !isBusy()) {
        findNext();
      }
    } catch (MalformedException e) {
      receiver.onFailure(Status.INVALID_ARGUMENT.withDescription("quorate: " + e.getMessage()));
    }
    account();
  }

  private void findNext() throws MalformedException {
    var json = splitter.next();
    if ((json == null ? splitter.length() : json.length()) > parser.maxJsonBytes()) {
      receiver.onFailure(JsonErrors.tooLarge(parser.maxJsonBytes()));
    } else if (json != null) {
      parse(json);
    } else if (hasBodyEnded && splitter.length() > 0) {
      throw new MalformedException("the body ends within a JSON object");
    } else if (hasBodyEnded && route.streamsRequests()) {
      hasAll = true;
    } else if (hasBodyEnded) {
      parse(EMPTY_OBJECT);
    }
  }

  private void parse(Bytes json) {
    if (!route.streamsRequests()) {
      hasAll = true; // Like etcd, the gateway ignores what follows the single request.
      splitter.clear();
    }
    nextBytes = json.length();
    parsing = parser.parse(route, json, exchange.channel().eventLoop(), this::onParsed);
  }

  private void onParsed(StatusOr<Bytes> result) {
    parsing = null;
    if (isClosed) {
      return;
    }
    if (result.hasValue()) {
      parsed = result.getValue();
      receiver.onProgress();
    } else {
      receiver.onFailure(result.getStatus());
    }
  }

  private void account() {
    if (!isClosed) {
      memory.hold(
          (long) splitter.capacity() + nextBytes + frameBytes,
          hasAll && !isBusy() ? 0 : expectedBytes);
      exchange.setReading(!isHeldBack && (!isBusy() || splitter.length() <= READ_AHEAD));
    }
  }

  /// Frees all memory. The rest of the body is discarded.
  void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    hasAll = true;
    if (parsing != null) {
      parser.cancel(parsing);
    }
    parsing = null;
    parsed = null;
    splitter.clear();
    memory.hold(0, 0);
    exchange.setReading(true);
  }
}
