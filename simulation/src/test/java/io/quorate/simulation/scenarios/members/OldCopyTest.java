package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member whose data directory is replaced by an older copy lacks acknowledged writes.
@ParameterizedClass
@Variants.OneProtocol
class OldCopyTest {
  private final Protocol protocol;

  OldCopyTest(Protocol protocol) {
    this.protocol = protocol;
  }

  private static void restart(World world, SimulatedHost host) {
    host.crash(Loss.EVERYTHING);
    host.start();
    world.run(3 * SECOND);
  }

  private static long decided(SimulatedHost host) {
    return Scenario.nodeOf(host).group().replica().decided();
  }

  /// @param starts number of starts of the copy before it meets other nodes; with three, its
  ///   incarnation is higher than the last one that the others met
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void olderCopyIsRefusedAtAnyIncarnation(int starts) {
    var scenario = new Scenario(1, World.Settings.of(3, protocol), Checker.NONE);
    var world = scenario.world;
    scenario.begin();
    var copied = scenario.followers().getFirst();
    var other = scenario.followers().getLast();
    copied.crash(Loss.EVERYTHING);
    Map<String, Bytes> image = copied.disk().image();
    copied.start();
    world.run(3 * SECOND);
    restart(world, copied);
    restart(world, copied);

    // Two nodes acknowledge a write, and the copy of one of them lacks it.
    scenario.cutOff(other);
    scenario.until(() -> world.leader() != null, 10 * SECOND);
    Scenario.write(requireNonNull(world.leader()));
    world.run(SECOND);
    long decided = decided(copied);
    copied.crash(Loss.EVERYTHING);
    world.onDataLost(copied);
    copied.disk().restore(image);
    scenario.cutOff(copied);
    for (int i = 0; i < starts; i++) {
      copied.start();
      world.run(100 * MILLISECOND);
      copied.crash(Loss.EVERYTHING);
    }
    var holder =
        world.hosts().stream()
            .filter(host -> host != copied && host != other)
            .findFirst()
            .orElseThrow();
    holder.crash(Loss.EVERYTHING);

    scenario.reconnect(copied);
    scenario.reconnect(other);
    copied.start();
    world.run(10 * SECOND);
    assertThat(world.leader()).as("the copy and a node without the write").isNull();

    holder.start();
    world.run(10 * SECOND);
    assertThat(world.leader()).isNotNull().isNotEqualTo(copied);
    assertThat(decided(holder)).isGreaterThanOrEqualTo(decided);
    assertThat(decided(other)).isGreaterThanOrEqualTo(decided);
    assertThat(Scenario.nodeOf(copied).refusedBy().values())
        .hasSize(2)
        .allSatisfy(reason -> assertThat(reason).contains("an older copy of its data directory"));
  }

  /// A disk image taken while the node runs knows the node's latest start, but lacks what the node
  /// promised after the image.
  ///
  /// @param restarted whether the node that received the promises has restarted too
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copyOfARunningNodeIsRefused(boolean restarted) {
    var scenario = new Scenario(1, World.Settings.of(3, protocol), Checker.NONE);
    var world = scenario.world;
    scenario.begin();
    var copied = scenario.followers().getFirst();
    var other = scenario.followers().getLast();
    var holder = scenario.leader();
    Map<String, Bytes> image = copied.disk().image();
    scenario.cutOff(other);
    Scenario.write(holder);
    world.run(SECOND);
    long decided = decided(copied);
    copied.crash(Loss.EVERYTHING);
    world.onDataLost(copied);
    copied.disk().restore(image);
    if (restarted) {
      world.run(5 * SECOND); // until it is journaled how far the copied node had come
      holder.crash(Loss.EVERYTHING);
      holder.start();
    }

    scenario.reconnect(other);
    copied.start();
    world.run(10 * SECOND);
    assertThat(Scenario.nodeOf(copied).refusedBy().get(holder.id()))
        .contains("an older copy of its data directory", "journal frame");
    assertThat(world.leader()).isNotNull().isNotEqualTo(copied);
    assertThat(decided(holder)).isGreaterThanOrEqualTo(decided);
    assertThat(decided(other)).isGreaterThanOrEqualTo(decided);
  }

  /// A node must never tell others of more progress in its journal than its own data directory has
  /// after a crash. Otherwise it would be refused as an old copy.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void nodeReturnsAfterEveryCrash(long seed) {
    var scenario = new Scenario(seed, World.Settings.of(3, protocol));
    scenario.begin();
    for (int i = 0; i < 20; i++) {
      var crashed = scenario.followers().get(i % 2);
      for (int j = 0; j < i; j++) {
        Scenario.write(scenario.leader());
        scenario.world.run(MILLISECOND / 5);
      }
      crashed.crash(Loss.EVERYTHING);
      crashed.start();
      scenario.world.run(SECOND);
      assertThat(Scenario.nodeOf(crashed).refusedBy()).isEmpty();
    }
  }
}
