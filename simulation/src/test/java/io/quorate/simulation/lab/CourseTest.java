package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.lab.Recording.Kind;
import io.quorate.simulation.lab.Recording.Step;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The form that all guided scenes share.
class CourseTest {
  private static final int WORDS_PER_MINUTE = 150;

  /// The maximum time in which the lab's web page plays a scene from one note to the next.
  private static final double SECONDS_PER_NOTE = 4.5;

  /// The lab's web page stops only once for notes that are closer together than this.
  private static final long SAME_MOMENT_MICROS = 1_000;

  @ParameterizedTest
  @EnumSource(names = "FREE", mode = EnumSource.Mode.EXCLUDE)
  @Tag("slow")
  void leadsFromAQuestionToOneLesson(Scene scene) {
    assertThat(scene.opening()).endsWith("?");
    for (var protocol : scene.protocols()) {
      var run = Replay.of(scene, protocol);
      var notes = run.notes();
      assertThat(notes).hasSizeGreaterThan(2);
      assertThat(notes)
          .filteredOn(note -> note.kind() == Kind.LESSON)
          .containsExactly(notes.getLast());
      for (int note = 1; note < notes.size(); note++) {
        assertThat(notes.get(note).at())
            .isGreaterThan(notes.get(note - 1).at() + SAME_MOMENT_MICROS);
      }
      notes.forEach(note -> assertBandsMatchLogs(new Replay(run.recording(), note.at()), note));
      assertThat(run.recording().calls())
          .noneMatch(call -> call.answer().matches("(etcdserver|quorate|context).*"));
      var steps = run.recording().steps();
      assertThat(steps.stream().map(Step::at)).isSorted().doesNotHaveDuplicates();
      assertThat(steps).allMatch(step -> step.text().endsWith("."));
    }
  }

  /// Checks the bands, with which the lab's page marks the nodes that count for a quorum. A band
  /// may omit a running node with a copy of the entry only while the viewer can see that node's
  /// answer travel. A value that was accepted under another ballot is not a copy.
  private static void assertBandsMatchLogs(Replay moment, Step note) {
    for (var band : moment.bands()) {
      var counted =
          moment.entries(band.node(), band.group()).stream()
              .filter(entry -> band.subject().endsWith("“%s”".formatted(entry.text())))
              .toList();
      for (int node = 0; node < moment.recording().nodes().size(); node++) {
        boolean hasCopy = moment.entries(node, band.group()).stream().anyMatch(counted::contains);
        if (hasCopy && moment.isUp(node) && !isSending(moment, node, band.node())) {
          assertThat(band.members())
              .as("%s in %s at: %s", band.subject(), moment.recording().protocol(), note.text())
              .contains(node);
        }
      }
    }
  }

  private static boolean isSending(Replay moment, int from, int to) {
    return moment.packets().stream()
        .anyMatch(packet ->
            packet.from() == from
                && packet.to() == to
                && packet.ends() > moment.time() + SAME_MOMENT_MICROS);
  }

  @ParameterizedTest
  @EnumSource(names = {"PAXOS", "PROMISE"})
  void paxosForOneValueSpeaksOfNoLeader(Scene scene) {
    assertThat(Replay.of(scene, "paxos").recording().steps())
        .map(Step::text)
        .isNotEmpty()
        .noneMatch(text -> text.matches("(?i).*(leader|election|follows).*"));
  }

  /// The page shows the latest step below the picture of a note.
  @ParameterizedTest
  @CsvSource({
    "PAXOS, The slow proposal of red arrives, 'On “Accept (2a)” from n1, n2 tells'",
    "MINORITY, They are a quorum, becomes the leader",
    "ZAB, Only now is n2 the leader, On “ACK-LD”",
    "VOTE, The timer of n3 expires first, (no message from leader n1 in time)"
  })
  void noteComesWithItsOwnStep(Scene scene, String note, String step) {
    var before =
        Replay.of(scene, scene.protocols().getFirst()).recording().steps().stream()
            .takeWhile(each -> !each.text().contains(note))
            .filter(each -> each.kind() == Kind.PROTOCOL)
            .toList();
    assertThat(before.getLast().text()).contains(step);
  }

  @Test
  void lastLessonNeedsNoLease() {
    assertThat(Replay.of(Scene.course().getLast(), "raft").notes().getLast().text())
        .contains("Take Raft")
        .doesNotContain("lease");
  }

  @Test
  void beginsPlainlyAndTeachesRaftBeforePaxos() {
    assertThat(Scene.course().getFirst().style()).isEqualTo(Scene.Style.PLAIN);
    assertThat(Scene.course())
        .containsSubsequence(Scene.ELECTION, Scene.WRITE, Scene.PAXOS, Scene.MULTI_PAXOS);
  }

  @ParameterizedTest
  @EnumSource(names = "FREE", mode = EnumSource.Mode.EXCLUDE)
  @Tag("slow")
  void reachesItsLessonWithOtherSeeds(Scene scene) {
    for (var protocol : scene.protocols()) {
      for (long seed = 2; seed <= 4; seed++) {
        var setup =
            new Lab.Setup(scene, seed, scene.nodes(), List.of(), Lab.Setup.of(scene).until());
        assertThat(Lab.run(setup, protocol).marks())
            .as("%s with seed %s", protocol, seed)
            .anyMatch(mark -> mark.kind() == Kind.LESSON);
      }
    }
  }

  @Test
  void takesAtMostHalfAnHour() {
    double minutes = 0;
    for (var scene : Scene.course()) {
      minutes += minutesToRead(scene.opening());
      for (var note : Replay.of(scene, scene.protocols().getFirst()).notes()) {
        minutes += minutesToRead(note.text()) + SECONDS_PER_NOTE / 60;
      }
    }
    assertThat(minutes).isLessThanOrEqualTo(30);
  }

  private static double minutesToRead(String text) {
    return (text.chars().filter(each -> each == ' ').count() + 1.0) / WORDS_PER_MINUTE;
  }

  @Test
  void notesEndWhereTheUserActs() {
    var cut = new Action.Timed(60_001, new Action.Cut(0, 2));
    var run = Lab.run(new Lab.Setup(Scene.WRITE, 1, 3, List.of(cut), 1_000_000), "raft");
    assertThat(new Replay(run, 0).notes()).hasSize(1);
  }

  /// A script may wait in vain, but it must not act on a node that does not exist.
  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void survivesTheLossOfAllNodes(Scene scene) {
    var usual = Lab.Setup.of(scene);
    for (int share = 1; share < 4; share++) {
      long at = usual.until() * share / 4;
      var crashes =
          IntStream.range(0, scene.nodes())
              .mapToObj(node -> new Action.Timed(at, new Action.Crash(node)))
              .toList();
      var setup = new Lab.Setup(scene, 1, scene.nodes(), crashes, usual.until());
      assertThat(Lab.run(setup, scene.protocols().getFirst()).violation()).isEmpty();
    }
  }
}
