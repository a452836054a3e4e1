package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.Node;
import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.request.TransactionId;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Tests that each moment of an archive has a transaction across groups completely or not at all,
/// even if one of its groups is read late.
class CausesTest extends ArchiveScenario {
  private void assertEachMarkIsOneOf(String... states) throws Exception {
    var found = new TreeSet<String>();
    for (var id : backup.marks().keySet()) {
      found.add(valuesAt(id));
    }
    assertThat(found).containsExactlyInAnyOrder(states);
  }

  /// Stalls the backup's reading of a group, and waits for the end of its last call, which may be
  /// waiting for entries.
  private void stall(int group) {
    backup.stall(each -> each == group);
    world.run(11 * SECOND);
  }

  private void resume() {
    world.run(3 * SECOND);
    backup.stall(_ -> false);
    awaitMark();
  }

  @Test
  void commitWaitsForTheVoteOfAParticipant() throws Exception {
    start(ONE_BASE);
    stall(ZAB);
    done(commit(0, writing("a", "k", "1"), writing("b", "k", "1")));
    resume();

    assertEachMarkIsOneOf("", "a=1 b=1");
  }

  @Test
  void commitWaitsForTheVoteOfTheCoordinator() throws Exception {
    start(ONE_BASE);
    stall(PAXOS);
    done(commit(0, writing("a", "k", "1"), writing("b", "k", "1")));
    resume();

    assertEachMarkIsOneOf("", "a=1 b=1");
  }

  @Test
  void votesOfAllGroupsAreACommit() throws Exception {
    start(ONE_BASE);
    world.run(SECOND / 2);
    // The calls that are waiting for entries still get the votes, but no later call gets an end.
    backup.stall(group -> group == PAXOS || group == ZAB);
    var attempt = nextAttempt();
    vote(attempt, PAXOS);
    vote(attempt, ZAB);
    world.run(5 * SECOND);

    assertThat(lastValues()).isEqualTo("a=voted b=voted");
  }

  @Test
  void commitIsKeptUntilAllGroupsHaveAppliedIt() throws Exception {
    start(ONE_BASE);
    world.run(SECOND / 2);
    backup.stall(group -> group == ZAB);
    done(commit(0, writing("a", "k", "1"), writing("b", "k", "1")));
    world.run(5 * SECOND);
    assertThat(scenario.store(world.host(0), PAXOS).transactions().isIdle()).isTrue();

    assertThat(lastValues()).isEqualTo("a=1 b=1");
  }

  // The next three tests archive the two-phase commits of version 0.9.0.

  private void commitInTwoPhases() throws Exception {
    long position = prepare(writing("b", "k", "1"));
    decide(position, writing("a", "k", "1"));
    var id = new TransactionId(PAXOS, session.number(), number);
    propose(ZAB, new Finish(id, position).command().encode());
  }

  @Test
  void decisionWaitsForItsPrepare() throws Exception {
    start(ONE_BASE);
    stall(ZAB);
    commitInTwoPhases();
    resume();

    assertEachMarkIsOneOf("", "a=1 b=1");
  }

  @Test
  void commitWaitsForItsDecision() throws Exception {
    start(ONE_BASE);
    stall(PAXOS);
    commitInTwoPhases();
    resume();

    assertEachMarkIsOneOf("", "a=1 b=1");
  }

  @Test
  void decisionIsKeptUntilItsPrepareIsCommitted() throws Exception {
    start(ONE_BASE);
    world.run(SECOND / 2);
    // The call that is waiting for entries still gets the prepare, but no later call gets its
    // commit.
    backup.stall(group -> group == ZAB);
    long position = prepare(writing("b", "k", "1"));
    decide(position, writing("a", "k", "1"));
    world.run(5 * SECOND);
    assertThat(scenario.store(world.host(0), PAXOS).transactions().isIdle()).isTrue();

    assertThat(lastValues()).isEqualTo("a=1 b=1");
  }

  /// The archive never gets the decision, because its group is deleted first.
  @Test
  void commitsOfADeletedCoordinatorWaitForAllGroups() throws Exception {
    create("c", "raft");
    start(ONE_BASE);
    backup.stall(group -> group == PAXOS || group == ZAB);
    world.run(11 * SECOND);
    done(commit(0, writing("a", "k", "1"), writing("b", "k", "1"), writing("c", "k", "1")));
    world.run(2 * SECOND);
    done(delete("a"));
    world.run(SECOND);
    stall(ZAB);
    resume();

    assertEachMarkIsOneOf("", "b=1 c=1");
  }

  @Test
  void transactionWaitsForTheCreationOfItsGroup() throws Exception {
    start(ONE_BASE);
    stall(Node.DEFAULT_GROUP);
    create("c", "raft");
    world.run(SECOND);
    done(commit(0, writing("a", "k", "1"), writing("c", "k", "1")));
    resume();

    assertEachMarkIsOneOf("", "a=1 c=1");
  }

  @Test
  void groupThatIsHeldBackIsReported() throws Exception {
    start(ONE_BASE);
    stall(ZAB);
    done(commit(0, writing("a", "k", "1"), writing("b", "k", "1")));
    world.run(10 * SECOND);

    assertThat(lastValues()).isEmpty();
    assertThat(backup.log)
        .anyMatch(line -> line.startsWith("group a lacks writes after"))
        .anyMatch(line -> line.contains("the archive was behind"));
  }
}
