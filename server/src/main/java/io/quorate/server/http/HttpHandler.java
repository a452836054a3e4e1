package io.quorate.server.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves HTTP/1 on a connection, one request at a time.
///
/// Clients may pipeline requests. The next request is handled only when the last response has been
/// written. So responses keep the order of the requests (RFC 9112, section 9.3.2), and a client
/// that does not read costs at most one response.
public final class HttpHandler extends ChannelDuplexHandler {
  /// Passes a page through the stages of the node's entry, in the account of its connection. Called
  /// on the node loop.
  public interface Admission {
    /// @param heldBytes the size of the page; 0 before it is built
    /// @param work gets an empty charge, which it must release
    /// @param refused runs instead if the account has no room for the page
    void admit(long heldBytes, Consumer<Charge> work, Runnable refused);
  }

  /// The attribute with a connection's admission. It is missing if no listener has counted the
  /// connection.
  public static final AttributeKey<Admission> ADMISSION = AttributeKey.valueOf("quorate-admission");

  private static final int HEADER_BYTES = 64 << 10;
  private static final int IDLE_SECONDS = 60;

  /// Reading pauses when the pipelined requests that wait take this many bytes.
  private static final int READ_AHEAD_BYTES = 32 << 10;

  /// The estimated memory of an HTTP message part or a header, in addition to its text.
  private static final int OVERHEAD_BYTES = 100;

