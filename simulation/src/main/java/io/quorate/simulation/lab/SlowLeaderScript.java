package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;

/// The scene about a leader that is slow, but not dead.
final class SlowLeaderScript {
  private SlowLeaderScript() {}

  static void write(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(100)
        .then(() -> stage.perform(new Action.Slow(N1)))
        .then(() -> stage.put("A", N2, "x", "1"))
        .until(() -> clients.isServed("A"))
        .settle()
        .note(() ->
            "A writes at n2, which is healthy. But each write passes the leader, so it took %s delays instead of four. The heartbeats still come, so no timer expires."
                .formatted(clients.delaysOf("A")))
        .at(3_000)
        .until(() -> stage.sendsHeartbeat(N1))
        .midFlight()
        .note(
            "Three seconds later, n1 is still slow. Yet it leads, and sends its heartbeats. One"
                + " pause proves nothing, so a leader hands over only after it has lagged for five"
                + " seconds.")
        .until(() -> stage.leader() > N1 && !stage.leads(N1))
        .settle()
        .note(() ->
            "n1 has found that it is much slower than %s, and has handed over to it."
                .formatted(stage.leaderName()))
        .after(500)
        .then(() -> stage.put("B", N2, "x", "2"))
        .until(() -> clients.isServed("B"))
        .settle()
        .note(() ->
            "n1 is still slow, but n2 and n3 are a quorum without it. B’s write took %s delays."
                .formatted(clients.delaysOf("B")))
        .after(20)
        .lesson(
            "A quorum outruns a slow follower, but not a slow leader, and no timeout notices one."
                + " So the nodes compare their delays, and a slow leader hands over by itself.");
  }
}
