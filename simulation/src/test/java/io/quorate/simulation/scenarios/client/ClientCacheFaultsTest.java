package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.World;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the [CacheTrial] with each protocol in turn. `-Dcache.from` and `-Dcache.seeds` select
/// other seeds.
class ClientCacheFaultsTest {
  static LongStream seeds() {
    long first = Long.getLong("cache.from", 1);
    return LongStream.range(first, first + Long.getLong("cache.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noHitIsOlderThanItsLevelAllows(long seed) {
    var protocols = Scenario.protocols();
    var protocol = protocols.get(Math.floorMod(seed, protocols.size()));
    var trial = new CacheTrial(new Scenario(seed, World.Settings.of(3, protocol)), seed);
    trial.run(30 * SECOND);
    assertThat(
            new int[] {trial.localHits, trial.remoteHits, trial.storedLoads, trial.rejectedLoads})
        .as("local and remote hits, stored and rejected loads")
        .doesNotContain(0);
  }
}
