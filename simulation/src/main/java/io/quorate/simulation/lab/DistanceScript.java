package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N3;

import io.quorate.services.rpc.Consistency;

/// The scene about the shortcuts between regions.
final class DistanceScript {
  private DistanceScript() {}

  static void write(Stage stage) {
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
            "The leader and n3 have the entry on disk, and they are a quorum. n3 has counted that itself, before the leader knew it. So A waited only %s delays."
                .formatted(clients.delaysOf("A")))
        .at(950)
        .then(() -> stage.get("B", N2, "x", Consistency.LINEARIZABLE))
        .until(() -> clients.isServed("B"))
        .settle()
        .note(() ->
            "A linearizable read has a shortcut too. The leader answers n2 at once, without asking the others. It and n2 are a majority that knows no newer leader, so its answer holds. That took %s delays."
                .formatted(clients.delaysOf("B")))
        .at(1_100)
        .lesson(
            "A consistent call needs one round trip to the nearest majority, and no more. The node"
                + " that takes the call can count that majority itself. This needs no clock, and"
                + " works with each protocol.");
  }
}
