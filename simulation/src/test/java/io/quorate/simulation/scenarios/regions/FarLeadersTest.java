package io.quorate.simulation.scenarios.regions;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseLeasesRequest;
import io.quorate.api.LeaseLeasesResponse;
import io.quorate.api.SnapshotRequest;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.node.Node;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.Regions;
import io.quorate.simulation.world.SimulatedNetwork;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// Elections and hand-overs over links that are long, busy or down, with the limits of real nodes.
@ParameterizedClass
@Variants.OneProtocol
@Tag("slow")
class FarLeadersTest {
  private static final int OTHER = 2;

  private final Protocol protocol;
  private final ChangeScenario scenario;
  private final World world;

  FarLeadersTest(Protocol protocol) {
    this.protocol = protocol;
    this.scenario =
        new ChangeScenario(
            World.Settings.ofProduction(3, protocol), SimulatedStores.ofProduction());
    this.world = scenario.world;
  }

  private void begin(long... roundTrips) {
    found();
    Regions.ofMillis(roundTrips).spread(world);
    world.run(6 * SECOND);
  }

  /// The first two sites are a quorum in one room, so the third does not slow them.
  private void beginWithThirdSiteAway(long roundTripMillis) {
    found();
    long far = scenario.site(3).host.id();
    world
        .network()
        .apart((one, other) -> one == far || other == far ? roundTripMillis * MILLISECOND / 2 : 0);
    world.run(6 * SECOND);
  }

  private void found() {
    scenario.cluster.useZones(3_600 * SECOND);
    scenario.cluster.found(
        new TreeMap<>(Map.of("default", protocol.name(), "other", protocol.name())));
    scenario.lead(scenario.site(1), Node.DEFAULT_GROUP);
    scenario.lead(scenario.site(2), OTHER);
  }

  private void keepWriting(Site at, int bytes) {
    scenario
        .calls
        .put(at, "other", "k", "x".repeat(bytes))
        .whenOver(() -> world.timeline().in(MILLISECOND, () -> keepWriting(at, bytes)));
  }

  /// Saturates the links from the second node, so that each of its messages waits for about two
  /// seconds.
  private void fillLinks() {
    for (int to : List.of(1, 3)) {
      world.network().narrow(scenario.site(2).host.id(), scenario.site(to).host.id(), 100_000);
    }
    IntStream.range(0, 10).forEach(_ -> keepWriting(scenario.site(2), 20_000));
    world.run(6 * SECOND);
  }

  private void wishLeaderZone(int site) {
    var settings =
        GroupSettings.newBuilder().setLeaderZone(scenario.cluster.zoneOf(scenario.site(site).host));
    scenario.calls.await(scenario.calls.configure(scenario.site(1), "other", settings));
  }

  private boolean leads(int site, int group) {
    return scenario.group(scenario.site(site), group).isLeader();
  }

  private List<String> warnings(int site) {
    return scenario.calls.await(scenario.calls.status(scenario.site(site))).getWarningsList();
  }

  @Test
  void electionEndsBehindTheDataOfAnotherGroup() {
    begin(40, 40, 40);
    fillLinks();

    scenario.site(1).host.switchOff();

    assertThat(
            world.runUntil(
                () -> leads(2, Node.DEFAULT_GROUP) || leads(3, Node.DEFAULT_GROUP),
                100 * MILLISECOND,
                14 * SECOND))
        .isTrue();
  }

  @Test
  void handOverEndsBehindTheDataOfAnotherGroup() {
    begin(40, 40, 40);
    scenario.lead(scenario.site(2), Node.DEFAULT_GROUP);
    fillLinks();
    scenario.calls.put(scenario.site(2), "default", "k", "v");
    world.run(10 * MILLISECOND);
    var leader = scenario.group(scenario.site(2), Node.DEFAULT_GROUP);

    scenario.site(2).host.onLoop(() -> leader.askForTransfer(scenario.id(3)));

    scenario.until("the third node leads", () -> leads(3, Node.DEFAULT_GROUP));
  }

  /// The far voter always lacks the 400 entries of one round trip. The links keep the order of
  /// frames, as TCP does, because a follower of Zab begins again after each reordering.
  @Test
  void busyGroupMovesToItsFarLeaderZone() {
    beginWithThirdSiteAway(400);
    world.network().begin(SimulatedNetwork.Conditions.IDEAL);
    world
        .timeline()
        .repeat(
            world.timeline().now(),
            Long.MAX_VALUE,
            () -> MILLISECOND,
            () -> scenario.calls.put(scenario.site(2), "other", "k", "v"));
    world.run(2 * SECOND);
    wishLeaderZone(3);

    assertThat(world.runUntil(() -> leads(3, OTHER), 100 * MILLISECOND, 5 * SECOND)).isTrue();
  }

