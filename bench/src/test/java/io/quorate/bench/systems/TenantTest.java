package io.quorate.bench.systems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.mvcc.Event;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TenantTest {
  /// A fake watch service that accepts ten watches, and sends each of them one event.
  private static final class TenWatches extends WatchGrpc.WatchImplBase {
    private final AtomicInteger watches = new AtomicInteger();

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          var answer = WatchResponse.newBuilder().setCreated(true);
          if (watches.incrementAndGet() > 10) {
            answers.onNext(answer.setCanceled(true).setCancelReason("too many").build());
          } else {
            answers.onNext(answer.build());
            answers.onNext(
                WatchResponse.newBuilder().addEvents(Event.getDefaultInstance()).build());
          }
        }

        @Override
        public void onError(Throwable cancelled) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  @Test
  void refusedWatchEndsTheMeasurement() throws Exception {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
            .addService(new TenWatches())
            .build()
            .start();
    try (var tenant = new Tenant("owner", "127.0.0.1:" + server.getPort())) {
      var watchers = tenant.watch("key", 2, 4);
      watchers.awaitEvents(8);
      assertThat(watchers.events()).isEqualTo(8);

      assertThatThrownBy(() -> tenant.watch("key", 1, 3)).hasMessageContaining("too many");
    } finally {
      server.shutdownNow();
    }
  }
}
