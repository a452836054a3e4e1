package io.quorate.server;

import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.quorate.base.accounts.AccountTree;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.Version;
import io.quorate.server.gateway.Gateway;
import io.quorate.server.http.BrowserRules;
import io.quorate.server.http.Health;
import io.quorate.server.http.HealthCounts;
import io.quorate.server.http.HttpHandler;
import io.quorate.server.http.HttpPages;
import io.quorate.server.http.HttpPort;
import io.quorate.server.metrics.ProcessFacts;
import io.quorate.server.rpc.ClientConnection;
import io.quorate.server.rpc.ClientLoops;
import io.quorate.server.rpc.ClientPort;
import io.quorate.server.rpc.DirectPort;
import io.quorate.server.rpc.RpcCounters;
import io.quorate.server.rpc.RpcServices;
import io.quorate.server.rpc.UrlGroup;
import io.quorate.server.tls.TlsSide;
import io.quorate.server.zookeeper.FourLetterWords;
import io.quorate.server.zookeeper.ZooKeeperPort;
import io.quorate.server.zookeeper.sasl.SaslAcceptor;
import io.quorate.services.directory.TakeoverService;
import io.quorate.services.rpc.Entry;
import io.quorate.services.zookeeper.TreeService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The listeners for clients, health checks and metrics.
final class ClientListeners {
  private static final Logger LOG = LoggerFactory.getLogger(ClientListeners.class);
  private static final long CLOSE_MILLIS = 1_000;

  private final ServerConfig config;
  private final TlsSide tls;
  private final Optional<SaslAcceptor> sasl;
  private final ClientLoops loops;
  private final NodeLoop loop;
  private final RpcCounters calls = new RpcCounters();
  private final HealthCounts probes = new HealthCounts();
  private final List<HttpPort> pages = new ArrayList<>();

  /// All HTTP/1 connections. Once closed, it also closes new ones.
  private final ChannelGroup http1;

  private final ConnectionLimit listeners;
  private final AccountTree accounts;

  private final Takeovers takeovers;
  private volatile Entry entry = Entry.OPEN;
  private volatile @Nullable ClientPort grpc;
  private volatile @Nullable DirectPort direct;
  private volatile @Nullable ZooKeeperPort zooKeeper;
  private @Nullable Gateway gateway;

  ClientListeners(
      ServerConfig config,
      TlsSide tls,
      Optional<SaslAcceptor> sasl,
      ClientLoops loops,
      NodeLoop loop,
      AccountTree accounts) {
    this.accounts = accounts;
    this.listeners =
        new ConnectionLimit(
            ConnectionLimit.below(ProcessFacts.maxOpenFiles()),
            channel -> ClientConnection.add(channel, accounts, entry, loops));
    this.sasl = sasl;
    this.tls = tls;
    this.config = config;
    this.loops = loops;
    this.loop = loop;
    this.takeovers = new Takeovers(config.urls().takeOver());
    this.http1 = new DefaultChannelGroup(loops.group().next(), true);
  }

  /// Opens the listeners for clients, health checks and metrics.
  ///
  /// @param metrics writes all metrics in the Prometheus format
  /// @param turnsAway whether etcd's clients should use other nodes at present; may be called on
  ///   any event loop
  /// @throws IOException if an address is not available; the message names it
  void open(
      Started started,
      Health health,
      Supplier<String> metrics,
      Supplier<String> groupMetrics,
      FourLetterWords words,
      BooleanSupplier turnsAway)
      throws IOException {
    var toWatch =
        HttpPages.toWatch(
                health,
                probes,
                () -> metrics.get() + groupMetrics.get(),
                loop::submitForNextIteration)
            .with(browserRules(List.of()));
    var all =
        HttpPages.toWatch(health, probes, metrics, loop::submitForNextIteration)
            .withVersion(health, Version.QUORATE, Version.ETCD_API)
            .with(browserRules(config.gateway().hostWhitelist()));

    var services =
        new RpcServices(
            started.rpcs(), calls, loop::take, loops, accounts, config.tls().client().certAuth());
    started.groups().ifPresent(groups -> entry = groups.calls());
    services.enterBy(entry);
    if (config.gateway().enabled()) {
      gateway = new Gateway(services, config.calls().maxRequestBytes());
      gateway.turnAwayWhile(turnsAway);
      all = all.with(gateway).withConsole();
    }
    openGrpc(services, config.urls().listenHttp().isEmpty() ? all : null, turnsAway);
    direct = new DirectPort(services, loops, config.calls().maxRequestBytes());
    openPages("HTTP", "listen-client-http-urls", config.urls().listenHttp(), all);
    openPages("metrics", "listen-metrics-urls", config.urls().listenMetrics(), toWatch);
    if (!config.zooKeeper().listen().isEmpty()) {
      openZooKeeper(services, words);
    }
  }

  private void openZooKeeper(RpcServices services, FourLetterWords words) throws IOException {
    var port =
        new ZooKeeperPort(
            loops.group(),
            new ZooKeeperPort.Parts(
                services.unlisted(TreeService.CONNECT),
                words,
                this::onNode,
                config.zooKeeper(),
                config.calls().maxRequestBytes(),
                config.tls().client().certAuth()),
            sasl);
    zooKeeper = port;
    for (var url : config.zooKeeper().listen()) {
      var at = List.of(url.endpoint());
      try {
        var bound = port.listen(url, listenersAt(at));
        Addresses.chosenPorts("listen-zookeeper-urls", at, List.of(bound)).ifPresent(LOG::info);
      } catch (IOException e) {
        throw Addresses.cannotBind("ZooKeeper", at, e);
      }
    }
    LOG.info(
        "listening for the clients of ZooKeeper at {}",
        Addresses.urls(config.zooKeeper().endpoints()));
  }

