package io.quorate.server.net;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.quorate.base.Bytes;
import io.quorate.node.peers.Network;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NettyNetworkTest {
  private static final long OTHER = 7;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private final EventLoop loop = loops.next();
  private final BlockingQueue<Channel> links = new LinkedBlockingQueue<>();
  private final RecordingListener owner = new RecordingListener();

  @BeforeEach
  void hasEpoll() {
    assumeThat(Epoll.isAvailable()).isTrue();
  }

  @AfterEach
  void stop() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  /// The recorded events of the network.
  private static final class RecordingListener implements Network.Listener {
    final BlockingQueue<Network.Greeting> greetings = new LinkedBlockingQueue<>();
    final BlockingQueue<String> log = new LinkedBlockingQueue<>();

    @Override
    public Bytes hello(long to) {
      return Bytes.of(new byte[] {'h', 'i'});
    }

    @Override
    public void onHello(Bytes hello, Network.Greeting greeting) {
      greetings.add(greeting);
    }

    @Override
    public boolean onAnswer(long from, Bytes answer) {
      log.add("answered");
      return true;
    }

    @Override
    public void onFrame(long from, Bytes frame) {
      log.add("received");
    }

    @Override
    public void onLinkBroken(long node) {
      log.add("broken");
    }

    @Override
    public void onLinkRefused(long node) {
      log.add("refused");
    }
  }

  private NettyNetwork network(int helloMillis) {
    return new NettyNetwork(
        new NettyNetwork.Sockets(
            loop,
            EpollSocketChannel.class,
            EpollServerSocketChannel.class,
            new PlainLinks(links::add)),
        new NettyNetwork.Patience(helloMillis, 2_000));
  }

  private static ServerSocket listening() throws Exception {
    return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  }

  private static SocketAddress refusing() throws Exception {
    try (var socket = listening()) {
      return socket.getLocalSocketAddress();
    }
  }

  /// @return the listening address
  private InetSocketAddress start(NettyNetwork network, List<SocketAddress> others)
      throws Exception {
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    network.connect(OTHER, others.stream().map(NettyNetworkTest::url).toList());
    var at = network.start(owner, List.of(any));
    return (InetSocketAddress) at.getFirst();
  }

  private static String url(SocketAddress address) {
    var at = (InetSocketAddress) address;
    return "http://%s:%s".formatted(at.getHostString(), at.getPort());
  }

  private Channel link() throws InterruptedException {
    return requireNonNull(links.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
  }

  private static void expectClosed(Socket socket) throws Exception {
    socket.setSoTimeout(PATIENCE_MILLIS);
    assertThat(socket.getInputStream().readAllBytes().length).isLessThan(10);
  }

  private static Socket connect(InetSocketAddress to) throws Exception {
    return new Socket(to.getAddress(), to.getPort());
  }

  /// After a link without an answer is closed, its address is dialed again, because a program other
  /// than the peer may have been listening there.
  @Test
  void dialedLinkWithoutAnAnswerIsClosed() throws Exception {
    try (var silent = listening()) {
      start(network(100), List.of(silent.getLocalSocketAddress()));
      try (var first = silent.accept()) {
        expectClosed(first);
      }
      silent.setSoTimeout(PATIENCE_MILLIS);
      silent.accept().close();
    }
  }

  @Test
  void nextAddressIsDialedAfterARefusalOrTimeout() throws Exception {
    try (var silent = listening();
        var other = listening()) {
      var network = network(100);
      start(
          network,
          List.of(refusing(), silent.getLocalSocketAddress(), other.getLocalSocketAddress()));
      other.setSoTimeout(PATIENCE_MILLIS);
      try (var link = other.accept()) {
        link.getOutputStream().write(new byte[] {0, 0, 0, 0});
        assertThat(owner.log.poll(PATIENCE_SECONDS, TimeUnit.SECONDS))
            .as("no refusal, because the node exists")
            .isEqualTo("answered");
        loop.submit(network::close).get();
      }
    }
  }

  @Test
  void nodeIsUnreachableWhenAllItsAddressesRefuse() throws Exception {
    var network = network(100);
    start(network, List.of(refusing(), refusing()));
    assertThat(owner.log.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("refused");
    loop.submit(network::close).get();
  }

  /// A silent DNS server must not delay heartbeats.
  @Test
  void nameLookupDoesNotBlockTheLoop() throws Exception {
    var silent = NamesToTest.Name.of("silent.test");
    try (var other = listening()) {
      var network = network(100);
      var named = InetSocketAddress.createUnresolved(silent.text(), other.getLocalPort());
      start(network, List.of(named, other.getLocalSocketAddress()));
      other.setSoTimeout(PATIENCE_MILLIS);
      // The loop does not wait for the lookup, and does not repeat it while it is running.
      other.accept().close();
      other.accept().close();
      assertThat(silent.questions()).hasSize(1);
      loop.submit(network::close).get();
    }
  }

  /// A peer's host name may not exist in DNS before that peer starts.
  @Test
  void nameIsLookedUpForEachLink() throws Exception {
    var late = NamesToTest.Name.of("late.test");
    late.answers().addAll(List.of("none", "127.0.0.1", "127.0.0.1"));
    try (var other = listening()) {
      var network = network(10_000);
      start(
          network, List.of(InetSocketAddress.createUnresolved(late.text(), other.getLocalPort())));
      other.setSoTimeout(PATIENCE_MILLIS);
      other.accept().close();
      other.accept().close();
      assertThat(late.answers()).isEmpty();
      loop.submit(network::close).get();
    }
  }

  /// DNS still has the node's former address, or has cached that the name was missing.
  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.2", "none"})
  void movedNodeIsFoundAtTheSourceOfItsLink(String outdated) throws Exception {
    var name = NamesToTest.Name.of("moved-from-%s.test".formatted(outdated));
    name.answers().addAll(Collections.nCopies(1_000, outdated));
    var moved = InetAddress.ofLiteral("127.0.0.7");
    try (var other = new ServerSocket(0, 10, moved)) {
      var network = network(PATIENCE_MILLIS);
      var own =
          start(
              network,
              List.of(InetSocketAddress.createUnresolved(name.text(), other.getLocalPort())));
      try (var link = new Socket(own.getAddress(), own.getPort(), moved, 0)) {
        link.getOutputStream().write(new byte[] {0, 0, 0, 1, 'h'});
        var greeting = requireNonNull(owner.greetings.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
        loop.submit(() -> greeting.accept(OTHER, Bytes.utf8("welcome"))).get();
        other.setSoTimeout(PATIENCE_MILLIS);
        try (var back = other.accept()) {
          assertThat(back.getInputStream().readNBytes(6)).endsWith('h', 'i');
        }
      }
      loop.submit(network::close).get();
    }
  }

  @Test
  void allAddressesOfANameAreTried() throws Exception {
    var name = NamesToTest.Name.of("several.test");
    name.answers().addAll(Collections.nCopies(20, "127.0.0.2 127.0.0.3 127.0.0.1"));
    try (var other = listening()) {
      var network = network(10_000);
      start(
          network, List.of(InetSocketAddress.createUnresolved(name.text(), other.getLocalPort())));
      other.setSoTimeout(PATIENCE_MILLIS);
      try (var link = other.accept()) {
        assertThat(link.getLocalAddress().getHostAddress()).isEqualTo("127.0.0.1");
      }
      loop.submit(network::close).get();
    }
  }

  @Test
  void acceptedLinkWithoutAHelloIsClosed() throws Exception {
    try (var silent = connect(start(network(100), List.of()))) {
      expectClosed(silent);
    }
  }

  @Test
  void deadPeerIsDetectedInBothDirections() throws Exception {
    try (var other = listening()) {
      var at = start(network(5_000), List.of(other.getLocalSocketAddress()));
      requireDeadIsNoticed(link());
      try (var caller = connect(at)) {
        assertThat(caller.isConnected()).isTrue();
        requireDeadIsNoticed(link());
      }
    }
  }

  private static void requireDeadIsNoticed(Channel link) {
    assertThat(link.config().getOption(EpollChannelOption.TCP_USER_TIMEOUT)).isEqualTo(2_000);
    assertThat(link.config().getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
    assertThat(link.config().getOption(EpollChannelOption.TCP_KEEPIDLE)).isOne();
    assertThat(link.config().getOption(EpollChannelOption.TCP_KEEPINTVL)).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void invalidFrameCountsAsRejectedButAResetDoesNot(boolean isInvalid) throws Exception {
    var network = network(5_000);
    try (var caller = connect(start(network, List.of()))) {
      var out = new DataOutputStream(caller.getOutputStream());
      out.write(new byte[] {0, 0, 0, 1, 'h'});
      var greeting = requireNonNull(owner.greetings.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
      loop.submit(() -> greeting.accept(OTHER, Bytes.EMPTY)).get();
      if (isInvalid) {
        out.writeInt(Integer.MAX_VALUE);
        expectClosed(caller);
      }
      caller.setSoLinger(true, 0);
    }

    assertThat(owner.log.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("broken");
    long rejected = loop.submit(() -> network.counts(OTHER).rejectedCount()).get();
    assertThat(rejected).isEqualTo(isInvalid ? 1 : 0);
  }

  /// A node answers a hello only when the sender's disk id is durable. The sender may have closed
  /// the link by then.
  @Test
  void linkClosedBeforeItsAnswerIsIgnored() throws Exception {
    var network = network(5_000);
    var at = start(network, List.of());
    try (var caller = connect(at)) {
      new DataOutputStream(caller.getOutputStream()).write(new byte[] {0, 0, 0, 1, 'h'});
    }
    var greeting = requireNonNull(owner.greetings.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
    link().closeFuture().sync();
    loop.submit(() -> greeting.accept(OTHER, Bytes.EMPTY)).get();
    loop.submit(network::close).get();
    assertThat(owner.log).isEmpty();
  }
}
