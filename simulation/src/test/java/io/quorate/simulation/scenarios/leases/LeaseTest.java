package io.quorate.simulation.scenarios.leases;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.Era;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.era.ClusterChecker;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// SR28, R12: a leader with a lease is isolated while clients read from it. The others elect a new
/// leader.
class LeaseTest {
  private static final int BOUND_PPM = 20_000;

  private final List<Long> answered = new ArrayList<>();

  private final ClusterChecker watch = new ClusterChecker();

  private Scenario scenario(long seed) {
    var options = Era.Options.DEFAULT.withLeases(1_000, BOUND_PPM);
    var settings = World.Settings.of(3, 0, Raft.PROTOCOL, options);
    var scenario = new Scenario(seed, settings, watch);
    scenario.begin();
    scenario.world.run(2 * SECOND);
    return scenario;
  }

  /// @param leaderPpm drift of the leader's clock
  /// @param othersPpm drift of the other clocks
  private void cutOff(Scenario scenario, long leaderPpm, long othersPpm) {
    var world = scenario.world;
    var leader = scenario.leader();
    for (var host : world.hosts()) {
      host.clock().drift(host == leader ? leaderPpm : othersPpm);
    }
    world.run(SECOND);
    scenario.cutOff(leader);
    for (int i = 0; i < 3_000; i++) {
      world.run(MILLISECOND);
      read(world, leader);
      if (i % 10 == 0) {
        world.hosts().stream().filter(host -> host != leader).forEach(Scenario::write);
      }
    }
  }

  private void read(World world, SimulatedHost host) {
    host.onLoop(() ->
        Scenario.nodeOf(host)
            .group()
            .barrier(
                new Callback<>() {
                  @Override
                  public void onResult(Long index) {
                    answered.add(world.timeline().now());
                  }

                  @Override
                  public void onFailure(CallFailure why) {}
                }));
  }

  @Test
  void isolatedLeaderServesReadsOnlyDuringItsLease() {
    var scenario = scenario(1);
    long terms = watch.leaderships();
    long cut = scenario.world.timeline().now() + SECOND;
    cutOff(scenario, 0, 0);
    assertThat(watch.leaderships()).as("terms with a leader").isEqualTo((int) terms + 1);
    assertThat(answered.getLast())
        .isBetween(cut + 960 * MILLISECOND - 2 * 100 * MILLISECOND, cut + 960 * MILLISECOND);
    assertThat(answered).hasSizeGreaterThan(700);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void clockDriftWithinTheBoundIsHarmless(long seed) {
    var scenario = scenario(seed);
    cutOff(scenario, -BOUND_PPM, BOUND_PPM);
    assertThat(watch.coverage()).containsKey("read answered by a lease");
  }

  /// If clocks drift beyond the bound that the lease assumes, stale reads are possible. The
  /// invariant checks must detect them.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void clockDriftBeyondTheBoundIsDetected(long seed) {
    var scenario = scenario(seed);
    assertThatThrownBy(() -> cutOff(scenario, -700_000, BOUND_PPM))
        .isInstanceOfSatisfying(
            ViolationException.class, e -> assertThat(e.invariant()).isEqualTo("R12"));
  }
}
