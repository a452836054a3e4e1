package io.quorate.client.shell;

import com.google.protobuf.Empty;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ProxiedSocketAddress;
import io.grpc.Status;
import io.grpc.internal.GrpcUtil;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeResponse;
import io.quorate.api.connection.ClientMark;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.tls.Certificates;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The transport that connects to nodes over gRPC. Each connection has a channel of its own, which
/// never reconnects, because gRPC's own backoff between attempts grows to two minutes.
public final class GrpcTransport implements Transport {
  /// The interval between keep-alive pings while a call is waiting, and also the time limit for the
  /// answer to a ping.
  private static final int PING_SECONDS = 10;

  /// The key of the trailer in which a node explains a failure, when the failure's description has
  /// to be etcd's text.
  private static final Metadata.Key<String> REASON =
      Metadata.Key.of(Headers.REASON, Metadata.ASCII_STRING_MARSHALLER);

  /// The interval at which the certificates of connected nodes are checked for a revocation.
  private static final long REVOCATION_CHECK = 2 * Loop.SECOND;

  private static final MethodDescriptor<Empty, Empty> HEALTH_CHECK =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private final NettyLoop loop;
  private final Executor lookups;
  private final boolean sharesStreams;
  private final Map<String, Metadata.Key<String>> keys = new HashMap<>();
  private final Set<ManagedChannel> channels = ConcurrentHashMap.newKeySet();

  /// The TLS context of the client, or null if no endpoint can use TLS.
  private final @Nullable Tls tls;

  private final TlsFailures tlsFailures = new TlsFailures();

  /// Counts the connections to each host name that this class resolves itself instead of leaving it
  /// to gRPC. The count makes the connections rotate through the name's IP addresses.
  private final Map<String, Integer> turns = new HashMap<>();

  /// The connections that are still being established: neither ready nor closed. Only the client's
  /// loop accesses this set.
  private final Set<GrpcConnection> dialling = new HashSet<>();

  /// The certificates that the node of each open channel has shown.
  private final Map<ManagedChannel, List<X509Certificate>> shown = new ConcurrentHashMap<>();

  /// The proxy that gRPC has chosen for an endpoint, by the endpoint's address.
  private final Map<String, SocketAddress> proxies = new ConcurrentHashMap<>();

  /// Creates the gRPC transport of a client.
  ///
  /// @param lookups the executor that resolves host names and reads files
  /// @param tls the TLS context, or null if no endpoint can use TLS
  /// @param sharesStreams whether small calls may use a [Multiplexer]
  public GrpcTransport(NettyLoop loop, Executor lookups, @Nullable Tls tls, boolean sharesStreams) {
    this.sharesStreams = sharesStreams;
    this.tls = tls;
    this.loop = loop;
    this.lookups = lookups;
    // Building a channel here loads gRPC's classes now, so that loading them does not count against
    // the deadline of a call. This channel never connects.
    channel("localhost").build().shutdown();
    if (tls != null && tls.settings().authorities() != null) {
      checkRevocationsLater(tls);
    }
  }

  private void checkRevocationsLater(Tls files) {
    loop.after(REVOCATION_CHECK, () -> lookups.execute(() -> checkRevocations(files)));
  }

  /// Breaks the connections to nodes that have been revoked since the handshake.
  private void checkRevocations(Tls files) {
    try {
      var check = shown.isEmpty() ? null : files.current().check();
      shown.forEach((channel, certificates) -> {
        if (check != null && check.revocation(certificates).isPresent()) {
          channel.shutdownNow();
        }
      });
    } finally {
      loop.execute(() -> checkRevocationsLater(files));
    }
  }

