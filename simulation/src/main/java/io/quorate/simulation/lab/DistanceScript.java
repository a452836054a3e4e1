package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N3;

import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.node.Node;
import io.quorate.services.rpc.Consistency;
import io.quorate.simulation.lab.Recording.Field;
import io.quorate.simulation.lab.Recording.Tone;
import java.util.Map;
import java.util.TreeMap;

/// The lab's scene about a cluster that spans regions. It shows how distant nodes save round trips,
/// and how local reads work.
final class DistanceScript {
  private static final String CONFIG = "config";
  private static final int CONFIG_NUMBER = Node.DEFAULT_GROUP + 1;
  private static final int DELAY_MILLIS = 120;

  private DistanceScript() {}

  static void write(Stage stage) {
    stage.script.at(-2_500).then(() -> createGroup(stage));
    shortcuts(stage);
    localReads(stage);
  }

  private static void createGroup(Stage stage) {
    stage.recorder.names.nameGroup(CONFIG_NUMBER, CONFIG);
    var group = CreateGroupRequest.newBuilder().setName(CONFIG).setLocalReadsMillis(DELAY_MILLIS);
    stage.clients.send(
        "A",
        N1,
        Clients.create(group),
        _ -> stage.clients.send("A", N1, Clients.put("y", "1").in(CONFIG)));
  }

  private static void shortcuts(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(50)
        .then(() -> stage.put("A", N3, "x", "1"))
        .until(() -> clients.isServed("A"))
        .settle()
        .note(() ->
            "First the usual way. n3 sends A’s write to the leader. The leader collects a quorum’s acknowledgements, and then tells n3. That took %s delays, or two round trips."
                .formatted(clients.delaysOf("A")))
        .then(stage.cluster::revealDistances)
        .at(750)
        .then(() -> stage.put("A", N3, "x", "2"))
        .until(() -> stage.sends(N1, Traffic.MARK))
        .midFlight()
        .note(
            "Now the nodes have measured that they are far apart. So the leader marks the next"
                + " entry of n3: each node will acknowledge it to n3 too.")
        .until(() -> clients.isServed("A"))
        .after(11)
        .note(() ->
            "The leader’s news of the decision is still on its way to n3, but A has its answer already. n3 has counted the quorum itself: the leader’s copy and its own. So A waited only %s delays."
                .formatted(clients.delaysOf("A")))
        .at(950)
        .then(() -> stage.get("B", N2, "x", Consistency.LINEARIZABLE))
        .until(() -> clients.isServed("B"))
        .settle()
        .note(() ->
            "A linearizable read has a shortcut too. The leader answers n2 at once, without asking the others. It and n2 are a majority that knows no newer leader, so its answer holds. That took %s delays."
                .formatted(clients.delaysOf("B")));
  }

  /// Switches the display to the group with local reads, and shows how long each node waits before
  /// it applies a write.
  private static void showLocalReads(Stage stage) {
    stage.recorder.focusOn(CONFIG_NUMBER);
    var decidedAt = new TreeMap<Integer, Long>();
    stage.showBoard(
        "waits",
        () -> "Local reads: each node waits before it applies",
        () -> stage.nodes().map(node -> waitOf(stage, node, decidedAt)).toList());
  }

  /// Returns the field of the scene's board that shows whether a node still waits to apply the
  /// write y=2.
  ///
  /// @param decidedAt when each node has learnt that y=2 is decided; this call adds to it
  private static Field waitOf(Stage stage, int node, Map<Integer, Long> decidedAt) {
    var name = Names.of(node);
    if (!stage.cluster.isUp(node)) {
      decidedAt.remove(node);
      return new Field(name, "down", Tone.BAD);
    } else if (stage.stores.pairs(node, CONFIG_NUMBER).contains("y=2")) {
      return new Field(name, "has applied y=2", Tone.GOOD);
    } else if (!stage.recorder.replica(node, CONFIG_NUMBER).hasDecided("y=2")) {
      return new Field(name, "nothing to apply", Tone.IDLE);
    }
    long since = decidedAt.computeIfAbsent(node, _ -> stage.recorder.latestTime());
    return new Field(name, "until y=2", Tone.PENDING, since, since + DELAY_MILLIS * 1_000L);
  }

  private static void localReads(Stage stage) {
    var clients = stage.clients;
    Runnable read =
        () -> clients.send("B", N3, Clients.get("y", Consistency.LINEARIZABLE).in(CONFIG));
    stage
        .script
        .at(1_100)
        .then(() -> showLocalReads(stage))
        .then(read)
        .until(() -> clients.isServed("B"))
        .settle()
        .note(
            "The picture now shows the group “config”, which has local reads: each node applies an entry %s ms after it learns of the decision. B’s first read still takes a round trip. From now on, n3 keeps asking what is decided."
                .formatted(DELAY_MILLIS))
        .at(1_200)
        .then(() -> clients.send("A", N1, Clients.put("y", "2").in(CONFIG)))
        .until(() -> stage.recorder.replica(N3, CONFIG_NUMBER).hasDecided("y=2"))
        .then(read)
        .until(() -> clients.isServed("B"))
        .settle()
        .note(() ->
            "y=2 is decided, but B reads %s after %s delays. That is correct: a moment ago, n3 heard that nothing new was decided. So no node can have applied y=2 yet, and A is still waiting."
                .formatted(clients.answerTo("B"), clients.delaysOf("B")))
        .until(() -> clients.isServed("A"))
        .then(read)
        .until(() -> clients.isServed("B"))
        .settle()
        .note(() ->
            "A has its answer after %s delays. What n3 had heard has expired by now, so n3 answers no read before it has applied y=2 too. B reads %s."
                .formatted(clients.delaysOf("A"), clients.answerTo("B")))
        .at(1_420)
        .lesson(
            "A consistent call needs one round trip to the nearest majority, and no clock. With"
                + " local reads, writes wait longer and most reads need no round trip. The clocks"
                + " must then run at nearly the same rate, but need not show the same time.");
  }
}