  @Test
  void leaderZoneWaitsForItsMissingLinkAndSaysSo() {
    begin(60, 60, 60);
    scenario.cut(scenario.site(1), scenario.site(3));
    scenario.cut(scenario.site(3), scenario.site(1));
    wishLeaderZone(3);
    scenario.restart(scenario.site(3));

    world.run(20 * SECOND);

    assertThat(leads(2, OTHER)).isTrue();
    assertThat(warnings(2))
        .containsExactly(
            "in the group other, moving the leader to its zone is not possible: n3 has links to"
                + " fewer voters than this node");
    world.network().mend(scenario.site(1).host.id(), scenario.site(3).host.id());
    world.network().mend(scenario.site(3).host.id(), scenario.site(1).host.id());
    scenario.until("the leader moves", () -> leads(3, OTHER));
    world.run(3 * SECOND);
    assertThat(warnings(2)).isEmpty();
  }

  @Test
  void unmeasuredLinkIsFar() {
    begin(60, 60, 60);
    scenario.cut(scenario.site(2), scenario.site(3));
    scenario.cut(scenario.site(3), scenario.site(2));
    scenario.restart(scenario.site(3));
    world.run(5 * SECOND);

    var distances = Scenario.nodeOf(scenario.site(1).host).distances();
    var era = scenario.group(scenario.site(1), Node.DEFAULT_GROUP).replica().era();
    assertThat(distances.toQuorum(scenario.id(3), era)).isGreaterThanOrEqualTo(60 * MILLISECOND);
    assertThat(distances.reachOf(scenario.id(3), era)).isEqualTo(2);
  }

  @Test
  void nodeWithoutAQuorumNamesTheVotersThatItLacks() {
    begin(1, 1, 1);
    scenario.site(1).host.switchOff();
    scenario.site(3).host.switchOff();

    world.run(10 * SECOND);

    assertThat(warnings(2))
        .singleElement()
        .asString()
        .contains(
            "in the groups default, other, electing a leader keeps failing",
            "no link to",
            "n1",
            "n3");
  }

  @Test
  void leaderShowsWhatAFarNodeHasAcknowledged() {
    begin(200, 200, 200);
    var leader = scenario.site(1);
    var far = scenario.site(2);

    var grant = LeaseGrantRequest.newBuilder().setTTL(600);
    scenario.calls.await(
        scenario.calls.call(
            far, "default", "etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser()));
    var list =
        scenario.calls.call(
            leader,
            "default",
            "etcdserverpb.Lease/LeaseLeases",
            LeaseLeasesRequest.newBuilder(),
            LeaseLeasesResponse.parser());
    assertThat(scenario.calls.await(list).getLeasesCount()).isOne();

    scenario.calls.await(scenario.calls.put(far, "default", "k", "acknowledged"));
    var saved = new StringBuilder();
    var responses =
        new StreamRpc.Responses() {
          @Override
          public void requestNext() {}

          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void send(Bytes piece) {
            saved.append(piece.toUtf8());
          }

          @Override
          public void complete() {}

          @Override
          public void fail(RpcError why) {}
        };
    scenario.cluster.root.open(
        leader.host,
        "etcdserverpb.Maintenance/Snapshot",
        SnapshotRequest.getDefaultInstance(),
        () -> responses,
        _ -> {});
    world.run(SECOND);
    assertThat(saved).contains("acknowledged");
  }

  /// The sender must keep several pieces of the image in flight. With one piece per round trip, the
  /// pieces alone would take 3.2 s.
  @Test
  void imageFillsALongLink() {
    beginWithThirdSiteAway(200);
    var far = scenario.site(3);
    far.host.switchOff();
    for (int i = 0; i < 128; i++) {
      scenario.calls.await(
          scenario.calls.put(scenario.site(2), "other", "k" + i, "x".repeat(1 << 19)));
    }
    world.run(20 * SECOND);
    far.host.switchOn();
    scenario.until(
        "the copy begins",
        () ->
            scenario.find(far, OTHER) != null
                && scenario.group(far, OTHER).replica().isInstalling());
    long start = world.timeline().now();
    scenario.until("the copy ends", () -> !scenario.group(far, OTHER).replica().isInstalling());
    assertThat(world.timeline().now() - start).isLessThan(3 * SECOND);
  }
}
