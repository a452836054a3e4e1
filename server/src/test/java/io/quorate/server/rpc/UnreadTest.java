package io.quorate.server.rpc;

import static com.google.common.util.concurrent.Uninterruptibles.awaitUninterruptibly;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Prices;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests clients that do not read their responses.
@ParameterizedClass(name = "{0} client loops")
@ValueSource(ints = {0, 2})
class UnreadTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final int LIMIT = 4 * MEBIBYTE;
  private static final int PART = MEBIBYTE / 2;

  private final TestLoops loops;
  private final AccountTree accounts;
  private ClientPort port;
  private ManagedChannel channel;

  UnreadTest(int clientLoops) {
    loops = TestLoops.withClientLoops(clientLoops);
    accounts = loops.accounts(LIMIT);
  }

  @BeforeEach
  void open() throws Exception {
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    Rpc range = (metadata, request, reply) -> reply.complete(answerTo(request));
    StreamRpc parts = (metadata, responses) -> new Sender(responses);
    var rpcs =
        new RpcMethods(
            Map.of("etcdserverpb.KV/Range", range), Map.of("etcdserverpb.KV/RangeStream", parts));
    port =
        new ClientPort(
            List.of(at),
            new ClientPort.Limits(
                MEBIBYTE,
                100,
                new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20))),
            new ClientPort.Parts(
                loops.clients().group(),
                loops.listeners(accounts),
                new RpcServices(
                    rpcs, new RpcCounters(), Runnable::run, loops.clients(), accounts, false),
                List::of));
    port.start();
    // A small window, so that unread responses wait at the server.
    channel = NettyChannelBuilder.forAddress(at).usePlaintext().flowControlWindow(64 << 10).build();
  }

  /// A service that answers with as many bytes as the request's limit says.
  private static Bytes answerTo(Bytes request) {
    try {
      int length = (int) RangeRequest.parseFrom(request.asByteBuffer()).getLimit();
      var padding = ByteString.copyFrom(new byte[length]);
      return Bytes.of(
          RangeResponse.newBuilder()
              .addKvs(io.quorate.api.mvcc.KeyValue.newBuilder().setValue(padding))
              .build()
              .toByteArray());
    } catch (com.google.protobuf.InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  @AfterEach
  void close() throws Exception {
    channel.shutdownNow();
    port.stop();
    loops.end();
  }

  private static final class Asked extends ClientCall.Listener<RangeResponse> {
    final CompletableFuture<Metadata> answered = new CompletableFuture<>();
    final CompletableFuture<Status> status = new CompletableFuture<>();

    @Override
    public void onHeaders(Metadata headers) {
      answered.complete(headers);
    }

    @Override
    public void onClose(Status closed, Metadata trailers) {
      status.complete(closed);
    }

    Status.Code code() throws Exception {
      return status.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getCode();
    }
  }

  private ClientCall<RangeRequest, RangeResponse> ask(int length, Asked asked, boolean reads) {
    var call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
    call.start(asked, new Metadata());
    if (reads) {
      call.request(1);
    }
    call.sendMessage(RangeRequest.newBuilder().setLimit(length).build());
    call.halfClose();
    return call;
  }

  @Test
  void onlyLargeResponsesAreRefusedWhenTooManyWait() throws Exception {
    var unread = new Asked();
    var first = ask(2 * MEBIBYTE, unread, false);
    unread.answered.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    var refused = new Asked();
    ask(2 * MEBIBYTE, refused, true);
    assertThat(refused.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

    var small = new Asked();
    ask(100, small, true);
    assertThat(small.code()).isEqualTo(Status.Code.OK);

    first.cancel("given up", null);
    var again = new Asked();
    ask(100, again, true);
    assertThat(again.code()).isEqualTo(Status.Code.OK);
    var large = new Asked();
    ask(2 * MEBIBYTE, large, true);
    assertThat(large.code()).isEqualTo(Status.Code.OK);
  }

  /// A stream handler that answers a request with one message, and ends the stream.
  private static final class Sender implements StreamRpc.Requests {
    private final StreamRpc.Responses responses;

    Sender(StreamRpc.Responses responses) {
      this.responses = responses;
      responses.requestNext();
    }

    @Override
    public void onRequest(Bytes request) {
      responses.send(Bytes.of(new byte[PART]));
      responses.complete();
    }

    @Override
    public void onReady() {}

    @Override
    public void onEnd() {}

    @Override
    public void onCancel() {}
  }

  private void awaitUntil(BooleanSupplier condition) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);

    while (!loops.node().submit(condition::getAsBoolean).get()) {
      assertThat(System.nanoTime() - end).as("the wait ends").isNegative();
      Thread.sleep(10);
    }
  }

  @Test
  void lastResponseOfAStreamCountsUntilItHasLeft() throws Exception {
    var call = channel.newCall(KVGrpc.getRangeStreamMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(RangeRequest.getDefaultInstance());
    call.halfClose();
    var later = new Asked();
    ask(100, later, true);
    assertThat(later.code()).isEqualTo(Status.Code.OK);
    assertThat(loops.node().submit(accounts::unreadBytes).get()).isEqualTo(PART);

    call.cancel("given up", null);
    awaitUntil(() -> accounts.bytes() == Prices.CONNECTION_BYTES);
    channel.shutdownNow();
    awaitUntil(() -> accounts.root().children().isEmpty());
  }

  /// The node cannot know whether a window update waits behind the requests.
  @Test
  @Tag("slow")
  void connectionWhoseInputPilesUpIsClosedOnlyAfterThatHasEnded() throws Exception {
    var unread = new Asked();
    ask(2 * MEBIBYTE, unread, false);
    unread.answered.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    var large = RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[12_000])).build();

    for (int i = 0; i < 25; i++) {
      // The requests pile up while the loops are blocked.
      var busy = new CountDownLatch(1);
      loops.clients().group().forEach(loop -> loop.execute(() -> awaitUninterruptibly(busy)));
      for (int j = 0; j < 4; j++) {
        var _ = KVGrpc.newFutureStub(channel).range(large);
      }
      var refused = new Asked();
      ask(2 * MEBIBYTE, refused, true);
      Thread.sleep(300);
      busy.countDown();
      assertThat(refused.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }
    awaitEviction();
  }

  @Test
  void connectionThatReadsNothingIsClosedWhileMemoryIsShort() throws Exception {
    var unread = new Asked();
    ask(2 * MEBIBYTE, unread, false);
    unread.answered.get(PATIENCE_SECONDS, TimeUnit.SECONDS);

    awaitEviction();
  }

  private void awaitEviction() throws Exception {
    while (loops.node().submit(accounts::evicted).get() == 0) {
      var refused = new Asked();
      ask(2 * MEBIBYTE, refused, true);
      assertThat(refused.code()).isIn(Status.Code.RESOURCE_EXHAUSTED, Status.Code.UNAVAILABLE);
      Thread.sleep(300);
    }
    awaitUntil(() -> accounts.unreadBytes() == 0);
  }
}
