package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.FIRST_GROUP;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.MoveGroupLeaderRequest;
import io.quorate.api.quorate.MoveGroupLeaderResponse;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Moves the leader of a group while the target misses messages.
class GroupLeaderMoveTest extends GroupFixture {
  GroupLeaderMoveTest() {
    super(Scenario.ofThree(Protocols.named("raft")));
  }

  private PendingCall<MoveGroupLeaderResponse> move(int at, String name, SimulatedHost target) {
    var request = MoveGroupLeaderRequest.newBuilder().setName(name).setNodeId(target.nodeId());
    return call(
        at,
        "default",
        "quorate.v1.Groups/MoveLeader",
        request.build(),
        MoveGroupLeaderResponse.parser());
  }

  /// The target hears of the group late. It drops the messages for a replica that it has not
  /// opened.
  @ParameterizedTest
  @MethodSource("io.quorate.node.settings.Protocols#names")
  void leaderMovesToANodeThatHasNotOpenedTheGroup(String protocol) {
    var target = scenario.followers().getLast(); // not the first leader of the group
    var ofDefault = Scenario.nodeOf(target).group().replica();
    int at = world.hosts().indexOf(scenario.leader());
    world.keepLeaders();
    target.onLoop(() -> ofDefault.withhold(true));
    create(at, "orders", protocol);
    put(at, "orders", "value");

    var moved = move(at, "orders", target);
    world.run(50 * MILLISECOND);
    assertThat(Scenario.nodeOf(target).table().get(FIRST_GROUP)).isNull();
    target.onLoop(() -> ofDefault.withhold(false));

    done(moved);
    assertThat(world.leaderOf(FIRST_GROUP)).isSameAs(target);
  }

  /// The target has all entries, and loses just the order to take over. Zab has no such order: its
  /// leader resigns.
  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos"})
  void transferSurvivesALostMessage(String protocol) {
    create(0, "orders", protocol);
    put(0, "orders", "value");
    world.keepLeaders();
    world.run(SECOND);
    var leader = requireNonNull(world.leaderOf(FIRST_GROUP));
    var target = world.hosts().stream().filter(host -> host != leader).findFirst().orElseThrow();

    world.network().cut(leader.id(), target.id());
    var moved = move(world.hosts().indexOf(leader), "orders", target);
    world.run(10 * MILLISECOND);
    world.network().mend(leader.id(), target.id());

    done(moved);
    assertThat(world.leaderOf(FIRST_GROUP)).isSameAs(target);
  }
}
