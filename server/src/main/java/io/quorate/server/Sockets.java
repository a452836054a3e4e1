package io.quorate.server;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.server.pacing.BalancedLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.Executor;

/// The socket implementation: epoll where available, else NIO.
enum Sockets {
  EPOLL(EpollSocketChannel.class, EpollServerSocketChannel.class),
  NIO(NioSocketChannel.class, NioServerSocketChannel.class);

  /// The maximum number of connections that a listener accepts in one iteration of its loop. The
  /// iterations of an overloaded loop are long. If each accepted only one connection, a health
  /// probe would wait for many seconds behind a thousand new connections.
  static final int ACCEPTS_PER_ITERATION = 32;

  private final Class<? extends Channel> clientType;
  private final Class<? extends ServerChannel> serverType;

  Sockets(Class<? extends Channel> clientType, Class<? extends ServerChannel> serverType) {
    this.clientType = clientType;
    this.serverType = serverType;
  }

  static Sockets ofThisMachine() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }

  Class<? extends Channel> clientType() {
    return clientType;
  }

  Class<? extends ServerChannel> serverType() {
    return serverType;
  }

  ServerChannel newListener(SocketAddress at) {
    ServerChannel listener;
    if (at instanceof InetSocketAddress) {
      listener = this == EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    } else {
      listener =
          this == EPOLL ? new EpollServerDomainSocketChannel() : new NioServerDomainSocketChannel();
    }
    // With epoll, Netty guesses from the number of the accepted descriptor whether more connections
    // wait. That guess is always no, so it must be ignored.
    var accepts = new ServerChannelRecvByteBufAllocator().respectMaybeMoreData(false);
    listener.config().setRecvByteBufAllocator(accepts.maxMessagesPerRead(ACCEPTS_PER_ITERATION));
    return listener;
  }

  /// An event loop with one thread.
  EventLoopGroup newLoop(String name) {
    return newLoops(name, 1);
  }

  EventLoopGroup newLoops(String name, int count) {
    return new MultiThreadIoEventLoopGroup(
        count,
        new DefaultThreadFactory(name, true),
        this == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory()) {
      @Override
      protected IoEventLoop newChild(
          Executor executor, IoHandlerFactory handlers, Object... unused) {
        return new BalancedLoop(this, executor, handlers);
      }
    };
  }
}
