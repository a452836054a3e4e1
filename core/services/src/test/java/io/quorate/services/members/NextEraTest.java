package io.quorate.services.members;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.store.cluster.directory.Placement;
import io.quorate.store.cluster.directory.Target;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NextEraTest {
  private static final Target RAFT = new Target("raft", Era.Options.DEFAULT, 3);

  /// Creates a replica for each digit, which is the id of its node. Node 1 leads in these tests.
  private static List<ReplicaId> replicas(String nodes) {
    return nodes.chars().mapToObj(digit -> new ReplicaId(digit - '0', 1)).toList();
  }

  private static Era era(String members) {
    var parts = (members + "+").split("\\+", -1);
    return Era.first("raft", replicas(parts[0]), replicas(parts[1]), Era.Options.DEFAULT);
  }

  private static @Nullable Era next(String members, String wanted, String inStep, Target target) {
    return next(members, wanted, inStep, "", target);
  }

  private static @Nullable Era next(
      String members, String wanted, String inStep, String down, Target target) {
    return NextEra.after(
        era(members),
        target,
        Placement.of(era(wanted)),
        new ReplicaId(1, 1),
        new TreeSet<>(replicas(inStep)),
        node -> down.contains(String.valueOf(node)),
        List::getLast);
  }

  private static String text(@Nullable Era era) {
    if (era == null) {
      return "stays";
    }
    var text = new StringBuilder();
    era.voters().forEach(voter -> text.append(voter.node()));
    text.append(era.learners().isEmpty() ? "" : "+");
    era.learners().forEach(learner -> text.append(learner.node()));
    return text.toString();
  }

  @ParameterizedTest(name = "{4}")
  @CsvSource({
    "123, 123, 123, stays, a group at its plan stays",
    "123, 1234, 123, 123+4, a new voter begins as a learner",
    "123+4, 1234, 123, stays, a learner that lags is not promoted",
    "123+4, 1234, 1234, 1234, a learner in step is promoted",
    "123+4, 123+4, 1234, stays, a node with the role of a learner stays one",
    "123+4, 123, 123, 123, a surplus learner goes at once",
    "123, 124, 123, 123+4, a surplus voter stays until its successor votes",
    "123+4, 124, 124, 124, then it goes in the same era",
    "123, 12, 13, stays, no voter goes if the others would have no quorum",
    "123, 12+4, 13, 123+4, but learners come meanwhile",
    "123, 12+3, 123, 12+3, a voter can become a learner",
    "1+2, 2, 12, 2, the only voter hands over to its successor",
  })
  void membersChange(String members, String wanted, String inStep, String expected, String rule) {
    assertThat(text(next(members, wanted, inStep, RAFT))).as(rule).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{5}")
  @CsvSource({
    "123+4, 124, 12, 34, 12+4, a surplus voter that is dead waits for no successor",
    "123+45, 1245, 125, 34, 125+4, also while another successor gets its vote",
    "123+4, 124, 12, 4, stays, a surplus voter that only lags stays",
    "123+4, 124, 13, 24, stays, a voter of the plan stays while it is down",
  })
  void votersAreDown(
      String members, String wanted, String inStep, String down, String expected, String rule) {
    assertThat(text(next(members, wanted, inStep, down, RAFT))).as(rule).isEqualTo(expected);
  }

  @Test
  void leaderStaysUnlessItLeaves() {
    assertThat(requireNonNull(next("123", "12", "123", RAFT)).firstLeader())
        .isEqualTo(new ReplicaId(1, 1));
    assertThat(requireNonNull(next("1234", "234", "123", RAFT)).firstLeader())
        .as("a voter that has answered")
        .isEqualTo(new ReplicaId(3, 1));
  }

  @Test
  void newReplicaNamesTheEraThatAddsIt() {
    assertThat(requireNonNull(next("1", "12", "1", RAFT)).learners())
        .containsExactly(new ReplicaId(2, 2));
  }

  @Test
  void largerQuorumMustHaveAnswered() {
    var allElect = new Target("paxos", new Era.Options(3, 1, 0, 0, false), 3);
    assertThat(next("123", "123", "12", allElect)).isNull();
    assertThat(requireNonNull(next("123", "123", "123", allElect)).options())
        .isEqualTo(allElect.options());
  }

  @Test
  void quorumSizesHoldForOneNumberOfVoters() {
    var allElect = new Target("paxos", new Era.Options(3, 1, 0, 0, true), 3);
    assertThat(requireNonNull(next("123+4", "1234", "1234", allElect)).options())
        .isEqualTo(new Era.Options(0, 0, 0, 0, true));
  }
}
