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
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FollowingMembersTest {
  private static final Query QUERY = Query.of(KeyRange.single(ByteSequence.of("k")));
  private static final Duration OFTEN = Duration.ofMillis(20);
  private static final Duration NEVER = Duration.ofDays(1);

  private final List<Server> servers = new ArrayList<>();
  private final Semaphore lists = new Semaphore(0);
  private volatile MemberListResponse members = MemberListResponse.getDefaultInstance();
  private volatile boolean hasQuorum = true;

  private final class Cluster extends ClusterGrpc.ClusterImplBase {
    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> answer) {
      if (request.getLinearizable() && !hasQuorum) {
        answer.onError(Status.UNAVAILABLE.asRuntimeException());
      } else {
        answer.onNext(members);
        answer.onCompleted();
        lists.release();
      }
    }
  }

  /// Starts a fake node that answers each read with `count`, or fails it if `count` is 0.
  private String node(long count) throws IOException {
    var reads =
        new KVGrpc.KVImplBase() {
          @Override
          public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            if (count == 0) {
              answer.onError(Status.UNAVAILABLE.asRuntimeException());
            } else {
              answer.onNext(RangeResponse.newBuilder().setCount(count).build());
              answer.onCompleted();
            }
          }
        };
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Cluster())
            .addService(reads)
            .build()
            .start();
    servers.add(server);
    return "127.0.0.1:" + server.getPort();
  }

  @AfterEach
  void stopNodes() {
    servers.forEach(Server::shutdownNow);
  }

  private void advertise(String... addresses) {
    var list = MemberListResponse.newBuilder();
    for (var address : addresses) {
      list.addMembersBuilder().addClientURLs("http://" + address);
    }
    members = list.build();
  }

  private static QuorateClient following(Duration interval, String... addresses) {
    return QuorateClient.builder()
        .endpoints(addresses)
        .retryFor(Duration.ofSeconds(Fake.SECONDS))
        .followingMembers(interval)
        .build();
  }

  /// Waits until the client has handled a list that began after this call.
  private void awaitList() throws InterruptedException {
    lists.drainPermits();
    assertThat(lists.tryAcquire(3, Fake.SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void endpointsFollowTheMembers() throws Exception {
    var old = node(1);
    var added = node(2);
    advertise(old);
    try (var client = following(OFTEN, old)) {
      awaitList();
      advertise(old, added);
      awaitList();
      assertThat(client.currentAddresses()).containsExactly(old, added);
      assertThat(client.get(QUERY).count()).isEqualTo(1);
      advertise(added);
      awaitList();
      assertThat(client.currentAddresses()).containsExactly(added);
      assertThat(client.get(QUERY).count()).isEqualTo(2);
      assertThat(client.addresses()).containsExactly(old);
      assertThat(client.only(0).get(QUERY).count()).isEqualTo(1);
    }
  }

  @Test
  void failureCausesAListAndTheWaitingCallUsesIt() throws Exception {
    var failing = node(0);
    var added = node(2);
    advertise(failing);
    try (var client = following(NEVER, failing)) {
      assertThat(lists.tryAcquire(Fake.SECONDS, TimeUnit.SECONDS)).isTrue();
      advertise(added);
      assertThat(client.get(QUERY).count()).isEqualTo(2);
    }
  }

  @Test
  void addressThatNoMemberAdvertisesStays() throws Exception {
    var balancer = node(1);
    advertise("127.0.0.1:1");
    try (var client = following(OFTEN, balancer)) {
      awaitList();
      assertThat(client.currentAddresses()).containsExactly(balancer, "127.0.0.1:1");
    }
  }

  @Test
  void listWithoutUsableAddressesChangesNothing() throws Exception {
    var only = node(1);
    advertise(only);
    try (var client = following(OFTEN, only)) {
      awaitList();
      var list = MemberListResponse.newBuilder();
      list.addMembersBuilder().addClientURLs("https://127.0.0.1:1");
      list.addMembersBuilder().addClientURLs("http://127.0.0.1:2").setIsLearner(true);
      list.addMembersBuilder();
      members = list.build();
      awaitList();
      assertThat(client.currentAddresses()).containsExactly(only);
      assertThat(client.get(QUERY).count()).isEqualTo(1);
    }
  }

  @Test
  void nodeWithoutAQuorumOnlyAddsEndpoints() throws Exception {
    var first = node(1);
    var second = node(2);
    advertise(first);
    try (var client = following(OFTEN, first)) {
      awaitList();
      hasQuorum = false;
      awaitList();
      advertise(second);
      awaitList();
      assertThat(client.currentAddresses()).containsExactly(first, second);
    }
  }

  @Test
  void clientDoesNotFollowByDefault() throws Exception {
    var only = node(1);
    advertise(node(2));
    try (var client = QuorateClient.connect(only)) {
      assertThat(client.get(QUERY).count()).isEqualTo(1);
      assertThat(lists.availablePermits()).isZero();
    }
  }
}
