package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;

/// An exchange over HTTP/1.
final class PlainExchange implements Exchange {
  private final ChannelHandlerContext context;
  private final HttpRequest request;
  private final String path;
  private final HttpHeaders headers;
  private final Runnable onChange;

  private boolean keepsAlive;
  private boolean isReading = true;
  private boolean hasBegun;
  private boolean isWritten;
  private boolean isInChunk;

  /// Creates the exchange for one HTTP/1 request.
  ///
  /// @param onChange called when [#isReading] or [#isWritten] changes
  PlainExchange(
      ChannelHandlerContext context,
      HttpRequest request,
      String path,
      HttpHeaders headers,
      Runnable onChange) {
    this.context = context;
    this.request = request;
    this.path = path;
    this.headers = headers;
    this.onChange = onChange;
    keepsAlive = HttpUtil.isKeepAlive(request);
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
    return false;
  }

  @Override
  public void setReading(boolean isReading) {
    if (this.isReading != isReading) {
      this.isReading = isReading;
      onChange.run();
    }
  }

  boolean isReading() {
    return isReading;
  }

  boolean hasBegun() {
    return hasBegun;
  }

  /// Whether the whole response has been written to the socket.
  boolean isWritten() {
    return isWritten;
  }

  /// Whether the connection may serve another request.
  boolean keepsAlive() {
    return keepsAlive;
  }

  void closeAfterResponse() {
    keepsAlive = false;
  }

  @Override
  public HttpHeaders headers() {
    return headers;
  }

  @Override
  public ChannelFuture respond(HttpResponseStatus status, ByteBuf body) {
    headers.setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
    onBegin();
    return writeLast(
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, status, body, headers, EmptyHttpHeaders.INSTANCE));
  }

  @Override
  public void begin(HttpResponseStatus status) {
    var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, headers);
    if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
      closeAfterResponse(); // HTTP/1.0 has no chunks, so closing the connection ends the response.
    } else {
      HttpUtil.setTransferEncodingChunked(response, true);
    }
    onBegin();
    context.write(response);
  }

  private void onBegin() {
    hasBegun = true;
    if (keepsAlive != request.protocolVersion().isKeepAliveDefault() || !keepsAlive) {
      headers.set(HttpHeaderNames.CONNECTION, keepsAlive ? "keep-alive" : "close");
    }
  }

  @Override
  public void beginMessage(long bytes) {
    isInChunk = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    if (isInChunk) {
      writeUnframed(Unpooled.copiedBuffer(Long.toHexString(bytes) + "\r\n", US_ASCII));
    }
  }

  @Override
  public void write(ByteBuf part, boolean endsMessage) {
    if (isInChunk) {
      isInChunk = !endsMessage;
      writeUnframed(endsMessage ? part.writeByte('\r').writeByte('\n') : part);
    } else {
      context.write(new DefaultHttpContent(part));
    }
  }

  /// Writes bytes past the HTTP codec, which would make a chunk of each part. A closed connection
  /// has no codec.
  private void writeUnframed(ByteBuf bytes) {
    requireNonNullElse(context.pipeline().context(HttpServerCodec.class), context).write(bytes);
  }

  @Override
  public ChannelFuture flush() {
    return context.writeAndFlush(Unpooled.EMPTY_BUFFER);
  }

  @Override
  public ChannelFuture end() {
    return writeLast(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  private ChannelFuture writeLast(LastHttpContent last) {
    return context
        .writeAndFlush(last)
        .addListener(written -> {
          if (written.isSuccess()) {
            // The completion is reported in a separate task, so that other connections are served
            // between two requests of this connection.
            context.executor().execute(this::onWritten);
          } else {
            abort();
          }
        });
  }

  private void onWritten() {
    isWritten = true;
    onChange.run();
  }

  @Override
  public void abort() {
    context.close();
  }
}