  private NettyChannelBuilder channel(String address) {
    // The brackets and the zone of an IPv6 address must be escaped in a URI.
    var target = "dns:///" + address.replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
    return NettyChannelBuilder.forTarget(target)
        .eventLoopGroup(loop.thread())
        .channelType(NioSocketChannel.class)
        .directExecutor()
        .offloadExecutor(lookups)
        .disableRetry()
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .maxInboundMetadataSize(ClientMark.HEADER_LIST_BYTES)
        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS);
  }

  private Metadata.Key<String> key(String name) {
    return keys.computeIfAbsent(
        name, each -> Metadata.Key.of(each, Metadata.ASCII_STRING_MARSHALLER));
  }

  @Override
  public Connection connect(String address, Runnable onReady, Consumer<CallError> onFailure) {
    channels.removeIf(ManagedChannel::isTerminated);
    shown.keySet().retainAll(channels);
    var connection = new GrpcConnection(address, onReady, onFailure);
    if (Addresses.usesTls(address)) {
      lookups.execute(connection::prepareTls);
    } else {
      connection.begin();
    }
    return connection;
  }

  @Override
  public String describe(String address) {
    return proxies.get(address) instanceof InetSocketAddress proxy
        ? "%s through the JVM's proxy %s:%s"
            .formatted(address, proxy.getHostString(), proxy.getPort())
        : address;
  }

  /// Chooses the proxy for a target as gRPC does, and remembers it for [#describe].
  private @Nullable ProxiedSocketAddress proxyFor(String address, SocketAddress target)
      throws IOException {
    var chosen = GrpcUtil.DEFAULT_PROXY_DETECTOR.proxyFor(target);
    if (chosen instanceof HttpConnectProxiedSocketAddress proxied) {
      proxies.put(address, proxied.getProxyAddress());
    } else {
      proxies.remove(address);
    }
    return chosen;
  }

  /// Closes all connections, and waits briefly until they have ended. Must not be called on the
  /// client's loop.
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    boolean isInterrupted = Thread.interrupted();
    try {
      for (var channel : channels) {
        channel.awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private final class GrpcConnection implements Connection {
    private final String address;
    private final Runnable onReady;
    private final Consumer<CallError> onFailure;
    private final Multiplexer multiplexer = new Multiplexer(this::openStream, loop);
    private @Nullable ManagedChannel channel;
    private Tls.@Nullable Context context;
    private boolean isClosed;

    /// The IP addresses of the host name, if this class has resolved the name itself instead of
    /// leaving it to gRPC, and how many of them have not been tried yet.
    private InetAddress[] addresses = {};

    private int addressesLeft;

    GrpcConnection(String address, Runnable onReady, Consumer<CallError> onFailure) {
      this.address = address;
      this.onReady = onReady;
      this.onFailure = onFailure;
    }

    void prepareTls() {
      var current = Objects.requireNonNull(tls).current();
      loop.execute(() -> {
        context = current;
        begin();
      });
    }

    /// Starts to connect. gRPC tries the IP addresses of a name in order, and waits half a minute
    /// for an address that does not answer. So if an earlier attempt to the same endpoint is still
    /// pending, this attempt resolves the name itself, and takes the next address.
    void begin() {
      boolean isAnother = dialling.stream().anyMatch(each -> each.address.equals(address));
      if (!isClosed) {
        dialling.add(this);
      }
      if (isAnother || !dialByName()) {
        lookups.execute(this::resolve);
      }
    }

    /// Starts to connect by host name, and leaves the name's resolution to gRPC.
    ///
    /// @return false if gRPC refuses the name, as it does if the name has an underscore
    private boolean dialByName() {
      try {
        dial(channel(Addresses.withoutScheme(address)));
        return true;
      } catch (IllegalArgumentException e) {
        return false;
      }
    }

    void resolve() {
      var name = Addresses.withoutScheme(address);
      try {
        var all = InetAddress.getAllByName(name.substring(0, name.lastIndexOf(':')));
        loop.execute(() -> {
          if (all.length > 1 || !dialByName()) {
            addressesLeft = all.length;
            addresses = all;
            dialNext();
          }
        });
      } catch (UnknownHostException e) {
        loop.execute(() -> {
          if (!dialByName()) {
            // the connection fails only if gRPC cannot try the name either, because a proxy may be
            // able to resolve it
            fail(Failures.describe(Status.UNAVAILABLE.withCause(e), address));
          }
        });
      }
    }

    private void dialNext() {
      var name = Addresses.withoutScheme(address);
      int colon = name.lastIndexOf(':');
      var host = name.substring(0, colon);
      var ip =
          addresses[Math.floorMod(turns.merge(host, 1, Integer::sum), addresses.length)]
              .getHostAddress();
      var literal = (ip.contains(":") ? "[" + ip + "]" : ip) + name.substring(colon);
      addressesLeft--;
      // TLS verifies the certificate against the channel's authority, so the authority is set to
      // the host name. The port is left out, because with some names gRPC would take it for a part
      // of the name.
      dial(context == null ? channel(literal) : channel(literal).overrideAuthority(host));
    }

    void dial(NettyChannelBuilder builder) {
      if (!isClosed) {
        if (context != null) {
          builder.useTransportSecurity().sslContext(context.ssl());
        }
        var built = builder.proxyDetector(target -> proxyFor(address, target)).build();
        channel = built;
        channels.add(built);
        awaitChange(built, built.getState(true));
      }
    }

    private void awaitChange(ManagedChannel dialled, ConnectivityState last) {
      dialled.notifyWhenStateChanged(last, () -> loop.execute(() -> onChange(dialled)));
    }

    private void onChange(ManagedChannel dialled) {
      var state = dialled.getState(false);
      switch (state) {
        case CONNECTING -> awaitChange(dialled, state);
        case READY -> {
          dialling.remove(this);
          // The shared stream is closed when the channel stops being ready, because a node that
          // shuts down waits for all streams.
          dialled.notifyWhenStateChanged(state, () -> loop.execute(multiplexer::close));
          onReady.run();
        }
        case IDLE -> fail(Status.UNAVAILABLE.withDescription(address + " closed the connection"));
        case TRANSIENT_FAILURE -> reportFailure();
        case SHUTDOWN -> {}
      }
    }

    /// Finds out why the channel has failed, and reports it. A gRPC channel reveals the cause only
    /// to a call, so this method starts a call that carries no request.
    private void reportFailure() {
      openStream(
              KVGrpc.getRangeMethod(),
              Map.of(),
              new Receiver<RangeResponse>() {
                @Override
                public void onResponse(RangeResponse response) {}

                @Override
                public void onClose(Status status, Function<String, @Nullable String> metadata) {
                  fail(status);
                }
              })
          .halfClose();
    }

    private void fail(Status status) {
      var used = context;
      if (!isClosed && addressesLeft > 0 && Failures.isUnreachable(status)) {
        Objects.requireNonNull(channel).shutdown();
        dialNext();
      } else if (isClosed || Failures.isUnreachable(status)) {
        onFailure.accept(CallError.unavailable(status, Failure.UNREACHABLE));
      } else if (used != null && used.isNative() && TlsFailures.isMismatch(status)) {
        Objects.requireNonNull(channel).shutdown();
        dialling.remove(this);
        lookups.execute(() -> {
          Objects.requireNonNull(tls).switchToJdk();
          prepareTls();
        });
      } else {
        lookups.execute(() -> {
          var explained = tlsFailures.explain(status, address, used);
          loop.execute(() -> onFailure.accept(explained));
        });
      }
    }

    @Override
    public boolean isReady() {
      return channel != null && channel.getState(false) == ConnectivityState.READY;
    }

    @Override
    public <Q, A> Sender<Q> open(
        MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver) {
      return sharesStreams
          ? multiplexer.open(method, metadata, receiver)
          : openStream(method, metadata, receiver);
    }

    private <Q, A> Sender<Q> openStream(
        MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver) {
      var headers = new Metadata();
      metadata.forEach((name, value) -> headers.put(key(name), value));
      var used = Objects.requireNonNull(channel);
      return new GrpcCall<>(
          used,
          method,
          headers,
          loop,
          receiver,
          call -> noteCertificates(used, call),
          (status, trailers) -> {
            if (Failures.isUnprocessed(status, method.getType().clientSendsOneMessage())) {
              trailers.put(key(UNPROCESSED), "true");
            }
            var described =
                status.isOk()
                    ? status
                    : Failures.withReason(
                        Failures.describe(status, describe(address)), trailers.get(REASON));
            loop.execute(() -> receiver.onClose(described, name -> trailers.get(key(name))));
          });
    }

    /// Calls gRPC's service for health checks, because gRPC offers no access to the pings of
    /// HTTP/2. Any end of the call is an answer, so the other side need not have that service.
    @Override
    public Runnable ping(Runnable onAnswer) {
      var answer = new Promise<Done>();
      answer.handle(done -> onAnswer.run(), cancelled -> {});
      var call =
          openStream(
              HEALTH_CHECK,
              Map.of(),
              new Receiver<Empty>() {
                @Override
                public void onResponse(Empty response) {}

                @Override
                public void onClose(Status status, Function<String, @Nullable String> metadata) {
                  answer.complete(Done.DONE);
                }
              });
      call.requestNext();
      call.send(Empty.getDefaultInstance());
      call.halfClose();
      return () -> {
        if (!answer.hasEnded()) {
          answer.fail(CallError.INTERRUPTED);
          call.cancel();
        }
      };
    }

    @Override
    public void close() {
      isClosed = true;
      dialling.remove(this);
      multiplexer.close();
      if (channel != null) {
        channel.shutdown();
      }
    }
  }

  /// Remembers the certificates of a channel's node, which gRPC reveals only to a call.
  private void noteCertificates(ManagedChannel channel, ClientCall<?, ?> call) {
    var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (session != null) {
      shown.computeIfAbsent(channel, unknown -> Certificates.chainOf(session));
    }
  }
}
