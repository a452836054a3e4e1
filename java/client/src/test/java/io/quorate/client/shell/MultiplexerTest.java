package io.quorate.client.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.CallRequest;
import io.quorate.api.quorate.CallResponse;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Transport.Receiver;
import io.quorate.client.core.Transport.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

@SuppressWarnings("NullAway") // the fields of a call are set as it proceeds
class MultiplexerTest implements Loop, Multiplexer.Streams {
  private static final PutRequest PUT = PutRequest.getDefaultInstance();

  /// A stream, as the node sees it.
  private static final class Stream<Q, A> implements Sender<Q> {
    final String method;
    final Receiver<A> receiver;
    final List<Object> requests = new ArrayList<>();
    boolean isCancelled;

    Stream(String method, Receiver<A> receiver) {
      this.method = method;
      this.receiver = receiver;
    }

    @Override
    public void send(Q request) {
      requests.add(request);
    }

    @Override
    public void halfClose() {}

    @Override
    public void requestNext() {}

    @Override
    public void cancel() {
      isCancelled = true;
    }

    @SuppressWarnings("unchecked")
    void answer(Object response) {
      receiver.onResponse((A) response);
    }
  }

  /// A call, as the client's core sees it.
  private static final class Ending<A> implements Receiver<A> {
    Sender<?> sender;
    A response;
    CallError error;

    @Override
    public void onResponse(A answer) {
      response = answer;
    }

    @Override
    public void onClose(Status status, Function<String, String> metadata) {
      error = status.isOk() ? null : CallError.of(status, metadata.apply(Headers.ERROR));
    }
  }

  private final Multiplexer multiplexer = new Multiplexer(this, this);
  private final List<Stream<?, ?>> streams = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private long now;

  @Override
  public <Q, A> Sender<Q> open(
      MethodDescriptor<Q, A> method, Map<String, String> metadata, Receiver<A> receiver) {
    var stream = new Stream<Q, A>(method.getBareMethodName(), receiver);
    streams.add(stream);
    return stream;
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public long random(long bound) {
    return 0;
  }

  @Override
  public Timer after(long nanos, Runnable action) {
    timers.add(action);
    return () -> timers.remove(action);
  }

  private void passSecond() {
    now += SECOND;
    var due = new ArrayList<>(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  private <Q, A> Ending<A> call(MethodDescriptor<Q, A> method, Q request) {
    var ending = new Ending<A>();
    var sender = multiplexer.open(method, Map.of(Headers.GROUP, "orders"), ending);
    ending.sender = sender;
    sender.send(request);
    sender.halfClose();
    return ending;
  }

  private void get(int times) {
    for (int i = 0; i < times; i++) {
      call(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance());
    }
  }

  private List<Stream<?, ?>> multiplexed() {
    return streams.stream().filter(each -> each.method.equals("Multiplex")).toList();
  }

  private Stream<?, ?> confirmed() {
    get(8);
    var shared = multiplexed().get(0);
    shared.answer(CallResponse.newBuilder().setDirect(true).build());
    return shared;
  }

  @Test
  void rareCallsOpenNoStream() {
    for (int i = 0; i < 20; i++) {
      get(7);
      passSecond();
    }

    assertThat(multiplexed()).isEmpty();
  }

  @Test
  void nodeWithoutTheMethodGetsPlainCalls() {
    get(20);
    multiplexed().get(0).receiver.onClose(Status.UNIMPLEMENTED, name -> null);
    get(20);

    assertThat(multiplexed()).singleElement().matches(shared -> shared.requests.isEmpty());
    assertThat(streams).hasSize(41);
  }

  @Test
  void connectionThroughAProxyGetsPlainCallsForGood() {
    get(8);
    multiplexed().get(0).answer(CallResponse.getDefaultInstance());
    get(20);
    now += 1_000 * SECOND;
    get(20);

    assertThat(multiplexed())
        .singleElement()
        .matches(shared -> shared.requests.isEmpty() && shared.isCancelled);
    assertThat(streams).hasSize(49);
  }

  @Test
  void answersFindTheirCalls() {
    var shared = confirmed();
    var first = call(KVGrpc.getPutMethod(), PUT);
    var second = call(KVGrpc.getPutMethod(), PUT);

    shared.answer(
        CallResponse.newBuilder()
            .setId(2)
            .setCode(Status.Code.UNAVAILABLE.value())
            .addMetadata(Headers.ERROR)
            .addMetadata(Failure.OUT_OF_SERVICE.name())
            .build());
    shared.answer(
        CallResponse.newBuilder().setId(1).setPut(PutResponse.getDefaultInstance()).build());

    assertThat(((CallRequest) shared.requests.get(0)).getMetadataList())
        .containsExactly(Headers.GROUP, "orders");
    assertThat(first.response).isNotNull();
    assertThat(second.error.reason()).isEqualTo(Failure.OUT_OF_SERVICE);
  }

  /// On an ordinary call, most status codes would mean that a write was refused. When the shared
  /// stream fails, its open writes have an unknown effect with any code.
  @Test
  void openWritesOfAFailedStreamMayHaveTakenEffect() {
    for (var code : Status.Code.values()) {
      streams.clear();
      now += 1_000 * SECOND;
      var shared = confirmed();
      var put = call(KVGrpc.getPutMethod(), PUT);

      shared.receiver.onClose(code.toStatus(), name -> null);

      assertThat(put.error.effect()).as(code.name()).isEqualTo(CallError.Effect.UNKNOWN);
    }
  }

  @Test
  void listsAndLargePutsHaveTheirOwnStreams() {
    var shared = confirmed();
    var some = ByteString.copyFrom(new byte[40_000]);

    var list = RangeRequest.newBuilder().setRangeEnd(some.substring(0, 1)).build();
    call(KVGrpc.getRangeMethod(), list);
    call(KVGrpc.getPutMethod(), PutRequest.newBuilder().setValue(some).build());
    assertThat(shared.requests).isEmpty();

    get(1);
    assertThat(shared.requests).hasSize(1);
  }

  @Test
  void writesKeepTheirOrder() {
    var shared = confirmed();
    streams.clear();
    call(KVGrpc.getPutMethod(), PUT);
    var cancelled = call(KVGrpc.getPutMethod(), PUT);
    call(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.getDefaultInstance());
    call(KVGrpc.getTxnMethod(), TxnRequest.getDefaultInstance()).sender.cancel();
    now += 2 * SECOND;
    call(KVGrpc.getPutMethod(), PUT);

    cancelled.sender.cancel();
    assertThat(streams).isEmpty();
    shared.answer(CallResponse.newBuilder().setId(1).build());
    assertThat(streams).map(each -> each.method).containsExactly("DeleteRange", "Put");

    streams.forEach(each -> each.receiver.onClose(Status.OK, name -> null));
    call(KVGrpc.getPutMethod(), PUT);
    assertThat(streams).as("the next put is multiplexed").hasSize(2);
  }

  @Test
  void idleStreamEnds() {
    var shared = confirmed();

    passSecond();
    assertThat(shared.isCancelled).isFalse();
    passSecond();

    assertThat(shared.isCancelled).isTrue();
  }

  @Test
  void closingWaitsForTheOpenCalls() {
    var shared = confirmed();
    var put = call(KVGrpc.getPutMethod(), PUT);

    multiplexer.close();
    get(20);
    assertThat(shared.isCancelled).isFalse();
    put.sender.cancel();

    assertThat(shared.requests).hasSize(2).endsWith(CallRequest.newBuilder().setId(1).build());
    assertThat(multiplexed()).singleElement().matches(each -> each.isCancelled);
  }
}
