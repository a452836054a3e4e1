package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N3;
import static io.quorate.simulation.lab.Names.N4;
import static io.quorate.simulation.lab.Names.N5;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.Node;
import org.junit.jupiter.api.Test;

/// At each note of the scenes of one protocol, the recording shows what the note claims.
class ProtocolScenesTest {
  private static long slotOfFirstValue(Replay moment, int node) {
    return moment.entries(node, Node.DEFAULT_GROUP).getFirst().index();
  }

  @Test
  void splitVoteLeavesATermWithoutALeader() {
    var run = Replay.of(Scene.SPLIT_VOTE, "raft");
    var asking = run.at("Both are candidates");
    assertThat(asking.state(N2).vote()).isEqualTo("n2");
    assertThat(asking.state(N4).vote()).isEqualTo("n1");
    assertThat(asking.fields(N2, "RequestVote"))
        .containsExactly("Term: 3", "Last entry: index 10, term 2");
    var voted = run.at("refuses the second");
    assertThat(voted.state(N5).vote()).isEqualTo("n2");
    assertThat(voted.state(N4).vote()).isEqualTo("n3");
    assertThat(voted.fields(N4, "Vote refused")).contains("Granted: no");
    var split = run.at("The vote is split");
    assertThat(split.leaders()).isEmpty();
    assertThat(split.quorum(N2).members()).containsExactly(N2, N5);
    assertThat(split.quorum(N3).members()).containsExactly(N3, N4);
    var won = run.at("has begun term 4");
    assertThat(won.quorum(won.leaders().getFirst()).members()).hasSizeGreaterThan(2);
  }

  @Test
  void twoProposersCompeteForOneSlot() {
    var run = Replay.of(Scene.PAXOS, "paxos");
    assertThat(new Replay(run.recording(), 0).leaders()).isEmpty();
    assertThat(run.at("acts as a proposer").flying()).contains("Prepare (1a)");
    assertThat(run.at("finished phase 1").bands())
        .map(band -> band.subject() + band.members())
        .containsExactly("Promises for ballot 3.1[0, 1]");
    assertThat(run.at("its message is slow").flying()).contains("Accept (2a)");
    assertThat(run.at("n3 competes").log(N2)).isEmpty();
    var chosen = run.at("have accepted blue");
    assertThat(chosen.log(N1)).containsExactly("x=red?");
    assertThat(chosen.log(N2)).containsExactly("x=blue?");
    assertThat(chosen.log(N3)).containsExactly("x=blue");
    assertThat(slotOfFirstValue(chosen, N1)).isEqualTo(slotOfFirstValue(chosen, N3));
    assertThat(run.at("keeps its promise").flying()).contains("Nack");
    var retry = run.at("tries again");
    assertThat(retry.state(N2).vote()).isEqualTo("5.1");
    assertThat(retry.fields(N2, "Promise (1b)").getLast())
        .contains("“x=blue” at slot 10 (ballot 4.3)");
    assertThat(run.at("gives the slot to blue").log(N1)).startsWith("x=blue?");
    assertThat(run.log(N1)).containsExactly("x=blue", "x=red");
    assertThat(slotOfFirstValue(run, N1)).isEqualTo(slotOfFirstValue(run, N3));
  }

  @Test
  void promiseStopsTheSlowProposal() {
    var run = Replay.of(Scene.PROMISE, "paxos");
    assertThat(run.at("Meanwhile").state(N2).term()).isEqualTo(run.state(N3).term());
    assertThat(run.at("Meanwhile").flying()).contains("Accept (2a)", "Promise (1b)");
    assertThat(run.at("n2 refuses it").flying()).contains("Nack");
    assertThat(run.at("Only blue").answers()).containsExactly("waits", "stored");
    assertThat(run.at("not wrong").data()).containsExactly("", "", "x=blue");
  }

  @Test
  void multiPaxosNeedsPhaseOneOnlyOnce() {
    var run = Replay.of(Scene.MULTI_PAXOS, "paxos");
    var elected = run.at("all future slots");
    assertThat(run.recording().packets())
        .filteredOn(packet -> packet.messages().contains("Prepare (1a)"))
        .isNotEmpty()
        .allMatch(packet -> packet.at() < elected.time());
    assertThat(run.at("Two slots").log(elected.leaders().getFirst()))
        .containsExactly("x=1", "x=2?", "y=3?");
    assertThat(run.delays()).containsExactly(2L, 2L, 2L);
  }

  @Test
  void checkOfTheLogKeepsACommittedWrite() {
    var run = Replay.of(Scene.VOTE, "raft");
    assertThat(run.at("expires first").state(N3).role()).isEqualTo("pre-candidate");
    assertThat(run.at("expires first").state(N2).role()).isEqualTo("follower");
    assertThat(run.at("n2 refuses").story()).contains("the log of n3 is older than that of n2");
    assertThat(run.at("n2 is elected instead").log(N3)).containsExactly("x=1");
    assertThat(run.answers()).containsExactly("stored", "“1”");
  }

  @Test
  void zabSynchronizesBeforeItLeads() {
    var run = Replay.of(Scene.ZAB, "zab");
    assertThat(run.at("Election.").flying()).contains("Notification");
    assertThat(run.at("x=1 has the zxid (2, 7)").entries(N2, Node.DEFAULT_GROUP))
        .map(Recording.LogEntry::term)
        .containsExactly("(2, 7)");
    assertThat(run.at("Election.").fields(N2, "Notification")).contains("Last zxid: (2, 7)");
    assertThat(run.at("Only now").state(N3).vote()).isEqualTo("3");
    assertThat(run.at("Discovery.").flying()).contains("NEWEPOCH");
    var synchronization = run.at("Synchronization.");
    assertThat(synchronization.flying()).contains("DIFF");
    assertThat(synchronization.log(N3)).isEmpty();
    assertThat(synchronization.leaders()).isEmpty();
    assertThat(run.at("Only now").leaders()).containsExactly(N2);
    assertThat(run.at("Only now").log(N3)).containsExactly("x=1?");
    assertThat(run.delays()).containsExactly(2L, 2L);
  }
}
