package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.KVGrpc;
import io.quorate.api.MemberListRequest;
import io.quorate.api.MemberListResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The client follows the replicas that a forwarding node names.
class RouteTest {
  private static final Query QUERY = Query.of(KeyRange.single(ByteSequence.of("k")));

  private final List<Node> nodes = new ArrayList<>();
  private final Semaphore lists = new Semaphore(0);
  private volatile List<String> replicaUrls = List.of();

  /// A fake node that answers each read with its own number as the count.
  private final class Node extends KVGrpc.KVImplBase {
    final int number = nodes.size();
    final Server server;
    volatile boolean isFailing;

    Node() throws IOException {
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .addService(this)
              .addService(new Members())
              .build()
              .start();
    }

    String address() {
      return "127.0.0.1:" + server.getPort();
    }

    String url() {
      return "http://" + address();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      if (isFailing) {
        answer.onError(Status.UNAVAILABLE.asRuntimeException());
        return;
      }
      var response = RangeResponse.newBuilder().setCount(number);
      if (!replicaUrls.contains(url())) {
        response.getHeaderBuilder().addAllReplicaUrls(replicaUrls);
      }
      answer.onNext(response.build());
      answer.onCompleted();
    }
  }

  private final class Members extends ClusterGrpc.ClusterImplBase {
    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> answer) {
      var list = MemberListResponse.newBuilder();
      nodes.forEach(node -> list.addMembersBuilder().addClientURLs(node.url()));
      answer.onNext(list.build());
      answer.onCompleted();
      lists.release();
    }
  }

  @BeforeEach
  void startNodes() throws IOException {
    for (int i = 0; i < 4; i++) {
      nodes.add(new Node());
    }
  }

  @AfterEach
  void stopNodes() {
    nodes.forEach(node -> node.server.shutdownNow());
  }

  private void placeOn(int... numbers) {
    replicaUrls = Arrays.stream(numbers).mapToObj(number -> nodes.get(number).url()).toList();
  }

  private ClientBuilder clientOf(int... numbers) {
    return QuorateClient.builder()
        .endpoints(Arrays.stream(numbers).mapToObj(number -> nodes.get(number).address()).toList())
        .timeout(Duration.ofSeconds(Fake.SECONDS));
  }

  /// The nodes that answer the next three reads.
  private static List<Integer> answering(QuorateClient client) {
    return Stream.generate(() -> (int) client.get(QUERY).count()).limit(3).toList();
  }

  @Test
  void callsFollowTheReplicas() {
    placeOn(3, 2);
    try (var client = clientOf(0, 1, 2, 3).build()) {
      assertThat(answering(client)).containsExactly(0, 3, 3);
      placeOn(1, 2);
      assertThat(answering(client)).containsExactly(3, 1, 1);
      assertThat(lists.availablePermits()).as("probes").isZero();
    }
  }

  @Test
  void eachGroupHasItsOwnRoute() {
    placeOn(3);
    try (var client = clientOf(0, 1, 2, 3).build()) {
      assertThat(answering(client.inGroup("orders"))).containsExactly(0, 3, 3);
      placeOn(0, 3);
      assertThat(answering(client)).containsOnly(0);
      assertThat(answering(client.inGroup("orders"))).containsOnly(3);
    }
  }

  @Test
  void clientKeepsToItsEndpoints() {
    placeOn(3, 2);
    try (var client = clientOf(0, 1).build()) {
      assertThat(answering(client)).containsOnly(0);
    }
    try (var client = clientOf(0, 2).build()) {
      assertThat(answering(client)).containsExactly(0, 2, 2);
      assertThat(answering(client.only(0))).containsOnly(0);
    }
  }

  @Test
  void urlWithAnotherSchemeIsAnotherEndpoint() {
    replicaUrls = List.of("https://" + nodes.get(1).address());
    try (var client = clientOf(0, 1).build()) {
      assertThat(answering(client)).containsOnly(0);
    }
  }

  @Test
  void clientThatFollowsTheMembersReachesEachReplica() throws Exception {
    placeOn(3);
    try (var client = clientOf(0).followingMembers(Duration.ofMillis(20)).build()) {
      assertThat(lists.tryAcquire(2, Fake.SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(answering(client)).containsExactly(0, 3, 3);
    }
  }

  @Test
  void otherReplicasComeBeforeANodeThatForwards() {
    placeOn(3, 2);
    try (var client = clientOf(0, 1, 2, 3).build()) {
      answering(client);
      nodes.get(3).isFailing = true;
      assertThat(answering(client)).containsOnly(2);

      nodes.get(2).server.shutdownNow();
      nodes.get(3).server.shutdownNow();
      assertThat(answering(client)).containsOnly(0);
    }
  }
}
