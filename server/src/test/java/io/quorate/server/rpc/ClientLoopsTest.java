package io.quorate.server.rpc;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.base.Bytes;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import io.quorate.services.rpc.IgnoredRequests;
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
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests what has to cross between a client loop and the node loop.
class ClientLoopsTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String ECHO = "etcdserverpb.Watch/Watch";
  private static final String DEAF = "etcdserverpb.Lease/LeaseKeepAlive";

  private final TestLoops loops = TestLoops.withClientLoops(2);
  private final LinkedBlockingQueue<String> puts = new LinkedBlockingQueue<>();
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private final AtomicBoolean ranElsewhere = new AtomicBoolean();
  private ClientPort port;
  private ManagedChannel channel;

  @BeforeEach
  void open() throws Exception {
    Rpc put =
        (metadata, request, reply) -> {
          if (request.isEmpty()) {
            throw new IllegalStateException("a bug in the handler");
          }
          puts.add(request.toUtf8());
          reply.whenCancelled(cancelled::countDown);
        };
    StreamRpc echo = (metadata, responses) -> new Echo(responses);
    StreamRpc deaf = (metadata, responses) -> IgnoredRequests.INSTANCE;
    var accounts = loops.accounts(4 * MEBIBYTE);
    var services =
        new RpcServices(
            new RpcMethods(Map.of(PUT, put), Map.of(ECHO, echo, DEAF, deaf)),
            new RpcCounters(),
            this::onNode,
            loops.clients(),
            accounts,
            false);
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    var keepalive =
        new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20));
    port =
        new ClientPort(
            List.of(at),
            new ClientPort.Limits(MEBIBYTE, 10_000, keepalive),
            new ClientPort.Parts(
                loops.clients().group(), loops.listeners(accounts), services, List::of));
    port.start();
    channel = NettyChannelBuilder.forAddress(at).usePlaintext().build();
  }

  private void onNode(Runnable handler) {
    if (!loops.node().next().inEventLoop()) {
      ranElsewhere.set(true);
    }
    handler.run();
  }

  @AfterEach
  void close() throws Exception {
    channel.shutdownNow();
    port.stop();
    loops.end();
    assertThat(ranElsewhere).isFalse();
  }

  /// An echo service that takes the next request only while the client reads its responses.
  private static final class Echo implements StreamRpc.Requests {
    private final StreamRpc.Responses responses;
    private boolean isPaused;

    Echo(StreamRpc.Responses responses) {
      this.responses = responses;
      responses.requestNext();
    }

    @Override
    public void onRequest(Bytes request) {
      responses.send(request);
      isPaused = true;
      onReady();
    }

    @Override
    public void onReady() {
      if (isPaused && responses.isReady()) {
        isPaused = false;
        responses.requestNext();
      }
    }

    @Override
    public void onEnd() {
      responses.complete();
    }

    @Override
    public void onCancel() {}
  }

  private final class Call extends ClientCall.Listener<Bytes> {
    final LinkedBlockingQueue<Bytes> received = new LinkedBlockingQueue<>();
    final CompletableFuture<Status> end = new CompletableFuture<>();
    final ClientCall<Bytes, Bytes> call;

    Call(String method, List<Bytes> requests) {
      call =
          channel.newCall(
              MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                  .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                  .setFullMethodName(method)
                  .build(),
              CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.request(Integer.MAX_VALUE);
      requests.forEach(call::sendMessage);
      call.halfClose();
    }

    @Override
    public void onMessage(Bytes message) {
      received.add(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }

  @Test
  void callsOfAConnectionKeepTheirOrder() throws Exception {
    var sent = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
    new Call(ECHO, List.of()).end.get(PATIENCE_SECONDS, SECONDS); // connects
    sent.forEach(each -> new Call(PUT, List.of(Bytes.utf8(each))));

    for (var each : sent) {
      assertThat(puts.poll(PATIENCE_SECONDS, SECONDS)).isEqualTo(each);
    }
  }

  /// Some messages are smaller and some are larger than each of the two flow-control windows.
  @Test
  void streamPassesBothWindowsInOrder() throws Exception {
    var sizes = List.of(0, 10, 20_000, 5, 40_000, 1, 1, 300_000, 3_000);
    var sent =
        IntStream.range(0, 900)
            .mapToObj(i -> Bytes.utf8(i + "x".repeat(i < 90 ? sizes.get(i % sizes.size()) : 0)))
            .toList();
    var call = new Call(ECHO, sent);

    assertThat(call.end.get(PATIENCE_SECONDS, SECONDS).getCode()).isEqualTo(Status.Code.OK);
    assertThat(List.copyOf(call.received).equals(sent)).isTrue();
  }

  @Test
  void cancellationReachesTheHandler() throws Exception {
    var call = new Call(PUT, List.of(Bytes.utf8("waits")));
    assertThat(puts.poll(PATIENCE_SECONDS, SECONDS)).isEqualTo("waits");

    call.call.cancel("gone", null);

    assertThat(cancelled.await(PATIENCE_SECONDS, SECONDS)).isTrue();
  }

  @Test
  void callEndsIfItsHandlerThrows() throws Exception {
    var call = new Call(PUT, List.of(Bytes.EMPTY));

    assertThat(call.end.get(PATIENCE_SECONDS, SECONDS).getCode()).isEqualTo(Status.Code.UNKNOWN);
  }

  @Test
  void requestsThatNoHandlerTakesAreLimited() throws Exception {
    var large = List.of(Bytes.of(new byte[MEBIBYTE - 1_000]));
    var ends =
        IntStream.range(0, 20)
            .mapToObj(_ -> new Call(DEAF, large).end)
            .toArray(CompletableFuture<?>[]::new);

    var first = (Status) CompletableFuture.anyOf(ends).get(PATIENCE_SECONDS, SECONDS);

    assertThat(first.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
  }

  @Test
  void clientLoopPausesWhileTheNodeLoopIsStuck() throws Exception {
    var isFree = new CompletableFuture<Void>();
    loops.node().execute(isFree::join);
    var client = loops.clients().group().next();
    var ran = new AtomicInteger();
    client
        .submit(() ->
            requireNonNull(loops.clients().current())
                .toNode()
                .post(ran::incrementAndGet, 2 * MEBIBYTE))
        .sync();

    var later = client.submit(() -> {});

    assertThat(later.await(300, MILLISECONDS)).isFalse();
    isFree.complete(null);
    assertThat(later.await(PATIENCE_SECONDS, SECONDS)).isTrue();
    assertThat(loops.node().submit(ran::get).get()).isEqualTo(1);
  }
}
