package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N3;
import static io.quorate.simulation.lab.Names.N5;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.Node;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.lab.Recording.Kind;
import io.quorate.simulation.lab.Recording.LogEntry;
import io.quorate.simulation.lab.Recording.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// At each note, the recording shows what the note claims, with each protocol.
@ParameterizedClass
@ValueSource(strings = {"raft", "paxos", "zab"})
class ScenesTest {
  private static final String YES = "votes yes, key locked";
  private static final int STOCK = Node.DEFAULT_GROUP + 1;

  @Parameter String protocol = "";

  private Replay run(Scene scene) {
    return Replay.of(scene, protocol);
  }

  @Test
  void idleClusterSendsOnlyHeartbeatsAndHasOnlyItsOwnEntries() {
    var recording = run(Scene.FREE).recording();
    assertThat(recording.steps()).isNotEmpty().allMatch(step -> step.kind() == Kind.HEARTBEAT);
    assertThat(recording.packets())
        .isNotEmpty()
        .allMatch(packet -> packet.heartbeats() == packet.messages().size() && !packet.isLost());
    assertThat(recording.entries()).isNotEmpty().allMatch(LogEntry::isInternal);
  }

  @Test
  void localReadMissesOnlyAWriteThatNobodyHasSeen() {
    var run = run(Scene.DISTANCE);
    assertThat(run.at("waited only 2 delays").answers()).endsWith("stored");
    assertThat(run.at("B reads “1” after 0 delays").answers())
        .endsWith("“1”")
        .filteredOn("stored"::equals)
        .hasSize(2);
    assertThat(run.at("B reads “1” after 0 delays").board()).endsWith("until y=2");
    assertThat(run.at("has expired by now").board()).endsWith("has applied y=2");
    assertThat(run.at("has expired by now").answers())
        .endsWith("“2”")
        .filteredOn("stored"::equals)
        .hasSize(3);
  }

  @Test
  void oneWriteReachesAllThreeNodes() {
    var run = run(Scene.COPIES);
    assertThat(run.at("sends a copy").log(N1)).containsExactly("x=red?");
    assertThat(run.at("sends a copy").log(N2)).isEmpty();
    assertThat(run.at("and confirm it").log(N3)).containsExactly("x=red?");
    assertThat(run.at("and confirm it").data()).containsOnly("");
    assertThat(run.at("called a quorum").data()).containsExactly("x=red", "", "");
    var end = run.at("all three now say");
    assertThat(end.data()).containsOnly("x=red");
    assertThat(end.bands()).map(Recording.Quorum::members).containsExactly(List.of(N1, N2, N3));
    assertThat(run.answers()).containsExactly("stored");
  }

  @Test
  void replicasDisagreeAndEndEqual() {
    var run = run(Scene.REPLICAS);
    assertThat(run.at("are equal").data()).containsOnly("x=red");
    assertThat(run.at("only for a quorum").quorum(N1).members()).containsExactly(N1, N2);
    assertThat(run.at("The replicas disagree").data()).containsExactly("x=blue", "x=blue", "x=red");
    assertThat(run.at("The replicas disagree").answers()).endsWith("“blue”", "“red”");
    assertThat(run.at("agrees again").data()).containsOnly("x=blue");
    assertThat(run.at("Order is").flying()).filteredOn("Forwarded write"::equals).hasSize(2);
    assertThat(run.log(N2)).hasSize(4).isEqualTo(run.log(N1)).isEqualTo(run.log(N3));
    assertThat(run.data()).containsOnly(run.log(N1).getLast());
  }

  @Test
  void timerRunsOutAndAQuorumElects() {
    var run = run(Scene.ELECTION);
    assertThat(run.at("ten times a second").timer(N1)).isNegative();
    assertThat(run.at("ten times a second").timer(N2)).isBetween(900_000L, 2_000_000L);
    var silence = run.at("run down");
    assertThat(silence.isUp(N1)).isFalse();
    long first = silence.time() + Math.min(silence.timer(N2), silence.timer(N3));
    assertThat(run.at("has expired").time()).isBetween(first, first + 6_000);
    var elected = run.at("That is a quorum");
    assertThat(elected.leaders()).hasSize(1);
    assertThat(elected.quorum(elected.leaders().getFirst()).members()).containsExactly(N2, N3);
    assertThat(elected.story())
        .contains("no message from leader n1")
        .contains(
            switch (protocol) {
              case "raft" -> List.of("“RequestVote”", "becomes the leader of term");
              case "paxos" -> List.of("“Promise (1b)”", "enters phase 2");
              default -> List.of("“NEWLEADER”", "enters the broadcast phase as the leader");
            });
    assertThat(run.state(N1).leader()).isEqualTo(elected.leaders().getFirst());
    assertThat(run.data()).containsOnly("x=1");
  }

