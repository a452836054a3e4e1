package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseKeepAliveResponse;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeepAliveTest {
  private static final long FAILS = -1;
  private static final long IS_BUSY = -2;

  /// Answers with the next element of `times`; 0 means that the lease does not exist.
  private static final class Service extends LeaseGrpc.LeaseImplBase {
    final BlockingQueue<Long> times = new LinkedBlockingQueue<>();
    final BlockingQueue<Long> asked = new LinkedBlockingQueue<>();

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          asked.add(request.getID());
          long time = times.isEmpty() ? 0 : times.remove();
          if (time == FAILS) {
            answers.onError(Status.UNAVAILABLE.asRuntimeException());
          } else if (time == IS_BUSY) {
            answers.onError(
                Status.RESOURCE_EXHAUSTED
                    .withDescription("etcdserver: too many requests")
                    .asRuntimeException());
          } else {
            answers.onNext(
                LeaseKeepAliveResponse.newBuilder().setID(request.getID()).setTTL(time).build());
          }
        }

        @Override
        public void onError(Throwable e) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private static final class Heard implements LeaseListener {
    private final BlockingQueue<String> all = new LinkedBlockingQueue<>();

    @Override
    public void onRenewal(long seconds) {
      all.add("renewed " + seconds);
    }

    @Override
    public void onInterruption(QuorateException failure) {
      all.add("interrupted " + failure.code());
    }

    @Override
    public void onEnd(QuorateException failure) {
      all.add("end " + failure.code());
    }

    String next() throws InterruptedException {
      return String.valueOf(all.poll(Fake.SECONDS, TimeUnit.SECONDS));
    }
  }

  @Test
  void renewsAfterFailuresUntilTheLeaseIsGone() throws Exception {
    var service = new Service();
    service.times.addAll(List.of(1L, 1L, FAILS, 1L, 0L));
    var heard = new Heard();
    try (var fake = new Fake(service)) {
      fake.client.leases().keepAlive(0x77, heard);
      assertThat(heard.next()).isEqualTo("renewed 1");
      assertThat(heard.next()).isEqualTo("renewed 1");
      assertThat(heard.next()).isEqualTo("interrupted UNAVAILABLE");
      assertThat(heard.next()).isEqualTo("renewed 1");
      assertThat(heard.next()).isEqualTo("end NOT_FOUND");
      assertThat(service.asked).containsOnly(0x77L).hasSize(5);
    }
  }

  /// The client retries a renewal that an overloaded node has refused even before its first
  /// successful renewal, because the node is reachable.
  @Test
  void renewsWhenANodeIsOverloaded() throws Exception {
    var service = new Service();
    service.times.addAll(List.of(IS_BUSY, IS_BUSY, 1L, IS_BUSY, 0L));
    var heard = new Heard();
    try (var fake = new Fake(service)) {
      fake.client.leases().keepAlive(0x77, heard);
      assertThat(heard.next()).isEqualTo("interrupted RESOURCE_EXHAUSTED");
      assertThat(heard.next()).isEqualTo("interrupted RESOURCE_EXHAUSTED");
      assertThat(heard.next()).isEqualTo("renewed 1");
      assertThat(heard.next()).isEqualTo("interrupted RESOURCE_EXHAUSTED");
      assertThat(heard.next()).isEqualTo("end NOT_FOUND");
    }
  }

  @Test
  void singleRenewalReturnsTheTtl() throws Exception {
    var service = new Service();
    service.times.add(9L);
    try (var fake = new Fake(service)) {
      assertThat(fake.client.leases().renew(5)).isEqualTo(9);
      assertThat(
              catchThrowableOfType(
                      QuorateException.Refused.class, () -> fake.client.leases().renew(5))
                  .getMessage())
          .contains("lease 5 does not exist");
    }
  }

  @Test
  void closingTheClientDoesNotReportALostLease() throws Exception {
    var service = new Service();
    service.times.add(30L);
    var heard = new Heard();
    try (var fake = new Fake(service)) {
      fake.client.leases().keepAlive(0x77, heard);
      assertThat(heard.next()).isEqualTo("renewed 30");
    }
    assertThat(heard.all.poll(200, TimeUnit.MILLISECONDS)).isNull();
  }
}
