package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The client tells another cluster with the same id from a cluster whose members have changed.
class OtherClusterTest {
  private volatile ResponseHeader header = header("4=40 5=50 6=60", 3);
  private final CompletableFuture<StreamObserver<WatchResponse>> watch = new CompletableFuture<>();
  private final CompletableFuture<String> heard = new CompletableFuture<>();

  /// @param disks pairs such as `node=disk`
  private static ResponseHeader header(String disks, long era) {
    var encoded = ByteBuffer.allocate(64);
    for (var number : disks.split("[ =]", -1)) {
      if (!number.isEmpty()) {
        encoded.putInt(Integer.parseInt(number));
      }
    }
    return ResponseHeader.newBuilder()
        .setClusterId(1)
        .setRevision(7)
        .setRaftTerm((era << Integer.SIZE) + 1)
        .setDisks(ByteString.copyFrom(encoded.flip()))
        .build();
  }

  private final class Reads extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      answer.onNext(RangeResponse.newBuilder().setHeader(header).build());
      answer.onCompleted();
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          if (request.hasCreateRequest()) {
            answers.onNext(WatchResponse.newBuilder().setHeader(header).setCreated(true).build());
            watch.complete(answers);
          }
        }

        @Override
        public void onError(Throwable e) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private final class Listener implements WatchListener {
    @Override
    public void onEvents(List<Event> events) {
      heard.complete("an event");
    }

    @Override
    public void onEnd(QuorateException failure) {
      heard.complete(failure.getMessage());
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "one member is replaced,       5=50 6=60 7=70, 5, an event",
    "all members are replaced,     7=70 8=80 9=90, 9, an event",
    "a node knows a wiped disk,    4=41 5=50 6=60, 3, an event",
    "the header names no disks,    '',             3, an event",
    "the members have other disks, 4=41 5=51 6=61, 3, restored or founded again",
    "the founders are back,        1=11 2=21 3=31, 0, lack a change of members"
  })
  void watchEndsOnlyInAnotherHistory(String change, String disks, long era, String expected)
      throws Exception {
    var server =
        ServerBuilder.forPort(0).addService(new Reads()).addService(new Watches()).build().start();
    try (var client = QuorateClient.connect("127.0.0.1:" + server.getPort())) {
      client.watch(Watch.of(KeyRange.single(ByteSequence.of("x"))), new Listener());
      var answers = watch.get(Fake.SECONDS, TimeUnit.SECONDS);
      header = header(disks, era);
      client.get("x");
      client.get("x"); // follows the client's own check
      if (expected.equals("an event")) {
        var event = WatchResponse.newBuilder().setHeader(header);
        event.addEventsBuilder().getKvBuilder().setModRevision(8);
        answers.onNext(event.build());
      }
      assertThat(heard.get(Fake.SECONDS, TimeUnit.SECONDS)).as(change).contains(expected);
    } finally {
      server.shutdownNow();
    }
  }
}
