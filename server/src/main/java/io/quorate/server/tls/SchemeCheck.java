package io.quorate.server.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.server.config.Endpoint;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Sees from the first byte of an accepted connection whether it uses TLS, and refuses it unless
/// its port has a URL of that scheme.
///
/// TLS begins with a handshake record. HTTP begins with a letter, and a link between nodes with the
/// zero byte of a short length.
final class SchemeCheck extends ChannelInboundHandlerAdapter {
  private static final byte HANDSHAKE_RECORD = 0x16;
  private static final String USE_HTTPS =
      "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n"
          + "this port requires TLS: use https://\n";

  private final TlsSide side;
  private final List<Endpoint> urls;
  private boolean isRefused;

  /// Creates the check for one accepted connection.
  ///
  /// @param urls the listen URLs of the port that accepted the connection
  SchemeCheck(TlsSide side, List<Endpoint> urls) {
    this.side = side;
    this.urls = urls;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    if (urls.stream().anyMatch(Endpoint::isTls)) {
      Runnable giveUp =
          () -> {
            if (!context.isRemoved()) {
              context.close();
            }
          };
      var timer = context.executor().schedule(giveUp, TlsSide.HANDSHAKE_SECONDS, TimeUnit.SECONDS);
      context.channel().closeFuture().addListener(_ -> timer.cancel(false));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var data = (ByteBuf) message;
    if (isRefused || !data.isReadable()) {
      data.release();
      return;
    }
    byte first = data.getByte(data.readerIndex());
    boolean isTls = first == HANDSHAKE_RECORD;
    var url = urls.stream().filter(each -> each.isTls() == isTls).findFirst();
    if (url.isEmpty()) {
      data.release();
      refuse(context, first);
      return;
    }
    if (isTls) {
      side.accept(context, subject(context, url.get()));
    }
    context.fireChannelRead(data);
    if (!context.isRemoved()) {
      context.pipeline().remove(this);
    }
  }

  private void refuse(ChannelHandlerContext context, byte first) {
    isRefused = true;
    var url = urls.getFirst();
    var why =
        first == HANDSHAKE_RECORD
            ? "it uses TLS on a plaintext port: connect with %s, or listen with %s"
                .formatted(url.scheme(false), url.scheme(true))
            : "it sends plaintext to a TLS port: connect with " + url.scheme(true);
    side.warn(subject(context, url) + ": " + why);
    if (first >= 'A' && first <= 'Z') {
      context
          .writeAndFlush(Unpooled.copiedBuffer(USE_HTTPS, US_ASCII))
          .addListener(_ -> context.close());
    } else {
      context.close();
    }
  }

  /// The start of a log line about a connection. It leaves out the remote port, so that repeated
  /// attempts give the same line.
  private static String subject(ChannelHandlerContext context, Endpoint url) {
    var from =
        context.channel().remoteAddress() instanceof InetSocketAddress other
            ? other.getHostString()
            : "an unknown address";
    return "closed a connection from %s to %s".formatted(from, url);
  }
}
