package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.nodeOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.consensus.Era;
import io.quorate.consensus.Protocol;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.trials.SicknessTrial;
import io.quorate.simulation.trials.SicknessTrial.Sickness;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedNetwork.Acknowledgements;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A leader that is slow or half connected hands over, and nobody else moves (G1, G2).
@ParameterizedClass
@Variants.OneProtocol
@Tag("slow")
class SickLeaderTest {
  private static final long IN_TIME = 8 * SECOND;

  private final Protocol protocol;
  private final ChangeScenario scenario;
  private final World world;
  private final Site first;
  private final Site client;

  SickLeaderTest(Protocol protocol) {
    this.protocol = protocol;
    scenario =
        new ChangeScenario(
            World.Settings.ofProduction(3, protocol), SimulatedStores.ofProduction());
    world = scenario.world;
    first = scenario.site(1);
    client = scenario.site(2);
  }

  private void begin() {
    begin(Map.of("default", protocol.name()));
  }

  private void begin(Map<String, String> groups) {
    scenario.cluster.found(new TreeMap<>(groups));
    world.run(3 * SECOND);
    scenario.lead(first, Node.DEFAULT_GROUP);
    every(100 * MILLISECOND, () -> scenario.calls.put(client, "default", "key", ""));
    world.run(2 * SECOND);
  }

  private void every(long nanos, Runnable action) {
    world.timeline().repeat(world.timeline().now(), Long.MAX_VALUE, () -> nanos, action);
  }

  private void putLargeValue(Site at) {
    scenario.calls.put(at, "default", "large", "x".repeat(40_000));
  }

  private void strike(Sickness sickness) {
    sickness.strike(world, first.host, client.host);
  }

  private boolean isLeftWithin(SimulatedHost host, long nanos) {
    return world.runUntil(
        () -> world.leader() != null && !host.equals(world.leader()), 10 * MILLISECOND, nanos);
  }

  private void checkNobodyMoves(long nanos) {
    var terms = scenario.cluster.checker.highestTerms();
    world.run(nanos);
    assertThat(scenario.cluster.checker.highestTerms()).isEqualTo(terms);
  }

  private List<String> warnings(Site at) {
    return scenario.calls.await(scenario.calls.status(at)).getWarningsList();
  }

  /// The leader was chosen by an operator, before it fell sick.
  @ParameterizedTest
  @EnumSource(names = "SILENT_HOST", mode = EnumSource.Mode.EXCLUDE)
  void sickLeaderHandsOver(Sickness sickness) {
    begin();

    strike(sickness);

    // Lost packets also delay the reports, and the hand-over itself.
    long lost = sickness == Sickness.LOSSY_LINKS ? 2 * SECOND : 0;
    assertThat(isLeftWithin(first.host, IN_TIME + lost)).isTrue();
  }

  /// All nodes lack CPU time, so none counts as slower than the others. A garbage collection pauses
  /// the leader again and again.
  @Test
  void overloadedLeaderOutlastsPausesAboveTheElectionTimeout() {
    begin(Map.of("default", protocol.name(), "sleeping", protocol.name()));
    scenario.lead(first, ChangeScenario.GROUP_A);
    world.hosts().forEach(host -> host.throttle(100 * MILLISECOND));
    checkNobodyMoves(6 * SECOND);

    for (int i = 0; i < 5; i++) {
      first.host.pause(1_600 * MILLISECOND);
      checkNobodyMoves(5 * SECOND);
    }
    first.host.pause(5 * SECOND);
    world.run(4_500 * MILLISECOND);
    assertThat(List.of(client, scenario.site(3)))
        .as("a longer pause ends its leadership")
        .anyMatch(site -> nodeOf(site.host).group().isLeader());
  }

  /// Each iteration of each loop takes longer than the interval between heartbeats.
  @Test
  void nodesWhoseLoopsAreAlwaysSlowKeepTheirLeaderAndCommit() {
    begin();
    world.hosts().forEach(host -> host.slowIterations(150 * MILLISECOND));

    checkNobodyMoves(6 * SECOND);
    scenario.calls.await(scenario.calls.put(client, "default", "late", ""));
    assertThat(world.leader()).isEqualTo(first.host);
  }

