package io.quorate.cli.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.lab.Recording;
import io.quorate.simulation.lab.Scene;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgrammeTest {
  private static Show show(Scene scene, String protocol) {
    var programme = new Programme.Scenes(scene, protocol);
    return programme.show(programme.opening());
  }

  /// Describes how a recording ends: the final data of each node that has any, and the answer to
  /// the last request of client A.
  private static String outcome(Recording recording) {
    var data = new TreeMap<String, String>();
    recording
        .data()
        .forEach(
            each -> data.put(recording.nodes().get(each.node()), String.join(" ", each.pairs())));
    var calls = recording.calls().stream().filter(call -> call.client().equals("A")).toList();
    return (data + " " + calls.getLast().answer()).strip();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PROMISE  | {n3=x=blue}                          | {n1=x=red, n3=x=blue} stored | both clients hear
          VOTE     | {n1=x=1, n2=x=1, n3=x=1} “1”         | {n1=x=1} not found                         | is lost
          NO_FENCE | {n1=owner=B, n2=owner=B, n3=owner=B} stopped by the fence | {n1=owner=A2, n2=owner=A2, n3=owner=A2} stored | has overwritten
          """)
  void dataGoWrongOnlyWithoutTheRule(Scene scene, String kept, String broken, String note) {
    var recordings = show(scene, "raft").recordings();
    assertThat(recordings).map(ProgrammeTest::outcome).containsExactly(kept, broken);
    assertThat(recordings.getFirst().marks()).noneMatch(mark -> mark.text().contains(note));
    assertThat(recordings.getLast().marks()).anyMatch(mark -> mark.text().contains(note));
  }

  @Test
  void showsTheChosenProtocolWhereASceneHasIt() {
    assertThat(show(Scene.WRITE, "zab").view()).isEqualTo("zab");
    assertThat(show(Scene.PAXOS, "zab").view()).isEqualTo("paxos");
    assertThat(show(Scene.COMPARE, "zab").view()).isEqualTo("all");
  }
}
