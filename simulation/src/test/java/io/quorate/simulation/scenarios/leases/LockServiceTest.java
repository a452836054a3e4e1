package io.quorate.simulation.scenarios.leases;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.CompactionRequest;
import io.quorate.api.CompactionResponse;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseRevokeResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.lock.UnlockResponse;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the service `Lock` with complete nodes (etcd-L1 to L5).
class LockServiceTest {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final String EXPIRED = "2 mutex: session is expired";

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private final World world = scenario.world;

  @BeforeEach
  void begin() {
    scenario.begin();
    scenario.serve();
    for (int lease = 1; lease <= 3; lease++) {
      grant(lease, 600);
    }
  }

  private void grant(long lease, long ttlSeconds) {
    var grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttlSeconds).build();
    done(
        PendingCall.of(
            scenario,
            scenario.leader(),
            "etcdserverpb.Lease/LeaseGrant",
            grant,
            LeaseGrantResponse.parser()));
  }

  private <T> T done(PendingCall<T> call) {
    scenario.until(call::isAnswered, 20 * SECOND);
    return call.response();
  }

  private String failed(PendingCall<?> call) {
    scenario.until(call::isAnswered, 20 * SECOND);
    assertThat(call.reason()).as("the name of %s", call.error()).isNotNull();
    return String.valueOf(call.error());
  }

  private PendingCall<LockResponse> lock(SimulatedHost at, long lease) {
    var request =
        LockRequest.newBuilder().setName(ByteString.copyFromUtf8("l")).setLease(lease).build();
    return PendingCall.of(scenario, at, "v3lockpb.Lock/Lock", request, LockResponse.parser());
  }

  private PendingCall<UnlockResponse> unlock(String key) {
    var request = UnlockRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return PendingCall.of(
        scenario, scenario.leader(), "v3lockpb.Lock/Unlock", request, UnlockResponse.parser());
  }

  private List<String> keys() {
    var all = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
    var range =
        PendingCall.of(
            scenario, scenario.leader(), "etcdserverpb.KV/Range", all, RangeResponse.parser());
    return done(range).getKvsList().stream().map(kv -> kv.getKey().toStringUtf8()).toList();
  }

  private void waits(PendingCall<?> call) {
    world.run(SECOND);
    assertThat(call.isAnswered()).isFalse();
  }

  @Test
  void clientsGetTheLockInOrder() {
    var followers = scenario.followers();
    var first = done(lock(followers.getFirst(), 1));
    assertThat(first.getKey().toStringUtf8()).isEqualTo("l/1");
    assertThat(first.getHeader().getRevision()).isEqualTo(2);
    var second = lock(followers.getLast(), 2);
    waits(second);
    var third = lock(scenario.leader(), 3);
    waits(third);
    done(unlock("l/1"));
    assertThat(done(second).getKey().toStringUtf8()).isEqualTo("l/2");
    waits(third);
    done(unlock("l/2"));
    done(third);
    assertThat(keys()).containsExactly("l/3");
  }

  @Test
  void sameLeaseGetsTheSameKeyAgain() {
    var first = done(lock(scenario.leader(), 1));
    assertThat(done(lock(scenario.follower(), 1))).isEqualTo(withMemberOf(first));
  }

  private LockResponse withMemberOf(LockResponse response) {
    var header = response.getHeader().toBuilder().setMemberId(scenario.follower().id());
    return response.toBuilder().setHeader(header).build();
  }

  @Test
  void cancelledClientLeavesTheQueue() {
    done(lock(scenario.leader(), 1));
    var second = lock(scenario.follower(), 2);
    waits(second);
    var third = lock(scenario.leader(), 3);
    waits(third);
    second.cancel();
    assertThat(failed(second)).isEqualTo("14 etcdserver: server stopped");
    assertThat(keys()).containsExactly("l/1", "l/3");
    waits(third);
    done(unlock("l/1"));
    done(third);
  }

  /// The client goes while its calls to the store are under way.
  @Test
  void clientThatGoesEarlyLeavesNothing() {
    done(lock(scenario.leader(), 1));
    for (int i = 0; i < 50; i++) {
      var call = lock(scenario.follower(), i % 2 == 0 ? 2 : 0);
      world.run(i * MILLISECOND / 10);
      call.cancel();
      failed(call);
      assertThat(keys()).as("cancelled after %s00 us", i).containsExactly("l/1");
    }
    assertThat(scenario.storeOf(scenario.leader()).leases().ttls()).containsOnlyKeys(1L, 2L, 3L);
  }

  /// The lock is released at any moment around the read of the queue and the start of the watch,
  /// and the release is compacted.
  @Test
  void noReleaseIsMissed() {
    for (int i = 0; i < 60; i++) {
      done(lock(scenario.leader(), 1));
      var second = lock(scenario.follower(), 2);
      world.run(i * MILLISECOND / 20);
      var release = unlock("l/1");
      if (i % 3 > 0) {
        world.run((i % 3) * MILLISECOND / 4);
        var compaction =
            CompactionRequest.newBuilder()
                .setRevision(scenario.storeOf(scenario.leader()).revision());
        PendingCall.of(
            scenario,
            scenario.leader(),
            "etcdserverpb.KV/Compact",
            compaction.build(),
            CompactionResponse.parser());
      }
      done(release);
      done(second);
      done(unlock("l/2"));
    }
  }

  @Test
  void clientWhoseLeaseEndsMeanwhileGetsNoLock() {
    done(lock(scenario.leader(), 1));
    var second = lock(scenario.follower(), 2);
    waits(second);
    var revoke = LeaseRevokeRequest.newBuilder().setID(2).build();
    done(
        PendingCall.of(
            scenario,
            scenario.leader(),
            "etcdserverpb.Lease/LeaseRevoke",
            revoke,
            LeaseRevokeResponse.parser()));
    waits(second);
    done(unlock("l/1"));
    assertThat(failed(second)).isEqualTo(EXPIRED);
    assertThat(failed(lock(scenario.follower(), 2)))
        .isEqualTo("2 etcdserver: requested lease not found");
  }

  @Test
  void clientWithoutALeaseGetsOne() {
    var lock = done(lock(scenario.follower(), 0));
    var leases = scenario.storeOf(scenario.leader()).leases().ttls();
    assertThat(leases).hasSize(4).containsValue(60L);
    long granted = leases.keySet().stream().filter(id -> id > 3).findFirst().orElseThrow();
    assertThat(lock.getKey().toStringUtf8()).isEqualTo("l/" + Long.toHexString(granted));
    world.run(61 * SECOND);
    assertThat(keys()).isEmpty();
  }

  /// A client repeats its call at another node, and the first node notices later that the client
  /// has gone.
  @Test
  void abandonedCallTakesNoLockAway() {
    done(lock(scenario.leader(), 1));
    var followers = scenario.followers();
    var abandoned = lock(followers.getFirst(), 2);
    waits(abandoned);
    var repeated = lock(followers.getLast(), 2);
    waits(repeated);
    abandoned.cancel();
    failed(abandoned);
    assertThat(keys()).containsExactly("l/1", "l/2");
    done(unlock("l/1"));
    done(repeated);
    assertThat(keys()).containsExactly("l/2");
  }

  @Test
  void waitingSurvivesAnElectionButNotTheLossOfTheQuorum() { // etcd-L9
    done(lock(scenario.leader(), 1));
    var alone = scenario.follower();
    var second = lock(alone, 2);
    waits(second);
    scenario.cutOff(alone);
    world.run(3 * SECOND);
    assertThat(failed(lock(alone, 3))).isEqualTo("14 etcdserver: no leader");
    done(unlock("l/1"));
    scenario.reconnect(alone);
    done(second);

    var third = lock(alone, 3);
    waits(third);
    scenario.cutOff(alone);
    assertThat(failed(third)).isEqualTo("14 etcdserver: no leader");
    scenario.reconnect(alone);
    world.run(5 * SECOND);
    assertThat(keys()).containsExactly("l/2");
  }

  @Test
  void keyOfAClientThatGoesWithoutALeaderIsDeletedLater() {
    done(lock(scenario.leader(), 1));
    var alone = scenario.follower();
    var second = lock(alone, 2);
    waits(second);
    scenario.cutOff(alone);
    world.run(5 * SECOND);
    second.cancel();
    world.run(30 * SECOND);
    assertThat(keys()).containsExactly("l/1", "l/2");
    scenario.reconnect(alone);
    world.run(20 * SECOND);
    assertThat(keys()).containsExactly("l/1");
  }

  @Test
  void unlockNeedsAKeyButNoLock() {
    assertThat(failed(unlock(""))).isEqualTo("2 etcdserver: key is not provided");
    assertThat(done(unlock("none")).getHeader().getRevision()).isEqualTo(1);
  }
}