  @Test
  void slowLeaderHandsOver() {
    var run = run(Scene.SLOW_LEADER);

    assertThat(run.at("instead of four").delays().getFirst()).isGreaterThan(10);
    assertThat(run.at("One pause proves nothing").leaders()).containsExactly(N1);
    assertThat(run.at("has handed over").leaders()).hasSize(1).containsAnyOf(N2, N3);
    assertThat(run.at("sends its heartbeats").flying())
        .contains(Vocabulary.of(protocol).heartbeat());
    assertThat(run.at("a quorum without it").delays().getLast()).isLessThanOrEqualTo(4);
  }

  @Test
  void workOfTheClusterForItselfIsToldApart() {
    var run = run(Scene.ELECTION);
    assertThat(run.story()).doesNotContain("linearizable read");
    var steps = run.recording().steps();
    assertThat(steps)
        .filteredOn(step -> step.text().contains("become lessor"))
        .isNotEmpty()
        .allMatch(step -> step.kind() == Kind.UPKEEP);
    assertThat(steps)
        .filteredOn(step -> step.kind() == Kind.UPKEEP)
        .map(Step::text)
        .noneMatch(text -> text.matches(".*(x=1|vote|Promise|NEWEPOCH).*"));
  }

  @Test
  void writeTakesTwoDelaysAtTheLeaderAndFourAtAFollower() {
    var run = run(Scene.WRITE);
    assertThat(run.at("is dashed").log(N1)).containsExactly("x=1?");
    assertThat(run.at("A still waits").log(N3)).containsExactly("x=1?");
    assertThat(run.at("A still waits").answers()).containsExactly("waits");
    assertThat(run.at("after 2 message delays").data()).containsExactly("x=1", "", "");
    assertThat(run.at("a little later").data()).containsOnly("x=1");
    assertThat(run.at("takes 4 delays").delays()).containsExactly(2L, 4L);
  }

  @Test
  void minorityHoldsAnEntryThatIsNeverDecided() {
    var run = run(Scene.MINORITY);
    var lacking = run.at("are no quorum").quorum(N1);
    assertThat(lacking.members()).containsExactly(N1, N2);
    assertThat(lacking.needed()).isEqualTo(3);
    var split = run.at("times out");
    assertThat(split.answers()).containsExactly("fails", "stored");
    assertThat(split.log(N1)).containsOnly("x=minority?");
    assertThat(split.data()).containsExactly("", "", "y=majority", "y=majority", "y=majority");
    assertThat(run.at("It discards").story()).contains("discards the undecided “x=minority”");
    assertThat(run.story()).doesNotContain("left out");
    assertThat(run.log(N1)).containsExactly("y=majority");
  }

  @Test
  void nodeThatIsCutOffAnswersOnlyWhereTheLevelAllowsOldData() {
    var run = run(Scene.READS);
    assertThat(run.at("took 4 delays").answers()).endsWith("“old”");
    assertThat(run.at("without a message").answers())
        .containsExactly("stored at revision 2", "“old”", "“old”");
    assertThat(run.delays()).startsWith(2L, 4L, 0L);
    assertThat(run.at("still allowed").data()).containsExactly("x=new", "x=new", "x=old");
    assertThat(run.at("so A waits").answers())
        .endsWith("“old”", "“old”", "waits", "waits", "waits");
    assertThat(run.at("fails in the end").answers()).endsWith("fails", "fails", "fails");
  }

  @Test
  void fenceStopsThePausedHolder() {
    var run = run(Scene.FENCE);
    assertThat(run.at("fencing token: 2").board()).containsExactly("A", "2", "of 2 s", "none");
    assertThat(run.at("A freezes").board()).containsExactly("A, frozen", "2", "of 2 s", "B");
    assertThat(run.at("higher token 4").board()).containsExactly("B", "4", "of 60 s", "none");
    assertThat(run.at("higher token 4").log(N2)).endsWith("lease expires");
    assertThat(run.answers()).endsWith("stored", "fails");
    assertThat(run.entries(N1, Node.DEFAULT_GROUP))
        .filteredOn(LogEntry::isRefused)
        .map(LogEntry::text)
        .containsExactly("owner=A2, token 2");
    assertThat(run.at("changes nothing").data()).containsOnly("owner=B");
  }

