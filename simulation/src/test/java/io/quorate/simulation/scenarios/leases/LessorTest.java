package io.quorate.simulation.scenarios.leases;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// Tests the expiry of leases with complete nodes.
@ParameterizedClass
@Variants.OneProtocol
class LessorTest {
  private static final long LEASE = 7;
  private static final long TTL = 5 * SECOND;

  /// Maximum delay of an expiry in a healthy cluster.
  private static final long SOON = 600 * MILLISECOND;

  private final Scenario scenario;
  private final World world;

  LessorTest(Protocol protocol) {
    scenario = Scenario.ofThree(protocol);
    world = scenario.world;
  }

  @BeforeEach
  void begin() {
    scenario.begin();
    scenario.serve();
    // Until the feature level has risen, which takes a proposal, too.
    world.run(2 * SECOND);
  }

  private static final class Renewal implements Callback<LeaseState> {
    @Nullable LeaseState state;
    @Nullable CallFailure why;

    @Override
    public void onResult(LeaseState now) {
      state = now;
    }

    @Override
    public void onFailure(CallFailure unanswered) {
      why = unanswered;
    }
  }

  private Renewal ask(SimulatedHost host, boolean renew) {
    var renewal = new Renewal();
    host.onLoop(() -> Scenario.nodeOf(host).group().askLessor(renew, LEASE, Bytes.EMPTY, renewal));
    return renewal;
  }

  private void renewed(SimulatedHost host) {
    var renewal = ask(host, true);
    world.run(100 * MILLISECOND);
    assertThat(renewal.state).isEqualTo(new LeaseState(TTL / SECOND, TTL));
  }