  /// Returns the rules for requests from browsers: the allowed origins and hosts.
  ///
  /// @param whitelist the allowed hosts; empty for the metrics listener, which etcd does not
  ///   restrict either
  private BrowserRules browserRules(List<String> whitelist) {
    var advertised = config.urls().advertiseClient().stream().map(Endpoint::host).toList();
    return new BrowserRules(config.gateway().cors(), whitelist, advertised);
  }

  /// Opens the gRPC port for clients.
  ///
  /// @param http the pages for HTTP/1 clients on this port; null if they have a port of their own
  private void openGrpc(RpcServices services, @Nullable HttpPages http, BooleanSupplier turnsAway)
      throws IOException {
    Function<List<Endpoint>, ClientPort> portAt = urls -> newPort(urls, services, http, turnsAway);
    takeovers.usePorts(portAt);
    var opened = portAt.apply(config.urls().listenClient());
    grpc = opened;
    try {
      opened.start();
    } catch (IOException e) {
      grpc = null;
      throw Addresses.cannotBind("client", config.urls().listenClient(), e);
    }
    Addresses.chosenPorts("listen-client-urls", config.urls().listenClient(), opened.addresses())
        .ifPresent(LOG::info);
  }

  private ClientPort newPort(
      List<Endpoint> urls,
      RpcServices services,
      @Nullable HttpPages http,
      BooleanSupplier turnsAway) {
    var port =
        new ClientPort(
            Addresses.toBind(urls),
            new ClientPort.Limits(
                config.calls().maxRequestBytes(),
                config.calls().maxStreams(),
                config.calls().keepalive()),
            new ClientPort.Parts(
                loops.group(),
                listenersAt(urls),
                services,
                () -> http == null ? List.of() : HttpHandler.handlers(http, this::onNode, http1)));
    port.turnAwayWhile(turnsAway);
    return port;
  }

  /// Binds the URLs of `--take-over-client-urls` once the migration from etcd calls for it.
  void takeOver(TakeoverService service) {
    takeovers.start(service, loop::submit);
  }

  /// The gRPC ports that are open.
  private List<ClientPort> grpcPorts() {
    return Stream.concat(Stream.ofNullable(grpc), takeovers.ports().stream()).toList();
  }

  private void openPages(String listener, String flag, List<Endpoint> at, HttpPages shown)
      throws IOException {
    var port = new HttpPort(loops.group(), listenersAt(at), shown, this::onNode, http1);
    pages.add(port);
    try {
      port.listen(Addresses.toBind(at));
    } catch (IOException e) {
      throw Addresses.cannotBind(listener, at, e);
    }
    Addresses.chosenPorts(flag, at, port.addresses()).ifPresent(LOG::info);
  }

  private void onNode(Runnable page) {
    loops.onNode(() -> loop.take(page));
  }

  /// Makes one listener for each address, in the order in which they are bound. Netty does not tell
  /// its factory the address, but Unix sockets need another kind of listener.
  private ChannelFactory<ServerChannel> listenersAt(List<Endpoint> urls) {
    var addresses = Addresses.toBind(urls).iterator();
    return () -> {
      var address = addresses.next();
      var listener = listeners.add(Sockets.ofThisMachine().newListener(address));
      urls.stream()
          .filter(url -> url.bindAddress().equals(address))
          .flatMap(url -> url.group().stream())
          .forEach(group -> UrlGroup.set(listener, group));
      return tls.guard(listener, urls);
    };
  }

  Optional<DirectPort> direct() {
    return Optional.ofNullable(direct);
  }

  RpcCounters calls() {
    return calls;
  }

  HealthCounts probes() {
    return probes;
  }

  /// The ports of the gRPC listeners.
  List<Integer> ports() {
    return grpc == null
        ? List.of()
        : grpc.addresses().stream()
            .filter(InetSocketAddress.class::isInstance)
            .map(address -> ((InetSocketAddress) address).getPort())
            .toList();
  }

  /// The number of gRPC connections.
  int clients() {
    return grpcPorts().stream().mapToInt(ClientPort::clients).sum();
  }

  /// Sets gRPC's health service to SERVING.
  void serving() {
    if (grpc != null) {
      grpc.serving();
    }
  }

  /// Calls [ClientPort#dismissClients] on each open gRPC port.
  void dismissClients() {
    grpcPorts().forEach(ClientPort::dismissClients);
  }

  /// Begins the shutdown of the HTTP/1 connections and of all client ports. See
  /// [ClientPort#shutDown].
  void shutDown() {
    HttpHandler.stopAll(http1);
    direct().ifPresent(DirectPort::shutDown);
    if (zooKeeper != null) {
      zooKeeper.shutDown();
    }
    takeovers.stop();
    grpcPorts().forEach(ClientPort::shutDown);
  }

  /// Calls [ClientPort#cancelWaiting] on the main gRPC port, if it is open.
  void cancelWaiting() {
    if (grpc != null) {
      grpc.cancelWaiting();
    }
  }

  /// Calls [ClientPort#endCalls] on the main gRPC port, if it is open.
  void endCalls() {
    if (grpc != null) {
      grpc.endCalls();
    }
  }

  /// Waits briefly for the last responses and closes all listeners. Called outside the loop.
  void close() throws InterruptedException {
    direct().ifPresent(DirectPort::close);
    pages.forEach(HttpPort::close);
    if (zooKeeper != null) {
      zooKeeper.close();
    }
    HttpHandler.closeAll(http1, CLOSE_MILLIS);
    takeovers.stop();
    for (var port : grpcPorts()) {
      port.stop();
    }
    if (gateway != null) {
      gateway.close();
    }
  }
}
