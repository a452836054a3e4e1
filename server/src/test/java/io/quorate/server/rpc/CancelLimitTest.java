package io.quorate.server.rpc;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadEventLoop;
import io.quorate.api.WatchGrpc;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import io.quorate.server.pacing.CancelLimit;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CancelLimitTest {
  private static final int CALLS = 4 * CancelLimit.TURN_CALLS;

  private final TestLoops loops = TestLoops.withClientLoops(0);
  private final SingleThreadEventLoop node = (SingleThreadEventLoop) loops.node().next();
  private final AccountTree accounts = loops.accounts(1 << 30);
  private final CountDownLatch opened = new CountDownLatch(CALLS);
  private final CountDownLatch cancelled = new CountDownLatch(CALLS);

  // These fields are used only on the node loop.
  private final List<Channel> accepted = new ArrayList<>();
  private int inThisIteration;
  private int mostInAnIteration;

  private final class Leaked implements StreamRpc.Requests {
    @Override
    public void onRequest(Bytes request) {}

    @Override
    public void onEnd() {}

    @Override
    public void onReady() {}

    @Override
    public void onCancel() {
      if (inThisIteration++ == 0) {
        node.executeAfterEventLoopIteration(() -> inThisIteration = 0);
      }
      mostInAnIteration = Math.max(mostInAnIteration, inThisIteration);
      cancelled.countDown();
    }
  }

  private ServerChannel newListener() {
    var listener = loops.listeners(accounts).newChannel();
    listener
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object connection) {
                accepted.add((Channel) connection);
                context.fireChannelRead(connection);
              }
            });
    return listener;
  }

  private ClientPort portAt(InetSocketAddress at) {
    StreamRpc watch =
        (metadata, responses) -> {
          responses.send(Bytes.of(new byte[100])); // the client's window has no room for it
          opened.countDown();
          return new Leaked();
        };
    var never = new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20));
    var rpcs = new RpcMethods(Map.of(), Map.of("etcdserverpb.Watch/Watch", watch));
    var services =
        new RpcServices(rpcs, new RpcCounters(), Runnable::run, loops.clients(), accounts, false);
    return new ClientPort(
        List.of(at),
        new ClientPort.Limits(1 << 20, CALLS, never),
        new ClientPort.Parts(loops.clients().group(), this::newListener, services, List::of));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16})
  void callsOfClosedConnectionsAreCancelledInTurnsWithoutLeakOrWarning(int connections)
      throws Exception {
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    var port = portAt(at);
    port.start();
    var channels = new ArrayList<ManagedChannel>();
    var logged = new ByteArrayOutputStream();
    var handler = new StreamHandler(logged, new SimpleFormatter());
    var log = Logger.getLogger("io.grpc.netty");
    log.addHandler(handler);
    try {
      for (int i = 0; i < connections; i++) {
        channels.add(
            NettyChannelBuilder.forAddress(at).flowControlWindow(16).usePlaintext().build());
      }
      for (int i = 0; i < CALLS; i++) {
        channels
            .get(i % connections)
            .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT)
            .start(new ClientCall.Listener<>() {}, new Metadata());
      }
      assertThat(opened.await(PATIENCE_SECONDS, SECONDS)).isTrue();

      node.execute(() -> accepted.forEach(each -> each.pipeline().firstContext().close()));

      assertThat(cancelled.await(PATIENCE_SECONDS, SECONDS)).isTrue();
      assertThat(node.submit(() -> mostInAnIteration).get()).isBetween(1, CancelLimit.TURN_CALLS);
      assertThat(node.submit(accounts::bytes).get()).isZero();
      handler.flush();
      assertThat(logged.size()).as("bytes in gRPC's log").isZero();
    } finally {
      log.removeHandler(handler);
      channels.forEach(ManagedChannel::shutdownNow);
      port.stop();
      loops.end();
    }
  }
}
