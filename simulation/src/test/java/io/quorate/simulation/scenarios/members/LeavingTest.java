package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_B;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.node.settings.Protocols;
import io.quorate.services.rpc.SessionId;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.Site;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Nodes leave in schedules that random runs seldom reach.
class LeavingTest {
  private static final Protocol RAFT = Raft.PROTOCOL;

  /// The leaving node has deleted its replica of the coordinator `a`, and still leads `b`.
  @Test
  void absentCoordinatorAbortsNoTransaction() throws MalformedException {
    var scenario = ChangeScenario.of(3, RAFT);
    var first = scenario.site(1);
    var leaving = scenario.site(3);
    var alone = ChangeScenario.switching("b", "raft").setElectingQuorum(3).setDecidingQuorum(1);
    scenario.calls.await(scenario.calls.switchGroup(first, alone));
    scenario.lead(leaving, GROUP_B);
    long session = openSession(scenario, first);
    scenario.withhold(first, GROUP_B);
    scenario.withhold(scenario.site(2), GROUP_B);
    scenario.world.run(SECOND);
    var removal = scenario.beginRemoval(first, leaving);
    scenario.until("the replica of `a` is deleted", () -> scenario.find(leaving, GROUP_A) == null);

    var part = TransactionScenario.part(TransactionScenario.writing("any", "committed", ""));
    var prepare = new Prepare(new TransactionId(GROUP_A, session, 1), 0, part);
    var prepared =
        scenario.propose(
            leaving,
            GROUP_B,
            Command.of(TransactionCommands.PREPARE, Prepare.CODEC.encode(prepare)).encode());
    long position = new WireReader(((Outcome.Done) prepared).body()).u64();
    var decide = new Decide(GROUP_A, part, List.of(new PreparedGroup(GROUP_B, position)));
    scenario.propose(
        first,
        GROUP_A,
        new Command(TransactionCommands.DECIDE, session, 1, 0, Decide.CODEC.encode(decide))
            .encode());
    scenario.world.run(10 * SECOND);
    assertThat(removal.isOver()).as("the removal waits for `b`").isFalse();

    scenario.restart(first);
    scenario.restart(scenario.site(2));
    scenario.verify();
    assertThat(scenario.keys(first, "a")).contains("committed");
    assertThat(scenario.keys(first, "b")).contains("committed");
  }

  /// The second node leads `b`, and has no replica of the coordinator `a` yet.
  @Test
  void transactionEndsWhileTheLeaderLacksItsCoordinator() {
    var scenario = ChangeScenario.of(1, RAFT);
    var first = scenario.site(1);
    var joining = scenario.site(2);
    long session = openSession(scenario, first);
    scenario.calls.await(scenario.calls.add(first, joining, false));
    scenario.withhold(first, GROUP_A);
    scenario.join(joining);
    scenario.until("it votes in `b`", () -> scenario.voters(GROUP_B).size() == 2);
    scenario.world.run(7 * SECOND); // until its cache of versions is filled
    joining.host.hangStorage(15 * SECOND); // so that it installs no further image
    scenario.restart(first);
    scenario.world.run(3 * SECOND);
    scenario.lead(joining, GROUP_B);
    var part = TransactionScenario.part(TransactionScenario.writing("any", "orphan", ""));
    var prepare = new Prepare(new TransactionId(GROUP_A, session, 1), 0, part);
    scenario.propose(
        first,
        GROUP_B,
        Command.of(TransactionCommands.PREPARE, Prepare.CODEC.encode(prepare)).encode());
    var store = requireNonNull(scenario.cluster.machines.all(first.host).get(GROUP_B));
    assertThat(store.transactions().holding()).hasSize(1);

    scenario.world.run(5 * SECOND);
    assertThat(scenario.group(joining, GROUP_A).replica().hasBegun()).isFalse();
    assertThat(scenario.group(joining, GROUP_B).isLeader()).isTrue();
    assertThat(store.transactions().holding()).isEmpty();
    scenario.verify();
  }

