package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.timeout.IdleStateEvent;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/// An exchange over a WebSocket (RFC 6455, etcd-J9). The client's messages form the body. It is the
/// only exchange of its connection.
final class WebSocketExchange extends SimpleChannelInboundHandler<WebSocketFrame>
    implements Exchange {
  static final String VERSION = "13";

  private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  private static final String BEARER = "Bearer";

  /// How long the client has to confirm the closing of the WebSocket.
  private static final long CLOSE_MILLIS = 500;

  /// The context of the HTTP handler, which stays in the pipeline behind this one.
  private final ChannelHandlerContext context;

  private final HttpRequest request;
  private final String path;
  private final HttpHeaders headers;

  private Listener listener = Listener.DISCARDING;
  private boolean isInMessage;
  private boolean hasEnded;

  WebSocketExchange(
      ChannelHandlerContext context, HttpRequest request, String path, HttpHeaders headers) {
    this.context = context;
    this.request = request;
    this.path = path;
    this.headers = headers;
  }

  static boolean isAskedFor(HttpRequest request) {
    return request.method().equals(HttpMethod.GET)
        && request.headers().containsValue(HttpHeaderNames.UPGRADE, "websocket", true);
  }

  static boolean isValid(HttpRequest request) {
    return request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
        && VERSION.equals(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION));
  }

  /// Accepts the upgrade, and hands the request to the API.
  void open(HttpApi api) {
    var response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
    response
        .headers()
        .set(headers)
        .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
        .set(HttpHeaderNames.SEC_WEBSOCKET_ACCEPT, acceptance());
    // Browsers cannot set headers of a WebSocket, so they send the token as a subprotocol.
    var protocols = request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "").split(",", 2);
    if (protocols.length == 2 && protocols[0].strip().equals(BEARER)) {
      request.headers().set(HttpHeaderNames.AUTHORIZATION, protocols[1].strip());
      response.headers().set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, BEARER);
    }
    context.writeAndFlush(response);
    var pipeline = context.pipeline();
    pipeline.addBefore(context.name(), null, new WebSocket13FrameEncoder(false));
    pipeline.addBefore(context.name(), null, new Decoder(api.maxFrameBytes()));
    pipeline.addBefore(context.name(), null, this);
    // The HTTP encoder is removed before the API starts, because the API may answer at once. The
    // HTTP decoder is removed afterwards, because it hands the frames that it has buffered to the
    // listener.
    var codec = pipeline.get(HttpServerCodec.class);
    codec.removeOutboundHandler();
    listener = api.start(this);
    pipeline.remove(codec);
  }

  private String acceptance() {
    var key = request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_KEY) + KEY_SUFFIX;
    try {
      return Base64.getEncoder()
          .encodeToString(MessageDigest.getInstance("SHA-1").digest(key.getBytes(US_ASCII)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  private final class Decoder extends WebSocket13FrameDecoder {
    Decoder(int maxFrameBytes) {
      super(true, false, maxFrameBytes);
    }

    @Override
    public void channelRead(ChannelHandlerContext own, Object message) throws Exception {
      super.channelRead(own, message);
      listener.onIncompleteFrame(actualReadableBytes());
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext own, WebSocketFrame frame) {
    if (frame instanceof CloseWebSocketFrame) {
      end().addListener(written -> abort());
    } else if (frame instanceof PingWebSocketFrame) {
      // A ping is answered only while the socket is writable, because a client that does not read
      // must not fill the memory with answers.
      if (!hasEnded && channel().isWritable()) {
        context.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
      }
    } else if (!(frame instanceof PongWebSocketFrame)) {
      listener.onContent(frame.content());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext own) {
    listener.onBroken();
    own.fireChannelInactive();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext own, Object event) {
    if (!(event instanceof IdleStateEvent)) {
      own.fireUserEventTriggered(event);
    } else if (!listener.isWaiting()) {
      abort();
    }
  }

  @Override
  public HttpRequest request() {
    return request;
  }

  @Override
  public String path() {
    return path;
  }

  @Override
  public Channel channel() {
    return context.channel();
  }

  @Override
  public boolean isWebSocket() {
    return true;
  }

  @Override
  public void setReading(boolean isReading) {
    channel().config().setAutoRead(isReading);
  }

  @Override
  public HttpHeaders headers() {
    return headers;
  }

  @Override
  public ChannelFuture respond(HttpResponseStatus status, ByteBuf body) {
    write(body, true);
    return end();
  }

  @Override
  public void begin(HttpResponseStatus status) {}

  @Override
  public void write(ByteBuf part, boolean endsMessage) {
    if (hasEnded) {
      part.release();
      return;
    }
    context.write(
        isInMessage
            ? new ContinuationWebSocketFrame(endsMessage, 0, part)
            : new TextWebSocketFrame(endsMessage, 0, part));
    isInMessage = !endsMessage;
  }

  @Override
  public ChannelFuture flush() {
    return context.writeAndFlush(Unpooled.EMPTY_BUFFER);
  }

  @Override
  public ChannelFuture end() {
    if (hasEnded) {
      return flush();
    }
    hasEnded = true;
    ChannelFutureListener closeSoon =
        written -> context.executor().schedule(this::abort, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    return context
        .writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE))
        .addListener(closeSoon);
  }

  @Override
  public void abort() {
    context.close();
  }
}
