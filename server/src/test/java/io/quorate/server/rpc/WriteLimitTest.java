package io.quorate.server.rpc;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import io.quorate.server.pacing.WriteLimit;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteLimitTest {
  private final TestLoops loops = TestLoops.withClientLoops(0);
  private final SingleThreadEventLoop node = (SingleThreadEventLoop) loops.node().next();

  private static Bytes listOf(int bytes) {
    var value = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
    return Bytes.of(RangeResponse.newBuilder().addKvs(value).build().toByteArray());
  }

  /// The client's window and the socket have room for the whole list. The short answer is ready two
  /// iterations of the loop later.
  @Test
  void shortAnswerOvertakesAListOnItsConnection() throws Exception {
    assertThat(keysOfAnswers(listOf(500 << 10), 1, 0)).containsExactly(0, 1);
  }

  /// If the connection sent only the usual number of bytes per turn, the list would take seven
  /// iterations of the loop.
  @Test
  void connectionSendsMoreInTheLongIterationsOfAnOverloadedLoop() throws Exception {
    assertThat(keysOfAnswers(listOf(7 * WriteLimit.TURN_BYTES), 5, 100)).containsExactly(1, 0);
  }

  private void afterIterations(int iterations, int busyMillis, Runnable then) {
    if (iterations == 0) {
      then.run();
      return;
    }
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(busyMillis));
    node.executeAfterEventLoopIteration(
        () -> node.execute(() -> afterIterations(iterations - 1, busyMillis, then)));
  }

  /// Answers one call with a list, and another one some iterations of the loop later.
  ///
  /// @return the number of keys in each answer, in the order of their arrival
  private List<Integer> keysOfAnswers(Bytes list, int iterations, int busyMillis) throws Exception {
    var waiting = new ArrayList<Rpc.Reply>();
    Rpc range =
        (metadata, request, reply) -> {
          waiting.add(reply);
          if (waiting.size() == 2) {
            waiting.getFirst().complete(list);
            afterIterations(iterations, busyMillis, () -> reply.complete(Bytes.EMPTY));
          }
        };
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    var never = new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20));
    var services =
        new RpcServices(
            new RpcMethods(Map.of("etcdserverpb.KV/Range", range), Map.of()),
            new RpcCounters(),
            Runnable::run,
            loops.clients(),
            AccountTree.unlimited(),
            false);
    var port =
        new ClientPort(
            List.of(at),
            new ClientPort.Limits(1 << 20, 100, never),
            new ClientPort.Parts(
                loops.clients().group(), NioServerSocketChannel::new, services, List::of));
    port.start();
    var channel =
        NettyChannelBuilder.forAddress(at)
            .flowControlWindow(8 << 20)
            .directExecutor()
            .usePlaintext()
            .build();
    var keys = new LinkedBlockingQueue<Integer>();
    try {
      for (int i = 0; i < 2; i++) {
        var call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        call.start(
            new ClientCall.Listener<>() {
              @Override
              public void onMessage(RangeResponse response) {
                keys.add(response.getKvsCount());
              }
            },
            new Metadata());
        call.request(1);
        call.sendMessage(RangeRequest.getDefaultInstance());
        call.halfClose();
      }

      return Arrays.asList(
          keys.poll(PATIENCE_SECONDS, TimeUnit.SECONDS),
          keys.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
    } finally {
      channel.shutdownNow();
      port.stop();
      loops.end();
    }
  }
}
