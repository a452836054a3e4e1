package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
  /// A handler that sends one byte on each accepted connection.
  @Sharable
  private static final class Greeter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.writeAndFlush(context.alloc().buffer().writeByte('!'));
    }
  }

  private record Clients(int port, Deque<Socket> open) implements AutoCloseable {
    Clients(int port) {
      this(port, new ArrayDeque<>());
    }

    Socket connect() throws IOException {
      open.addLast(new Socket(InetAddress.getLoopbackAddress(), port));
      return open.getLast();
    }

    void disconnectFirst() throws IOException {
      open.removeFirst().close();
    }

    @Override
    public void close() throws IOException {
      while (!open.isEmpty()) {
        disconnectFirst();
      }
    }
  }

  private static boolean nodeClientWorks(Socket client, int millis) throws IOException {
    client.setSoTimeout(millis);
    try {
      return client.getInputStream().read() == '!';
    } catch (SocketTimeoutException e) {
      return false;
    }
  }

  @Test
  void clientsBeyondTheLimitWait() throws Exception {
    var sockets = Sockets.ofThisMachine();
    var loop = sockets.newLoop("limit");
    var limit = new ConnectionLimit(2, _ -> {});
    ChannelFactory<ServerChannel> listeners =
        () -> limit.add(sockets.newListener(new InetSocketAddress(0)));
    var bootstrap =
        new ServerBootstrap().group(loop).channelFactory(listeners).childHandler(new Greeter());
    var listener = bootstrap.bind("127.0.0.1", 0).sync().channel();
    int port = ((InetSocketAddress) listener.localAddress()).getPort();
    try (var clients = new Clients(port)) {
      assertThat(nodeClientWorks(clients.connect(), PATIENCE_MILLIS)).isTrue();
      assertThat(nodeClientWorks(clients.connect(), PATIENCE_MILLIS)).isTrue();
      var third = clients.connect();
      assertThat(nodeClientWorks(third, 300)).isFalse();
      clients.disconnectFirst();
      assertThat(nodeClientWorks(third, PATIENCE_MILLIS)).isTrue();
    } finally {
      listener.close().sync();
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void someDescriptorsAreReserved() {
    assertThat(ConnectionLimit.below(300)).isEqualTo(150);
    assertThat(ConnectionLimit.below(1_000_000)).isEqualTo(1_000_000 - 16_384);
    assertThat(ConnectionLimit.below(0)).isEqualTo(Long.MAX_VALUE);
    assertThat(ConnectionLimit.filesOfEngine(300)).isEqualTo(20);
    assertThat(ConnectionLimit.filesOfEngine(1_024)).isEqualTo(201);
    assertThat(ConnectionLimit.filesOfEngine(65_536)).isEqualTo(4_041);
    assertThat(ConnectionLimit.filesOfEngine(Long.MAX_VALUE)).isEqualTo(8_137);
    assertThat(ConnectionLimit.filesOfEngine(0)).isEqualTo(256);
  }
}
