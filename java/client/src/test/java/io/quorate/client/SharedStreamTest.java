package io.quorate.client;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.quorate.CallRequest;
import io.quorate.api.quorate.CallResponse;
import io.quorate.api.quorate.CallsGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which puts travel on the shared stream.
class SharedStreamTest {

  private static final int PUTS_AT_ONCE = 50;

  private final AtomicInteger plainPuts = new AtomicInteger();
  private final AtomicInteger sharedPuts = new AtomicInteger();
  private final AtomicInteger streams = new AtomicInteger();
  private final Server server;
  private volatile boolean isBehindProxy;

  SharedStreamTest() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new Plain())
            .addService(new Shared())
            .build()
            .start();
  }

  private final class Plain extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> responses) {
      plainPuts.incrementAndGet();
      responses.onNext(PutResponse.getDefaultInstance());
      responses.onCompleted();
    }
  }

  /// A fake service for the shared stream. It can imitate a proxy that lets the node's confirmation
  /// through, but has a limit that the first call exceeds.
  private final class Shared extends CallsGrpc.CallsImplBase {
    @Override
    public StreamObserver<CallRequest> multiplex(StreamObserver<CallResponse> responses) {
      responses.onNext(CallResponse.newBuilder().setDirect(!isBehindProxy).build());
      streams.incrementAndGet();
      return new StreamObserver<>() {
        @Override
        public void onNext(CallRequest request) {
          sharedPuts.incrementAndGet();
          if (isBehindProxy) {
            responses.onError(Status.INTERNAL.asException());
          } else {
            var answer = CallResponse.newBuilder().setPut(PutResponse.getDefaultInstance());
            responses.onNext(answer.setId(request.getId()).build());
          }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  @AfterEach
  void stopServer() {
    server.shutdownNow();
  }

  private ClientBuilder builder() {
    return QuorateClient.builder()
        .endpoints("127.0.0.1:" + server.getPort())
        .timeout(Duration.ofSeconds(PATIENCE_SECONDS));
  }

  private static void putMany(QuorateClient client) {
    Stream.generate(() -> client.async().put("key", "value"))
        .limit(PUTS_AT_ONCE)
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void frequentPutsShareAStreamByDefault() {
    try (var client = builder().build()) {
      int puts = 0;
      while (sharedPuts.get() == 0 && puts < 100 * PUTS_AT_ONCE) {
        putMany(client);
        puts += PUTS_AT_ONCE;
      }

      assertThat(sharedPuts).hasPositiveValue();
      assertThat(plainPuts.get() + sharedPuts.get()).isEqualTo(puts);
    }
  }

  @Test
  void noPutFailsBehindAProxyThatLimitsTheStream() {
    isBehindProxy = true;
    try (var client = builder().build()) {
      while (streams.get() == 0) {
        putMany(client);
      }
      putMany(client);
      putMany(client);

      assertThat(sharedPuts).hasValue(0);
      assertThat(streams).hasValue(1);
    }
  }

  @Test
  void settingTurnsTheStreamOff() {
    try (var client = builder().withoutSharedStream().build()) {
      putMany(client);
      putMany(client);

      assertThat(streams).hasValue(0);
      assertThat(plainPuts).hasValue(2 * PUTS_AT_ONCE);
    }
  }
}