  @Test
  void transactionIsAnsweredAfterItsCommitOrAfterItsVotes() {
    var run = run(Scene.COMMIT);
    assertThat(run.at("it locks the key").board()).containsExactly(YES, YES);
    assertThat(run.at("it locks the key").answers()).containsExactly("waits");
    assertThat(run.at("In a second round").board()).containsExactly("committed", "committed");
    assertThat(run.at("accepts an early answer").board()).containsExactly(YES, YES);
    assertThat(run.at("accepts an early answer").answers())
        .containsExactly("committed", "committed");
    var end = run.at("Both groups now");
    assertThat(run.recording().data())
        .filteredOn(data -> data.at() <= end.time() && data.pairs().contains("b=1"))
        .hasSize(6);
  }

  @Test
  void transactionTakesEffectInBothGroupsOrInNone() {
    var run = run(Scene.TRANSACTION);
    assertThat(run.at("A sends T1").isUp(N1)).isFalse();
    assertThat(run.at("stays locked").board()).containsExactly(YES, "votes no");
    assertThat(run.at("stays locked").answers()).containsExactly("fails", "waits", "not found");
    assertThat(run.at("aborts T1").board()).startsWith("aborted");
    var voted = run.at("Both groups vote yes");
    assertThat(voted.board()).containsExactly(YES, YES);
    assertThat(voted.story()).doesNotContain("commit T2");
    assertThat(run.board()).containsExactly("committed", "committed");
    int survivor = run.leaders().getFirst();
    // Both groups may poll, and end the transaction.
    assertThat(run.log(survivor, STOCK))
        .containsSubsequence("vote T1", "poll T1", "abort T1", "vote T2", "commit T2")
        .doesNotContain("commit T1", "abort T2");
    assertThat(run.answers())
        .containsExactly("fails", "not found", "not found", "fails", "“1”", "“1”");
  }

  @Test
  void comparisonWritesAtTheLeaderAndAtAFollowerWhoeverLeads() {
    var run = run(Scene.COMPARE);
    assertThat(run.delays()).containsExactly(2L, 4L, 2L, 4L);
    assertThat(run.at("own kind of election").leaders()).isEmpty();
    assertThat(run.at("Raft collects votes").leaders()).isEmpty();
    assertThat(run.at("Raft collects votes").flying())
        .contains(
            switch (protocol) {
              case "raft" -> "RequestVote";
              case "paxos" -> "Prepare (1a)";
              default -> "Notification";
            });
    assertThat(run.leaders()).containsExactly(run.recording().calls().get(2).node());
    long pause = 1;
    while (new Replay(run.recording(), (301 + pause) * 1_000 - 1).leaders().isEmpty()) {
      pause++;
    }
    assertThat(run.at("the leader %s ms after the crash".formatted(pause)).leaders()).hasSize(1);
  }

  @Test
  void comparedProtocolsGetTheSameFaultsAndRequestsAtTheSameTimes() {
    for (var scene : List.of(Scene.COMPARE, Scene.PARTIAL)) {
      assertThat(conditions(run(scene)))
          .isNotEmpty()
          .isEqualTo(conditions(Replay.of(scene, "raft")));
    }
  }

  private static List<String> conditions(Replay run) {
    var conditions = new ArrayList<String>();
    run.recording().marks().stream()
        .filter(mark -> mark.kind() == Kind.FAULT)
        .forEach(fault -> conditions.add(fault.at() / 1_000 + fault.text()));
    run.recording().calls().forEach(call -> conditions.add(call.at() / 1_000 + call.request()));
    return conditions;
  }

  @Test
  void onlyMultiPaxosSurvivesThePartialPartition() {
    var run = run(Scene.PARTIAL);
    assertThat(run.at("lacks the last write").data()).containsExactly("x=1", "x=1", "x=1", "", "");
    if (protocol.equals("paxos")) {
      assertThat(run.at("has learnt x=1").leaders()).containsExactly(N5);
      assertThat(run.log(N5)).containsExactly("x=1", "y=2");
    } else {
      assertThat(run.at("there is no leader").leaders()).isEmpty();
      assertThat(run.at("has failed").answers()).endsWith("fails");
    }
    if (protocol.equals("raft")) {
      assertThat(run.story()).contains("objects to n5 (the log of n5 is older than that of n2)");
    }
  }

  @Test
  void switchContinuesTheLogWithAnotherProtocol() {
    var run = run(Scene.SWITCH);
    var next = run.state(N2).protocol();
    assertThat(next).isIn(Protocols.names()).isNotEqualTo(protocol);
    assertThat(run.log(N2))
        .containsExactly("x=1", "stop-sign → " + Vocabulary.of(next).title(), "x=2");
  }
}