  /// Large values pile up behind each lost packet, so the lossy links look as if they were merely
  /// full.
  @Test
  void lossyLeaderUnderLoadCountsAsSlow() {
    begin();
    every(50 * MILLISECOND, () -> putLargeValue(client));

    strike(Sickness.LOSSY_LINKS);

    var verdict = nodeOf(first.host).sickNodes();
    assertThat(world.runUntil(verdict::isSlow, 10 * MILLISECOND, IN_TIME + 2 * SECOND)).isTrue();
  }

  /// The links carry just as much as the leader sends, behind a backlog of a second.
  @Test
  void fullLinksThatStallNowAndThenMoveNobody() {
    begin();
    var network = world.network();
    long leader = first.host.id();
    var followers = List.of(client.host.id(), scenario.site(3).host.id());
    followers.forEach(follower -> network.narrow(leader, follower, 810_000));
    for (int i = 0; i < 20; i++) {
      putLargeValue(first);
    }
    every(50 * MILLISECOND, () -> putLargeValue(first));
    checkNobodyMoves(7 * SECOND);

    for (int i = 0; i < 2; i++) {
      for (long follower : followers) {
        var stall = network.acknowledge(leader, follower, Acknowledgements.NEVER);
        world.timeline().in(300 * MILLISECOND, stall);
      }
      checkNobodyMoves(3 * SECOND);
      assertThat(nodeOf(first.host).sickNodes().symptomsSince()).isLessThan(Long.MAX_VALUE);
      checkNobodyMoves(5 * SECOND);
    }
  }

  @Test
  void lagThatDisappearsForMomentsStillCounts() {
    begin();
    var timeline = world.timeline();
    for (int i = 1; i <= 3; i++) {
      timeline.in(3 * SECOND * i, () -> world.network().showLags(false));
      timeline.in(3 * SECOND * i + SECOND, () -> world.network().showLags(true));
    }

    strike(Sickness.SLOW_LINKS);

    assertThat(isLeftWithin(first.host, IN_TIME + SECOND)).isTrue();
  }

