package io.quorate.server.rpc;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.connection.ClientMark;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.CallRequest;
import io.quorate.api.quorate.CallResponse;
import io.quorate.api.quorate.CallsGrpc;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Charge;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass(name = "{0} client loops")
@ValueSource(ints = {0, 2})
@SuppressWarnings("NullAway.Init") // each test opens its own port
class MultiplexedCallsTest {
  private static final int UNREAD_LIMIT = 8 << 20;

  private record Asked(Rpc.Metadata metadata, Bytes request, Rpc.Reply reply) {}

  private final TestLoops loops;
  private final RpcCounters counters = new RpcCounters();
  private final AccountTree accounts;
  private final LinkedBlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
  private final LinkedBlockingQueue<CallResponse> responses = new LinkedBlockingQueue<>();
  private final CompletableFuture<Status> end = new CompletableFuture<>();
  private ClientPort port;
  private ManagedChannel channel;
  private ClientCall<CallRequest, CallResponse> stream;

  MultiplexedCallsTest(int clientLoops) {
    loops = TestLoops.withClientLoops(clientLoops);
    accounts = loops.accounts(UNREAD_LIMIT);
  }

  private void open(long maxStreams) throws Exception {
    open(maxStreams, 8 << 10);
  }

  private void open(long maxStreams, int headerListBytes) throws Exception {
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    Rpc range = (metadata, request, reply) -> asked.add(new Asked(metadata, request, reply));
    var methods = new RpcMethods(Map.of("etcdserverpb.KV/Range", range), Map.of());
    var never = new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20));
    port =
        new ClientPort(
            List.of(at),
            new ClientPort.Limits(1 << 20, maxStreams, never),
            new ClientPort.Parts(
                loops.clients().group(),
                loops.listeners(accounts),
                new RpcServices(methods, counters, Runnable::run, loops.clients(), accounts, false),
                List::of));
    port.start();
    channel =
        NettyChannelBuilder.forAddress(at)
            .usePlaintext()
            .maxInboundMetadataSize(headerListBytes)
            .build();
    stream = channel.newCall(CallsGrpc.getMultiplexMethod(), CallOptions.DEFAULT);
    stream.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(CallResponse response) {
            responses.add(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
  }

  private void open() throws Exception {
    open(Long.MAX_VALUE);
    assertThat(next().getId()).isZero();
  }

  @AfterEach
  void close() throws Exception {
    channel.shutdownNow();
    port.stop();
    loops.end();
  }

  private CallResponse next() throws InterruptedException {
    stream.request(1);
    return responses.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private Status ended() throws Exception {
    stream.request(Integer.MAX_VALUE);
    return end.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static CallRequest.Builder get(long id) {
    var range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + id));
    return CallRequest.newBuilder().setId(id).setRange(range);
  }

  private Asked ask(CallRequest.Builder request) throws InterruptedException {
    stream.sendMessage(request.build());
    return asked.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private <T> T onLoop(Callable<T> task) throws Exception {
    return loops.node().submit(task).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private void run(Runnable task) throws Exception {
    loops.node().submit(task).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void callsHaveTheirOwnDeadlines() throws Exception {
    open();
    var urgent = ask(get(1).addMetadata(Headers.TIMEOUT).addMetadata("60S")).reply.charge();
    var patient = ask(get(2)).reply.charge();

    assertThat(onLoop(urgent::nanosLeft)).isBetween(1L, 60_000_000_000L);
    assertThat(onLoop(patient::nanosLeft)).isEqualTo(Charge.NEVER);
  }

  @Test
  void callsHaveTheirOwnMetadataAndEndInAnyOrder() throws Exception {
    open();
    var first = ask(get(1).addMetadata(Headers.GROUP).addMetadata("orders"));
    var second = ask(get(2));
    stream.halfClose();
    var answer = RangeResponse.newBuilder().setCount(7).build();

    run(() -> second.reply.fail(Failure.STOPPED));
    run(() -> first.reply.complete(Bytes.of(answer.toByteArray())));

    assertThat(first.metadata.group()).isEqualTo("orders");
    assertThat(second.metadata.group()).isNotEqualTo("orders");
    assertThat(first.request).isEqualTo(Bytes.of(get(1).getRange().toByteArray()));
    var failed = next();
    assertThat(failed.getId()).isEqualTo(2);
    assertThat(failed.getCode()).isEqualTo(Status.Code.UNAVAILABLE.value());
    assertThat(failed.getMessage()).isEqualTo(Failure.STOPPED.text());
    assertThat(failed.getMetadataList()).startsWith(Headers.ERROR);
    assertThat(next()).isEqualTo(CallResponse.newBuilder().setId(1).setRange(answer).build());
    assertThat(ended().isOk()).isTrue();
    assertThat(onLoop(counters::unanswered)).isZero();
  }

  @Test
  void cancellationsReachTheHandlers() throws Exception {
    open();
    var told = List.of(new CountDownLatch(1), new CountDownLatch(1));
    for (int i = 0; i < told.size(); i++) {
      var reply = ask(get(i + 1)).reply;
      var latch = told.get(i);
      run(() -> reply.whenCancelled(latch::countDown));
    }

    stream.sendMessage(CallRequest.newBuilder().setId(1).build());
    assertThat(told.getFirst().await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(told.getLast().getCount()).isOne();

    stream.cancel("the client is gone", null);
    assertThat(told.getLast().await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(onLoop(counters::unanswered)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1n, DeadlineExceeded", "1H, Canceled"})
  void cancelledCallCountsByItsTimeout(String timeout, String code) throws Exception {
    open();
    ask(get(1).addMetadata(Headers.TIMEOUT).addMetadata(timeout));

    stream.sendMessage(CallRequest.newBuilder().setId(1).build());
    ask(get(2));

    assertThat(onLoop(() -> CancelledCallsTest.codesIn(counters))).containsExactly(code);
  }

  @Test
  void badCallsFailAlone() throws Exception {
    open();

    stream.sendMessage(get(1).addMetadata(Headers.CONSISTENCY).addMetadata("odd").build());
    stream.sendMessage(get(2).setPut(PutRequest.getDefaultInstance()).build());

    assertThat(next().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT.value());
    assertThat(next().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED.value());
    assertThat(ask(get(3))).isNotNull();
  }

  @Test
  void repeatedIdEndsTheStream() throws Exception {
    open();
    ask(get(1));

    stream.sendMessage(get(1).build());

    assertThat(ended().getDescription()).contains("must rise");
    assertThat(onLoop(() -> CancelledCallsTest.codesIn(counters)))
        .containsExactly("InvalidArgument");
    assertThat(onLoop(counters::unanswered)).isZero();
  }

  @Test
  void tooManyOpenCallsEndTheStream() throws Exception {
    open();

    for (int id = 1; id <= WriteLimits.MAX_MULTIPLEXED_CALLS + 1; id++) {
      stream.sendMessage(get(id).build());
    }

    assertThat(ended().getDescription()).contains("at most 1024 calls");
    assertThat(asked).hasSize(WriteLimits.MAX_MULTIPLEXED_CALLS);
  }

  @Test
  void lowLimitForStreamsCannotBeEvaded() throws Exception {
    open(100);

    assertThat(ended().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
  }

  @Test
  void answersCountAsUnreadUntilTheClientHasThem() throws Exception {
    open();
    var value = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[1 << 20]));
    var large = Bytes.of(RangeResponse.newBuilder().addKvs(value).build().toByteArray());
    var calls = new ArrayList<Asked>();
    for (int id = 1; id <= 40; id++) {
      calls.add(ask(get(id)));
    }

    run(() -> calls.forEach(call -> call.reply.complete(large)));

    assertThat(onLoop(accounts::unreadBytes)).isBetween(UNREAD_LIMIT / 2L, (long) UNREAD_LIMIT);
    var codes = new TreeSet<Integer>();
    for (int i = 0; i < calls.size(); i++) {
      codes.add(next().getCode());
    }
    assertThat(codes).containsExactly(0, Status.Code.RESOURCE_EXHAUSTED.value());
    assertThat(ask(get(41))).isNotNull();
    while (onLoop(accounts::unreadBytes) > 0) {
      Thread.sleep(10);
    }
  }

  @Test
  void connectionOfQuoratesClientIsDirect() throws Exception {
    open(Long.MAX_VALUE, ClientMark.HEADER_LIST_BYTES);

    assertThat(next().getDirect()).isTrue();
  }

  @Test
  void connectionWithTheSettingsOfAProxyIsNotDirect() throws Exception {
    open(Long.MAX_VALUE);

    assertThat(next().getDirect()).isFalse();
  }
}