  private static final HttpPages.Answer MALFORMED =
      text(HttpResponseStatus.BAD_REQUEST, "400 bad request\n");
  private static final HttpPages.Answer NO_ESCAPE =
      text(
          HttpResponseStatus.BAD_REQUEST,
          "a % in a URL must be followed by two hexadecimal digits; a % itself is written %25\n");
  private static final HttpPages.Answer BAD_UPGRADE =
      text(HttpResponseStatus.BAD_REQUEST, "a WebSocket needs a key and version 13\n");
  private static final HttpPages.Answer NO_ROOM =
      text(
          HttpResponseStatus.SERVICE_UNAVAILABLE,
          "the node holds too much memory for this client: try again later\n");
  private static final HttpPages.Answer FAILED =
      text(HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error: see the node's log\n");
  private static final Logger LOG = LoggerFactory.getLogger(HttpHandler.class);

  private enum Event {
    STOP,
    CLOSE
  }

  private final HttpPages pages;
  private final Executor node;
  private final ChannelGroup open;

  /// The parts of pipelined requests that wait to be handled.
  private final ArrayDeque<HttpObject> waiting = new ArrayDeque<>();

  private long waitingBytes;
  private @Nullable PlainExchange exchange;
  private Exchange.Listener listener = Exchange.Listener.DISCARDING;
  private boolean hasWholeRequest;
  private boolean hasInputEnded;
  private boolean isUpgraded;
  private boolean isStopping;
  private boolean isAdvancing;

  private HttpHandler(HttpPages pages, Executor node, ChannelGroup open) {
    this.pages = pages;
    this.node = node;
    this.open = open;
  }

  /// The channel handlers for HTTP/1, in pipeline order.
  ///
  /// @param node runs the request handlers
  /// @param open registers the connection, so that it can be closed at a stop
  public static List<ChannelHandler> handlers(HttpPages pages, Executor node, ChannelGroup open) {
    return List.of(
        new IdleStateHandler(0, 0, IDLE_SECONDS),
        new HttpServerCodec(new HttpDecoderConfig().setMaxHeaderSize(HEADER_BYTES)),
        new HttpHandler(pages, node, open));
  }

  /// Lets each connection close when its current response has been written.
  public static void stopAll(ChannelGroup open) {
    open.forEach(channel -> channel.pipeline().fireUserEventTriggered(Event.STOP));
  }

  /// Waits for the last responses, and closes all connections. Called outside the loop.
  public static void closeAll(ChannelGroup open, long millis) throws InterruptedException {
    stopAll(open);
    open.newCloseFuture().await(millis);
    open.forEach(channel -> channel.pipeline().fireUserEventTriggered(Event.CLOSE));
    open.close().await(millis);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    open.add(context.channel());
    context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpObject part && !isUpgraded && context.channel().isActive()) {
      waiting.add(part);
      waitingBytes += sizeOf(part);
      advance(context);
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  private static int sizeOf(HttpObject part) {
    int bytes = OVERHEAD_BYTES;
    if (part instanceof HttpRequest request) {
      bytes += request.uri().length() + sizeOf(request.headers());
    }
    if (part instanceof HttpContent content) {
      bytes += content.content().readableBytes();
    }
    return part instanceof LastHttpContent last ? bytes + sizeOf(last.trailingHeaders()) : bytes;
  }

  private static int sizeOf(HttpHeaders headers) {
    int bytes = 0;
    for (var header : headers) {
      bytes += OVERHEAD_BYTES + header.getKey().length() + header.getValue().length();
    }
    return bytes;
  }

  /// Handles the waiting parts of requests as far as possible, and then decides whether to keep
  /// reading the socket.
  private void advance(ChannelHandlerContext context) {
    if (isAdvancing) {
      return;
    }
    isAdvancing = true;
    try {
      while (!isUpgraded && context.channel().isActive() && step(context)) {}
    } finally {
      isAdvancing = false;
    }
    if (hasInputEnded) {
      onEndOfInput(context);
    } else if (!isUpgraded) {
      // Reading continues during a call, to notice a client that has gone.
      boolean wantsContent = exchange == null || hasWholeRequest || exchange.isReading();
      context.channel().config().setAutoRead(waitingBytes < READ_AHEAD_BYTES && wantsContent);
    }
  }

  /// Releases a finished exchange, and handles the next waiting part of a request if that is
  /// allowed.
  ///
  /// @return whether another step may follow
  private boolean step(ChannelHandlerContext context) {
    // A finished exchange waits for the end of the request's body, because closing earlier could
    // reset the connection and lose the response.
    if (exchange != null && exchange.isWritten() && (hasWholeRequest || isStopping)) {
      if (!exchange.keepsAlive() || isStopping) {
        context.close();
        return false;
      }
      exchange = null;
      listener = Exchange.Listener.DISCARDING;
    }
    if (waiting.isEmpty() || (exchange != null && hasWholeRequest)) {
      return false;
    }
    var part = waiting.remove();
    waitingBytes -= sizeOf(part);
    try {
      if (part instanceof HttpRequest request) {
        start(context, request);
      }
      if (part instanceof HttpContent content && exchange != null) {
        onContent(exchange, content);
      }
    } finally {
      ReferenceCountUtil.release(part);
    }
    return true;
  }

  private void onContent(PlainExchange current, HttpContent content) {
    hasWholeRequest = content instanceof LastHttpContent;
    if (content.decoderResult().isSuccess()) {
      listener.onContent(content.content());
      if (hasWholeRequest) {
        listener.onEnd();
      }
      return;
    }
    listener.onBroken();
    current.closeAfterResponse();
    if (current.hasBegun()) {
      current.flush().addListener(written -> current.abort());
    } else {
      answer(current, MALFORMED);
    }
  }

  private void start(ChannelHandlerContext context, HttpRequest request) {
    var target = Target.of(request);
    var path = pathOf(target);
    var headers = pages.rules().responseHeaders(request.headers());
    var started =
        new PlainExchange(
            context, request, path == null ? "" : path, headers, () -> advance(context));
    exchange = started;
    var violation = request.decoderResult().isFailure() ? MALFORMED : MessageRules.refusal(request);
    // After a request that violates the rules, no further request is handled, because it is unknown
    // where that request ends.
    hasWholeRequest = violation != null;
    if (violation != null) {
      started.closeAfterResponse();
      answer(started, violation);
      return;
    }
    if (HttpUtil.is100ContinueExpected(request)) {
      context.writeAndFlush(
          new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
    boolean isTls = context.pipeline().get(SslHandler.class) != null;
    var refusal = pages.rules().refusal(request.headers(), target.host(), isTls);
    var api = pages.api();
    if (refusal != null) {
      answer(started, refusal);
    } else if (path == null) {
      answer(started, NO_ESCAPE);
    } else if (request.method().equals(HttpMethod.OPTIONS)) {
      started.respond(HttpResponseStatus.OK, Unpooled.EMPTY_BUFFER);
    } else if (api == null || !api.serves(path)) {
      show(started, target);
    } else if (!WebSocketExchange.isAskedFor(request)) {
      listener = api.start(started);
    } else if (WebSocketExchange.isValid(request)) {
      isUpgraded = true;
      context.channel().config().setAutoRead(true);
      new WebSocketExchange(context, request, path, headers).open(api);
    } else {
      headers.set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, WebSocketExchange.VERSION);
      answer(started, BAD_UPGRADE);
    }
  }

  /// Returns the decoded path of a request's target.
  ///
  /// @return null if the path has a malformed escape
  private static @Nullable String pathOf(Target target) {
    try {
      return target.resource().path();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private void show(PlainExchange started, Target target) {
    Map<String, List<String>> parameters;
    try {
      parameters = target.resource().parameters();
    } catch (IllegalArgumentException e) {
      answer(started, NO_ESCAPE);
      return;
    }
    var page = pages.at(started.path());
    // HEAD is handled like GET, because the codec omits the body of a response to HEAD.
    var method = started.request().method();
    if (page == null) {
      answer(started, text(HttpResponseStatus.NOT_FOUND, "404 page not found\n"));
    } else if (!method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD)) {
      started.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
      answer(started, text(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed\n"));
    } else {
      var reader = new PageReader(started, node);
      node.execute(() -> reader.show(page, parameters));
    }
  }

  /// Sends a page as the response of an exchange. Used on the node loop.
  private record PageReader(PlainExchange exchange, Executor node) implements HttpPages.Reader {
    void show(HttpPages.Page page, Map<String, List<String>> parameters) {
      admit(
          0,
          charge -> {
            charge.release();
            take(() -> page.show(parameters, this));
          });
    }

    private void admit(long heldBytes, Consumer<Charge> work) {
      var admission = exchange.channel().attr(ADMISSION).get();
      if (admission == null) {
        work.accept(Charge.NONE);
      } else {
        admission.admit(heldBytes, work, () -> answer(NO_ROOM));
      }
    }

    @Override
    public void answer(HttpPages.Answer answer) {
      int bytes = answer.body().size();
      if (bytes <= Prices.SMALL_RESPONSE_BYTES) {
        onConnectionLoop(() -> HttpHandler.answer(exchange, answer));
        return;
      }
      admit(
          bytes,
          charge -> {
            charge.addUnread(bytes);
            onConnectionLoop(() ->
                HttpHandler.answer(exchange, answer)
                    .addListener(_ -> node.execute(charge::release)));
          });
    }

    private void onConnectionLoop(Runnable task) {
      var loop = exchange.channel().eventLoop();
      if (loop.inEventLoop()) {
        task.run();
      } else if (!loop.isShuttingDown()) {
        loop.execute(task);
      }
    }

    @Override
    public void take(Runnable step) {
      try {
        step.run();
      } catch (RuntimeException e) {
        LOG.warn("cannot serve {}", exchange.path(), e);
        onConnectionLoop(exchange::closeAfterResponse);
        answer(FAILED);
      }
    }
  }

  private static HttpPages.Answer text(HttpResponseStatus status, String body) {
    return new HttpPages.Answer(status, HttpPages.TEXT, body);
  }

  /// Sends the answer of a page as the response, unless a response has already begun.
  ///
  /// @return a future that completes when the response has been sent, or the connection has closed
  private static ChannelFuture answer(PlainExchange exchange, HttpPages.Answer answer) {
    if (exchange.hasBegun()) {
      return exchange.channel().newSucceededFuture();
    }
    exchange.headers().set(HttpHeaderNames.CONTENT_TYPE, answer.type());
    if (answer.location() != null) {
      exchange.headers().set(HttpHeaderNames.LOCATION, answer.location());
    }
    var body = answer.body();
    if (body.size() >= Gzip.MIN_BYTES) {
      exchange.headers().add(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
      if (Gzip.isAccepted(exchange.request().headers())) {
        exchange.headers().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
        body = answer.gzipped().get();
      }
    }
    return exchange.respond(answer.status(), Unpooled.wrappedBuffer(body.asReadOnlyByteBuffer()));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == Event.STOP) {
      isStopping = true;
      if (exchange == null) {
        context.close();
      } else {
        exchange.closeAfterResponse();
        advance(context);
      }
    } else if (event == Event.CLOSE) {
      context.close();
    } else if (event instanceof ChannelInputShutdownEvent) {
      hasInputEnded = true;
      advance(context);
    } else if (!(event instanceof IdleStateEvent)) {
      context.fireUserEventTriggered(event);
    } else if (!listener.isWaiting()) {
      context.close();
    }
  }

  /// Handles the end of the client's input. A client such as `nc` closes its sending side, and then
  /// still reads the responses to its complete requests.
  private void onEndOfInput(ChannelHandlerContext context) {
    if (exchange == null || !hasWholeRequest || isUpgraded) {
      context.close();
      return;
    }
    if (waiting.isEmpty()) {
      exchange.closeAfterResponse();
    }
    listener.onEndOfInput();
  }

  /// Delays a close during a stop. When gRPC shuts down, it closes all connections of its port, but
  /// this connection must first finish its response.
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (isStopping) {
      context.channel().closeFuture().addListener(closed -> promise.trySuccess());
    } else {
      context.close(promise);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
    listener.onBroken();
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
