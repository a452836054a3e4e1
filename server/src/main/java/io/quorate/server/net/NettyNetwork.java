package io.quorate.server.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.resolver.AddressResolver;
import io.netty.util.concurrent.Future;
import io.quorate.base.Bytes;
import io.quorate.node.peers.Network;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.UsageException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Links between nodes over TCP. Each node connects to every other one and sends on that
/// connection.
///
/// A frame consists of four bytes of length and the content. The first frame is the hello, and the
/// first frame back is its answer. After that only the connecting side sends. An empty frame is a
/// ping, which the other side returns to measure the round trip. Everything runs on the node's
/// loop.
public final class NettyNetwork implements Network {
  private static final Logger LOG = LoggerFactory.getLogger(NettyNetwork.class);

  /// Maximum number of bytes queued for one node. Further frames are dropped, as on a broken link.
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(16 << 20, 32 << 20);

  /// What the network needs to open sockets: the event loop, Netty's channel classes for this
  /// machine, and the [LinkGuard] that secures the links.
  public record Sockets(
      EventLoop loop,
      Class<? extends Channel> clientType,
      Class<? extends ServerChannel> serverType,
      LinkGuard guard) {}

  /// How long a link may be silent, in milliseconds.
  ///
  /// @param hello timeout of the hello and of name lookups
  /// @param silence timeout for TCP acknowledgements, after which the link counts as dead; only
  ///   with epoll
  public record Patience(int hello, int silence) {}

  private final Sockets sockets;
  private final Patience patience;
  private final AddressResolver<InetSocketAddress> lookups;
  private final Map<Long, Dialer> dialers = new HashMap<>();
  private final Map<Long, Accepted> accepted = new HashMap<>();
  private final Map<Long, LinkCounts> counts = new TreeMap<>();
  private final List<Channel> listening = new ArrayList<>();

  private Listener owner = IgnoredEvents.LISTENER;
  private LongFunction<String> names = Long::toHexString;
  private boolean isOpen;

  public NettyNetwork(Sockets sockets, Patience patience) {
    this.sockets = sockets;
    this.patience = patience;
    this.lookups = new Lookups(sockets.loop(), patience.hello).asAddressResolver();
  }

  /// Accepts links, and opens those that the node has asked for so far.
  ///
  /// @return the bound addresses, in the order of `listen`
  public List<SocketAddress> start(Listener listener, List<? extends SocketAddress> listen)
      throws InterruptedException {
    owner = listener;
    for (var address : listen) {
      listening.add(listen(address));
    }
    sockets
        .loop()
        .execute(() -> {
          isOpen = true;
          dialers.values().forEach(Dialer::dial);
        });
    return listening.stream().map(Channel::localAddress).toList();
  }

  /// Sets the URLs of the link to a node. If the node has an https URL, its http URLs are not
  /// tried. Otherwise, blocking the handshake would be enough to get a link in plaintext.
  ///
  /// If all nodes were restarted with TLS at once, the directory still has their http URLs. So a
  /// node that accepts only TLS first tries such a URL with https.
  @Override
  public void connect(long node, List<String> urls) {
    var all = urls.stream().flatMap(url -> addressOf(url).stream()).toList();
    boolean hasTls = all.stream().anyMatch(Endpoint::isTls);
    var addresses = all.stream().filter(url -> url.isTls() == hasTls).toList();
    if (!hasTls && guard().acceptsOnlyTls()) {
      addresses = Stream.concat(all.stream().map(NettyNetwork::withTls), all.stream()).toList();
    }
    var known = dialers.get(node);
    if (addresses.isEmpty()) {
      disconnect(node);
    } else if (known != null) {
      known.moveTo(addresses);
    } else {
      var dialer = new Dialer(node, addresses, this, counts(node));
      dialers.put(node, dialer);
      if (isOpen) {
        sockets.loop().execute(dialer::dial);
      }
    }
  }

  private static Endpoint withTls(Endpoint plain) {
    return new Endpoint(plain.url().replaceFirst("^http:", "https:"), plain.host(), plain.port());
  }