  private static long openSession(ChangeScenario scenario, Site at) {
    var calls = scenario.calls;
    var grant = LeaseGrantRequest.newBuilder().setID(1).setTTL(600);
    calls.await(
        calls.call(at, "a", "etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser()));
    var open = OpenSessionRequest.newBuilder().setLeaseId(1);
    var opened =
        calls.call(at, "a", "quorate.v1.Sessions/Open", open, OpenSessionResponse.parser());
    return SessionId.parse(calls.await(opened).getSession()).number();
  }

  /// The second node is connected, so the call is accepted, but it does not answer in one group.
  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void groupWaitsForAQuorumOfItsNextVoters(Protocol protocol) {
    var scenario = ChangeScenario.of(3, protocol);
    scenario.lead(scenario.site(1), GROUP_A);
    scenario.withhold(scenario.site(2), GROUP_A);
    scenario.world.run(2 * SECOND);
    long leaving = scenario.id(3);
    var removal = scenario.beginRemoval(scenario.site(1), scenario.site(3));
    scenario.world.run(5 * SECOND);
    scenario.write(scenario.site(1));
    assertThat(scenario.voters(GROUP_B)).doesNotContain(leaving);
    assertThat(scenario.voters(GROUP_A)).contains(leaving);
    assertThat(scenario.cluster.checker.era(Node.DEFAULT_GROUP).memberOn(leaving))
        .as("the leaving node needs the directory")
        .isNotNull();
    assertThat(removal.isOver()).isFalse();

    scenario.restart(scenario.site(2));
    scenario.calls.await(removal);
    scenario.verify();
  }

  /// The removal of a learner waits for each group, because a stop-sign that is still undecided
  /// could promote the learner.
  @Test
  void removalWaitsForAGroupInWhichTheNodeOnlyLearns() {
    var scenario = ChangeScenario.of(1, RAFT);
    var first = scenario.site(1);
    scenario.calls.await(scenario.calls.add(first, scenario.site(2), true));
    scenario.join(scenario.site(2));
    scenario.settle();
    scenario.withhold(first, GROUP_A);
    var removal = scenario.beginRemoval(first, scenario.site(2));
    scenario.world.run(5 * SECOND);
    assertThat(removal.isOver()).isFalse();

    scenario.restart(first);
    scenario.verify();
  }

  @Test
  void voterStaysUntilItsSuccessorVotes() {
    var scenario = ChangeScenario.of(3, RAFT);
    var first = scenario.site(1);
    scenario.calls.await(scenario.calls.add(first, scenario.site(4), false));
    scenario.join(scenario.site(4));
    scenario.site(4).host.crash(Loss.EVERYTHING);
    scenario.planRemoval(first, scenario.site(3));
    scenario.world.run(5 * SECOND);
    assertThat(scenario.voters(GROUP_A))
        .containsExactlyInAnyOrder(scenario.id(1), scenario.id(2), scenario.id(3));

    scenario.site(4).host.start();
    scenario.verify();
  }

  @Test
  void twoRemovalsAtOnceLeaveAVoter() {
    var scenario = ChangeScenario.of(2, RAFT);
    scenario.beginRemoval(scenario.site(1), scenario.site(2));
    scenario.beginRemoval(scenario.site(2), scenario.site(1));
    scenario.world.run(SECOND);
    scenario.verify();
    assertThat(scenario.voters(Node.DEFAULT_GROUP)).hasSize(1);
  }

  @Test
  void lateCreationNamesNoRemovedNode() {
    var scenario = ChangeScenario.of(3, RAFT);
    var first = scenario.site(1);
    var late = new GroupEntry(0, "late", scenario.cluster.checker.era(GROUP_A));
    scenario.remove(first, scenario.site(3));
    var creation = Command.of(GroupChanges.CREATE, GroupEntry.CODEC.encode(late)).encode();
    assertThat(scenario.propose(first, Node.DEFAULT_GROUP, creation))
        .isEqualTo(new Outcome.Failed(Failure.MEMBERS_CHANGED));
    scenario.verify();
  }

  @Test
  void creationWithoutAQuorumBlamesNoChangeOfMembers() {
    var scenario = ChangeScenario.of(4, RAFT);
    var first = scenario.site(1);
    scenario.remove(first, scenario.site(4));
    scenario.site(2).host.crash(Loss.EVERYTHING);
    scenario.site(3).host.crash(Loss.EVERYTHING);
    scenario.world.run(10 * SECOND);
    assertThat(scenario.errorOf(scenario.calls.create(first, "late", "")))
        .contains(Failure.NO_LEADER.text());
  }

  /// Only the leaving node knows that the stop-sign is decided, and a learner asks nobody. In
  /// `default`, the leaving node is still a learner of the next era.
  @ParameterizedTest
  @CsvSource({"raft, 1", "raft, 2", "paxos, 1", "paxos, 2", "zab, 1", "zab, 3"})
  void onlyNodeHandsOverAfterItsMessagesWereLost(String protocol, int group) {
    var scenario = ChangeScenario.of(1, Protocols.named(protocol));
    var first = scenario.site(1);
    var second = scenario.site(2);
    scenario.calls.await(scenario.calls.add(first, second, false));
    scenario.join(second);
    second.host.crash(Loss.EVERYTHING);
    scenario.planRemoval(first, first);
    second.host.start();
    scenario.until(
        "the first node has no vote", () -> !scenario.voters(group).contains(scenario.id(1)));
    var mend = scenario.cut(first, second);
    scenario.world.run(3 * SECOND);
    mend.run();
    scenario.verify();
  }

  /// A restart could take the node's directory of groups back to a state that still names the
  /// deleted replica.
  @Test
  void replicaIsDeletedOnlyWithADurableDirectory() {
    var scenario = ChangeScenario.of(3, RAFT);
    var leaving = scenario.site(3);
    scenario.lead(scenario.site(1), Node.DEFAULT_GROUP);
    // The first change of a cluster begins its plan.
    scenario.calls.await(
        scenario.calls.switchGroup(leaving, ChangeScenario.switching("b", "raft")));
    scenario.lead(scenario.site(1), GROUP_B);
    scenario.withhold(scenario.site(1), GROUP_B); // so that the node stays
    leaving.host.hangStorage(5 * SECOND);
    scenario.planRemoval(scenario.site(1), leaving);
    scenario.until("the node has left `a`", () -> scenario.find(leaving, GROUP_A) == null);
    scenario.world.run(SECOND / 10);
    leaving.host.crash(Loss.EVERYTHING);
    leaving.host.start();
    scenario.restart(scenario.site(1));
    scenario.verify();
  }

  @Test
  void nodeThatWasDownHearsOfItsRemoval() {
    var scenario = ChangeScenario.of(3, RAFT);
    var absent = scenario.site(3);
    absent.host.crash(Loss.EVERYTHING);
    scenario.calls.await(scenario.beginRemoval(scenario.site(1), absent));
    absent.host.start();
    scenario.until("the node ends", () -> absent.use == Site.Use.RETIRED);
    scenario.verify();
  }
}
