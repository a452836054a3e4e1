package io.quorate.simulation.scenarios.disks;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// A leader whose disk or storage hangs is replaced by another node.
@ParameterizedClass
@MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
class HangTest {
  private static final long HANGS = 30 * SECOND;

  private final Scenario scenario;
  private final World world;
  private final AtomicInteger answered = new AtomicInteger();

  HangTest(Protocol protocol) {
    scenario = Scenario.ofThree(protocol);
    world = scenario.world;
  }

  private void put(SimulatedHost host) {
    scenario.call(
        host,
        "etcdserverpb.KV/Put",
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFrom(new byte[1_000]))
            .build(),
        new Rpc.Reply() {
          @Override
          public void complete(Bytes response) {
            answered.incrementAndGet();
          }

          @Override
          public void fail(RpcError why) {}
        });
  }

  /// Asserts that the hanging leader is replaced, and that clients of another node can soon write
  /// again.
  private void isReplaced(SimulatedHost hanging) {
    var other = scenario.followers().getFirst();
    for (int i = 0; i < 60; i++) {
      put(other);
      world.run(100 * MILLISECOND);
    }
    assertThat(Scenario.leads(hanging)).isFalse();
    int before = answered.get();
    for (int i = 0; i < 20; i++) {
      put(other);
      world.run(100 * MILLISECOND);
    }
    assertThat(answered.get() - before).isGreaterThanOrEqualTo(19);
    assertThat(world.leader()).isNotNull().isNotEqualTo(hanging);

    world.run(HANGS);
    put(hanging);
    int last = answered.get();
    world.run(SECOND);
    assertThat(answered.get()).as("once it answers again").isEqualTo(last + 1);
  }

  @Test
  void leaderWithAHangingDiskIsReplaced() {
    scenario.beginServing();
    var leader = scenario.leader();
    leader.hangDisk(HANGS);
    isReplaced(leader);
  }

  @Test
  void leaderWithHangingStorageIsReplaced() {
    scenario.beginServing();
    var leader = scenario.leader();
    leader.hangStorage(HANGS);
    isReplaced(leader);
  }
}
