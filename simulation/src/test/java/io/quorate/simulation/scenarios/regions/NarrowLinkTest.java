package io.quorate.simulation.scenarios.regions;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node catches up over a link that carries little, and gets each answer once.
class NarrowLinkTest {
  /// @param values the number of missed values; the follower fetches a few as log entries, and many
  ///   as an image
  @ParameterizedTest
  @CsvSource({"4, 10000", "40, 100000", "40, 25000"})
  void followerCatchesUp(int values, long bytesPerSecond) {
    var scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    var lagging = scenario.followerOf(GROUP_A);
    var others = scenario.with(GROUP_A).stream().filter(site -> site != lagging).toList();
    lagging.host.switchOff();
    scenario.fill(others.getFirst(), "a", values);
    scenario.world.network().heal();
    others.forEach(
        site -> scenario.world.network().narrow(site.host.id(), lagging.host.id(), bytesPerSecond));

    lagging.host.switchOn();
    long missed = values * 20_000L;
    scenario.world.run(missed * SECOND / bytesPerSecond * 3 / 2 + 8 * SECOND);

    assertThat(scenario.cluster.isCaughtUp()).as(scenario.world::describe).isTrue();
    assertThat(
            others.stream()
                .mapToLong(site ->
                    scenario.world.network().carriedBytes(site.host.id(), lagging.host.id()))
                .sum())
        .isLessThan(missed * 3 / 2 + 60_000);
  }
}
