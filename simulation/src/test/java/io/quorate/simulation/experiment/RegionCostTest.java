package io.quorate.simulation.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.Regions;
import org.junit.jupiter.params.ParameterizedTest;

class RegionCostTest {
  @ParameterizedTest
  @Variants.OneProtocol
  void localReadsMoveTheCostToTheWrites(Protocol protocol) {
    var cost = new RegionCost(1, 3, protocol, Regions.ofMillis(30, 80, 100));
    assertThat(cost.meanGetBesidePuts() / 1e6).isBetween(46.0, 50.0);

    cost.readLocally(80_000_000);

    assertThat(cost.measure(RegionCost.Call.PUT, 2, 1) / 1e6).isBetween(200.0, 203.0);
    assertThat(cost.meanGetBesidePuts() / 1e6).isLessThan(5);
  }
}
