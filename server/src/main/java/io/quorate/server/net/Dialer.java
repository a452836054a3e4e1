package io.quorate.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.FutureListener;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.base.Bytes;
import io.quorate.node.distance.LinkLag;
import io.quorate.node.peers.Network;
import io.quorate.replica.ports.Setbacks;
import io.quorate.server.config.Endpoint;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains the link to another node: connects, sends the hello, and reconnects with increasing
/// delay when the link breaks. Tries the node's URLs in turn, and all addresses of each.
///
/// DNS may answer with a node's former address for some time after the node has moved. So if the
/// other node has opened a link to this node, the source of that link counts as one more address of
/// its host name. TLS and the hello verify the node at that address as at any other.
final class Dialer {
  private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);
  private static final long FIRST_DELAY_MILLIS = 5;

  /// The longest delay between attempts to connect; the actual wait takes up to twice as long. It
  /// is short, because a node without data listens only for a limited time for signs of a running
  /// cluster before it founds a new one, and this node's hello must reach it in that time.
  private static final long LAST_DELAY_MILLIS = 500;

  /// The first interval between the pings of a new link. It is shorter than the regular interval,
  /// because the first answers of a new process are slow.
  private static final long FIRST_PING_NANOS = 16_000_000;

  private final long node;
  private List<Endpoint> addresses;
  private final NettyNetwork network;
  private final LinkCounts counts;

  /// Addresses whose host names could not be resolved the last time.
  private final Set<Endpoint> unknown = new HashSet<>();

  private @Nullable Channel ready;
  private @Nullable Channel current;
  private long delay = FIRST_DELAY_MILLIS;
  private int at;
  private int refusals;

  /// The number of consecutive failed attempts to connect, and why the last one failed.
  private int failures;

  private String lastFailure = "";

  /// The index of the address being tried among those of the current URL, and how many addresses
  /// that URL has.
  private int addressAt;

  private int addressCount = 1;

  /// Whether the address being tried is the source of an incoming link, and not from DNS. It may be
  /// a proxy's, so a failure there says nothing about the node.
  private boolean isGuess;

  /// Whether one of the IP addresses of the URL being tried has refused the connection. The refusal
  /// is remembered because the URL's other addresses may be unreachable, which says nothing about
  /// the node.
  private boolean isRefused;

  /// The addresses at which the last connection has timed out.
  private final Set<String> silent = new TreeSet<>();

  private final RoundTrip roundTrip = new RoundTrip();
  private final LinkLag lag = new LinkLag();

  private @Nullable ScheduledFuture<?> next;
  private boolean stopped;

  Dialer(long node, List<Endpoint> addresses, NettyNetwork network, LinkCounts counts) {
    this.node = node;
    this.addresses = addresses;
    this.network = network;
    this.counts = counts;
  }

  void dial() {
    if (stopped) {
      return;
    }
    var address = addresses.get(at);
    network
        .lookUp(address)
        .addListener(
            (FutureListener<List<InetSocketAddress>>)
                found -> {
                  if (found.isSuccess()) {
                    unknown.remove(address);
                    dialOneOf(address, found.getNow());
                  } else if (sourceAt(address).isPresent()) {
                    dialOneOf(address, List.of());
                  } else {
                    unknown(address, found.cause());
                  }
                });
  }

  private void dialOneOf(Endpoint url, List<InetSocketAddress> resolved) {
    var all = new ArrayList<>(resolved);
    sourceAt(url).filter(source -> !resolved.contains(source)).ifPresent(all::add);
    addressCount = all.size();
    addressAt %= addressCount;
    isGuess = addressAt >= resolved.size();
    connect(url, all.get(addressAt));
  }

  /// Returns the IP address from which the other node has opened its link to this node, combined
  /// with the port of the given URL. The result is empty if the URL has an IP address, which unlike
  /// a DNS answer cannot be outdated.
  private Optional<InetSocketAddress> sourceAt(Endpoint url) {
    return network
        .sourceOf(node)
        .filter(_ -> url.dialAddress().isUnresolved())
        .map(source -> new InetSocketAddress(source, url.port()));
  }

  private void unknown(Endpoint address, Throwable why) {
    if (unknown.add(address)) {
      LOG.warn(
          "cannot resolve a host name of node {}; retrying: {}",
          network.nameOf(node),
          why.getMessage());
    }
    onFailure("its host name %s is unknown".formatted(address.host()));
    refusals = 0;
    isRefused = false;
    addressCount = 1;
    dialNext();
  }

  private void connect(Endpoint url, InetSocketAddress address) {
    if (stopped) {
      return;
    }
    network
        .bootstrap()
        .handler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                network.prepare(channel);
                network.guard().onDial(channel, url);
                channel.pipeline().addLast(new FrameDecoder(), new Handler());
              }
            })
        .connect(address)
        .addListener((ChannelFutureListener) dialing -> onDialed(dialing, address));
  }

  private void onDialed(ChannelFuture dialing, InetSocketAddress address) {
    noteTimeout(address, !isGuess && dialing.cause() instanceof ConnectTimeoutException);
    if (dialing.isSuccess()) {
      refusals = 0;
      current = dialing.channel();
      if (stopped) {
        current.close();
      }
      return;
    }
    if (!isGuess && !(dialing.cause() instanceof ConnectTimeoutException)) {
      // The address is cut from the message of the cause, because the text that is reported below
      // already names it.
      var why =
          String.valueOf(dialing.cause().getMessage())
              .replaceFirst(".*failed[^:]*: ", "")
              .replaceFirst(": \\S+$", "");
      onFailure("%s at %s".formatted(why, addresses.get(at)));
    }
    isRefused |= !isGuess && dialing.cause() instanceof ConnectException;
    if (addressAt + 1 >= addressCount) {
      refusals = isRefused ? refusals + 1 : 0;
    }
    if (refusals >= addresses.size()) {
      refusals = 0;
      network.owner().onLinkRefused(node);
    }
    dialNext();
  }

  /// Counts a failed attempt to connect, and logs repeated failures. They are not logged as a
  /// warning, because each restart of the other node causes them.
  private void onFailure(String why) {
    lastFailure = why;
    if (++failures == Setbacks.NOTABLE_FAILURES) {
      LOG.info(describeFailures());
    }
  }

  private String describeFailures() {
    return "connections to node %s keep failing: %s".formatted(network.nameOf(node), lastFailure);
  }

  private void noteTimeout(InetSocketAddress address, boolean hasTimedOut) {
    var text =
        NetUtil.toSocketAddressString(address.getAddress().getHostAddress(), address.getPort());
    if (!hasTimedOut) {
      silent.remove(text);
    } else if (silent.add(text)) {
      LOG.warn(describeTimeouts(text));
    }
  }

  private String describeTimeouts(String where) {
    return "connections to node %s at %s time out: check that its host is up, and that no firewall drops them"
        .formatted(network.nameOf(node), where);
  }

  /// Returns why there is no link to the node. The result is empty if there is a link, or if only a
  /// few attempts have failed.
  Optional<String> trouble() {
    if (ready != null || (silent.isEmpty() && failures < Setbacks.NOTABLE_FAILURES)) {
      return Optional.empty();
    }
    return Optional.of(
        silent.isEmpty() ? describeFailures() : describeTimeouts(String.join(" and ", silent)));
  }

  private void dialNext() {
    addressAt++;
    if (addressAt < addressCount) {
      dial();
      return;
    }
    addressAt = 0;
    isRefused = false;
    at = (at + 1) % addresses.size();
    dialAgain();
  }

  private void dialAgain() {
    if (stopped) {
      return;
    }
    long wait = delay + ThreadLocalRandom.current().nextLong(delay);
    delay = Math.min(delay * 2, LAST_DELAY_MILLIS);
    next = network.loop().schedule(this::dial, wait, TimeUnit.MILLISECONDS);
  }

  /// Starts the pending attempt at once. Called when the other node is known to be alive.
  void dialNow() {
    if (next != null && next.cancel(false)) {
      delay = FIRST_DELAY_MILLIS;
      dial();
    }
  }

  /// Sets the node's addresses, which are tried from the next connection attempt on. An open link
  /// stays.
  void moveTo(List<Endpoint> now) {
    if (!now.equals(addresses)) {
      addresses = now;
      at = 0;
      addressAt = 0;
      refusals = 0;
      silent.clear();
      dialNow();
    }
  }

  private final class Handler extends ChannelInboundHandlerAdapter {
    private boolean answered;

    /// The time of the last unanswered ping.
    private OptionalLong pinged = OptionalLong.empty();

    private long pingNanos = FIRST_PING_NANOS;

    /// Whether the unanswered ping is a regular one, whose answer adds a sample to the estimate of
    /// the round-trip time. The additional pings on a lagging link add no samples of their own,
    /// because the lag would then soon be mistaken for distance.
    private boolean isRegular;

    /// The shortest round-trip time of any ping since the last regularly scheduled ping was
    /// answered.
    private long shortest = Long.MAX_VALUE;

    private boolean isFastPingPlanned;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      context
          .executor()
          .schedule(() -> giveUp(context), network.helloMillis(), TimeUnit.MILLISECONDS);
      context.writeAndFlush(FrameDecoder.encode(context.alloc(), network.owner().hello(node)));
    }

    private void giveUp(ChannelHandlerContext context) {
      if (!answered && context.channel().isActive()) {
        LOG.info(
            "{}, the address of node {}, accepts connections but does not answer",
            context.channel().remoteAddress(),
            network.nameOf(node));
        context.close();
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (answered) {
        pong(context, (Bytes) message);
        return;
      }
      answered = true;
      if (network.owner().onAnswer(node, (Bytes) message)) {
        ready = context.channel();
        if (failures >= Setbacks.NOTABLE_FAILURES || !silent.isEmpty()) {
          LOG.info("the link to node {} is open", network.nameOf(node));
        }
        failures = 0;
        silent.clear();
        delay = FIRST_DELAY_MILLIS;
        ping(context);
      } else {
        // The answer to the hello is a refusal, or this node has rejected it. That does not count
        // as a failed attempt, because this node reports the refusal separately.
        failures = 0;
        delay = LAST_DELAY_MILLIS;
        context.close();
      }
    }

    private void ping(ChannelHandlerContext context) {
      if (!context.channel().isActive()) {
        return;
      }
      sendPing(context);
      isRegular = true;
      context.executor().schedule(() -> ping(context), lag.vary(pingNanos), TimeUnit.NANOSECONDS);
      pingNanos = Math.min(2 * pingNanos, LinkLag.PING_NANOS);
    }

    private void sendPing(ChannelHandlerContext context) {
      if (pinged.isEmpty() && context.channel().isWritable()) {
        pinged = OptionalLong.of(System.nanoTime());
        lag.await(pinged.getAsLong());
        context.writeAndFlush(
            FrameDecoder.encode(context.alloc(), Bytes.EMPTY), context.voidPromise());
      }
    }

    private void planFastPing(ChannelHandlerContext context) {
      isFastPingPlanned = true;
      Runnable fastPing =
          () -> {
            isFastPingPlanned = false;
            sendPing(context);
          };
      context
          .executor()
          .schedule(fastPing, lag.vary(LinkLag.FAST_PING_NANOS), TimeUnit.NANOSECONDS);
    }

    private void pong(ChannelHandlerContext context, Bytes frame) {
      if (pinged.isEmpty() || frame.length() > 0) {
        // After the hello, only the connecting side sends, so any frame other than the answer to a
        // ping closes the link.
        context.close();
        return;
      }
      long now = System.nanoTime();
      long took = now - pinged.getAsLong();
      shortest = Math.min(shortest, took);
      if (isRegular) {
        counts.recordRoundTrip(took);
        roundTrip.onPing(shortest, counts.sentBytes() + counts.receivedBytes());
        shortest = Long.MAX_VALUE;
      }
      isRegular = false;
      pinged = OptionalLong.empty();
      lag.onAnswer(now, roundTrip.nanos());
      if (lag.wantsFastPings(now) && !isFastPingPlanned) {
        planFastPing(context);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (context.channel().equals(ready)) {
        ready = null;
        counts.countBroken();
        LOG.info("the link to node {} broke", network.nameOf(node));
        network.owner().onLinkBroken(node);
        dialAgain();
      } else {
        if (!answered) {
          onFailure(
              "%s accepts them, but they end without an answer: see the logs of both nodes"
                  .formatted(addresses.get(at)));
        }
        dialNext();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("the link to node {} failed", network.nameOf(node), cause);
      context.close();
    }
  }

  void send(Bytes frame) {
    var channel = ready;
    if (channel != null && channel.isWritable()) {
      channel.writeAndFlush(FrameDecoder.encode(channel.alloc(), frame), channel.voidPromise());
      counts.countSent(frame.length());
    } else {
      counts.countDropped();
    }
  }

  long roundTrip() {
    return isReady() ? roundTrip.nanos() : 0;
  }

  long lagNanos() {
    long now = System.nanoTime();
    if (!isReady()) {
      lag.await(now);
    }
    return lag.nanos(now);
  }

  /// Returns for how long the other host has acknowledged none of the TCP data that were sent to
  /// it; see [Network#unacknowledgedNanos]. Only epoll can tell, so the result is 0 without it.
  long unacknowledgedNanos() {
    if (!(ready instanceof EpollSocketChannel channel) || !channel.isActive()) {
      return 0;
    }
    var info = channel.tcpInfo();
    return info.unacked() == 0 ? 0 : TimeUnit.MILLISECONDS.toNanos(info.lastAckRecv());
  }

  boolean isReady() {
    return ready != null;
  }

  void stop() {
    stopped = true;
    ready = null;
    if (current != null) {
      current.close();
    }
  }
}
