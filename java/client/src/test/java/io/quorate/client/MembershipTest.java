package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.MemberAddRequest;
import io.quorate.api.MemberAddResponse;
import io.quorate.api.MemberRemoveRequest;
import io.quorate.api.MemberRemoveResponse;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.api.quorate.SwitchGroupResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MembershipTest {
  private final Exception timedOut =
      Status.UNAVAILABLE.withDescription("etcdserver: request timed out").asException();
  private final Exception notFound =
      Status.NOT_FOUND.withDescription("etcdserver: member not found").asException();

  private static final class Failing extends ClusterGrpc.ClusterImplBase {
    final Queue<Exception> failures;

    Failing(Exception... failures) {
      this.failures = new ConcurrentLinkedQueue<>(List.of(failures));
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> answer) {
      answer.onError(failures.remove());
    }

    @Override
    public void memberRemove(
        MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> answer) {
      answer.onError(failures.remove());
    }
  }

  private static QuorateClient retrying(Fake fake) {
    return QuorateClient.builder()
        .endpoints(fake.client.addresses())
        .retryFor(Duration.ofSeconds(Fake.SECONDS))
        .build();
  }

  @Test
  void refusalForAQuorumIsFinalAndHasItsReason() throws Exception {
    var trailers = new Metadata();
    trailers.put(Metadata.Key.of("quorate-reason", Metadata.ASCII_STRING_MARSHALLER), "n2 is down");
    var unhealthy = Status.UNAVAILABLE.withDescription("etcdserver: unhealthy cluster");
    try (var fake = new Fake(new Failing(unhealthy.asException(trailers), notFound));
        var client = retrying(fake)) {
      assertThatThrownBy(() -> client.membership().remove(1))
          .isInstanceOf(QuorateException.Refused.class)
          .hasMessage("etcdserver: unhealthy cluster: n2 is down");
    }
  }

  @Test
  void nodeThatIsOutOfServiceDoesNotHideTheAnswerOfAnother() throws Exception {
    var wiped =
        Status.UNAVAILABLE.withDescription("etcdserver: this node is out of service: empty");
    try (var first = new Fake(new Failing(timedOut));
        var both = new Fake(new Failing(wiped.asException()), first.client.addresses().get(0))) {
      assertThatThrownBy(() -> both.client.membership().remove(1))
          .hasMessageStartingWith("etcdserver: request timed out;");
    }
  }

  @Test
  void additionIsNotRepeated() throws Exception {
    var service = new Failing(timedOut, timedOut);
    try (var fake = new Fake(service);
        var client = retrying(fake)) {
      assertThatThrownBy(() -> client.membership().add(List.of("http://127.0.0.1:1")))
          .isInstanceOf(QuorateException.Unknown.class);
      assertThat(service.failures).hasSize(1);
    }
  }

  @Test
  void memberThatIsGoneAfterALostAnswerCountsAsRemoved() throws Exception {
    try (var fake = new Fake(new Failing(timedOut, notFound, notFound));
        var client = retrying(fake)) {
      client.membership().remove(1);
      assertThatThrownBy(() -> client.membership().remove(1))
          .isInstanceOf(QuorateException.Refused.class)
          .hasMessage("etcdserver: member not found");
    }
  }

  @Test
  void switchWaitsBeyondTheTimeoutAndSendsOnlyTheGivenOptions() throws Exception {
    var received = new CompletableFuture<SwitchGroupRequest>();
    var slow =
        new GroupsGrpc.GroupsImplBase() {
          @Override
          public void switch_(
              SwitchGroupRequest request, StreamObserver<SwitchGroupResponse> answer) {
            received.complete(request);
            CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS)
                .execute(() -> {
                  answer.onNext(SwitchGroupResponse.newBuilder().setEra(2).build());
                  answer.onCompleted();
                });
          }
        };
    try (var fake = new Fake(slow)) {
      var target = ProtocolSwitch.to("zab").leaderLease(Duration.ZERO);
      var groups = fake.client.within(Duration.ofSeconds(1)).groups();
      assertThat(groups.switchProtocol("orders", target).era()).isEqualTo(2);
      assertThat(received.get())
          .isEqualTo(
              SwitchGroupRequest.newBuilder()
                  .setName("orders")
                  .setProtocol("zab")
                  .setLeaderLeaseMillis(0)
                  .build());
    }
  }
}
