package io.quorate.system.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.quorate.AcknowledgeRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.system.Cluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that a write of a session takes effect once, whichever nodes it is sent to.
class SessionIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final Metadata.Key<String> SETTLED = key("quorate-settled");

  private final List<ManagedChannel> channels = new ArrayList<>();

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private PutResponse put(int node, String session, String sequence) {
    var headers = new Metadata();
    headers.put(key("quorate-session"), session + "/" + sequence);
    return KVGrpc.newBlockingStub(channels.get(node - 1))
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .put(PutRequest.newBuilder().setKey(KEY).setPrevKv(true).build());
  }

  private SessionsGrpc.SessionsBlockingStub sessions(int node) {
    return SessionsGrpc.newBlockingStub(channels.get(node - 1));
  }

  private long version() {
    return KVGrpc.newBlockingStub(channels.getFirst())
        .range(RangeRequest.newBuilder().setKey(KEY).build())
        .getKvs(0)
        .getVersion();
  }

  private void assertRefused(Status.Code code, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> {
              assertThat(e.getStatus().getCode()).as(e.getMessage()).isEqualTo(code);
              assertThat(e.getStatus().getDescription()).startsWith("quorate: ");
              assertThat(e.getTrailers().get(SETTLED)).isNull();
            });
  }

  @Test
  void repeatedWriteTakesEffectOnce() throws Exception {
    try (var cluster = Cluster.of(3, "session").startAll()) {
      for (int node = 1; node <= 3; node++) {
        channels.add(
            Grpc.newChannelBuilder(cluster.endpoint(node), InsecureChannelCredentials.create())
                .build());
      }
      var leases = LeaseGrpc.newBlockingStub(channels.getFirst());
      long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
      var open = OpenSessionRequest.newBuilder().setLeaseId(lease).build();
      var session = sessions(1).open(open).getSession();

      var first = put(1, session, "1");
      for (int node = 1; node <= 3; node++) {
        var again = put(node, session, "1");
        assertThat(again.getHeader().getRevision()).isEqualTo(first.getHeader().getRevision());
      }
      put(2, session, "2/1");
      assertThat(version()).isEqualTo(2);
      assertRefused(Status.Code.OUT_OF_RANGE, () -> put(1, session, "1"));

      cluster.kill(2);
      cluster.start(2);
      cluster.awaitReady(2);
      var second = put(2, session, "2");
      assertThat(second.getPrevKv().getVersion()).isEqualTo(1);

      var settle = SettleRequest.newBuilder().setSession(session);
      assertThat(sessions(3).settle(settle.setSequence(2).build()).getTookEffect()).isTrue();
      assertThat(sessions(3).settle(settle.setSequence(3).build()).getTookEffect()).isFalse();
      assertThatThrownBy(() -> put(1, session, "3"))
          .isInstanceOfSatisfying(
              StatusRuntimeException.class,
              e -> assertThat(e.getTrailers().get(SETTLED)).isEqualTo("true"));
      sessions(1)
          .acknowledge(
              AcknowledgeRequest.newBuilder().setSession(session).setAcknowledged(3).build());
      assertRefused(Status.Code.OUT_OF_RANGE, () -> put(2, session, "2"));

      assertRefused(Status.Code.INVALID_ARGUMENT, () -> put(1, "x", "4/3"));
      assertRefused(Status.Code.INVALID_ARGUMENT, () -> put(1, session, "3/3"));
      var foreign = "1" + session.substring(session.indexOf('-'));
      assertRefused(Status.Code.NOT_FOUND, () -> put(1, foreign, "4/3"));
      leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
      assertRefused(Status.Code.NOT_FOUND, () -> put(1, session, "4/3"));
      assertThat(version()).isEqualTo(2);
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }
}
