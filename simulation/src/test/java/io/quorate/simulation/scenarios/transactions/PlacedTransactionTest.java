package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_B;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.LeaseRevokeResponse;
import io.quorate.api.quorate.CommitRequest;
import io.quorate.api.quorate.ListGroupsRequest;
import io.quorate.api.quorate.ListGroupsResponse;
import io.quorate.api.quorate.ListTransactionsRequest;
import io.quorate.api.quorate.ListTransactionsResponse;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.PreparedPart;
import io.quorate.api.quorate.ResolveTransactionRequest;
import io.quorate.api.quorate.ResolveTransactionResponse;
import io.quorate.api.quorate.TransactionStatus;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.simulation.world.Site;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.commit.VoteCommands.End;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The coordinator `a` and the participant `b` each have one replica, on different nodes. The
/// client calls the third node.
class PlacedTransactionTest {
  private final ChangeScenario scenario = new ChangeScenario(3, Raft.PROTOCOL);
  private final List<String> answers = new ArrayList<>();
  private Site coordinator = scenario.site(1);
  private Site participant = scenario.site(2);
  private Site third = scenario.site(3);

  @BeforeEach
  void place() {
    scenario.cluster.useZones(600 * SECOND);
    scenario.cluster.found(ChangeScenario.groups(Raft.PROTOCOL), Map.of("a", 1, "b", 1));
    scenario.world.run(5 * SECOND);
    scenario.settle();
    coordinator = requireNonNull(scenario.cluster.siteOf(scenario.voters(GROUP_A).getFirst()));
    participant = requireNonNull(scenario.cluster.siteOf(scenario.voters(GROUP_B).getFirst()));
    var others = new ArrayList<>(scenario.cluster.sites(Site.Use.MEMBER));
    others.removeAll(List.of(coordinator, participant));
    assertThat(others).hasSize(1);
    third = others.getFirst();
  }

