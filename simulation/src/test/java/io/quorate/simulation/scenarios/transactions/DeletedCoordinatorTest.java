package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.DeleteGroupResponse;
import io.quorate.api.quorate.OpenAdminSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.request.TransactionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The group `a`, which coordinates transactions, is deleted.
class DeletedCoordinatorTest extends TransactionScenario {
  private SessionId openAdminSession() {
    var open = OpenAdminSessionRequest.newBuilder().setTtl(600).build();
    return SessionId.parse(
        done(call(
                0,
                "quorate.v1.Sessions/OpenAdmin",
                Rpc.Metadata.NONE,
                open,
                OpenSessionResponse.parser()))
            .getSession());
  }

  private PendingCall<DeleteGroupResponse> deleteIn(SessionId admin, boolean isForced) {
    var metadata =
        new Rpc.Metadata(
            false, null, admin == null ? null : new SessionId.Sequence(admin, 1, 0), null);
    var request = DeleteGroupRequest.newBuilder().setName("a").setForce(isForced).build();
    return call(1, "quorate.v1.Groups/Delete", metadata, request, DeleteGroupResponse.parser());
  }

  private boolean commits() {
    return done(commit(0, writing("a", "k", "1"), writing("b", "k", "1"))).getCommitted();
  }

  @Test
  void participantFollowsTheDecisionBeforeAForcedDeletion() throws Exception {
    decide(prepare(writing("b", "k", "committed")), writing("a", "k", "1"));

    done(deleteIn(null, true));

    assertThat(get(1, "b", "k")).isEqualTo("committed");
  }

  @Test
  void forcedDeletionAbortsWhatIsUndecided() throws Exception {
    prepare(writing("b", "k", "undecided"));

    done(deleteIn(openAdminSession(), true));

    assertThat(get(1, "b", "k")).isEmpty();
    assertNothingLeft();
  }

  /// Acts as a node that has suspended the group, and stops before it proposes the deletion.
  private void suspendFor(SessionId admin) {
    var deletion =
        new TransactionCommands.Deletion(
            new TransactionId(Node.DEFAULT_GROUP, admin.number(), 1), false);
    propose(
        PAXOS,
        Command.of(
                TransactionCommands.SUSPEND_FOR_DELETION,
                TransactionCommands.Deletion.CODEC.encode(deletion))
            .encode());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletionStopsWaitingWhenItsClientHasGone(boolean isForced) {
    suspendFor(openAdminSession());
    world.run(5 * SECOND);
    var waiting = deleteIn(openAdminSession(), isForced);
    world.run(SECOND / 2);

    waiting.abandon();
    world.run(5 * SECOND);

    assertThat(commits()).isTrue();
  }

  @Test
  void transactionsResumeOnlyWhenTheDeletionCanNoLongerTakeEffect() {
    var admin = openAdminSession();
    suspendFor(admin);
    assertThat(commits()).isFalse();

    world.run(10 * SECOND);

    assertThat(commits()).isTrue();
    var late = deleteIn(admin, false);
    scenario.until(late::isAnswered, 5 * SECOND);
    assertThat(late.error()).contains("cancelled before it took effect");
    assertThat(commits()).isTrue();
  }
}