  private static Optional<Endpoint> addressOf(String url) {
    try {
      return Optional.of(Endpoint.parse("initial-advertise-peer-urls", url));
    } catch (UsageException e) {
      LOG.warn("cannot use the peer URL of another node: {}", e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public void disconnect(long node) {
    var dialer = dialers.remove(node);
    if (dialer != null) {
      dialer.stop();
    }
    var link = accepted.remove(node);
    if (link != null) {
      link.close();
    }
    counts.remove(node);
  }

  @Override
  public void ask(String url, Bytes request, Consumer<Bytes> then) {
    addressOf(url).ifPresent(address -> new Question(this, request, then).send(address));
  }

  private Channel listen(SocketAddress address) throws InterruptedException {
    return new ServerBootstrap()
        .group(sockets.loop())
        .channel(sockets.serverType())
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel listener) {
                sockets.guard().onListen(listener);
              }
            })
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                prepare(channel);
                var frames = new FrameDecoder();
                channel.pipeline().addLast(frames, new Accepted(NettyNetwork.this, frames));
              }
            })
        .bind(address)
        .sync()
        .channel();
  }

  LinkCounts counts(long node) {
    return counts.computeIfAbsent(node, first -> new LinkCounts());
  }

  /// The traffic counters by node.
  public Map<Long, LinkCounts> counts() {
    return Collections.unmodifiableMap(counts);
  }

  /// Finds all addresses of a URL, and reports them on the loop.
  Future<List<InetSocketAddress>> lookUp(Endpoint url) {
    return lookups.resolveAll(url.dialAddress());
  }

  /// The address from which a node has opened its present link to this node.
  Optional<InetAddress> sourceOf(long node) {
    return Optional.ofNullable(accepted.get(node)).flatMap(Accepted::source);
  }

  Bootstrap bootstrap() {
    return new Bootstrap()
        .group(sockets.loop())
        .channel(sockets.clientType())
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 2_000)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
  }

  /// Configures a new link, incoming or outgoing.
  void prepare(Channel channel) {
    if (channel.config() instanceof EpollSocketChannelConfig config) {
      // Without these timeouts, the kernel retransmits to a dead machine for 15 minutes, and the
      // receiving side never notices.
      int probe = Math.max(1, patience.silence / 2_000);
      config
          .setTcpUserTimeout(patience.silence)
          .setKeepAlive(true)
          .setTcpKeepIdle(probe)
          .setTcpKeepIntvl(probe);
    }
  }

  /// Sets the function that gives other nodes their names in the log and the status. The function
  /// is called on the loop.
  public void nameBy(LongFunction<String> labels) {
    names = labels;
  }

  String nameOf(long node) {
    return names.apply(node);
  }

  LinkGuard guard() {
    return sockets.guard();
  }

  int helloMillis() {
    return patience.hello;
  }

  EventLoop loop() {
    return sockets.loop();
  }

  Listener owner() {
    return owner;
  }

  /// Registers an accepted link and closes an older one from the same node.
  void onAccepted(long from, Accepted link) {
    var before = accepted.put(from, link);
    if (before != null && before != link) {
      before.close();
    }
    var dialer = dialers.get(from);
    if (dialer != null) {
      dialer.dialNow();
    }
  }

  void onClosed(long from, Accepted link, boolean wasUsed) {
    if (accepted.remove(from, link)) {
      if (wasUsed) {
        LOG.info("the link from node {} broke", nameOf(from));
      }
      owner.onLinkBroken(from);
    }
  }

  @Override
  public void send(long node, Bytes frame) {
    var dialer = dialers.get(node);
    if (dialer != null) {
      dialer.send(frame);
    }
  }

  @Override
  public long roundTripNanos(long node) {
    var dialer = dialers.get(node);
    return dialer == null ? 0 : dialer.roundTrip();
  }

  @Override
  public long lagNanos(long node) {
    var dialer = dialers.get(node);
    return dialer == null ? 0 : dialer.lagNanos();
  }

  @Override
  public boolean seesAcknowledgements() {
    return sockets.clientType() == EpollSocketChannel.class;
  }

  @Override
  public long unacknowledgedNanos(long node) {
    var dialer = dialers.get(node);
    return dialer == null ? 0 : dialer.unacknowledgedNanos();
  }

  @Override
  public boolean isReceivingFrom(long node) {
    var link = accepted.get(node);
    return link != null && link.isReceiving();
  }

  @Override
  public void drop(long node) {
    var link = accepted.remove(node);
    if (link != null) {
      counts(node).countRejected();
      link.close();
    }
  }

  /// Whether the link to a node is established.
  public boolean isConnected(long node) {
    var dialer = dialers.get(node);
    return dialer != null && dialer.isReady();
  }

  /// For each node to which all connections fail, a sentence with the cause.
  public List<String> troubles() {
    return new TreeMap<>(dialers)
        .values().stream().flatMap(dialer -> dialer.trouble().stream()).toList();
  }

  /// Closes all links and listeners. Called on the loop.
  public void close() {
    owner = IgnoredEvents.LISTENER;
    isOpen = false;
    listening.forEach(Channel::close);
    dialers.values().forEach(Dialer::stop);
    Map.copyOf(accepted).values().forEach(Accepted::close);
    accepted.clear();
  }
}
