package io.quorate.server.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Listeners that serve only the HTTP pages.
public final class HttpPort {
  private final ServerBootstrap bootstrap;
  private final List<Channel> listening = new ArrayList<>();

  /// Creates the listeners for HTTP pages, without binding them yet.
  ///
  /// @param loop the loops that own the connections
  /// @param node runs the request handlers
  /// @param open registers all connections
  public HttpPort(
      EventLoopGroup loop,
      ChannelFactory<? extends ServerChannel> listeners,
      HttpPages pages,
      Executor node,
      ChannelGroup open) {
    bootstrap =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(listeners)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    HttpHandler.handlers(pages, node, open).forEach(channel.pipeline()::addLast);
                  }
                });
  }

  /// Binds the addresses. Must not be called on the loop.
  ///
  /// @throws IOException if an address is not available
  public void listen(List<? extends SocketAddress> addresses) throws IOException {
    for (var address : addresses) {
      var binding = bootstrap.bind(address).awaitUninterruptibly();
      if (!binding.isSuccess()) {
        throw new IOException(binding.cause());
      }
      listening.add(binding.channel());
    }
  }

  /// The bound addresses, with the actual port where 0 was configured.
  public List<? extends SocketAddress> addresses() {
    return listening.stream().map(Channel::localAddress).toList();
  }

  /// Accepts no more connections. Open ones remain.
  public void close() {
    listening.forEach(Channel::close);
  }
}
