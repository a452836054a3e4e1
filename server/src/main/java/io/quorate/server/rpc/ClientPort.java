package io.quorate.server.rpc;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.pacing.ArrivingMessages;
import io.quorate.server.pacing.ReadLimit;
import io.quorate.services.etcd.EtcdServices;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The client listener: gRPC and HTTP/1 on one port.
public final class ClientPort {
  private static final int METADATA_BYTES = 64 << 10;

  /// The maximum number of calls that a connection may cancel within [#RESET_SECONDS]. A connection
  /// that cancels more is closed, because each cancellation costs the node more than the client.
  /// The limit is high, because etcd's client cancels a stream for each single renewal of a lease.
  private static final int MOST_RESETS = 50_000;

  private static final int RESET_SECONDS = 10;

  private final Server server;
  private final EventLoopGroup loops;
  private final HealthStatusManager health = new HealthStatusManager();
  private final AtomicInteger clients = new AtomicInteger();
  private final OpenCalls open;
  private final FirstBytes firstBytes;
  private BooleanSupplier turnsAway = () -> false;

  /// The objects from which a client port is built.
  ///
  /// @param loop the loops that own the connections
  /// @param services the node's methods
  /// @param http the channel handlers for HTTP/1; empty if HTTP/1 connections are closed
  public record Parts(
      EventLoopGroup loop,
      ChannelFactory<? extends ServerChannel> listeners,
      RpcServices services,
      Supplier<List<ChannelHandler>> http) {}

  /// Limits for clients, as in the flags of the same names.
  ///
  /// @param maxStreams maximum number of open calls per connection
  public record Limits(int maxRequestBytes, long maxStreams, ServerConfig.Keepalive keepalive) {}

  public ClientPort(List<SocketAddress> addresses, Limits limits, Parts parts) {
    TransportLog.omitFailuresOfClients();
    loops = parts.loop;
    int maxMessageBytes = limits.maxRequestBytes + EtcdServices.MESSAGE_OVERHEAD;
    firstBytes = new FirstBytes(parts.http, () -> turnsAway.getAsBoolean(), maxMessageBytes);
    var builder =
        NettyServerBuilder.forAddress(addresses.getFirst())
            .bossEventLoopGroup(parts.loop)
            .workerEventLoopGroup(parts.loop)
            .channelFactory(parts.listeners)
            .directExecutor()
            // Netty logs a warning for each option that a Unix socket lacks. So the TCP options are
            // cleared here, and set by the TCP listeners.
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            // Clients use the same buffer pool as the links to other nodes, so that one metric
            // shows all buffers.
            .withChildOption(ChannelOption.ALLOCATOR, KeptBuffers.ALLOCATOR)
            .withChildOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadLimit())
            .protocolNegotiator(firstBytes)
            // gRPC's handshake timeout is off, because `FirstBytes` has its own timeout.
            .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
            .maxRstFramesPerWindow(MOST_RESETS, RESET_SECONDS)
            .maxInboundMessageSize(maxMessageBytes)
            .maxInboundMetadataSize(METADATA_BYTES)
            .flowControlWindow(ArrivingMessages.FIRST_WINDOW_BYTES)
            .maxConcurrentCallsPerConnection((int) Math.min(limits.maxStreams, Integer.MAX_VALUE))
            .permitKeepAliveTime(limits.keepalive.minTime().toNanos(), TimeUnit.NANOSECONDS)
            .permitKeepAliveWithoutCalls(true)
            .keepAliveTime(interval(limits.keepalive), TimeUnit.NANOSECONDS)
            .keepAliveTimeout(limits.keepalive.timeout().toNanos(), TimeUnit.NANOSECONDS);
    addresses.stream().skip(1).forEach(builder::addListenAddress);
    parts.services.addTo(builder, limits.maxStreams);
    open = parts.services.open();
    server =
        builder
            .addService(counted(health.getHealthService()))
            .addService(counted(ProtoReflectionServiceV1.newInstance()))
            .addService(counted(olderReflection()))
            .addTransportFilter(new ConnectionCounter())
            .build();
    health.setStatus("", ServingStatus.NOT_SERVING);
  }

  private static ServerServiceDefinition counted(BindableService service) {
    return ServerInterceptors.intercept(service, new LibraryCalls());
  }

  /// Returns the keepalive interval for gRPC in nanoseconds. An interval of zero becomes the
  /// maximum duration, which gRPC treats as "never".
  private static long interval(ServerConfig.Keepalive keepalive) {
    return keepalive.interval().isZero() ? Long.MAX_VALUE : keepalive.interval().toNanos();
  }

  /// Closes the new connections of etcd's clients while a condition holds. Called before [#start].
  ///
  /// @param condition evaluated on the connection's loop
  public void turnAwayWhile(BooleanSupplier condition) {
    turnsAway = condition;
  }

  /// Asks the connected clients to send no further calls.
  public void dismissClients() {
    loops.forEach(loop -> loop.execute(() -> firstBytes.dismissAll(loop)));
  }

  public void start() throws IOException {
    server.start();
  }

  /// The bound addresses, with the actual port where 0 was configured.
  public List<? extends SocketAddress> addresses() {
    return server.getListenSockets();
  }

  /// Sets gRPC's health service to SERVING.
  public void serving() {
    health.setStatus("", ServingStatus.SERVING);
  }

  private final class ConnectionCounter extends ServerTransportFilter {
    @Override
    public Attributes transportReady(Attributes attributes) {
      FirstBytes.onReady(attributes);
      clients.incrementAndGet();
      return attributes;
    }

    /// Stops counting a gRPC connection that has ended.
    ///
    /// @param attributes null if the connection never became ready, as with HTTP/1
    @Override
    public void transportTerminated(@Nullable Attributes attributes) {
      if (attributes != null) {
        clients.decrementAndGet();
      }
    }
  }

  /// The number of gRPC connections.
  public int clients() {
    return clients.get();
  }

  /// Accepts no more connections and asks clients to reconnect elsewhere. Running calls are still
  /// answered.
  public void shutDown() {
    health.enterTerminalState();
    server.shutdown();
  }

  /// Cancels the unary calls that may wait for long, such as those for a lock. They are answered
  /// soon. Called on the node loop.
  public void cancelWaiting() {
    open.cancelWaiting();
  }

  /// Ends all streams, and refuses further calls because the server has stopped. Called on the node
  /// loop.
  public void endCalls() {
    open.end();
  }

  /// Waits briefly for the last responses and closes the port. Called outside the loop.
  public void stop() throws InterruptedException {
    server.shutdown();
    if (!server.awaitTermination(1, TimeUnit.SECONDS)) {
      server.shutdownNow();
      server.awaitTermination(2, TimeUnit.SECONDS);
    }
  }

  /// Returns gRPC's reflection service in version v1alpha, which etcd's tools and most others still
  /// use instead of v1.
  @SuppressWarnings("deprecation")
  private static BindableService olderReflection() {
    return ProtoReflectionService.newInstance();
  }
}
