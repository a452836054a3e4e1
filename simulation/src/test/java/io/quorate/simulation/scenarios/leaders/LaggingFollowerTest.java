package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Self;
import io.quorate.journal.Journal;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.World;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// A follower that needs an image of the state catches up although writes go on. While it reads the
/// image, clients write more than the journal usually keeps.
@ParameterizedClass
@Variants.OneProtocol
@Tag("slow")
class LaggingFollowerTest {
  private static final int VALUE_BYTES = 20_000;
  private static final long PUT_INTERVAL = 5 * MILLISECOND;
  private static final long ONE_WAY = 20 * MILLISECOND;

  private final Scenario scenario;
  private final World world;

  LaggingFollowerTest(Protocol protocol) {
    var settings =
        new World.Settings(
            3,
            0,
            protocol,
            Era.Options.DEFAULT,
            Self.Timing.DEFAULT,
            Self.Limits.DEFAULT,
            new Journal.Options(1 << 18),
            1 << 20);
    // An image takes a piece for each value file, so the files need their real size.
    scenario = new Scenario(1, settings, SimulatedStores.ofProduction());
    world = scenario.world;
  }

  private void write(SimulatedHost host, long nanos) {
    for (long t = 0; t < nanos; t += PUT_INTERVAL) {
      scenario.call(
          host,
          "etcdserverpb.KV/Put",
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("k"))
              .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
              .build(),
          new Rpc.Reply() {
            @Override
            public void complete(Bytes response) {}

            @Override
            public void fail(RpcError why) {}
          });
      world.run(PUT_INTERVAL);
    }
  }

  private static long applied(SimulatedHost host) {
    return Scenario.nodeOf(host).group().replica().applied();
  }

  @Test
  void followerCatchesUpUnderLoad() {
    scenario.beginServing();
    var leader = scenario.leader();
    var follower = scenario.follower();
    for (var host : world.hosts()) {
      if (host != follower) {
        world.network().slow(host.id(), follower.id(), ONE_WAY);
        world.network().slow(follower.id(), host.id(), ONE_WAY);
      }
    }
    follower.crash(SimulatedDisk.Loss.NOTHING);
    write(leader, 3 * SECOND);
    long before = applied(leader);
    follower.start();
    write(leader, 3 * SECOND);
    assertThat(applied(leader)).as("entries written meanwhile").isGreaterThan(before + 500);
    assertThat(applied(leader) - applied(follower)).as("entries behind").isLessThan(50);
  }
}
