package io.quorate.server.rpc;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Large gRPC requests wait at their client while the node has no room for them.
@ParameterizedClass(name = "{0} client loops")
@ValueSource(ints = {0, 2})
class HeldBackRequestsTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final int LIMIT = 16 * MEBIBYTE;
  private static final int PUTS = 30;

  private final TestLoops loops;
  private final AccountTree accounts;
  private ClientPort port;
  private ManagedChannel channel;
  private Charge others;

  HeldBackRequestsTest(int clientLoops) {
    loops = TestLoops.withClientLoops(clientLoops);
    accounts = loops.accounts(LIMIT);
  }

  @BeforeEach
  void open() throws Exception {
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    Rpc put = (_, _, reply) -> reply.complete(Bytes.EMPTY);
    var rpcs = new RpcMethods(Map.of("etcdserverpb.KV/Put", put), Map.of());
    port =
        new ClientPort(
            List.of(at),
            new ClientPort.Limits(
                MEBIBYTE,
                1_000,
                new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20))),
            new ClientPort.Parts(
                loops.clients().group(),
                loops.listeners(accounts),
                new RpcServices(
                    rpcs, new RpcCounters(), Runnable::run, loops.clients(), accounts, false),
                List::of));
    port.start();
    channel = NettyChannelBuilder.forAddress(at).usePlaintext().build();
    put(0).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    others =
        loops.node().submit(() -> accounts.openAlone("127.0.0.1", () -> {}, 10 * MEBIBYTE)).get();
    // Progress keeps a busy host from ending the wait.
    var _ = loops.node().scheduleAtFixedRate(others::onProgress, 0, 100, TimeUnit.MILLISECONDS);
  }

  @AfterEach
  void close() throws Exception {
    channel.shutdownNow();
    port.stop();
    loops.end();
  }

  private ListenableFuture<PutResponse> put(int bytes) {
    var value = ByteString.copyFrom(new byte[bytes]);
    return KVGrpc.newFutureStub(channel).put(PutRequest.newBuilder().setValue(value).build());
  }

  private List<ListenableFuture<PutResponse>> largePuts(int count) {
    return Stream.generate(() -> put(MEBIBYTE)).limit(count).toList();
  }

  private void awaitUntil(BooleanSupplier condition) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!loops.node().submit(condition::getAsBoolean).get()) {
      assertThat(System.nanoTime() - end).as("the wait ends").isNegative();
      Thread.sleep(10);
    }
  }

  @Test
  void requestsWaitWithLittleMemoryWhileSmallCallsPass() throws Exception {
    var puts = largePuts(PUTS);
    awaitUntil(() -> accounts.waitingCalls() == PUTS);

    put(100).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertThat(puts).noneMatch(ListenableFuture::isDone);
    assertThat(loops.node().submit(accounts::bytes).get()).isLessThan(12L * MEBIBYTE);

    loops.node().execute(others::release);
    for (var put : puts) {
      put.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
    awaitUntil(() -> accounts.bytes() == Prices.CONNECTION_BYTES);
  }

  @Test
  void cancelledRequestsLeaveTheQueue() throws Exception {
    var puts = largePuts(PUTS);
    awaitUntil(() -> accounts.waitingCalls() == PUTS);

    puts.forEach(put -> put.cancel(true));

    awaitUntil(() -> accounts.bytes() == 10 * MEBIBYTE + Prices.CONNECTION_BYTES);
  }

  @Test
  void requestsBeyondTheLimitOfTheQueueAreRefused() throws Exception {
    var puts = largePuts(100);
    awaitUntil(
        () -> accounts.waitingCalls() + puts.stream().filter(each -> each.isDone()).count() == 100);

    var refused = puts.stream().filter(ListenableFuture::isDone).toList();
    assertThat(refused).hasSizeBetween(1, 100 - PUTS);
    assertThat(refused)
        .allMatch(put -> put.exceptionNow().toString().contains("too many requests"));
  }
}
