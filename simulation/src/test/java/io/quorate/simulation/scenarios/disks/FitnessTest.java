package io.quorate.simulation.scenarios.disks;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.errors.Failure;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Fitness;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.trials.OutageTrial;
import io.quorate.simulation.trials.StalledReader;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedNetwork;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.World;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A replica that cannot serve refuses calls, which then go elsewhere.
class FitnessTest {
  @ParameterizedTest
  @EnumSource
  void clusterServesAroundAVoter(OutageTrial.Outage outage) {
    var scenario = ChangeScenario.placed(4, 3, 600 * SECOND);
    var victim = scenario.followerOf(GROUP_A);

    new OutageTrial(scenario.cluster, new Draw(1)).run(victim, outage);

    scenario.write(victim);
  }

  @Test
  void nodeWithAHungDiskEndsTheStreamsThatItForwards() {
    var scenario = ChangeScenario.placed(4, 3, 600 * SECOND);
    var victim = scenario.without(GROUP_A).getFirst();

    new OutageTrial(scenario.cluster, new Draw(1)).run(victim, OutageTrial.Outage.DISK_HANGS);

    scenario.write(victim);
  }

  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void learnerThatIsCutOffRefusesCalls(Protocol protocol) {
    var scenario = ChangeScenario.of(3, protocol);
    var learner = scenario.site(4);
    scenario.calls.await(scenario.calls.add(scenario.site(1), learner, true));
    scenario.join(learner);
    scenario.settle();

    new OutageTrial(scenario.cluster, new Draw(1)).run(learner, OutageTrial.Outage.CUT_OFF);

    scenario.write(learner);
  }

  /// A learner that misses the notice that its group goes to sleep starts no election, which would
  /// wake the other replicas.
  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void learnerThatMissesTheNoticeOfSleepFindsItsLeaderAgain(Protocol protocol) {
    var scenario = ChangeScenario.of(3, protocol);
    var learner = scenario.site(4);
    scenario.calls.await(scenario.calls.add(scenario.site(1), learner, true));
    scenario.join(learner);
    scenario.settle();
    scenario.world.run(30 * SECOND);
    var leader = scenario.site(1);
    scenario.lead(leader, GROUP_A);
    scenario.world.run(10 * SECOND);
    // Without jitter, no late answer to its last heartbeat wakes the leader again.
    scenario.world.network().begin(SimulatedNetwork.Conditions.IDEAL);
    scenario.write(leader);

    // The leader falls asleep after three election timeouts.
    scenario.world.run(SECOND * 29 / 10);
    var mend = scenario.world.network().cut(leader.host.id(), learner.host.id());
    scenario.world.runUntil(
        () -> scenario.group(leader, GROUP_A).replica().isAsleep(), SECOND / 100, SECOND);
    scenario.world.run(SECOND / 100);
    assertThat(scenario.group(leader, GROUP_A).replica().isAsleep()).isTrue();
    assertThat(scenario.group(learner, GROUP_A).replica().isAsleep()).isFalse();
    mend.run();
    scenario.world.run(20 * SECOND);

    assertThat(scenario.group(learner, GROUP_A).fitness()).isEqualTo(Fitness.FIT);
    assertThat(scenario.group(learner, GROUP_A).replica().isAsleep()).isTrue();
  }

  /// If a recovered disk still counted as slow, elections would take up to twelve times as long for
  /// half a minute.
  @Test
  void idleDiskThatHasRecoveredNoLongerCountsAsSlow() {
    var scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    var world = scenario.world;
    var states = Scenario.nodeOf(scenario.site(1).host).diskStates();
    world.run(5 * SECOND);
    scenario.calls.put(scenario.site(1), "default", "k", "");
    world.run(30 * MILLISECOND);
    world.hosts().forEach(host -> host.hangDisk(3 * SECOND)); // the empty frame after the put
    world.run(2 * SECOND);
    assertThat(states.hasSlowDisks()).isTrue();

    world.run(5 * SECOND);

    assertThat(states.hasSlowDisks()).isFalse();
  }

  @Test
  void shortStallEndsNoStream() {
    var scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    var site = scenario.followerOf(GROUP_A);
    var watch = StalledReader.ofWatch(scenario.cluster, site, "a", Integer.MAX_VALUE);

    site.host.hangDisk(2 * SECOND);
    scenario.write(site);

    assertThat(watch.end()).isNull();
  }

