package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.group.DefaultChannelGroup;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.base.InvariantException;
import io.quorate.base.accounts.AccountTree;
import io.quorate.node.peers.Network;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.http.Health;
import io.quorate.server.http.HealthCounts;
import io.quorate.server.http.HttpHandler;
import io.quorate.server.http.HttpPages;
import io.quorate.server.net.FreePorts;
import io.quorate.server.net.NettyNetwork;
import io.quorate.server.net.PlainLinks;
import io.quorate.server.rpc.ClientLoops;
import io.quorate.server.rpc.ClientPort;
import io.quorate.server.rpc.RpcCounters;
import io.quorate.server.rpc.RpcServices;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An internal error stops the node, whether it occurs in a call from a client or from another
/// node. An error in an HTTP page is harmless, because pages only read.
class FaultsTest {
  private final EventLoopGroup loops = Sockets.ofThisMachine().newLoop("faults");
  private final SingleThreadEventLoop loop = (SingleThreadEventLoop) loops.next();
  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final NodeLoop nodeLoop =
      new NodeLoop(
          loop,
          new NodeLoop.Turns() {
            @Override
            public boolean turn() {
              return false;
            }

            @Override
            public long nextDeadline() {
              return Long.MAX_VALUE;
            }
          },
          failures::add);

  @AfterEach
  void stop() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private static InetSocketAddress freeAddress() throws Exception {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
  }

  private static InvariantException fault() {
    return new InvariantException("two votes in one term");
  }

  private void theNodeEnds() throws InterruptedException {
    assertThat(failures.poll(PATIENCE_SECONDS, TimeUnit.SECONDS))
        .isInstanceOf(InvariantException.class);
  }

  // Other nodes

  private static final class Faulty implements Network.Listener {
    @Override
    public Bytes hello(long to) {
      return Bytes.EMPTY;
    }

    @Override
    public void onHello(Bytes hello, Network.Greeting greeting) {
      greeting.accept(7, Bytes.EMPTY);
    }

    @Override
    public boolean onAnswer(long from, Bytes answer) {
      return true;
    }

    @Override
    public void onFrame(long from, Bytes frame) {
      throw fault();
    }

    @Override
    public void onLinkBroken(long node) {}

    @Override
    public void onLinkRefused(long node) {}
  }

  @Test
  void failureInAPeerFrameStopsTheNode() throws Exception {
    var sockets = Sockets.ofThisMachine();
    var network =
        new NettyNetwork(
            new NettyNetwork.Sockets(
                loop, sockets.clientType(), sockets.serverType(), new PlainLinks(_ -> {})),
            new NettyNetwork.Patience(5_000, 2_000));
    var at = freeAddress();
    network.start(new LoopListener(nodeLoop, new Faulty()), List.of(at));
    try (var socket = new Socket(at.getAddress(), at.getPort())) {
      var out = new DataOutputStream(socket.getOutputStream());
      out.write(new byte[] {0, 0, 0, 1, 'h'});
      assertThat(socket.getInputStream().readNBytes(4)).containsExactly(0, 0, 0, 0);
      out.write(new byte[] {0, 0, 0, 1, 'f'});
      out.flush();
      theNodeEnds();
    }
  }

  // Clients

  private ClientPort clientPort(InetSocketAddress at) throws Exception {
    Rpc faulty =
        (metadata, request, reply) -> {
          throw fault();
        };
    var health =
        new Health() {
          @Override
          public boolean hasLeader() {
            throw fault();
          }

          @Override
          public boolean hasBegun() {
            throw fault();
          }

          @Override
          public boolean lacksVotes() {
            return false;
          }

          @Override
          public boolean isLearner() {
            throw fault();
          }

          @Override
          public List<String> alarms() {
            throw fault();
          }

          @Override
          public @Nullable String outOfService() {
            return null;
          }

          @Override
          public void checkRollout(Result result) {
            result.onResult(null);
          }

          @Override
          public void checkSize(int nodes, Result result) {
            result.onResult(null);
          }

          @Override
          public void read(boolean linearizable, Result result) {
            nodeLoop.take(() -> result.onResult(null)); // as in a turn
          }
        };
    var pages = HttpPages.toWatch(health, new HealthCounts(), () -> "", Runnable::run);
    var open = new DefaultChannelGroup(loop);
    var port =
        new ClientPort(
            List.of(at),
            new ClientPort.Limits(
                1 << 20,
                100,
                new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20))),
            new ClientPort.Parts(
                loops,
                () -> Sockets.ofThisMachine().newListener(new InetSocketAddress(0)),
                new RpcServices(
                    new RpcMethods(Map.of("etcdserverpb.KV/Put", faulty), Map.of()),
                    new RpcCounters(),
                    nodeLoop::take,
                    new ClientLoops(loops, loops),
                    AccountTree.unlimited(),
                    false),
                () -> HttpHandler.handlers(pages, nodeLoop::take, open)));
    port.start();
    return port;
  }

  @Test
  void failureInACallStopsTheNode() throws Exception {
    var at = freeAddress();
    var port = clientPort(at);
    ManagedChannel channel = NettyChannelBuilder.forAddress(at).usePlaintext().build();
    try {
      // There is no response, because the process is about to end.
      ClientCalls.futureUnaryCall(
          channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT),
          PutRequest.getDefaultInstance());
      theNodeEnds();
    } finally {
      channel.shutdownNow();
    }
    port.stop();
  }

  @Test
  void failureInAPageIsHarmless() throws Exception {
    var at = freeAddress();
    var port = clientPort(at);
    // The error occurs in the page itself and in a callback of a turn.
    for (var url : List.of("/health", "/readyz?exclude=data_corruption")) {
      assertThat(page(at, url)).startsWith("HTTP/1.1 500 ").contains("internal error");
    }
    assertThat(page(at, "/metrics")).startsWith("HTTP/1.1 200 ");
    assertThat(failures).isEmpty();
    port.stop();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/health?exclude=%zz", "/readyz?x=%", "/health?%", "/%", "/livez?a=%4"})
  void invalidUrlIsRefused(String url) throws Exception {
    var at = freeAddress();
    var port = clientPort(at);
    assertThat(page(at, url)).startsWith("HTTP/1.1 400 ").contains("two hexadecimal digits");
    assertThat(failures).isEmpty();
    port.stop();
  }

  private static String page(InetSocketAddress at, String url) throws Exception {
    try (var socket = new Socket(at.getAddress(), at.getPort())) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket
          .getOutputStream()
          .write(
              "GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                  .formatted(url)
                  .getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
