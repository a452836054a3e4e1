package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.Protocols;
import io.quorate.simulation.lab.Recording.Call;
import io.quorate.simulation.lab.Recording.Kind;
import io.quorate.simulation.lab.Recording.State;
import io.quorate.simulation.lab.Recording.Step;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Each scene shows what its guide tells the user to look for, with each protocol.
@ParameterizedClass
@ValueSource(strings = {"raft", "paxos", "zab"})
class ScenesTest {
  @Parameter String protocol = "";

  private Recording run(Scene scene) {
    return run(scene, protocol);
  }

  private static Recording run(Scene scene, String protocol) {
    var setup = new Lab.Setup(scene, 1, scene.nodes(), List.of(), scene.seconds() * 1_000_000L);
    var recording = Lab.run(setup, protocol);
    assertThat(recording.violation()).isEmpty();
    assertThat(recording.steps().stream().map(Step::at)).isSorted().doesNotHaveDuplicates();
    assertThat(recording.steps()).allMatch(step -> step.text().endsWith("."));
    return recording;
  }

  private static List<String> answers(Recording recording) {
    return recording.calls().stream().map(call -> call.isOk() ? call.answer() : "fails").toList();
  }

  private static State last(Recording recording, int node) {
    return recording.states().stream().filter(state -> state.node() == node).toList().getLast();
  }

  private static List<String> log(Recording recording, State state) {
    return state.log().stream().map(position -> recording.entries().get(position).text()).toList();
  }

  private static long delays(Call call) {
    return Math.round((call.ends() - call.at()) * 1_000.0 / LabCluster.DELAY);
  }

  @Test
  void idleClusterSendsOnlyHeartbeats() {
    var recording = run(Scene.FREE);
    assertThat(recording.steps()).isNotEmpty().allMatch(step -> step.kind() == Kind.HEARTBEAT);
    assertThat(recording.packets())
        .isNotEmpty()
        .allMatch(packet -> packet.heartbeats() == packet.messages().size() && !packet.isLost());
  }

  @Test
  void electionIsToldInTheTermsOfTheProtocol() {
    var recording = run(Scene.ELECTION);
    var words =
        switch (protocol) {
          case "raft" -> List.of("“RequestVote”", "becomes the leader of term");
          case "paxos" -> List.of("“Promise (1b)”", "enters phase 2");
          default -> List.of("“NEWLEADER”", "enters the broadcast phase as the leader");
        };
    assertThat(String.join("\n", recording.steps().stream().map(Step::text).toList()))
        .contains(words);
    assertThat(last(recording, 0).leader()).isPositive();
    assertThat(log(recording, last(recording, 0))).contains("x=1");
  }

  @Test
  void writeTakesTwoDelaysAtTheLeaderAndFourAtAFollower() {
    assertThat(run(Scene.WRITE).calls()).map(ScenesTest::delays).containsExactly(2L, 4L);
  }

  @Test
  void minorityHoldsAnEntryThatIsNeverDecided() {
    var recording = run(Scene.MINORITY);
    assertThat(recording.calls()).map(Call::isOk).containsExactly(false, true);
    assertThat(recording.states())
        .anyMatch(state -> state.node() == 0 && log(recording, state).contains("x=minority"));
    assertThat(log(recording, last(recording, 0)))
        .contains("y=majority")
        .doesNotContain("x=minority");
  }

  @Test
  void onlyMultiPaxosSurvivesThePartialPartition() {
    var recording = run(Scene.PARTIAL);
    assertThat(recording.calls()).map(Call::isOk).containsExactly(true, protocol.equals("paxos"));
  }

  @Test
  void allProtocolsGetTheSameFaults() {
    for (var scene : List.of(Scene.ELECTION, Scene.MINORITY, Scene.PARTIAL, Scene.READS)) {
      assertThat(run(scene).marks()).isNotEmpty().isEqualTo(run(scene, "raft").marks());
    }
  }

  @Test
  void nodeThatIsCutOffAnswersOnlyWhereTheLevelAllowsOldData() {
    assertThat(answers(run(Scene.READS)))
        .endsWith("“old”", "“old”", "fails", "“old”", "fails", "fails");
  }

  @Test
  void fenceStopsThePausedHolder() {
    assertThat(answers(run(Scene.FENCE))).endsWith("stored", "stopped by the fence", "“B”");
  }

  @Test
  void transactionTakesEffectInBothGroupsOrInNone() {
    assertThat(answers(run(Scene.TRANSACTION)))
        .containsExactly("fails", "not found", "not found", "fails", "“1”", "“1”");
  }

  @Test
  void switchContinuesTheLogWithAnotherProtocol() {
    var recording = run(Scene.SWITCH);
    var state = last(recording, 1);
    assertThat(state.protocol()).isIn(Protocols.names()).isNotEqualTo(protocol);
    assertThat(log(recording, state))
        .containsSubsequence(
            "x=1", "stop-sign → " + Vocabulary.of(state.protocol()).title(), "x=2");
  }
}
