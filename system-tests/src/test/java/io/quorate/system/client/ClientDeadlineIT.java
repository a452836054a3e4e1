package io.quorate.system.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.client.QuorateClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientDeadlineIT {
  @Test
  void nodeLearnsHowLongTheClientWaits() throws Exception {
    var seconds = new CompletableFuture<Long>();
    var service =
        new KVGrpc.KVImplBase() {
          @Override
          public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
            var deadline = Context.current().getDeadline();
            seconds.complete(deadline == null ? 0 : deadline.timeRemaining(TimeUnit.SECONDS));
            responses.onNext(RangeResponse.getDefaultInstance());
            responses.onCompleted();
          }
        };
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service)
            .build()
            .start();
    try (var client =
        QuorateClient.builder()
            .endpoints("127.0.0.1:" + server.getPort())
            .timeout(Duration.ofSeconds(100))
            .build()) {
      assertThat(client.get("key")).isEmpty();
    } finally {
      server.shutdownNow();
    }

    assertThat(seconds.join()).isBetween(40L, 100L);
  }
}
