package io.quorate.server.zookeeper;

import io.grpc.ServerMethodDefinition;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.server.pacing.ReadLimit;
import io.quorate.server.rpc.Response;
import io.quorate.server.tls.QuietLog;
import io.quorate.server.zookeeper.sasl.SaslAcceptor;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The listeners for ZooKeeper's clients.
public final class ZooKeeperPort {
  /// The objects and settings that all connections of ZooKeeper's clients share.
  ///
  /// @param method serves a connection; empty if the node is out of service
  /// @param node runs a task on the node loop
  /// @param maxRequestBytes the node's general limit on the size of a request
  /// @param certificatesNameUsers whether `--client-cert-auth` is set
  public record Parts(
      Optional<ServerMethodDefinition<InputStream, Response>> method,
      FourLetterWords words,
      Executor node,
      ZooKeeperConfig config,
      int maxRequestBytes,
      boolean certificatesNameUsers) {}

  private final EventLoopGroup loops;
  private final Parts parts;
  private final @Nullable SaslSteps sasl;
  private final QuietLog log = new QuietLog(LoggerFactory.getLogger(ZooKeeperPort.class));
  private final List<Channel> listening = new CopyOnWriteArrayList<>();

  /// The open connections. Once this group is closed, it also closes each connection that is added.
  private final ChannelGroup connections;

  /// Creates the ZooKeeper ports of a node, which do not listen yet.
  ///
  /// @param loops the event loops that own the connections
  /// @param acceptor begins SASL exchanges; empty if SASL is off
  public ZooKeeperPort(EventLoopGroup loops, Parts parts, Optional<SaslAcceptor> acceptor) {
    this.sasl = acceptor.map(SaslSteps::new).orElse(null);
    this.loops = loops;
    this.parts = parts;
    this.connections = new DefaultChannelGroup(loops.next(), true);
  }

  /// Starts to listen for ZooKeeper's clients at a URL. Must be called outside the event loops.
  ///
  /// @return the bound address, with the actual port where 0 was configured
  /// @throws IOException if the address is not available
  public SocketAddress listen(
      ZooKeeperConfig.Url url, ChannelFactory<? extends ServerChannel> listeners)
      throws IOException {
    int most = parts.config.maxClientConnections();
    var open = new AddressLimit(most == 0 ? Integer.MAX_VALUE : most);
    var binding =
        new ServerBootstrap()
            .group(loops)
            .channelFactory(listeners)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadLimit())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel, url, open);
                  }
                })
            .bind(url.endpoint().bindAddress())
            .awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new IOException(binding.cause());
    }
    listening.add(binding.channel());
    return binding.channel().localAddress();
  }

  private void accept(Channel channel, ZooKeeperConfig.Url url, AddressLimit open) {
    connections.add(channel);
    var client = new ClientChannel(channel, url, parts, sasl, log);
    channel.pipeline().addLast(client);
    var address = client.address();
    if (open.acquire(address)) {
      channel.closeFuture().addListener(_ -> open.release(address));
    } else {
      client.abort(
          "the address has %s connections already, the limit of --zookeeper-max-client-connections"
              .formatted(parts.config.maxClientConnections()));
    }
  }

  /// Stops accepting connections. Connections that are already open remain open.
  public void shutDown() {
    listening.forEach(Channel::close);
  }

  public void close() {
    shutDown();
    connections.close();
  }
}
