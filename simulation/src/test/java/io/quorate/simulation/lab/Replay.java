package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.Node;
import io.quorate.simulation.lab.Recording.Call;
import io.quorate.simulation.lab.Recording.Field;
import io.quorate.simulation.lab.Recording.Kind;
import io.quorate.simulation.lab.Recording.LogEntry;
import io.quorate.simulation.lab.Recording.Packet;
import io.quorate.simulation.lab.Recording.Quorum;
import io.quorate.simulation.lab.Recording.State;
import io.quorate.simulation.lab.Recording.Step;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.IntStream;

/// What the page shows of a recording at a time. It does not use the scene's script.
record Replay(Recording recording, long time) {
  /// How long the page still shows a quorum after it is complete. The value is the same as in
  /// `recording.js`.
  private static final long AFTERGLOW_MICROS = 40_000;

  /// Runs a scene, and returns its replay at the end of the recording.
  static Replay of(Scene scene, String protocol) {
    var recording = Lab.run(Lab.Setup.of(scene), protocol);
    assertThat(recording.violation()).isEmpty();
    return new Replay(recording, recording.end());
  }

  List<Step> notes() {
    return recording.marks().stream().filter(mark -> mark.kind() != Kind.FAULT).toList();
  }

  /// The time of the only note with these words.
  Replay at(String words) {
    var found = notes().stream().filter(note -> note.text().contains(words)).toList();
    assertThat(found).as("notes with “%s”", words).hasSize(1);
    return new Replay(recording, found.getFirst().at());
  }

  State state(int node) {
    return state(node, Node.DEFAULT_GROUP);
  }

  State state(int node, int group) {
    return recording.states().stream()
        .filter(state -> state.at() <= time && state.node() == node && state.group() == group)
        .toList()
        .getLast();
  }

  List<Integer> leaders() {
    return IntStream.range(0, recording.nodes().size())
        .filter(node -> isUp(node) && state(node).leader() == node)
        .boxed()
        .toList();
  }

  boolean isUp(int node) {
    return recording.lives().stream()
        .filter(life -> life.at() <= time && life.node() == node)
        .toList()
        .getLast()
        .isUp();
  }

  List<LogEntry> entries(int node, int group) {
    return state(node, group).log().stream()
        .map(recording.entries()::get)
        .filter(entry -> !entry.isInternal())
        .toList();
  }

  /// The entries of clients; an undecided one ends with `?`.
  List<String> log(int node) {
    return log(node, Node.DEFAULT_GROUP);
  }

  List<String> log(int node, int group) {
    return entries(node, group).stream()
        .map(entry -> entry.text() + (entry.index() > state(node, group).decided() ? "?" : ""))
        .toList();
  }

  /// The data of each node.
  List<String> data() {
    return IntStream.range(0, recording.nodes().size())
        .mapToObj(node ->
            recording.data().stream()
                .filter(data -> data.at() <= time && data.node() == node)
                .filter(data -> data.group() == Node.DEFAULT_GROUP)
                .map(data -> String.join(" ", data.pairs()))
                .reduce("", (earlier, later) -> later))
        .toList();
  }

  /// The answer to each request so far, or `waits` or `fails`.
  List<String> answers() {
    return recording.calls().stream()
        .filter(call -> call.at() <= time)
        .map(call ->
            call.ends() < 0 || call.ends() > time ? "waits" : call.isOk() ? call.answer() : "fails")
        .toList();
  }

  List<Long> delays() {
    return recording.calls().stream().map(Replay::delays).toList();
  }

  private static long delays(Call call) {
    return Math.round((call.ends() - call.at()) * 1_000.0 / LabCluster.DELAY);
  }

  List<Packet> packets() {
    return recording.packets().stream()
        .filter(packet -> packet.at() <= time && time < packet.ends())
        .toList();
  }

  List<String> flying() {
    return packets().stream().flatMap(packet -> packet.messages().stream()).toList();
  }

  /// The fields of the first message of this name that is on its way from a node.
  List<String> fields(int from, String name) {
    return packets().stream()
        .filter(packet -> packet.from() == from && packet.messages().contains(name))
        .map(packet -> packet.fields().get(packet.messages().indexOf(name)))
        .findFirst()
        .orElseThrow();
  }

  /// The time that is left on the election timer of a node; negative without one.
  long timer(int node) {
    return recording.timers().stream()
            .filter(timer -> timer.at() <= time && timer.node() == node)
            .toList()
            .getLast()
            .due()
        - time;
  }

  /// The quorum counts of all groups that the page shows at this time, each drawn as a band over
  /// the counted nodes.
  List<Quorum> bands() {
    var latest = new LinkedHashMap<List<Integer>, Quorum>();
    recording.quorums().stream()
        .filter(quorum -> quorum.at() <= time)
        .forEach(quorum -> latest.put(List.of(quorum.node(), quorum.group()), quorum));
    return latest.values().stream()
        .filter(quorum -> !quorum.subject().isEmpty() && isUp(quorum.node()))
        .filter(quorum ->
            quorum.members().size() < quorum.needed() || time - quorum.at() <= AFTERGLOW_MICROS)
        .toList();
  }

  Quorum quorum(int node) {
    return recording.quorums().stream()
        .filter(quorum -> quorum.at() <= time && quorum.node() == node)
        .toList()
        .getLast();
  }

  List<String> board() {
    var boards = recording.boards().stream().filter(board -> board.at() <= time).toList();
    return boards.getLast().fields().stream().map(Field::text).toList();
  }

  /// The sentences of the steps so far.
  String story() {
    return String.join(
        "\n",
        recording.steps().stream().filter(step -> step.at() <= time).map(Step::text).toList());
  }
}
