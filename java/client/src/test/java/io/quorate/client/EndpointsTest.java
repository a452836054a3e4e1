package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointsTest {
  private static final Query QUERY = Query.of(KeyRange.single(ByteSequence.of("k")));

  private static final class Service extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      answer.onNext(RangeResponse.newBuilder().setCount(7).build());
      answer.onCompleted();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "::1, [::1]:%d",
    "::1, http://[::1]:%d",
    "::1, [::1%%lo]:%d",
    "127.0.0.1, http://127.0.0.1:%d/"
  })
  void anEndpointIsReached(String address, String endpoint) throws Exception {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(address, 0))
            .addService(new Service())
            .build()
            .start();
    try (var client = QuorateClient.connect(List.of(endpoint.formatted(server.getPort())))) {
      assertThat(client.get(QUERY).count()).isEqualTo(7);
    } finally {
      server.shutdownNow();
    }
  }

  private static void failsWith(String endpoint, String sentence) {
    try (var client = QuorateClient.connect(List.of(endpoint)).within(Duration.ofMillis(500))) {
      assertThatThrownBy(() -> client.get(QUERY))
          .isInstanceOf(QuorateException.class)
          .hasMessage(sentence.formatted(endpoint));
    }
  }

  @Test
  void failureNamesTheEndpointInPlainWords() throws Exception {
    failsWith("127.0.0.1:1", "cannot connect to %s: connection refused");
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      failsWith("127.0.0.1:" + silent.getLocalPort(), "%s did not answer in time");
    }
  }

  /// Imitates a cluster without a majority: one node answers that there is no leader, and another
  /// one is down.
  @Test
  void failureOfANodeCountsMoreThanAFailedConnection() throws Exception {
    var leaderless =
        new KVGrpc.KVImplBase() {
          @Override
          public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            answer.onError(
                Status.UNAVAILABLE.withDescription("etcdserver: no leader").asRuntimeException());
          }
        };
    var server = NettyServerBuilder.forPort(0).addService(leaderless).build().start();
    try (var client =
        QuorateClient.builder()
            .endpoints("127.0.0.1:" + server.getPort(), "127.0.0.1:1")
            .retryFor(Duration.ZERO)
            .build()) {
      assertThatThrownBy(() -> client.get(QUERY)).hasMessageContaining("no leader");
    } finally {
      server.shutdownNow();
    }
  }

  /// The first endpoint never answers, as after a power failure, when nothing refuses the
  /// connection.
  @Test
  void silentEndpointIsSkipped() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var fake = new Fake(new Service(), "127.0.0.1:" + silent.getLocalPort())) {
      var client = fake.client;
      assertThat(client.get(QUERY).count()).isEqualTo(7);
      assertThat(client.inGroup("other").get(QUERY).count()).isEqualTo(7);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost:0", "localhost:99999", "[::1]:65536"})
  void portOutOfRangeIsRefused(String endpoint) {
    assertThatThrownBy(() -> QuorateClient.connect(List.of(endpoint)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("\"%s\" must have a port from 1 to 65535", endpoint);
  }

  @Test
  void callOnAClosedClientSaysSo() {
    var client = QuorateClient.connect(List.of("127.0.0.1:1"));
    client.close();
    assertThatThrownBy(() -> client.get(QUERY))
        .isInstanceOf(QuorateException.class)
        .hasMessage("the client is closed");
  }

  @Test
  void nonGrpcPortIsRecognized() throws Exception {
    try (var web = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var client = QuorateClient.connect("127.0.0.1:" + web.getLocalPort())) {
      new Thread(() -> refuseRequests(web)).start();
      assertThatThrownBy(() -> client.get(QUERY))
          .isInstanceOf(QuorateException.class)
          .hasMessage(
              "127.0.0.1:%s does not answer like a node. Is it the client port of a node?",
              web.getLocalPort());
    }
  }

  private static void refuseRequests(ServerSocket web) {
    while (!web.isClosed()) {
      try (var connection = web.accept()) {
        connection
            .getOutputStream()
            .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        connection.getInputStream().readAllBytes();
      } catch (java.io.IOException e) {
        // The client has closed the connection, or the test has ended.
      }
    }
  }
}
