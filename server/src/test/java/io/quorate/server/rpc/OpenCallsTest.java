package io.quorate.server.rpc;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.AccountTree;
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
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests open and new calls when the server stops.
@ParameterizedClass(name = "{0} client loops")
@ValueSource(ints = {0, 2})
class OpenCallsTest {
  private static final String STOPPED = "etcdserver: server stopped";

  private final TestLoops loops;
  private final RpcCounters counters = new RpcCounters();
  private final LinkedBlockingQueue<Rpc.Reply> asked = new LinkedBlockingQueue<>();
  private final LinkedBlockingQueue<StreamRpc.Responses> streams = new LinkedBlockingQueue<>();
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private ClientPort port;
  private ManagedChannel channel;

  OpenCallsTest(int clientLoops) {
    loops = TestLoops.withClientLoops(clientLoops);
  }

  @BeforeEach
  void open() throws Exception {
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    Rpc range = (metadata, request, reply) -> asked.add(reply);
    StreamRpc watch =
        (metadata, responses) -> {
          streams.add(responses);
          return new IgnoredEvents();
        };
    port =
        new ClientPort(
            List.of(at),
            new ClientPort.Limits(
                1 << 20,
                100,
                new ServerConfig.Keepalive(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(20))),
            new ClientPort.Parts(
                loops.clients().group(),
                NioServerSocketChannel::new,
                new RpcServices(
                    new RpcMethods(
                        Map.of("etcdserverpb.KV/Range", range),
                        Map.of("etcdserverpb.KV/RangeStream", watch)),
                    counters,
                    Runnable::run,
                    loops.clients(),
                    AccountTree.unlimited(),
                    false),
                List::of));
    port.start();
    channel = NettyChannelBuilder.forAddress(at).usePlaintext().build();
  }

  @AfterEach
  void close() throws Exception {
    channel.shutdownNow();
    port.stop();
    loops.end();
  }

  private final class IgnoredEvents implements StreamRpc.Requests {
    @Override
    public void onRequest(Bytes request) {}

    @Override
    public void onReady() {}

    @Override
    public void onEnd() {}

    @Override
    public void onCancel() {
      cancelled.countDown();
    }
  }

  private <T> CompletableFuture<Status> call(MethodDescriptor<RangeRequest, T> method) {
    var end = new CompletableFuture<Status>();
    var call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(RangeRequest.getDefaultInstance());
    call.halfClose();
    return end;
  }

  private static Status ended(CompletableFuture<Status> call) throws Exception {
    return call.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static void wasStopped(CompletableFuture<Status> call) throws Exception {
    assertThat(ended(call).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(ended(call).getDescription()).isEqualTo(STOPPED);
  }

  private void onLoop(Runnable task) throws Exception {
    loops.node().submit(task).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void openCallsAreAnswered() throws Exception {
    var call = call(KVGrpc.getRangeMethod());
    var reply = asked.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    onLoop(() -> assertThat(counters.unanswered()).isEqualTo(1));
    port.shutDown();
    onLoop(() -> reply.complete(Bytes.of(RangeResponse.getDefaultInstance().toByteArray())));
    assertThat(ended(call).getCode()).isEqualTo(Status.Code.OK);
    onLoop(() -> assertThat(counters.unanswered()).isZero());
  }

  private Rpc.Reply waitingCall(CompletableFuture<Status> end, CountDownLatch told)
      throws Exception {
    assertThat(end).isNotDone();
    var reply = asked.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    onLoop(() -> reply.whenCancelled(told::countDown));
    return reply;
  }

  @Test
  void waitingCallsAreCancelledAndAnswered() throws Exception {
    var call = call(KVGrpc.getRangeMethod());
    var reply = waitingCall(call, cancelled);
    port.shutDown();
    onLoop(port::cancelWaiting);
    assertThat(cancelled.getCount()).isZero();
    onLoop(() -> assertThat(counters.unanswered()).isEqualTo(1));
    onLoop(() -> reply.fail(Failure.STOPPED));
    wasStopped(call);
  }

  @Test
  void callsThatWouldWaitAreCancelledAtOnce() throws Exception {
    onLoop(port::cancelWaiting);
    waitingCall(call(KVGrpc.getRangeMethod()), cancelled);
    assertThat(cancelled.getCount()).isZero();
  }

  @Test
  void handlerIsToldWhenItsClientIsGone() throws Exception {
    waitingCall(call(KVGrpc.getRangeMethod()), cancelled);
    var answered = new CountDownLatch(1);
    var reply = waitingCall(call(KVGrpc.getRangeMethod()), answered);
    onLoop(() -> reply.complete(Bytes.EMPTY));
    channel.shutdownNow();
    assertThat(cancelled.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(answered.getCount()).as("a call that was answered is not cancelled").isEqualTo(1);
  }

  @Test
  void openStreamsEnd() throws Exception {
    var stream = call(KVGrpc.getRangeStreamMethod());
    assertThat(streams.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isNotNull();
    port.shutDown();
    onLoop(port::endCalls);
    wasStopped(stream);
    assertThat(cancelled.await(PATIENCE_SECONDS, TimeUnit.SECONDS))
        .as("what it held is let go")
        .isTrue();
  }

  @Test
  void laterCallsAreRefused() throws Exception {
    onLoop(port::endCalls);
    wasStopped(call(KVGrpc.getRangeMethod()));
    wasStopped(call(KVGrpc.getRangeStreamMethod()));
    assertThat(asked).isEmpty();
    assertThat(streams).isEmpty();
  }
}