  private void commit() {
    var calls = scenario.calls;
    var grant = LeaseGrantRequest.newBuilder().setID(1).setTTL(600);
    calls.await(
        calls.call(
            third, "a", "etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser()));
    var open = OpenSessionRequest.newBuilder().setLeaseId(1);
    var session =
        calls.await(
            calls.call(third, "a", "quorate.v1.Sessions/Open", open, OpenSessionResponse.parser()));
    var sequence = new SessionId.Sequence(SessionId.parse(session.getSession()), 1, 0);
    scenario.cluster.caller.call(
        third.host,
        "quorate.v1.Transactions/Commit",
        new Rpc.Metadata(false, null, sequence, null),
        CommitRequest.newBuilder()
            .addParts(TransactionScenario.writing("a", "both", ""))
            .addParts(TransactionScenario.writing("b", "both", ""))
            .build(),
        Rpc.Reply.of(_ -> answers.add("answered"), error -> answers.add(error.text())));
  }

  private Transactions transactionsAt(Site site, int group) {
    return scenario.cluster.machines.of(site.host, group).transactions();
  }

  private void assertEnded(boolean isCommitted) {
    scenario.world.run(10 * SECOND);
    assertThat(transactionsAt(coordinator, GROUP_A).isIdle()).isTrue();
    assertThat(transactionsAt(participant, GROUP_B).isIdle()).isTrue();
    for (var group : List.of("a", "b")) {
      assertThat(scenario.keys(third, group).contains("both")).as(group).isEqualTo(isCommitted);
    }
  }

  /// The messages to the participant are slow, so that each step reaches the coordinator first.
  private void voteOnlyInCoordinator() {
    scenario.world.network().slow(coordinator.host.id(), participant.host.id(), SECOND / 20);
    commit();
    scenario.until(
        "it is prepared", () -> !transactionsAt(coordinator, GROUP_A).holding().isEmpty());
  }

  private void vote() {
    vote(0);
  }

  /// @param answerNanos how long the participant's vote travels to the driver
  private void vote(long answerNanos) {
    voteOnlyInCoordinator();
    scenario.world.network().slow(participant.host.id(), coordinator.host.id(), answerNanos);
    scenario.until(
        "it is prepared", () -> !transactionsAt(participant, GROUP_B).holding().isEmpty());
  }

  private void commitOnlyInCoordinator() {
    vote();
    scenario.until(
        "it is decided", () -> !transactionsAt(coordinator, GROUP_A).decisions().isEmpty());
  }

  @Test
  void groupsThatShareNoNodeCommitTogether() {
    commit();
    assertEnded(true);
    assertThat(answers).containsExactly("answered");
  }

  @Test
  void decisionOutlastsASilentParticipant() {
    commitOnlyInCoordinator();
    participant.host.switchOff();
    scenario.world.run(10 * SECOND);
    assertThat(transactionsAt(coordinator, GROUP_A).decisions()).hasSize(1);

    participant.host.switchOn();
    assertEnded(true);
  }

  @Test
  void prepareOutlastsASilentCoordinator() {
    commitOnlyInCoordinator();
    var mend = scenario.cut(coordinator, participant);
    scenario.world.run(10 * SECOND);
    assertThat(transactionsAt(participant, GROUP_B).holding()).hasSize(1);

    mend.run();
    assertEnded(true);
  }

  @Test
  void votesDecideAlthoughTheDriverNeverHeardThem() {
    vote();
    scenario.restart(coordinator);
    assertEnded(true);
  }

  @Test
  void driverWithdrawsAfterTwoSecondsWithoutAVote() {
    voteOnlyInCoordinator();
    var mend = scenario.cut(coordinator, participant);

    scenario.world.run(3 * SECOND);
    assertThat(transactionsAt(coordinator, GROUP_A).isIdle()).isTrue();
    assertThat(answers).containsExactly("answered");

    mend.run();
    assertEnded(false);
  }

  @Test
  void withdrawalThatComesAfterAResolversCommitAbortsNothing() {
    vote(2_200 * MILLISECOND);
    var held = (Prepared) transactionsAt(coordinator, GROUP_A).holding().iterator().next();
    var other = transactionsAt(participant, GROUP_B).prepared(held.attempt());
    var votes =
        List.of(
            new PreparedGroup(GROUP_A, held.position()),
            new PreparedGroup(GROUP_B, other.position()));

    scenario.propose(
        coordinator, GROUP_A, End.commit(held.attempt(), votes).deciding().command().encode());

    assertEnded(true);
  }

  /// A client would take the end of its session for a proof that its only call has had no effect.
  @Test
  void driverThatHasMissedAVoteDoesNotPassOnTheEndOfTheSession() {
    voteOnlyInCoordinator();
    scenario.cut(coordinator, participant);
    var revoke = LeaseRevokeRequest.newBuilder().setID(1);
    scenario.calls.await(
        scenario.calls.call(
            third, "a", "etcdserverpb.Lease/LeaseRevoke", revoke, LeaseRevokeResponse.parser()));

    scenario.world.run(3 * SECOND);

    assertThat(answers).containsExactly(RpcError.of(CallFailure.UNKNOWN).text());
  }

  private List<TransactionStatus> unfinished() {
    var request = ListTransactionsRequest.newBuilder();
    var list =
        scenario.calls.call(
            third,
            "default",
            "quorate.v1.Transactions/List",
            request,
            ListTransactionsResponse.parser());
    return scenario.calls.await(list).getTransactionsList();
  }

  /// The node of the commit dies when only the coordinator has voted, or when only it has
  /// committed.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void operatorSeesAndEndsATransactionInGroupsThatTheNodeLacks(boolean isDecided) {
    if (isDecided) {
      commitOnlyInCoordinator();
    } else {
      voteOnlyInCoordinator();
    }
    var mend = scenario.cut(coordinator, participant);
    scenario.world.run(SECOND / 10); // the cut drops the message to the participant
    scenario.restart(coordinator);
    mend.run();
    scenario.world.run(SECOND / 2);

    var listed = unfinished();
    assertThat(listed)
        .singleElement()
        .satisfies(status -> {
          assertThat(status.getCoordinator()).isEqualTo("a");
          assertThat(status.getCommitted()).isEqualTo(isDecided);
          assertThat(status.getPreparedList())
              .containsExactly(
                  PreparedPart.newBuilder()
                      .setGroup(isDecided ? "b" : "a")
                      .addKeys(TransactionScenario.key("both"))
                      .build());
        });
    var request = ResolveTransactionRequest.newBuilder().setId(listed.getFirst().getId());
    var resolve =
        scenario.calls.call(
            third,
            "default",
            "quorate.v1.Transactions/Resolve",
            request,
            ResolveTransactionResponse.parser());
    assertThat(scenario.calls.await(resolve).getCommitted()).isEqualTo(isDecided);
    assertThat(unfinished()).isEmpty();
    assertEnded(isDecided);
  }

  @Test
  void listShowsGroupsThatTheNodeLacks() {
    scenario.write(third);
    var request = ListGroupsRequest.newBuilder();
    var list =
        scenario.calls.call(
            third, "default", "quorate.v1.Groups/List", request, ListGroupsResponse.parser());
    assertThat(scenario.calls.await(list).getGroups(2))
        .satisfies(b -> {
          assertThat(b.getLeaderNodeId()).isEqualTo(participant.host.nodeId());
          assertThat(b.getRevision()).isEqualTo(2);
          assertThat(b.getSettings().getReplicas()).isOne();
        });
  }
}
