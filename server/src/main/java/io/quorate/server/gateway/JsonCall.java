package io.quorate.server.gateway;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.quorate.api.connection.Headers;
import io.quorate.server.http.Exchange;
import io.quorate.server.rpc.BytesMarshaller;
import io.quorate.server.rpc.CallOrigin;
import io.quorate.server.rpc.GrpcTimeout;
import io.quorate.server.rpc.ImitatedCall;
import io.quorate.server.rpc.Response;
import io.quorate.server.rpc.Statuses;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An HTTP exchange as a gRPC call. Used only on the connection's loop.
final class JsonCall extends ImitatedCall
    implements Exchange.Listener, JsonRequests.Receiver, JsonResponses.Sender {
  private static final String METADATA_PREFIX = "Grpc-Metadata-";

  /// The headers that become metadata (etcd-J7). Binary metadata have no use here. Quorate's own
  /// headers need no prefix, because a write whose group header was ignored would go to `default`
  /// unnoticed.
  private static final Pattern METADATA =
      Pattern.compile("(?i)(?:" + METADATA_PREFIX + "|(?=quorate-))([a-z0-9_.-]+)(?<!-bin)");

  /// Matches the names of binary headers (`-bin`) with the prefix `quorate-`. Quorate defines no
  /// binary header, so a call with one is refused like any other call with an unknown key.
  private static final Pattern OWN_BINARY =
      Pattern.compile("(?i)(?:" + METADATA_PREFIX + ")?quorate-[a-z0-9_.-]*(?<=-bin)");

  private static final Status TOO_LATE =
      Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");

  /// How long a call may continue after its client has ended its side of the connection. The node
  /// cannot tell such a client from one that has gone.
  private static final int LINGER_SECONDS = 5;

  private static final Status INPUT_ENDED =
      Status.CANCELLED.withDescription(
          "quorate: the client has closed its side of the connection: keep it open until the"
              + " response has arrived");

  private final Exchange exchange;
  private final Route route;
  private final boolean certificatesNameUsers;
  private final JsonRequests requests;
  private final JsonResponses responses;

  private @Nullable Future<?> deadline;
  private @Nullable Future<?> linger;
  private int readyThreshold = Integer.MAX_VALUE;
  private boolean wasBehind;

  JsonCall(Exchange exchange, Route route, ParserThread parser, boolean certificatesNameUsers) {
    super(route.served().getMethodDescriptor());
    this.exchange = exchange;
    this.route = route;
    this.certificatesNameUsers = certificatesNameUsers;
    this.requests = new JsonRequests(exchange, route, parser, this);
    this.responses = new JsonResponses(exchange, route, this);
  }

  Exchange.Listener start() {
    var timeout = exchange.request().headers().get(Headers.TIMEOUT);
    if (timeout != null) {
      long nanos = GrpcTimeout.parse(timeout);
      if (nanos < 0) {
        int code = Status.Code.INVALID_ARGUMENT.value();
        JsonErrors.respond(exchange, Statuses.of(code, "invalid grpc-timeout: " + timeout));
        return DISCARDING;
      }
      var loop = exchange.channel().eventLoop();
      deadline = loop.schedule(() -> onFailure(TOO_LATE), nanos, TimeUnit.NANOSECONDS);
    }
    if (route.streamsResponses()) {
      // Without TCP keepalive, an idle watch of a client that has vanished would never end.
      exchange.channel().config().setOption(ChannelOption.SO_KEEPALIVE, true);
    }
    onProgress();
    return this;
  }

  private Metadata metadata() {
    var metadata = new Metadata();
    for (var header : exchange.request().headers()) {
      var prefixed = METADATA.matcher(header.getKey());
      if (prefixed.matches()) {
        metadata.put(key(prefixed.group(1)), header.getValue());
      } else if (OWN_BINARY.matcher(header.getKey()).matches()) {
        var name =
            header.getKey().replaceFirst("(?i)^" + METADATA_PREFIX, "").toLowerCase(Locale.ROOT);
        metadata.put(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER), new byte[0]);
      } else if (HttpHeaderNames.AUTHORIZATION.contentEqualsIgnoreCase(header.getKey())
          || header.getKey().equalsIgnoreCase(Headers.TIMEOUT)) {
        metadata.put(key(header.getKey()), header.getValue());
      }
    }
    return metadata;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  // The methods below handle what arrives from the HTTP client.

  @Override
  public void onContent(ByteBuf content) {
    requests.onContent(content);
  }

  @Override
  public void onIncompleteFrame(int bytes) {
    requests.onIncompleteFrame(bytes);
  }

  @Override
  public void onEnd() {
    requests.onEnd();
  }

  @Override
  public void onEndOfInput() {
    if (route.waitsForOthers()) {
      onFailure(INPUT_ENDED); // A client that has gone must not keep a watch or be granted a lock.
    } else if (linger == null && !isClosed()) {
      var loop = exchange.channel().eventLoop();
      linger = loop.schedule(() -> onFailure(INPUT_ENDED), LINGER_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  public void onBroken() {
    cancel();
    stopInput();
    responses.drop();
  }

  @Override
  public boolean isWaiting() {
    return (hasHandler() && !isClosed()) || requests.isHeldBack();
  }

  /// Starts the call and passes it the parsed requests. A call with a single request starts only
  /// when that request is known to be valid.
  @Override
  public void onProgress() {
    if (!isClosed() && !hasHandler() && (route.streamsRequests() || requests.hasNext())) {
      start(call -> route.served().getServerCallHandler().startCall(call, metadata()));
    }
    if (wantsRequest() && requests.hasNext()) {
      var request = requests.next();
      if (!requests.isRefused()) {
        pass(BytesMarshaller.INSTANCE.stream(request));
      }
    }
    if (requests.isExhausted()) {
      halfClose();
    }
  }

  @Override
  public void onFailure(Status why) {
    if (isClosed()) {
      return;
    }
    boolean hasStarted = hasHandler();
    cancel();
    stopInput();
    if (hasStarted) {
      responses.finish(why);
    } else {
      responses.drop();
      JsonErrors.respond(exchange, why);
    }
  }

  @Override
  public void onWritten() {
    if (wasBehind && isReady()) {
      wasBehind = false;
      onResponsesRead();
    }
  }

  @Override
  public void onDone() {
    complete();
  }

  private void stopInput() {
    requests.close();
    if (deadline != null) {
      deadline.cancel(false);
    }
    if (linger != null) {
      linger.cancel(false);
    }
  }

  // The methods below handle what the call's gRPC handler requests or sends.

  @Override
  protected void onDemand() {
    if (hasHandler()) {
      exchange.channel().eventLoop().execute(this::onProgress);
    }
  }

  @Override
  protected void send(Response response) {
    responses.add(response.joined());
    wasBehind |= !isReady();
  }

  @Override
  public void setOnReadyThreshold(int bytes) {
    readyThreshold = bytes;
  }

  @Override
  protected boolean hasRoom() {
    return responses.unwrittenBytes() < readyThreshold;
  }

  @Override
  protected void onClose(Status status, Metadata trailers) {
    stopInput();
    if (!route.streamsResponses()) {
      for (var name : trailers.keys()) {
        var value = Objects.requireNonNull(trailers.get(key(name)));
        exchange.headers().set(METADATA_PREFIX + name, value);
      }
    }
    responses.finish(status);
  }

  @Override
  public Attributes getAttributes() {
    // A client certificate names no user if the request comes from a web page, because a browser
    // presents its certificate for any page. Browsers send Origin with each POST and WebSocket.
    boolean isFromPage = exchange.request().headers().contains(HttpHeaderNames.ORIGIN);
    return CallOrigin.on(exchange.channel(), certificatesNameUsers && !isFromPage);
  }
}
