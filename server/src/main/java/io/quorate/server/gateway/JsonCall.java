package io.quorate.server.gateway;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.quorate.server.http.Exchange;
import io.quorate.server.rpc.BytesMarshaller;
import io.quorate.server.rpc.Caller;
import io.quorate.server.rpc.GrpcTimeout;
import io.quorate.server.rpc.Response;
import io.quorate.server.rpc.Statuses;
import io.quorate.server.rpc.UnfinishedRequests;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An HTTP exchange as a gRPC call. Used only on the connection's loop.
///
/// The call's handler is never called from within one of its own calls, as gRPC promises.
final class JsonCall extends ServerCall<InputStream, Response>
    implements Exchange.Listener, JsonRequests.Receiver, JsonResponses.Sender {
  private static final String METADATA_PREFIX = "Grpc-Metadata-";

  /// The headers that become metadata (etcd-J7). Binary metadata have no use here. Quorate's own
  /// need no prefix: without its group, a write would go to `default` unnoticed.
  private static final Pattern METADATA =
      Pattern.compile("(?i)(?:" + METADATA_PREFIX + "|(?=quorate-))([a-z0-9_.-]+)(?<!-bin)");

  private static final Status TOO_LATE =
      Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");

  private final Exchange exchange;
  private final Route route;
  private final JsonRequests requests;
  private final JsonResponses responses;

  /// Null before the call starts, and after the handler has been told its end.
  private ServerCall.@Nullable Listener<InputStream> handler;

  private @Nullable Future<?> deadline;
  private int demand;
  private int readyThreshold = Integer.MAX_VALUE;
  private boolean wasBehind;
  private boolean isHalfClosed;
  private boolean isClosed;

  JsonCall(Exchange exchange, Route route, ParserThread parser, UnfinishedRequests unfinished) {
    this.exchange = exchange;
    this.route = route;
    this.requests = new JsonRequests(exchange, route, parser, unfinished, this);
    this.responses = new JsonResponses(exchange, route, this);
  }

  Exchange.Listener start() {
    var timeout = exchange.request().headers().get(GrpcTimeout.HEADER);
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
      // Otherwise an idle watch of a client that has vanished would never end.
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
      } else if (HttpHeaderNames.AUTHORIZATION.contentEqualsIgnoreCase(header.getKey())) {
        metadata.put(key(header.getKey()), header.getValue());
      }
    }
    return metadata;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  // From the client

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
  public void onBroken() {
    stopInput();
    responses.drop();
    cancelHandler();
  }

  @Override
  public boolean isWaiting() {
    return handler != null && !isClosed;
  }

  /// A call with a single request starts when that is known to be valid.
  @Override
  public void onProgress() {
    if (!isClosed && handler == null && (route.streamsRequests() || requests.hasNext())) {
      handler = route.served().getServerCallHandler().startCall(this, metadata());
    }
    var started = handler;
    if (started == null) {
      return;
    }
    if (demand > 0 && requests.hasNext()) {
      demand--;
      var request = requests.next();
      if (!isClosed && !requests.isRefused()) {
        started.onMessage(BytesMarshaller.INSTANCE.stream(request));
      }
    }
    if (!isClosed && !isHalfClosed && requests.isExhausted()) {
      isHalfClosed = true;
      started.onHalfClose();
    }
  }

  @Override
  public void onFailure(Status why) {
    if (isClosed) {
      return;
    }
    stopInput();
    if (handler == null) {
      responses.drop();
      JsonErrors.respond(exchange, why);
    } else {
      cancelHandler();
      responses.finish(why);
    }
  }

  @Override
  public void onWritten() {
    if (wasBehind && handler != null && isReady()) {
      wasBehind = false;
      handler.onReady();
    }
  }

  @Override
  public void onDone() {
    var started = handler;
    handler = null;
    if (started != null) {
      started.onComplete();
    }
  }

  private void stopInput() {
    isClosed = true;
    requests.close();
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  private void cancelHandler() {
    var started = handler;
    handler = null;
    if (started != null) {
      started.onCancel();
    }
  }

  // From the handler

  @Override
  public void request(int count) {
    demand += count;
    if (handler != null) {
      exchange.channel().eventLoop().execute(this::onProgress);
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(Response response) {
    if (!isClosed) {
      responses.add(response.joined());
      wasBehind |= !isReady();
    }
  }

  @Override
  public void setOnReadyThreshold(int bytes) {
    readyThreshold = bytes;
  }

  @Override
  public boolean isReady() {
    return !isClosed && responses.unwrittenBytes() < readyThreshold;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (isClosed) {
      return;
    }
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
  public boolean isCancelled() {
    return isClosed && handler == null;
  }

  @Override
  public Attributes getAttributes() {
    return Caller.at(exchange.channel().remoteAddress());
  }

  @Override
  public MethodDescriptor<InputStream, Response> getMethodDescriptor() {
    return route.served().getMethodDescriptor();
  }
}