  private void grant() {
    var request = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL / SECOND).build();
    done(scenario.leader(), "etcdserverpb.Lease/LeaseGrant", request);
  }

  private void done(SimulatedHost host, String method, MessageLite request) {
    var failures = new StringBuilder("unanswered");
    scenario.call(
        host,
        method,
        request,
        new Rpc.Reply() {
          @Override
          public void complete(Bytes response) {
            failures.setLength(0);
          }

          @Override
          public void fail(RpcError why) {
            failures.append(why.text());
          }
        });
    scenario.until(failures::isEmpty, SECOND);
    assertThat(failures.toString()).isEmpty();
  }

  /// Whether the lease exists at the most up-to-date node.
  private boolean lives() {
    var upToDate =
        world.hosts().stream()
            .filter(SimulatedHost::isUp)
            .max(
                Comparator.comparingLong(
                    host -> Scenario.nodeOf(host).group().replica().applied()));
    return scenario.storeOf(upToDate.orElseThrow()).leases().ttls().containsKey(LEASE);
  }

  private void livesForAnother(long nanos) {
    world.run(nanos - MILLISECOND);
    assertThat(lives()).as("the lease lives").isTrue();
  }

  private void goesSoon() {
    world.run(SOON);
    assertThat(lives()).as("the lease lives").isFalse();
  }

  @Test
  void leaseExpiresSoonAfterItsTtlWithItsKeys() {
    grant();
    long granted = world.timeline().now();
    var put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).setLease(LEASE).build();
    done(scenario.follower(), "etcdserverpb.KV/Put", put);
    livesForAnother(granted + TTL - world.timeline().now());
    goesSoon();
    for (var host : world.hosts()) {
      assertThat(scenario.storeOf(host).leases().ttls()).isEmpty();
      assertThat(scenario.storeOf(host).revision()).isEqualTo(3);
    }
  }

  @Test
  void renewalThroughAnyNodeRestartsTheTtl() {
    grant();
    for (var host : world.hosts()) {
      world.run(4 * SECOND);
      renewed(host);
    }
    livesForAnother(TTL - 100 * MILLISECOND);
    goesSoon();
  }

  /// Any node renews a lease right after its grant, even if that node has not applied the grant yet
  /// (etcd-156).
  @Test
  void grantIsKnownToEveryNodeAtOnce() {
    grant();
    for (var host : scenario.followers()) {
      renewed(host);
    }
  }

  @Test
  void missingLeaseIsNotRenewed() {
    var never = ask(scenario.follower(), true);
    world.run(SECOND);
    assertThat(never.state).isEqualTo(LeaseState.GONE);
    grant();
    world.run(TTL + SOON);
    var gone = ask(scenario.follower(), true);
    world.run(SECOND);
    assertThat(gone.state).isEqualTo(LeaseState.GONE);
  }

  @Test
  void remainingTimeIsReadWithoutARenewal() {
    grant();
    world.run(SECOND);
    var answer = ask(scenario.follower(), false);
    world.run(SECOND);
    var state = requireNonNull(answer.state);
    assertThat(state.ttlSeconds()).isEqualTo(5);
    assertThat(state.remainingNanos()).isBetween(3_900 * MILLISECOND, 4 * SECOND);
  }

  /// A new leader gives each lease its full TTL again (SK04, L6).
  @Test
  void newLeaderRestartsEachTtl() {
    grant();
    world.run(4 * SECOND);
    scenario.leader().crash(SimulatedDisk.Loss.NOTHING);
    scenario.until(() -> world.leader() != null, 3 * SECOND);
    livesForAnother(TTL);
    world.run(SECOND);
    assertThat(lives()).isFalse();
  }

  /// SK03, L6: a lessor proposes an expiry and is then isolated. The next lessor renews the lease
  /// before the expiry is applied.
  @Test
  void expiryOfAReplacedLessorHasNoEffect() {
    grant();
    var deposed = scenario.leader();
    scenario.until(() -> Scenario.nodeOf(deposed).group().pendingProposals() > 0, TTL + SECOND);
    assertThat(Scenario.nodeOf(deposed).group().pendingProposals()).isOne();
    scenario.cutOff(deposed);
    scenario.until(() -> world.leader() != null && world.leader() != deposed, 3 * SECOND);
    world.run(500 * MILLISECOND);
    renewed(scenario.leader());
    scenario.reconnect(deposed);
    scenario.until(() -> Scenario.nodeOf(deposed).group().pendingProposals() == 0, 2 * SECOND);
    assertThat(Scenario.nodeOf(deposed).group().failedProposals()).isZero();
    assertThat(lives()).isTrue();
    renewed(deposed);
  }

  /// A lease whose expiry is already proposed is not renewed (etcd-162, L7).
  @Test
  void expiringLeaseIsNotRenewed() {
    grant();
    var lessor = scenario.leader();
    var group = Scenario.nodeOf(lessor).group();
    scenario.until(() -> group.pendingProposals() > 0, TTL + SECOND);
    scenario
        .followers()
        .forEach(host -> world.network().slow(host.id(), lessor.id(), 200 * MILLISECOND));
    var asked = ask(lessor, true);
    world.run(100 * MILLISECOND);
    assertThat(asked.state).isNull();
    world.run(SECOND);
    assertThat(asked.state).isEqualTo(LeaseState.GONE);
    assertThat(lives()).isFalse();
  }

  @Test
  void pausedLessorHandlesRenewalsBeforeExpiries() {
    grant();
    var lessor = scenario.leader();
    world.run(4_500 * MILLISECOND);
    lessor.pause(800 * MILLISECOND);
    world.run(10 * MILLISECOND);
    var renewal = ask(scenario.follower(), true);
    world.run(SECOND);
    assertThat(world.leader()).isSameAs(lessor);
    assertThat(renewal.state).isEqualTo(new LeaseState(TTL / SECOND, TTL));
    livesForAnother(TTL - 300 * MILLISECOND);
    goesSoon();
  }

  @Test
  void replacedPausedLessorExpiresNoRenewedLease() {
    grant();
    var followers = scenario.followers();
    world.run(4 * SECOND);
    scenario.leader().pause(4 * SECOND);
    scenario.until(() -> followers.stream().anyMatch(Scenario::leads), 3 * SECOND);
    world.run(500 * MILLISECOND);
    renewed(followers.getFirst());
    livesForAnother(TTL - 100 * MILLISECOND);
    goesSoon();
  }

  /// Without a leader, requests about leases fail after a timeout (etcd-163).
  @Test
  void withoutALeaderLeaseRequestsFail() {
    grant();
    var alone = scenario.follower();
    scenario.cutOff(alone);
    world.run(3 * SECOND);
    var asked = ask(alone, true);
    world.run(6 * SECOND);
    assertThat(asked.why).isNull();
    world.run(2 * SECOND);
    assertThat(asked.state).isNull();
    assertThat(asked.why).isEqualTo(CallFailure.NO_LEADER_IN_TIME);
  }

  @Test
  void isolatedLessorNeitherRenewsNorExpires() {
    grant();
    var lessor = scenario.leader();
    world.run(TTL - 500 * MILLISECOND);
    scenario.cutOff(lessor);
    var asked = ask(lessor, true);
    world.run(2 * SECOND);
    assertThat(asked.state).isNull();
    assertThat(scenario.storeOf(lessor).leases().ttls()).containsKey(LEASE);
    assertThat(Scenario.nodeOf(lessor).group().pendingProposals()).isZero();
  }
}
