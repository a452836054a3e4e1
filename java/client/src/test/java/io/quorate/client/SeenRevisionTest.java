package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseRevokeResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A sequential read asks for the revision of everything that the client has seen.
class SeenRevisionTest {
  private static final Metadata.Key<String> MIN_REVISION =
      Metadata.Key.of("quorate-min-revision", Metadata.ASCII_STRING_MARSHALLER);

  private static ResponseHeader at(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  private static final class KeyValues extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      answer.onNext(RangeResponse.newBuilder().setHeader(at(7)).build());
      answer.onCompleted();
    }
  }

  private static final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          answers.onNext(WatchResponse.newBuilder().setHeader(at(3)).setCreated(true).build());
          var event = WatchResponse.newBuilder().setHeader(at(7));
          event.addEventsBuilder().getKvBuilder().setModRevision(7);
          answers.onNext(event.build());
        }

        @Override
        public void onError(Throwable e) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private static final class LeaseService extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseRevoke(
        LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> answer) {
      answer.onNext(LeaseRevokeResponse.newBuilder().setHeader(at(9)).build());
      answer.onCompleted();
    }
  }

  private record Recorder(BlockingQueue<String> revisions) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      var revision = headers.get(MIN_REVISION);
      if (revision != null) {
        revisions.add(revision);
      }
      return next.startCall(call, headers);
    }
  }

  @Test
  void eventsAndRevokedLeasesCount() throws Exception {
    var revisions = new LinkedBlockingQueue<String>();
    var server =
        ServerBuilder.forPort(0)
            .addService(new KeyValues())
            .addService(new Watches())
            .addService(new LeaseService())
            .intercept(new Recorder(revisions))
            .build()
            .start();
    try (var client = QuorateClient.connect("127.0.0.1:" + server.getPort())) {
      var reader = client.reading(Consistency.sequential());
      var arrived = new CountDownLatch(1);
      var listener =
          new WatchListener() {
            @Override
            public void onEvents(List<Event> events) {
              arrived.countDown();
            }

            @Override
            public void onEnd(QuorateException failure) {}
          };
      var watcher = client.watch(Watch.of(KeyRange.single(ByteSequence.of("x"))), listener);
      assertThat(arrived.await(Fake.SECONDS, TimeUnit.SECONDS)).isTrue();
      watcher.close();
      reader.get("x");
      assertThat(revisions.poll()).isEqualTo("7");
      client.leases().revoke(1);
      reader.get("x");
      assertThat(revisions.poll()).isEqualTo("9");
    } finally {
      server.shutdownNow();
    }
  }
}
