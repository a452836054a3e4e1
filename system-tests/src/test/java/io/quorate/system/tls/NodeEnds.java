package io.quorate.system.tls;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.PeerGuard;
import io.quorate.server.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// The TLS of a node, in this process and without the node. Its ports answer data with one byte.
final class NodeEnds implements AutoCloseable {
  final int clientPort = FreePorts.next();
  final int peerPort = FreePorts.next();

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Logger log = (Logger) LoggerFactory.getLogger(Tls.class);
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };
  private final Tls tls;
  private final PeerGuard links;

  NodeEnds(List<String> flags) throws IOException {
    var all = new ArrayList<>(flags);
    all.add("--listen-client-urls=https://127.0.0.1:" + clientPort);
    all.add("--advertise-client-urls=https://127.0.0.1:" + clientPort);
    all.add("--listen-peer-urls=https://127.0.0.1:" + peerPort);
    all.add("--data-dir=" + Files.createTempDirectory(Path.of("target"), "node-ends"));
    var config = ServerConfig.parse(all, Map.of());
    log.setAdditive(false);
    tls = new Tls(config);
    tls.start();
    links = new PeerGuard(tls.peers(), config, _ -> List.of());
    listen(
        config.urls().listenClient(),
        port -> tls.clients().guard(port, config.urls().listenClient()));
    listen(config.urls().listenPeer(), links::onListen);
    appender.start();
    log.addAppender(appender);
  }

  private void listen(List<Endpoint> urls, Consumer<Channel> guard) {
    new ServerBootstrap()
        .group(loop)
        .channelFactory(() -> {
          var listener = new NioServerSocketChannel();
          guard.accept(listener);
          return listener;
        })
        .childHandler(new Answerer())
        .bind(urls.getFirst().bindAddress())
        .syncUninterruptibly();
  }

  @ChannelHandler.Sharable
  private static final class Answerer extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object data) {
      ReferenceCountUtil.release(data);
      var _ = context.writeAndFlush(Unpooled.copyBoolean(true));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }

  /// Opens a link to a peer, and sends a byte.
  void dial(String url) {
    var to = Endpoint.parse("initial-cluster", url);
    var _ =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel link) {
                    link.pipeline().addLast(new Answerer());
                    links.onDial(link, to);
                  }
                })
            .connect(to.bindAddress())
            .syncUninterruptibly()
            .channel()
            .writeAndFlush(Unpooled.copyBoolean(true));
  }

  /// Waits for the next line of the log.
  String nextLine() throws InterruptedException {
    return Objects.requireNonNull(lines.poll(PATIENCE_SECONDS, SECONDS), "no line");
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 0, SECONDS).syncUninterruptibly();
    tls.close();
    log.detachAppender(appender);
    log.setAdditive(true);
  }
}
