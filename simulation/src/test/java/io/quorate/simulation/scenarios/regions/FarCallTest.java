package io.quorate.simulation.scenarios.regions;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.paxos.MultiPaxos;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the shortcuts for writes and reads at nodes far from the leader are safe. All nodes
/// are 40 ms apart, and node 1 leads the group `a`.
@ParameterizedClass
@Variants.OneProtocol
@Tag("slow")
class FarCallTest {
  private static final long ROUND_TRIP = 40 * MILLISECOND;

  /// Long enough for several round trips, and too short for an election.
  private static final long A_WHILE = 300 * MILLISECOND;

  private final Protocol protocol;

  @SuppressWarnings("NullAway.Init")
  private ChangeScenario scenario;

  FarCallTest(Protocol protocol) {
    this.protocol = protocol;
  }

  private void begin(int nodes) {
    begin(nodes, options -> options);
  }

  private void begin(int nodes, UnaryOperator<SwitchGroupRequest.Builder> options) {
    scenario = ChangeScenario.of(nodes, Raft.PROTOCOL);
    // The first switch, which also lets the cluster change its members.
    scenario.calls.await(
        scenario.calls.switchGroup(site(1), ChangeScenario.switching("b", "raft")));
    var request = options.apply(ChangeScenario.switching("a", protocol.name()));
    scenario.calls.await(scenario.calls.switchGroup(site(1), request));
    scenario.lead(site(nodes), Node.DEFAULT_GROUP);
    scenario.lead(site(1), ChangeScenario.GROUP_A);
    scenario.world.network().apart(ROUND_TRIP / 2);
    run(2 * SECOND);
    scenario.calls.await(put(1));
    run(A_WHILE);
  }

  private Site site(int number) {
    return scenario.site(number);
  }

  private Group<?> group(int number) {
    return scenario.group(site(number), ChangeScenario.GROUP_A);
  }

  private long last(int number) {
    return group(number).replica().status().last();
  }

  private void run(long nanos) {
    scenario.world.run(nanos);
  }

  private AdminCall<?> put(int at) {
    return scenario.put(site(at), "a");
  }

  private AdminCall<RangeResponse> get(int at) {
    return scenario.calls.get(site(at), "a", "far");
  }

  private AdminCall<?> putFar(int at) {
    return scenario.calls.put(site(at), "a", "far", "value");
  }

  /// Cuts the links from one node to others.
  private Runnable cut(int from, int... others) {
    var cuts = new ArrayList<Runnable>();
    for (int other : others) {
      cuts.add(scenario.cut(site(from), site(other)));
    }
    return () -> cuts.forEach(Runnable::run);
  }

  /// Cuts the links between one node and others.
  private Runnable separate(int one, int... others) {
    var cuts = new ArrayList<>(List.of(cut(one, others)));
    for (int other : others) {
      cuts.add(cut(other, one));
    }
    return () -> cuts.forEach(Runnable::run);
  }

  private void awaitAppend() {
    long before = last(1);
    scenario.until("the leader appends", () -> last(1) > before);
  }

  private void assertUnanswered(AdminCall<?> call) {
    run(A_WHILE);
    assertThat(call.isOver()).as("%s", call).isFalse();
  }

  private void assertFindsTheKey(AdminCall<RangeResponse> read) {
    assertThat(scenario.calls.await(read).getCount()).isOne();
  }

  private void heal() {
    scenario.world.network().heal();
  }

  // Reads after a write that only the proposing node knows to be decided

