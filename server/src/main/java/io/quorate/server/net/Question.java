package io.quorate.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.FutureListener;
import io.quorate.base.Bytes;
import io.quorate.server.config.Endpoint;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An outgoing connection to another node that sends one request in place of the hello (the
/// handshake of a link), and receives one answer.
final class Question extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Question.class);

  private final NettyNetwork network;
  private final Bytes request;
  private final Consumer<Bytes> then;

  Question(NettyNetwork network, Bytes request, Consumer<Bytes> then) {
    this.network = network;
    this.request = request;
    this.then = then;
  }

  /// Resolves the URL, and sends the request there. Failures are not reported, because the node
  /// repeats its question.
  void send(Endpoint url) {
    network
        .lookUp(url)
        .addListener(
            (FutureListener<List<InetSocketAddress>>)
                found -> {
                  if (found.isSuccess()) {
                    connect(url, found.getNow());
                  }
                });
  }

  /// Tries the addresses in turn, until one accepts the connection.
  private void connect(Endpoint url, List<InetSocketAddress> addresses) {
    network
        .bootstrap()
        .handler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                network.prepare(channel);
                network.guard().onDial(channel, url);
                channel
                    .pipeline()
                    .addLast(new FrameDecoder(), new Question(network, request, then));
              }
            })
        .connect(addresses.getFirst())
        .addListener(dialing -> {
          if (!dialing.isSuccess() && addresses.size() > 1) {
            connect(url, addresses.subList(1, addresses.size()));
          }
        });
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    Runnable giveUp = context::close;
    context.executor().schedule(giveUp, network.helloMillis(), TimeUnit.MILLISECONDS);
    context.writeAndFlush(FrameDecoder.encode(context.alloc(), request));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    context.close();
    network.owner().onEvent(() -> then.accept((Bytes) message));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("a question to {} failed", context.channel().remoteAddress(), cause);
    context.close();
  }
}
