package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.CommitResponse;
import io.quorate.api.quorate.SettleRequest;
import io.quorate.api.quorate.SettleResponse;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.store.etcd.commit.VoteCommands.End;
import io.quorate.store.etcd.commit.Votes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VotingTest extends TransactionScenario {
  private static final long ONE_WAY = 20 * MILLISECOND;

  private PendingCall<CommitResponse> commitBoth(int node, long as, boolean isEarly) {
    var request =
        CommitRequest.newBuilder()
            .addParts(writing("a", "k", "new"))
            .addParts(writing("b", "k", "new"))
            .setEarly(isEarly);
    return commit(node, session, as, request);
  }

  private void leadFromAfar(int ofA, int ofB) {
    scenario.lead(world.host(ofA), PAXOS);
    scenario.lead(world.host(ofB), ZAB);
    delayMessages(ONE_WAY);
    world.run(SECOND);
  }

  private void assertBoth(String value) {
    assertThat(List.of(get(1, "a", "k"), get(2, "b", "k"))).containsOnly(value);
    assertNothingLeft();
  }

  @ParameterizedTest
  @CsvSource({"false, 2", "true, 1"})
  void commitTakesTwoRoundsOrOne(boolean isEarly, int rounds) {
    leadFromAfar(0, 0);
    long put = timeOf(put(0, "a", "other", ""));

    assertThat(timeOf(commitBoth(0, 1, isEarly)))
        .isBetween(2 * ONE_WAY * rounds, rounds * put + ONE_WAY);

    assertBoth("new");
  }

  @Test
  void readsSeeACommitThatWasAnsweredEarlyAlthoughItsDriverHasDied() {
    leadFromAfar(1, 1);
    var answer = done(commitBoth(0, 1, true));
    scenario.cutOff(world.host(0));
    assertThat(answer.getRevisionsList()).isEmpty();
    assertThat(answer.getLeastRevisionsList()).containsExactly(2L, 2L);

    var sequential = new Consistency(Consistency.Level.SEQUENTIAL, answer.getLeastRevisions(1), 0);
    var afterAnotherPut = done(put(1, "b", "other", ""));
    var read = read(2, "k", new Rpc.Metadata(false, sequential, null, "b"));

    assertThat(afterAnotherPut.getHeader().getRevision()).isEqualTo(2);
    assertThat(get(2, "a", "k")).isEqualTo("new");
    assertThat(text(done(read))).isEqualTo("new");
  }

  @Test
  void votesOfADeadDriverAreCommittedWithinFiveSeconds() {
    var attempt = nextAttempt();
    vote(attempt, PAXOS);
    vote(attempt, ZAB);

    assertThat(timeOf(read(1, "k", in("b")))).isBetween(SECOND, 5 * SECOND);

    assertBoth("voted");
  }

  @ParameterizedTest
  @ValueSource(ints = {PAXOS, ZAB})
  void missingVoteBecomesANo(int voter) {
    var attempt = nextAttempt();
    vote(attempt, voter);
    world.run(5 * SECOND);

    int late = PAXOS + ZAB - voter;
    propose(late, voteOn(attempt, late, "k"));

    assertBoth("");
  }

  @Test
  void resolverFollowsAWithdrawalThatOvertakesItsCommit() {
    leadFromAfar(0, 1);
    var attempt = nextAttempt();
    vote(attempt, ZAB);
    world.run(SECOND);
    vote(attempt, PAXOS);
    // The leader of `b` polls first. The withdrawal follows its poll in the coordinator's log.
    var coordinator = scenario.store(world.host(0), PAXOS);
    long before = applied();
    scenario.until(() -> applied() > before, 3 * SECOND);
    assertThat(coordinator.transactions().prepared(attempt)).isNotNull();

    propose(PAXOS, End.abort(attempt).deciding().command().encode());

    assertBoth("");
  }

  private long applied() {
    return Scenario.nodeOf(world.host(0)).table().get(PAXOS).replica().applied();
  }

  @Test
  void settleWaitsForTheVotesAndHasThemCountedAtOnce() {
    var attempt = nextAttempt();
    vote(attempt, PAXOS);
    vote(attempt, ZAB);
    var request = SettleRequest.newBuilder().setSession(session.toString()).setSequence(number);

    var settle =
        call(1, "quorate.v1.Sessions/Settle", in("a"), request.build(), SettleResponse.parser());

    assertThat(timeOf(settle)).isLessThan(SECOND / 2);
    assertThat(settle.response().getTookEffect()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true, voted", "false, new"})
  void repeatedCallEndsTheAttemptOfADeadDriverAndCommitsOnce(boolean hadAllVotes, String value) {
    var attempt = nextAttempt();
    vote(attempt, ZAB);
    if (hadAllVotes) {
      vote(attempt, PAXOS);
    }
    world.run(SECOND / 5);

    var repeated = commitBoth(1, number, false);

    assertThat(timeOf(repeated)).isLessThan(SECOND / 2);
    assertThat(repeated.response().getRevisionsList()).containsExactly(2L, 2L);
    assertBoth(value);
  }

  @Test
  void driverWhoseAttemptHasLostAnswersFromTheSession() {
    leadFromAfar(0, 0);

    var winner = commitBoth(0, 1, false);
    var loser = commitBoth(1, 1, false);

    assertThat(List.of(done(winner), done(loser))).allMatch(CommitResponse::getCommitted);
    assertThat(loser.response().getRevisionsList()).containsExactly(2L, 2L);
  }

  /// Each transaction reaches one of the two leaders first.
  @Test
  void oneOfTwoConflictingTransactionsCommits() {
    var otherSession = openSession("a");
    leadFromAfar(0, 1);

    var one = commitBoth(0, 1, false);
    var other = commit(1, otherSession, 1, writing("a", "k", "new"), writing("b", "k", "new"));

    assertThat(List.of(done(one).getCommitted(), done(other).getCommitted()))
        .containsExactly(true, false);
    assertBoth("new");
  }

  @Test
  void nextCommitOfTheSameKeysWaitsForAnEarlyOne() {
    leadFromAfar(0, 1);
    done(commitBoth(0, 1, true));

    assertThat(done(commitBoth(0, 2, true)).getCommitted()).isTrue();
    assertThat(done(commit(0, 3, writing("a", "k", "new"))).getCommitted()).isTrue();
  }

  @Test
  void groupsForgetTheirVotes() {
    done(commitBoth(0, 1, false));
    world.run(2 * SECOND);
    var votes = scenario.store(world.host(1), ZAB).subject(Votes.class);
    assertThat(votes.refusals()).isOne();

    world.run(15 * SECOND);

    assertThat(votes.refusals()).isZero();
    assertThat(done(commitBoth(1, 2, false)).getCommitted()).isTrue();
  }

  @Test
  void groupIsDeletedWhileTransactionsKeepComing() {
    keepCommitting(3, (key, value) -> writing("b", key, value));

    assertThat(timeOf(delete("b"))).isLessThan(3 * SECOND);
  }
}
