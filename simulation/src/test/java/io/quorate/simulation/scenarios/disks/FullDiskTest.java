package io.quorate.simulation.scenarios.disks;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.GroupChange;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.Site;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Disks that other files have nearly filled. A node that fills such a disk violates F2.
class FullDiskTest {
  /// Free space within the reserve of a crowded disk.
  private static final long IN_RESERVE = 1 << 20;

  /// Free space above the reserve, but without room for a replica of [#fillA].
  private static final long NO_ROOM = 3 << 20;

  private final ChangeScenario scenario = ChangeScenario.placed(4, 3, 2 * SECOND);
  private final Site spare = scenario.without(GROUP_A).getFirst();

  private void fillA() {
    scenario.fill(spare, "a", 40);
  }

  private long revisionOfA(Site site) {
    return scenario.cluster.machines.of(site.host, GROUP_A).revision();
  }

  private List<String> waitingReasons(Site at) {
    return scenario.calls.await(scenario.calls.changes(at)).getWaitingList().stream()
        .filter(each -> each.getGroup().equals("a"))
        .map(GroupChange::getReason)
        .toList();
  }

  @Test
  void repairWaitsForRoom() {
    fillA();
    var dead = scenario.followerOf(GROUP_A);
    var endCrowding = spare.host.disk().crowd(NO_ROOM);

    dead.host.switchOff();
    scenario.world.run(10 * SECOND);

    assertThat(waitingReasons(spare)).containsExactly("no_room");
    assertThat(scenario.cluster.checker.era(GROUP_A).number()).isOne();
    scenario.write(spare);
    endCrowding.run();
    scenario.until("the replica is replaced", () -> scenario.with(GROUP_A).contains(spare));
  }

  /// The disk fills after the placer has looked at it.
  @Test
  void nodeRefusesAnImageThatDoesNotFit() {
    fillA();
    var drained = scenario.followerOf(GROUP_A);
    var toSpare =
        scenario.with(GROUP_A).stream()
            .map(site -> scenario.world.network().narrow(site.host.id(), spare.host.id(), 200_000))
            .toList();
    scenario.calls.await(scenario.calls.drain(drained, drained.host.nodeId()));
    scenario.until(
        "the copy begins", () -> !scenario.cluster.checker.era(GROUP_A).learners().isEmpty());

    spare.host.disk().crowd(2 << 20);
    scenario.until(
        "the move is taken back", () -> scenario.cluster.checker.era(GROUP_A).learners().isEmpty());
    toSpare.forEach(Runnable::run);

    assertThat(Scenario.nodeOf(spare.host).table().receivedBytes()).isLessThan(400_000);
    assertThat(scenario.with(GROUP_A)).contains(drained).doesNotContain(spare);
    scenario.world.run(3 * SECOND);
    assertThat(waitingReasons(spare)).containsExactly("no_room");
    scenario.write(spare);
  }

  /// A replica must fetch its image soon after its disk has room again, because its group may need
  /// it for a quorum.
  @Test
  void replicaTakesItsImageSoonAfterTheDiskHasRoom() {
    var lagging = scenario.followerOf(GROUP_A);
    scenario.withhold(lagging, GROUP_A);
    scenario.fill(spare, "a", 60);
    var endCrowding = lagging.host.disk().crowd(NO_ROOM);
    long revision =
        scenario.with(GROUP_A).stream().mapToLong(this::revisionOfA).max().orElseThrow();
    scenario.restart(lagging);
    scenario.world.run(3 * SECOND / 2);
    assertThat(revisionOfA(lagging)).isLessThan(revision);

    endCrowding.run();
    scenario.world.run(2 * SECOND);

    assertThat(revisionOfA(lagging)).isEqualTo(revision);
  }

  @Test
  void replicasMoveOffAFullDisk() {
    var full = scenario.followerOf(GROUP_A);

    full.host.disk().crowd(IN_RESERVE);

    scenario.until("the replica moves", () -> !scenario.with(GROUP_A).contains(full));
    assertThat(scenario.with(GROUP_A)).hasSize(3).contains(spare);
    scenario.write(spare);
  }

  @Test
  @Tag("slow")
  void replicaLeavesADiskThatStaysFullerThanOthers() {
    fillA();
    // Only the two nodes of one zone can exchange a replica.
    var fuller =
        scenario.with(GROUP_A).stream()
            .filter(site ->
                scenario.cluster.zoneOf(site.host).equals(scenario.cluster.zoneOf(spare.host)))
            .findFirst()
            .orElseThrow();
    fuller.host.disk().crowd(4 << 20);

    scenario.world.run(20 * SECOND);
    assertThat(scenario.with(GROUP_A)).contains(fuller);
    scenario.until("the replica moves", () -> !scenario.with(GROUP_A).contains(fuller));

    scenario.world.run(10 * SECOND);
    scenario.cluster.checkAtRest(60 * SECOND);
  }
}