  private void readAfterAnUntoldDecision(int reader) {
    var toThird = cut(1, 3);
    var put = putFar(2);
    awaitAppend();
    cut(2, 1);
    scenario.calls.await(put);
    assertThat(group(1).replica().decided()).isLessThan(group(2).replica().decided());
    toThird.run();
    assertFindsTheKey(get(reader));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void pollCoversTheMarkedEntry(int reader) {
    begin(3);
    readAfterAnUntoldDecision(reader);
  }

  /// A leader lease of 10 ms has always expired by the time of the read, so the leader confirms the
  /// read with a quorum.
  @ParameterizedTest
  @ValueSource(ints = {10, 500})
  void leaderWithALeaseCoversTheMarkedEntry(int leaseMillis) {
    assumeTrue(protocol.equals(Raft.PROTOCOL));
    begin(3, options -> options.setLeaderLeaseMillis(leaseMillis));
    readAfterAnUntoldDecision(1);
  }

  @Test
  void leaderlessReadNeedsNoLeaderAndCoversTheMarkedEntry() {
    assumeTrue(protocol.equals(MultiPaxos.PROTOCOL));
    begin(3, options -> options.setLeaderlessReads(true));
    var leader = site(1).host.id();
    scenario
        .world
        .network()
        .apart(
            (one, other) -> one == leader || other == leader ? 100 * MILLISECOND : 5 * MILLISECOND);
    run(2 * SECOND);
    scenario.calls.await(putFar(2));
    assertFindsTheKey(get(3));
    run(SECOND);

    var read = get(3);
    run(15 * MILLISECOND);
    assertThat(read.response().getCount()).isOne();
  }

  // The acknowledgements that a proposing node counts

  @Test
  void originWaitsUntilAQuorumHasFlushed() {
    begin(5);
    cut(1, 4, 5);
    site(3).host.begin(new SimulatedHost.Speed(MILLISECOND / 5, MILLISECOND / 10, 0));
    site(3).host.hangDisk(2 * A_WHILE);
    var put = put(2);
    assertUnanswered(put);
    scenario.calls.await(put);
  }

  @Test
  void originCountsNoVoterWithAGap() {
    begin(5);
    cut(1, 4, 5);
    separate(3, 4, 5);
    cut(3, 1);
    var toThird = cut(1, 3);
    put(1);
    run(ROUND_TRIP);
    toThird.run();
    var put = put(2);
    assertUnanswered(put);
    heal();
    scenario.calls.await(put);
  }

  @Test
  void originDecidesNothingBehindItsMark() {
    begin(5);
    long leader = site(1).host.id();
    long neighbour = site(3).host.id();
    scenario
        .world
        .network()
        .apart((one, other) ->
            List.of(leader, neighbour).containsAll(List.of(one, other)) ? 0 : ROUND_TRIP / 2);
    run(SECOND);
    // The leader appends both entries in one step, and marks only the one of the far node.
    site(1).host.pause(ROUND_TRIP);
    var put = put(2);
    run(ROUND_TRIP * 3 / 4);
    put(3);
    awaitAppend();
    List.of(2, 4, 5).forEach(each -> cut(each, 1));
    scenario.calls.await(put);
    assertThat(last(2)).isEqualTo(last(1));
    assertThat(group(2).replica().decided()).isEqualTo(last(1) - 1);
  }

  @Test
  void originForgetsTheAcknowledgementsOfAnEarlierTerm() {
    begin(5);
    // Only node 3 gets the leader's next entries, and acknowledges them to the origin.
    cut(1, 2, 4, 5);
    for (int i = 0; i < 12; i++) {
      put(1);
      run(5 * MILLISECOND);
    }
    var first = put(2);
    run(2 * ROUND_TRIP);
    separate(1, 2, 3, 4, 5);
    separate(3, 2, 4, 5);
    scenario.until("the others elect a leader", first::isOver);
    scenario.lead(site(4), ChangeScenario.GROUP_A);
    run(A_WHILE);
    assertThat(last(4) + 1).isLessThan(last(3));

    cut(4, 5);
    assertUnanswered(put(2));
  }

  // The confirmations that a reading node counts

  /// The others elect a leader and write, while the clock of node 1 is almost stopped.
  ///
  /// @return a node that follows the new leader
  private int deposeUnnoticed() {
    begin(3);
    site(1).host.clock().drift(-999_000);
    separate(1, 2, 3);
    scenario.calls.await(putFar(2));
    run(A_WHILE);
    assertThat(group(1).isLeader()).isTrue();
    return group(2).isLeader() ? 3 : 2;
  }

  private void assertDeposedLeaderWaits(int... reachable) {
    for (int other : reachable) {
      scenario.world.network().mend(site(1).host.id(), site(other).host.id());
      scenario.world.network().mend(site(other).host.id(), site(1).host.id());
    }
    var read = get(1);
    run(A_WHILE);
    site(1).host.clock().drift(0);
    heal();
    assertFindsTheKey(read);
  }

  @Test
  void readerTrustsNoLeaderAlone() {
    deposeUnnoticed();
    assertDeposedLeaderWaits();
  }

  @Test
  void readerCountsNoVoterOfALaterTerm() {
    assertDeposedLeaderWaits(deposeUnnoticed());
  }

  /// The terms of two eras cannot be compared.
  @Test
  void readerCountsNoVoterOfALaterEra() {
    deposeUnnoticed();
    var next = protocol.equals(Raft.PROTOCOL) ? "zab" : "raft";
    scenario.calls.switchGroup(site(3), ChangeScenario.switching("a", next));
    run(3 * SECOND);
    assertThat(group(2).replica().era().protocol()).isEqualTo(next);
    assertDeposedLeaderWaits(group(2).isLeader() ? 3 : 2);
  }

  /// Two of four voters confirm a read, and the other two are a quorum of the next era.
  @Test
  void leaderBehindItsStopSignConfirmsNoRead() {
    begin(4);
    separate(2, 3, 4);
    var fromLeader = cut(1, 2);
    site(2).host.clock().drift(-999_000);
    scenario.planRemoval(site(4), site(1));
    scenario.until(
        "the leader has left", () -> scenario.voters(ChangeScenario.GROUP_A).size() == 3);
    scenario.withhold(site(1), Node.DEFAULT_GROUP); // so that it keeps its replica
    scenario.calls.await(putFar(3));

    fromLeader.run();
    var read = get(2);
    run(A_WHILE);
    site(2).host.clock().drift(0);
    heal();
    assertFindsTheKey(read);
  }
}