  /// The node's loop runs late, but no ping shows it, as if each ping happened to arrive while the
  /// node runs.
  @Test
  void lateLoopCountsAlthoughNoPingIsLate() {
    begin();
    world.network().showLags(false);

    strike(Sickness.SLOW_CPU);

    assertThat(isLeftWithin(first.host, IN_TIME)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void leadershipComesToRest(Sickness sickness) {
    new SicknessTrial(1, 3, protocol, sickness).run();
  }

  @ParameterizedTest
  @CsvSource({"SLOW_CPU, its process runs late", "SLOW_DISK, its flushes", "SLOW_LINKS, its links"})
  void eachNodeNamesTheSlowOneAndTheCause(Sickness sickness, String cause) {
    begin();

    strike(sickness);
    world.run(10 * SECOND);

    assertThat(warnings(client))
        .singleElement()
        .asString()
        .startsWith("n1 is slow, because " + cause);
    assertThat(warnings(first)).singleElement().asString().matches("n1 is slow \\(by \\d+ ms\\).*");

    world.network().heal();
    first.host.heal();
    world.run(7 * SECOND);

    assertThat(warnings(client)).isEmpty();
  }

  @Test
  void halfConnectedNodeNamesItsMissingLink() {
    begin();

    strike(Sickness.CUT_OUT);
    world.run(IN_TIME);

    assertThat(warnings(first)).singleElement().asString().startsWith("n1 has no link to n2");
    assertThat(warnings(scenario.site(3))).isEmpty();
  }

  @Test
  void leaderThatLacksALearnerHandsOver() {
    var withLearner = new Scenario(1, World.Settings.of(4, 1, protocol, Era.Options.DEFAULT));
    withLearner.begin();
    var leader = withLearner.leader();
    var learner =
        withLearner.followers().stream()
            .filter(host -> nodeOf(leader).isLearner(host.id()))
            .findFirst()
            .orElseThrow();

    Sickness.CUT_OUT.strike(withLearner.world, leader, learner);
    withLearner.world.run(IN_TIME);

    assertThat(withLearner.leader()).isNotSameAs(leader);
    assertThat(nodeOf(learner).group().leadership().leader()).isNotNull();
  }

  /// A pause and the heartbeat interval before it must stay below the election timeout. Otherwise
  /// the leader has heard no quorum for that time, and has to step down (R16).
  @Test
  void singlePausesMoveNobody() {
    begin();
    for (int i = 0; i < 10; i++) {
      first.host.pause(880 * MILLISECOND);
      checkNobodyMoves(5_300 * MILLISECOND);
    }
  }

  @Test
  void shortSicknessMovesNobody() {
    begin();
    world.timeline().in(SECOND, first.host::heal);

    strike(Sickness.SLOW_DISK);

    checkNobodyMoves(20 * SECOND);
  }

  @Test
  void nobodyMovesIfAllAreSlow() {
    begin();

    world.hosts().forEach(host -> host.slowFlushes(100 * MILLISECOND));
    first.host.slowFlushes(200 * MILLISECOND);

    checkNobodyMoves(30 * SECOND);
  }

  @Test
  void nobodyMovesIfOnlyTwoAreUp() {
    begin();
    scenario.site(3).host.switchOff();

    strike(Sickness.SLOW_DISK);

    checkNobodyMoves(30 * SECOND);
    assertThat(warnings(client)).noneMatch(line -> line.contains("slow"));
  }

  @Test
  void operatorMayChooseASickLeader() {
    begin();
    strike(Sickness.SLOW_CPU);
    assertThat(isLeftWithin(first.host, IN_TIME)).isTrue();

    scenario.lead(first, Node.DEFAULT_GROUP);
    world.run(SECOND);

    checkNobodyMoves(30 * SECOND);
    assertThat(warnings(first)).anyMatch(line -> line.contains("after a move-leader"));
  }

  @Test
  void leaderZoneKeepsASickLeader() {
    begin();
    nodeOf(first.host).leaderChoice().preferBy((_, node) -> node == first.host.nodeId());

    strike(Sickness.SLOW_CPU);

    checkNobodyMoves(30 * SECOND);
  }

  /// The load slows down whichever node leads, so moving the leadership does not help.
  @Test
  void loadThatSlowsEachLeaderMovesItEverMoreRarely() {
    begin();
    var stays = new ArrayList<Long>();
    for (int i = 0; i < 3; i++) {
      var leader = requireNonNull(world.leader());
      var end = leader.throttle(200 * MILLISECOND);
      long start = world.timeline().now();
      assertThat(isLeftWithin(leader, 140 * SECOND)).isTrue();
      stays.add((world.timeline().now() - start) / (60 * SECOND));
      end.run();
    }

    assertThat(stays).as("whole minutes").containsExactly(0L, 1L, 2L);
  }

  @Test
  void leasesThatRunOutDelayOnlyARepeatedHandOver() {
    begin();
    scenario
        .cluster
        .sites(Site.Use.MEMBER)
        .forEach(site -> scenario.cluster.machines.services(site.host));
    var grant = LeaseGrantRequest.newBuilder().setTTL(5);
    Runnable abandonLease =
        () ->
            scenario.calls.call(
                client,
                "default",
                "etcdserverpb.Lease/LeaseGrant",
                grant,
                LeaseGrantResponse.parser());
    every(SECOND / 2, abandonLease);
    strike(Sickness.SLOW_CPU);
    assertThat(isLeftWithin(first.host, IN_TIME)).isTrue();
    first.host.heal();
    world.run(10 * SECOND);
    scenario.lead(first, Node.DEFAULT_GROUP);
    world.run(SECOND);

    strike(Sickness.SLOW_CPU);

    checkNobodyMoves(20 * SECOND);
    assertThat(warnings(first)).anyMatch(line -> line.contains("a lease is running out"));
  }
}
