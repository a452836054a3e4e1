package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseRevokeResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.ReserveRequest;
import io.quorate.api.quorate.ReserveResponse;
import io.quorate.api.quorate.ReservedPart;
import io.quorate.api.quorate.ReservedRange;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.notice.Notice;
import io.quorate.store.etcd.notice.NoticeCommands;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions overlap, so that some keys of group `b` are always locked. Other requests for these
/// keys have to be served nevertheless.
class StarvationTest extends TransactionScenario {
  private static final int CLIENTS = 18;

  private void keepReading(String key) {
    var read = reading("b", key);
    keepCommitting(CLIENTS, (own, value) -> read);
  }

  private PendingCall<RangeResponse> list(int node) {
    var request = RangeRequest.newBuilder().setKey(key("k")).setRangeEnd(key("l")).build();
    return call(node, "etcdserverpb.KV/Range", in("b"), request, RangeResponse.parser());
  }

  private long leased(String key, long ttlSeconds) {
    long lease = grant("b", ttlSeconds);
    var put = PutRequest.newBuilder().setKey(key(key)).setValue(key("1")).setLease(lease).build();
    done(call(0, "etcdserverpb.KV/Put", in("b"), put, PutResponse.parser()));
    return lease;
  }

  private PendingCall<ReserveResponse> reserve(String key) {
    var request =
        ReserveRequest.newBuilder()
            .addParts(
                ReservedPart.newBuilder()
                    .setGroup("b")
                    .addRanges(ReservedRange.newBuilder().setKey(key(key))))
            .build();
    var metadata =
        new Rpc.Metadata(false, null, new SessionId.Sequence(session, number + 1, number), null);
    return call(1, "quorate.v1.Transactions/Reserve", metadata, request, ReserveResponse.parser());
  }

  @Test
  void writeIsServedAmongReaders() {
    keepReading("price");
    assertThat(timeOf(put(1, "b", "price", "2"))).isLessThan(SECOND / 2);
  }

  @Test
  void reservedTransactionCommitsAmongReaders() {
    session = openSession("b");
    keepReading("price");
    done(reserve("price"));
    var commit = commit(1, reading("b", "price").addWrites(putOp("price", "2")));
    assertThat(timeOf(commit)).isLessThan(SECOND / 2);
    assertThat(commit.response().getCommitted()).isTrue();
    assertThat(get(2, "b", "price")).isEqualTo("2");
  }

  @Test
  void rangeIsServedAmongWriters() {
    keepCommitting(CLIENTS, (key, value) -> writing("b", key, value));
    // Lists many times, because a few lists might all find a gap between the locks, even without
    // claiming the keys.
    for (int i = 0; i < 12; i++) {
      assertThat(timeOf(list(i % 3))).isLessThan(SECOND / 4);
    }
  }

  @Test
  void transactionIsServedAmongClaims() {
    keepCommitting(CLIENTS, (key, value) -> writing("b", key, value));
    for (int i = 0; i < 9; i++) {
      int node = i % 3;
      keepCalling(next -> list(node));
      world.run(SECOND / 50);
    }
    for (int i = 0; i < 5; i++) {
      var commit = commit(1, writing("a", "k", "1"), writing("b", "k", "1"));
      assertThat(timeOf(commit)).isLessThan(SECOND / 2);
      assertThat(commit.response().getCommitted()).isTrue();
    }
  }

  /// The readers begin at several times, because the expiry may find a gap between them by chance.
  @ParameterizedTest
  @ValueSource(ints = {0, 7, 12, 19})
  void leaseExpiresAmongReaders(int delayMillis) {
    leased("alive", 2);
    world.run(delayMillis * SECOND / 1_000);
    keepReading("alive");
    keepReading("alive"); // with fewer readers, the expiry finds a gap without a claim
    assertThat(get(1, "b", "alive")).isEqualTo("1");
    world.run(5 * SECOND / 2);
    assertThat(get(1, "b", "alive")).isEmpty();
  }

  @Test
  void leaseIsRevokedAmongReaders() {
    var request = LeaseRevokeRequest.newBuilder().setID(leased("alive", 60)).build();
    keepReading("alive");
    var revoke =
        call(1, "etcdserverpb.Lease/LeaseRevoke", in("b"), request, LeaseRevokeResponse.parser());
    assertThat(timeOf(revoke)).isLessThan(SECOND / 2);
  }

  @Test
  void lockedLeaseDoesNotDelayOthers() throws Exception {
    leased("locked", 2);
    leased("free", 2);
    // A slow barrier lets the lessor find both leases expired at once.
    delayMessages(SECOND / 20);
    world.run(SECOND);
    prepare(reading("b", "locked"));
    world.run(3 * SECOND / 2);
    assertThat(get(1, "b", "free")).isEmpty();
    assertThat(get(1, "b", "locked")).isEqualTo("1");
  }

  @Test
  void claimOfADeadNodeDelaysOnlyItsKeysAndEnds() {
    var claim =
        new Notice.Claim(Footprint.reading(List.of(KeyRange.of(Bytes.utf8("k"), Bytes.EMPTY))));
    propose(ZAB, Command.of(NoticeCommands.ANNOUNCE, Notice.CODEC.encode(claim)).encode());
    assertThat(
            timeOf(commit(0, writing("a", "k", "1"), reading("b", "k").addWrites(putOp("l", "1")))))
        .isLessThan(SECOND / 2);
    assertThat(timeOf(commit(0, writing("a", "k", "1"), writing("b", "k", "1"))))
        .isBetween(SECOND, 3 * SECOND);
  }
}
