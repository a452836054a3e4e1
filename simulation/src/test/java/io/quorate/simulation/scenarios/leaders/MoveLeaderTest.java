package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.MoveLeaderRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@ParameterizedClass
@MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
class MoveLeaderTest {
  private final Scenario scenario;
  private final World world;
  private final List<String> answers = new ArrayList<>();

  MoveLeaderTest(Protocol protocol) {
    scenario = Scenario.ofThree(protocol);
    world = scenario.world;
  }

  private void move(SimulatedHost leader, SimulatedHost to) {
    var request = MoveLeaderRequest.newBuilder().setTargetID(to.id()).build();
    scenario.call(
        leader,
        "etcdserverpb.Maintenance/MoveLeader",
        request,
        new Rpc.Reply() {
          @Override
          public void complete(Bytes response) {
            answers.add("moved");
          }

          @Override
          public void fail(RpcError why) {
            answers.add(why.code().number() + " " + why.text());
          }
        });
  }

  @Test
  void targetTakesOver() {
    scenario.beginServing();
    var leader = scenario.leader();
    var target = scenario.follower();
    move(leader, target);
    world.run(5 * SECOND);
    assertThat(answers).containsExactly("moved");
    assertThat(world.leader()).isSameAs(target);
  }

  /// The transfer of the leadership times out with etcd's error (etcd-M17).
  @Test
  void transferToAnUnreachableTargetTimesOut() {
    scenario.beginServing();
    var leader = scenario.leader();
    var target = scenario.follower();
    world.network().cut(leader.id(), target.id());
    move(leader, target);
    world.run(5 * SECOND);
    assertThat(answers)
        .containsExactly("2 etcdserver: request timed out, leader transfer took too long");
  }
}
