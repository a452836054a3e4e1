package io.quorate.simulation.scenarios.regions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.simulation.experiment.Overload;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.trials.DistanceTrial;
import io.quorate.simulation.world.Regions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// What calls cost across regions, and on narrow links (D1 to D3).
@ParameterizedClass
@Variants.OneProtocol
@Tag("slow")
class DistanceTest {
  private final Protocol protocol;

  DistanceTest(Protocol protocol) {
    this.protocol = protocol;
  }

  @Test
  void callsTakeOneRoundTripToTheNearestMajority() {
    var regions = Regions.ofMillis(30, 80, 100);
    assertThat(new long[] {regions.ofPut(1, 0, 3), regions.ofPut(2, 0, 3), regions.ofGet(2, 0, 3)})
        .containsExactly(30_000_000, 80_000_000, 80_000_000);
    DistanceTrial.checkPrompt(1, 3, protocol, regions);
  }

  @Test
  void fiveNodesInThreeRegionsTakeOneRoundTrip() {
    DistanceTrial.checkPrompt(1, 5, protocol, Regions.ofMillis(100, 100, 100));
  }

  /// The fourth node is 1 ms from the leader, and 9 ms nearer to a quorum than the leader is.
  @Test
  void nodeBesideTheLeaderUsesItsShorterRoutes() {
    DistanceTrial.checkPrompt(1, 5, protocol, Regions.ofMillis(12, 11, 6, 1, 2, 2, 15, 6, 14, 12));
  }

  @Test
  void narrowLinksCarryTheWritesOfAFollowerOnce() {
    checkUseful(
        Regions.ofMillis(100, 100, 100), new Overload.Load(2_000_000, 1, 32, 100_000, 8 * SECOND));
  }

  @Test
  void leaderOutlastsLargeValuesOnNarrowLinks() {
    checkUseful(
        Regions.ofMillis(30, 30, 30), new Overload.Load(1_000_000, 0, 8, 500_000, 20 * SECOND));
  }

  private void checkUseful(Regions regions, Overload.Load load) {
    var result = DistanceTrial.checkOverload(1, 3, protocol, regions, load);
    assertThat(result.useful()).as("%s", result).isGreaterThan(0.85);
    assertThat(result.failed()).isZero();
    assertThat(result.leaderships()).isZero();
  }
}
