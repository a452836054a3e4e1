package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.quorate.api.MemberRemoveRequest;
import io.quorate.api.quorate.GroupActivity;
import io.quorate.api.quorate.LeaderEvent;
import io.quorate.api.quorate.MoveGroupLeaderRequest;
import io.quorate.api.quorate.MoveGroupLeaderResponse;
import io.quorate.api.quorate.NodeOverview;
import io.quorate.api.quorate.OverviewRequest;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The calls that show lag and changes of leader, and that move a leader from any node.
class OverviewTest extends GroupFixture {
  private static final String GROUP = "orders";

  OverviewTest() {
    super(new Scenario(1, World.Settings.of(3, Raft.PROTOCOL), Checker.NONE));
  }

  private OverviewResponse overview() {
    return done(
        call(
            0,
            GroupEntry.DEFAULT,
            "quorate.v1.Groups/Overview",
            OverviewRequest.getDefaultInstance(),
            OverviewResponse.parser()));
  }

  private NodeOverview overviewOf(int node) {
    return overview().getNodesList().stream()
        .filter(each -> each.getId() == world.host(node).id())
        .findFirst()
        .orElseThrow();
  }

  /// @return the error; empty if the call succeeds
  private String move(String group, long to) {
    var request = MoveGroupLeaderRequest.newBuilder().setName(group).setNodeId(to).build();
    var call =
        call(
            0,
            GroupEntry.DEFAULT,
            "quorate.v1.Groups/MoveLeader",
            request,
            MoveGroupLeaderResponse.parser());
    scenario.until(call::isAnswered, 40 * SECOND);
    return call.isDone() ? "" : String.valueOf(call.error());
  }

  @ParameterizedTest
  @MethodSource("io.quorate.node.settings.Protocols#names")
  void anyNodeMovesTheLeaderOfASleepingGroup(String protocol) {
    create(0, GROUP, protocol);
    for (int node : new int[] {1, 2, 0, 0}) {
      world.run(10 * SECOND);
      assertThat(move(GROUP, world.host(node).id())).isEmpty();
      assertThat(list(0).getLast().getLeaderNodeId()).isEqualTo(world.host(node).id());
    }
    assertThat(overview().getEventsList())
        .filteredOn(event -> event.getGroup().equals(GROUP))
        .extracting(LeaderEvent::getAgeMillis)
        .isSorted()
        .hasSizeGreaterThanOrEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void changeOfMembersIsNoChangeOfLeader(String protocol) {
    create(0, GROUP, protocol);
    assertThat(move(GroupEntry.DEFAULT, world.host(0).id())).isEmpty();
    assertThat(move(GROUP, world.host(1).id())).isEmpty();
    world.run(SECOND);
    var before = overview().getEventsList().stream().map(LeaderEvent::getDescription).toList();

    var remove = MemberRemoveRequest.newBuilder().setID(world.host(2).id()).build();
    done(call(0, GroupEntry.DEFAULT, "etcdserverpb.Cluster/MemberRemove", remove, Empty.parser()));
    world.run(3 * SECOND);

    assertThat(list(0)).allMatch(group -> group.getVotersCount() == 2);
    assertThat(overview().getEventsList()).map(LeaderEvent::getDescription).isEqualTo(before);
  }

  @Test
  void impossibleMovesAreRefused() {
    world.host(2).crash(SimulatedDisk.Loss.NOTHING);
    world.run(5 * SECOND);
    assertThat(move(GroupEntry.DEFAULT, world.host(2).id())).contains("does not answer");
    assertThat(move(GroupEntry.DEFAULT, 7)).contains("has no vote");
    assertThat(move("missing", world.host(1).id())).contains("there is no group");
  }

  @Test
  void lostLeaderIsReportedWithItsReason() {
    create(0, GROUP, "raft");
    assertThat(move(GROUP, world.host(2).id())).isEmpty();
    world.host(2).crash(SimulatedDisk.Loss.NOTHING);
    world.run(5 * SECOND);
    assertThat(overview().getEventsList())
        .filteredOn(event -> event.getGroup().equals(GROUP))
        .extracting(LeaderEvent::getReason)
        .startsWith("ELECTED")
        .containsAnyOf("CONNECTION_LOST", "ELECTION_TIMEOUT");
    assertThat(overviewOf(2).getIsConnected()).isFalse();
    assertThat(overviewOf(2).getHasReported()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"raft, term \\d+", "paxos, ballot \\d\\.\\d", "zab, epoch \\d+"})
  void termsAreNamedAsTheProtocolDoes(String protocol, String term) {
    create(0, GROUP, protocol);
    world.run(SECOND);
    assertThat(move(GROUP, world.host(1).id())).isEmpty();
    assertThat(overview().getEventsList())
        .filteredOn(event -> event.getGroup().equals(GROUP) && !event.getLeader().isEmpty())
        .isNotEmpty()
        .allMatch(event -> event.getProtocol().equals(protocol) && event.getTerm().matches(term));
  }

  @Test
  void callsOfAllNodesAreAdded() {
    create(0, GROUP, "raft");
    create(0, "idle", "raft");
    world.run(20 * SECOND);
    for (int i = 0; i < 60; i++) {
      put(1 + i % 2, GROUP, "value");
    }
    assertThat(overview().getGroupsList())
        .extracting(GroupActivity::getGroup)
        .startsWith(GROUP)
        .doesNotContain("idle");
    assertThat(overview().getGroups(0).getCallsPerSecond()).isEqualTo(6);
  }

  /// The paused node answers before it has applied the entries that waited for it.
  @Test
  void replicaThatIsBehindHasALag() {
    create(0, GROUP, "raft");
    assertThat(move(GroupEntry.DEFAULT, world.host(0).id())).isEmpty();
    assertThat(move(GROUP, world.host(1).id())).isEmpty();
    world.run(SECOND);
    world.host(2).pause(SECOND * 2 / 5);
    for (int i = 0; i < 3; i++) {
      put(0, GROUP, "value");
    }
    assertThat(overviewOf(2).getLagsList())
        .anyMatch(lag -> lag.getGroup().equals(GROUP) && lag.getEntries() == 3);
    world.run(SECOND);
    assertThat(overviewOf(2).getHasReported()).isTrue();
    assertThat(overviewOf(2).getLagsList()).isEmpty();
  }
}
