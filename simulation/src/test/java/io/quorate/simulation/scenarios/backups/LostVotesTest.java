package io.quorate.simulation.scenarios.backups;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_B;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.scenarios.fixtures.TransactionScenario.voteOn;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.world.Site;
import io.quorate.store.etcd.commit.Attempt;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.Verdict;
import io.quorate.store.etcd.commit.VoteCommands.End;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The driver of a commit by votes is dead, and a group loses its quorum. `a` is the coordinator.
class LostVotesTest extends LostGroups {
  private final List<PreparedGroup> votes = new ArrayList<>();
  private Attempt attempt;

  @BeforeEach
  void begin() {
    place(2, 2);
    attempt = new Attempt(newTransaction(), 1);
  }

  private static int numberOf(String group) {
    return group.equals("a") ? GROUP_A : GROUP_B;
  }

  private void vote(int... groups) {
    for (int group : groups) {
      var outcome = scenario.propose(with(group).getFirst(), group, voteOn(attempt, group, "both"));
      votes.add(new PreparedGroup(group, ((Verdict.Yes) Verdict.of(outcome)).position()));
    }
  }

  private void end(Site at, int group, End end) {
    scenario.propose(at, group, end.command().encode());
  }

  private void commitIn(int group) {
    end(with(group).getFirst(), group, End.commit(attempt, votes));
  }

  @ParameterizedTest
  @CsvSource({"a, a", "a, b", "b, a", "b, b"})
  void recoveryKeepsWhatAnyGroupHasCommitted(String committed, String lost) {
    vote(GROUP_A, GROUP_B);
    commitIn(numberOf(committed));
    lose(numberOf(lost), 1);

    recover(lost);

    assertEnded(true);
  }

  @Test
  void recoveredParticipantKeepsWhatAllHaveVotedFor() {
    vote(GROUP_A, GROUP_B);
    lose(GROUP_B, 1);

    recover("b");

    assertEnded(true);
  }

  /// The lost voters of the coordinator may have a withdrawal.
  @Test
  void recoveredCoordinatorDropsWhatNoGroupHasCommitted() {
    vote(GROUP_A, GROUP_B);
    lose(GROUP_A, 1);

    recover("a");

    assertEnded(false);
  }

  @Test
  void recoveredParticipantDropsWhatTheCoordinatorHasNotVotedFor() {
    vote(GROUP_B);
    lose(GROUP_B, 1);

    recover("b");

    assertEnded(false);
  }

  /// The survivor has a resolver's commit in a log entry that may be undecided. If the lost quorum
  /// returned, a withdrawal could take its place.
  @Test
  void participantNeverGetsACommitThatMayBeUndecided() {
    followerWithAnUnappliedEntry(leader -> {
      vote(GROUP_A, GROUP_B);
      end(leader, GROUP_A, End.commit(attempt, votes).deciding());
    });

    recover("a");

    assertEnded(false);
  }

  @ParameterizedTest
  @CsvSource({"a, a, b", "a, b, a", "b, a, b", "b, b, a"})
  void twoLostGroupsAreRecoveredInAnyOrder(String committed, String first, String second) {
    vote(GROUP_A, GROUP_B);
    commitIn(numberOf(committed));
    lose(GROUP_A, 1);
    lose(GROUP_B, 1);

    recover(first);
    scenario.world.run(20 * SECOND);
    recover(second);

    assertEnded(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void forcedDeletionKeepsTheCommitThatASurvivorKnows(String lost) {
    vote(GROUP_A, GROUP_B);
    commitIn(numberOf(lost));
    lose(numberOf(lost), 1);

    assertThat(deleteByForce(lost).response().getDroppedTransactionsList()).isEmpty();

    assertThat(content(lost.equals("a") ? "b" : "a")).containsKey("both");
  }

  @Test
  void forcedDeletionCommitsWithTheYesOfASurvivor() {
    vote(GROUP_A, GROUP_B);
    lose(GROUP_B, 1);

    assertThat(deleteByForce("b").response().getDroppedTransactionsList()).isEmpty();

    assertThat(content("a")).containsKey("both");
  }

  @Test
  void forcedDeletionNamesWhatOnlyTheLostGroupKnew() {
    vote(GROUP_A, GROUP_B);
    lose(GROUP_B, 0);

    assertThat(deleteByForce("b").response().getDroppedTransactionsList())
        .containsExactly(attempt.id().toString());

    assertThat(content("a")).doesNotContainKey("both");
  }
}
