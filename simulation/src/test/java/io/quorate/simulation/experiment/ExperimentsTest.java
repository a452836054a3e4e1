package io.quorate.simulation.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Consistency.Level;
import io.quorate.simulation.experiment.Cost.Load;
import io.quorate.simulation.experiment.Takeover.Cause;
import io.quorate.simulation.scenarios.fixtures.Variants;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The experiments confirm the known properties of each protocol.
@ParameterizedClass
@Variants.OneProtocol
@Tag("slow")
class ExperimentsTest {
  private static final double MILLISECOND = 1e6;

  private final Protocol protocol;

  ExperimentsTest(Protocol protocol) {
    this.protocol = protocol;
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void writeTakesOneRoundTripAtTheLeaderAndTwoAtAFollower(int nodes) {
    var leader = Cost.measure(1, nodes, protocol, Load.LEADER_ALONE);
    var follower = Cost.measure(1, nodes, protocol, Load.FOLLOWER_ALONE);
    assertThat(leader.delays()).isCloseTo(2, within(0.2));
    assertThat(follower.delays()).isCloseTo(4, within(0.3));
    assertThat(leader.writesPerFlush()).as("each node forces it once").isCloseTo(1, within(0.1));
    assertThat(leader.messages()).isGreaterThan(2 * (nodes - 1));
    assertThat(leader.bytes()).isGreaterThan((nodes - 1) * Cost.VALUE);
    assertThat(follower.bytes()).isGreaterThan(leader.bytes());
  }

  /// A transaction across groups takes three log entries in sequence, each written by three nodes.
  /// A node sends each entry to the leader first, because each group has a different leader. A
  /// further group adds entries, but no delay.
  @Test
  void transactionAcrossGroupsTakesThreeRounds() {
    var one = TransactionCost.measure(1, protocol, 1);
    var two = TransactionCost.measure(1, protocol, 2);
    var three = TransactionCost.measure(1, protocol, 3);
    assertThat(one.delays()).isLessThanOrEqualTo(4.5);
    assertThat(two.delays()).isLessThanOrEqualTo(12.5);
    assertThat(three.delays()).isLessThanOrEqualTo(12.5);
    assertThat(one.flushes()).isCloseTo(3, within(0.5));
    assertThat(two.flushes()).isCloseTo(9, within(1.5));
  }

  @Test
  void onlyLinearizableReadsWaitForOtherNodes() {
    double leader = ReadCost.measure(1, 3, protocol, Level.LINEARIZABLE, true);
    double follower = ReadCost.measure(1, 3, protocol, Level.LINEARIZABLE, false);
    assertThat(leader).isLessThanOrEqualTo(2.1);
    assertThat(follower).isBetween(leader + 1.9, 4.2);
    assertThat(ReadCost.isAnsweredWhenCutOff(1, 3, protocol, Level.LINEARIZABLE)).isFalse();
    for (var level : List.of(Level.SEQUENTIAL, Level.EVENTUAL)) {
      assertThat(ReadCost.measure(1, 3, protocol, level, false)).as("%s", level).isLessThan(0.1);
      assertThat(ReadCost.isAnsweredWhenCutOff(1, 3, protocol, level)).as("%s", level).isTrue();
    }
    assertThat(ReadCost.measure(1, 3, protocol, Level.BOUNDED, false)).isLessThan(follower / 5);
    assertThat(ReadCost.isAnsweredWhenCutOff(1, 3, protocol, Level.BOUNDED)).isFalse();
  }

  @Test
  void concurrentWritesShareMessagesAndFlushes() {
    var alone = Cost.measure(1, 3, protocol, Load.LEADER_ALONE);
    var busy = Cost.measure(1, 3, protocol, Load.LEADER_BUSY);
    assertThat(busy.messages()).isLessThan(alone.messages() / 10);
    assertThat(busy.writesPerFlush()).isGreaterThan(10 * alone.writesPerFlush());
  }

  @Test
  void endedLeaderIsReplacedFasterThanASilentOne() {
    var ended =
        LongStream.rangeClosed(1, 5)
            .map(seed -> Takeover.measure(seed, 3, protocol, Cause.PROCESS_ENDS))
            .sorted()
            .toArray();
    assertThat(ended[ended.length / 2]).as("median").isBetween(1L, (long) (100 * MILLISECOND));
    assertThat(Takeover.measure(1, 3, protocol, Cause.HOST_IS_CUT_OFF))
        .as("more than a heartbeat, and well below the election timeout")
        .isBetween((long) (100 * MILLISECOND), (long) (500 * MILLISECOND));
  }

  /// Checks the invariant C16 with slow messages or slow forced writes. With both at their limits,
  /// Zab's election alone takes more than two timeouts, and a split vote in Raft costs two more.
  @ParameterizedTest
  @CsvSource({"150, 0, 4", "500, 0, 4", "0, 100, 4", "0, 200, 4", "200, 50, 4", "500, 200, 6"})
  void leaderIsReplacedInTimeAtAnyDistance(long roundTrip, long flush, int timeouts) {
    var surroundings =
        new Takeover.Environment((long) (roundTrip * MILLISECOND), (long) (flush * MILLISECOND));
    for (var cause : Cause.values()) {
      for (int seed = 1; seed <= 3; seed++) {
        assertThat(Takeover.untilLed(seed, 3, protocol, cause, surroundings))
            .as("%s, seed %s", cause, seed)
            .isBetween(1L, timeouts * Testbed.ELECTION_TIMEOUT);
      }
    }
  }

  @Test
  void electionTakesTheExpectedRoundTrips() {
    assertThat(Takeover.electionDelays(1, 3, protocol)).isBetween(4.0, 20.0);
  }

  /// Checks the invariant C16. With Multi-Paxos, any node that reaches a quorum can lead. With the
  /// other protocols, it also needs all decided entries, which the central node lacks in the star
  /// topology with a stale centre.
  @ParameterizedTest
  @EnumSource
  void writesResumeWithinFourTimeoutsIfANodeCanLead(Partition partition) {
    for (int nodes : new int[] {3, 5, 7}) {
      var result = Partitions.measure(1, nodes, protocol, partition);
      boolean needsTheNewest =
          partition == Partition.STALE_STAR && nodes > 3 && !protocol.name().equals("paxos");
      assertThat(result.isBackInTime())
          .as("%s of %s nodes: %s", partition, nodes, result)
          .isEqualTo(partition.leavesQuorum(nodes) && !needsTheNewest);
      assertThat(result.leaderships()).as("leaderships").isLessThanOrEqualTo(2);
    }
  }

  @Test
  void sameSeedGivesTheSameResult() {
    assertThat(Cost.measure(7, 3, protocol, Load.LEADER_BUSY))
        .isEqualTo(Cost.measure(7, 3, protocol, Load.LEADER_BUSY));
    assertThat(Takeover.measure(7, 3, protocol, Cause.HOST_IS_CUT_OFF))
        .isEqualTo(Takeover.measure(7, 3, protocol, Cause.HOST_IS_CUT_OFF))
        .isNotEqualTo(Takeover.measure(8, 3, protocol, Cause.HOST_IS_CUT_OFF));
    assertThat(Partitions.measure(7, 5, protocol, Partition.STAR))
        .isEqualTo(Partitions.measure(7, 5, protocol, Partition.STAR));
  }
}