  @Test
  void forwardedCallsGoToTheLeader() {
    var scenario = ChangeScenario.placed(4, 3, 600 * SECOND);
    var at = scenario.without(GROUP_A).getFirst();
    for (var leader : scenario.with(GROUP_A)) {
      scenario
          .with(GROUP_A)
          .forEach(site ->
              site.host.onLoop(
                  () -> scenario.group(site, GROUP_A).askForTransfer(leader.host.nodeId())));
      scenario.until("it leads", () -> leader.host.equals(scenario.world.leaderOf(GROUP_A)));
      scenario.world.run(SECOND / 4);
      scenario.write(at);

      var put = scenario.calls.await(scenario.calls.put(at, "a", "k", ""));
      assertThat(put.getHeader().getMemberId()).isEqualTo(leader.host.nodeId());
    }
  }

  @Test
  void voterThatCatchesUpLetsOthersServeItsCalls() {
    var scenario = ChangeScenario.placed(4, 3, 600 * SECOND);
    var lagging = scenario.followerOf(GROUP_A);
    lagging.host.switchOff();
    scenario.fill(scenario.without(GROUP_A).getFirst(), "a", 80);
    scenario
        .world
        .hosts()
        .forEach(host -> scenario.world.network().narrow(host.id(), lagging.host.id(), 100_000));
    lagging.host.switchOn();
    scenario.world.run(5 * SECOND);
    assertThat(scenario.group(lagging, GROUP_A).fitness()).isEqualTo(Fitness.BEHIND);

    long start = scenario.world.timeline().now();
    var put = scenario.calls.await(scenario.calls.put(lagging, "a", "k", ""));

    assertThat(put.getHeader().getMemberId()).isNotEqualTo(lagging.host.nodeId());
    assertThat(scenario.world.timeline().now() - start).isLessThan(2 * SECOND);
  }

  @Test
  void replicaWithoutAQuorumServesOnlyItsState() {
    var scenario = ChangeScenario.placed(5, 3, 600 * SECOND);
    scenario.with(GROUP_A).stream().skip(1).forEach(site -> site.host.switchOff());
    var at = scenario.without(GROUP_A).getFirst();
    scenario.world.run(8 * SECOND);

    assertThat(scenario.errorOf(scenario.calls.put(at, "a", "k", "")))
        .isEqualTo(Failure.NO_LEADER.text());
    var weak =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key1")).setSerializable(true);
    var read = scenario.calls.call(at, "a", "etcdserverpb.KV/Range", weak, RangeResponse.parser());
    assertThat(scenario.calls.await(read).getCount()).isOne();
    var snapshot = StalledReader.ofSnapshot(scenario.cluster, at, "a");
    scenario.world.run(SECOND);
    assertThat(snapshot.bytes()).isPositive();
  }

  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void slowDisksEverywhereKeepALeaderAndElectOne(Protocol protocol) {
    // The segments are large, because the two flushes that begin a new one can outlast a call.
    var settings = World.Settings.ofProduction(3, protocol);
    var scenario = new ChangeScenario(settings, new SimulatedStores());
    scenario.cluster.found(ChangeScenario.groups(protocol));
    scenario.world.run(5 * SECOND);
    // As on TCP, no frame overtakes another. Zab would open a new link, which takes several
    // flushes.
    scenario.world.network().begin(SimulatedNetwork.Conditions.IDEAL);
    scenario.world.network().apart(MILLISECOND / 10);
    scenario.world.hosts().forEach(host -> host.slowFlushes(2_250 * MILLISECOND));
    var leader = requireNonNull(scenario.world.leader());
    var site = scenario.followerOf(Node.DEFAULT_GROUP);

    for (int i = 0; i < 12; i++) {
      assertThat(scenario.errorOf(scenario.calls.put(site, "default", "k", ""))).isEmpty();
      scenario.world.run(8 * SECOND + i * SECOND / 4);
    }
    assertThat(scenario.world.leader()).isEqualTo(leader);

    leader.switchOff();
    scenario.until("another node leads", () -> scenario.world.leader() != null);
    // A reordered message makes a follower of Zab synchronize again, which outlasts a call.
    scenario.world.run(20 * SECOND);
    // A follower may need four flushes in a row, which outlast a call too.
    var next =
        requireNonNull(scenario.cluster.siteOf(requireNonNull(scenario.world.leader()).nodeId()));
    assertThat(scenario.errorOf(scenario.calls.put(next, "default", "k", ""))).isEmpty();
  }
}
