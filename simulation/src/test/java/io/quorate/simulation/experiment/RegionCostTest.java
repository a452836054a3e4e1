package io.quorate.simulation.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.consensus.Protocol;
import io.quorate.consensus.paxos.MultiPaxos;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.Regions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class RegionCostTest {
  private static final Regions VOTERS = Regions.ofMillis(30, 80, 100);

  @ParameterizedTest
  @Variants.OneProtocol
  void localReadsMoveTheCostToTheWrites(Protocol protocol) {
    var plain = RegionCost.ofGroup(1, protocol, VOTERS, ReadOption.NONE);
    assertGets(plain, 30, 30, 80);

    var local = RegionCost.ofGroup(1, protocol, VOTERS, ReadOption.LOCAL);
    assertThat(local.measure(RegionCost.Call.PUT, 2, 1) / 1e6).isBetween(200.0, 203.0);
    assertGets(local, 0, 0, 0);
  }

  /// The two further voters are beside others, so they change no round trip.
  @Test
  void numberOfVotersAloneDoesNotChangeALocalRead() {
    var three = Regions.ofMillis(80, 160, 220);
    var five = Regions.ofMillis(80, 160, 220, 0, 80, 160, 80, 0, 220, 80);
    var gets =
        Stream.of(three, five)
            .map(voters ->
                RegionCost.ofGroup(1, Raft.PROTOCOL, voters, ReadOption.LOCAL).meanGetsBeside(1))
            .toList();
    for (int node = 0; node < 3; node++) {
      assertThat(gets.getLast().get(node) / 1e6)
          .isCloseTo(gets.getFirst().get(node) / 1e6, within(0.1));
    }
  }

  @Test
  void commitOfTwoGroupsTakesTwoRoundTripsOrOne() {
    var cost = new CommitCost(1, Raft.PROTOCOL, VOTERS, ReadOption.NONE);
    double[] toMajority = {30, 30, 80};
    for (int node = 0; node < 3; node++) {
      assertThat(cost.measure(node, false) / 1e6).isCloseTo(2 * toMajority[node], within(4.0));
      assertThat(cost.measure(node, true) / 1e6).isCloseTo(toMajority[node], within(2.0));
    }
  }

  @Test
  void leaseSparesTheLeaderItsRoundTrip() {
    assertGets(RegionCost.ofGroup(1, Raft.PROTOCOL, VOTERS, ReadOption.LEASE), 0, 30, 80);
  }

  @Test
  void leaderlessReadsAskTheNearestMajority() {
    var voters = Regions.ofMillis(80, 100, 30);
    assertGets(
        RegionCost.ofGroup(1, MultiPaxos.PROTOCOL, voters, ReadOption.LEADERLESS), 80, 30, 30);
  }

  private static void assertGets(RegionCost cost, double... leastMillis) {
    var gets = cost.meanGetsBeside(1);
    for (int node = 0; node < leastMillis.length; node++) {
      assertThat(gets.get(node) / 1e6).isBetween(leastMillis[node], leastMillis[node] + 5);
    }
  }
}
