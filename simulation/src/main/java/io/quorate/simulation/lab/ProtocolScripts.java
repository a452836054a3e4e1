package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N4;
import static io.quorate.simulation.lab.Names.N5;

import io.quorate.node.settings.Protocols;
import java.util.List;

/// The scenes about the choice of a protocol. Scenes that compare protocols act at fixed times, and
/// address nodes by their role wherever the protocols may elect different leaders.
final class ProtocolScripts {
  private static final long CRASH_MILLIS = 300;

  private ProtocolScripts() {}

  static void compare(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(50)
        .then(() -> stage.put("A", N1, "x", "1"))
        .then(() -> stage.put("B", N2, "y", "2"))
        .at(110)
        .until(() -> clients.isServed("A") && clients.isServed("B"))
        .note(() ->
            "A writes at the leader, and B at a follower. They wait %s and %s message delays. Without faults, the protocols differ mostly in the names of their messages."
                .formatted(clients.delaysOf("A"), clients.delaysOf("B")))
        .at(CRASH_MILLIS)
        .then(() -> stage.perform(new Action.Crash(N1)))
        .after(25)
        .note(
            "The leader’s process crashes. Its connections break, so the others need not wait for"
                + " their timers. Each protocol holds its own kind of election.")
        .after(10)
        .note(
            "Raft collects votes, which only a node with a current log gets. Multi-Paxos collects"
                + " promises, which bring the missing entries. Zab compares histories, and the best"
                + " one wins.")
        .at(700)
        .until(() -> stage.leader() >= 0)
        .note(() ->
            "%s became the leader %s ms after the crash."
                .formatted(
                    stage.leaderName(),
                    stage.recorder.electedAt(stage.leader()) / 1_000 - CRASH_MILLIS))
        .at(710)
        .then(() -> stage.put("A", stage.leaderOrFirst(), "x", "3"))
        .then(() -> stage.put("B", stage.follower(), "y", "4"))
        .at(770)
        .until(() -> clients.isServed("A") && clients.isServed("B"))
        .note(() ->
            "The protocols may have elected different nodes. So A writes at each new leader, and B at each follower. Again they wait %s and %s delays."
                .formatted(clients.delaysOf("A"), clients.delaysOf("B")))
        .at(800)
        .lesson(
            "In normal operation, the three protocols are equally fast. In one room, it matters"
                + " more whether a client talks to the leader. They differ in how they replace a"
                + " leader.");
  }

  static void partial(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(150)
        .then(() -> stage.split(List.of(N4, N5)))
        .then(() -> stage.put("A", N1, "x", "1"))
        .at(250)
        .until(() -> clients.isServed("A"))
        .note("First, n4 and n5 are cut off and miss a write.")
        .at(650)
        .then(() ->
            stage.connect(
                "n1 is cut off, and the others reach only n5.",
                (one, other) -> one != N1 && other != N1 && (one == N5 || other == N5)))
        .at(700)
        .note(
            "Now the leader is cut off, and the others reach only n5. So n5 alone can gather a"
                + " quorum. But it lacks the last write.")
        .at(4_650)
        .then(() -> stage.put("B", N5, "y", "2"))
        .at(4_750)
        .note(() ->
            clients.isServed("B")
                ? "n5 has learnt x=1 in phase 1, and leads. B’s write is stored."
                : "Only a node with a current log may lead. So there is no leader, and B waits.")
        .at(11_800)
        .note(() ->
            clients.isServed("B")
                ? "The cluster works, without any repair of the network."
                : "B’s write has failed. No data are lost, but no write succeeds until the"
                    + " network is repaired.")
        .at(11_900)
        .lesson(
            "Take Raft, the default: it is as safe and fast as the others, and only its"
                + " leader can answer reads without asking them. Take Multi-Paxos to survive a cut"
                + " like this one, or Zab for short pauses when a leader loses only some links.");
  }

  static void change(Stage stage) {
    var clients = stage.clients;
    var all = Protocols.names();
    var next = all.get((all.indexOf(stage.protocol) + 1) % all.size());
    var title = Vocabulary.of(next).title();
    stage
        .script
        .at(50)
        .then(() -> stage.put("A", N1, "x", "1"))
        .until(() -> clients.isServed("A"))
        .settle()
        .note("The first write uses %s.".formatted(stage.words.title()))
        .at(350)
        .then(() -> clients.send("B", N1, Clients.switchTo(next)))
        .until(() -> stage.holds(N1, "stop-sign → " + title))
        .midFlight()
        .note(
            "B asks for %s. The old protocol decides one last entry, a stop-sign.".formatted(title))
        .until(() -> clients.isServed("B"))
        .after(200)
        .then(() -> stage.put("A", N1, "x", "2"))
        .midFlight()
        .note("The next write continues the same log, with the messages of %s.".formatted(title))
        .until(() -> stage.allHave("x=2"))
        .lesson(
            "All nodes agree on the position of the stop-sign, as on any entry. So all change the"
                + " protocol at the same point of the log, and the data stay.");
  }
}
