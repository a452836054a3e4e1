package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N3;

import java.util.List;

/// The scenes about Paxos and Multi-Paxos.
final class PaxosScripts {
  private static final String PREPARE = "Prepare (1a)";
  private static final String PROMISE = "Promise (1b)";
  private static final String RED = "x=red";
  private static final String BLUE = "x=blue";

  private PaxosScripts() {}

  /// Begins a scene in which two proposers compete. It leaves the cluster without a leader, and
  /// with fresh timers. n1 and n3 reach only n2, and each has a client that waits.
  private static Script race(Stage stage) {
    return stage
        .script
        .at(-2_800)
        .then(() -> stage.connect("All links are cut.", (one, other) -> false))
        .at(-50)
        .then(() -> stage.nodes().forEach(stage.cluster::expireTimer))
        .at(-10)
        .then(() ->
            stage.connect("n1 and n3 reach only n2.", (one, other) -> one == N2 || other == N2))
        .at(10)
        .then(() -> stage.cluster.expireTimer(N1))
        .then(() -> stage.put("A", N1, "x", "red"));
  }

  /// Delays the messages that n1 sends to n2 in phase 2.
  private static void delayProposal(Stage stage, long millis) {
    stage.delay(N1, N2, millis, millis);
  }

  private static void challenge(Stage stage) {
    stage.cluster.expireTimer(N3);
    stage.put("B", N3, "x", "blue");
  }

  static void oneValue(Stage stage) {
    race(stage)
        .until(() -> stage.sends(N1, PREPARE))
        .midFlight()
        .note(() ->
            "A wants x=red, so n1 acts as a proposer. It numbers its attempt: %s, where the 1 after the dot stands for n1. In phase 1, it asks all nodes, the acceptors, to promise that they will accept nothing with a lower ballot."
                .formatted(stage.termOf(N1)))
        .until(() -> stage.sends(N2, PROMISE))
        .then(() -> delayProposal(stage, 100))
        .until(() -> stage.leads(N1))
        .note(
            "n2 has promised, and so has n1 itself, because a proposer is an acceptor too. That is"
                + " a quorum, so n1 has finished phase 1. In this code, a proposer then also sends"
                + " an entry of its own, which the log hides.")
        .after(20)
        .note(
            "In phase 2, n1 asks the nodes to accept red for the next place in the log, a"
                + " slot. But its message is slow. The label of a message names its phase: 1a"
                + " and 2a are the requests, and 1b and 2b the answers.")
        .then(() -> challenge(stage))
        .until(() -> stage.sends(N3, PREPARE))
        .until(() -> stage.sends(N2, PROMISE))
        .midFlight()
        .note(() ->
            "B wants x=blue, and n3 competes with the higher %s. n2 promises again, and reports what it has accepted for the slot: nothing. So n3 may propose its own value."
                .formatted(stage.termOf(N3)))
        .until(() -> stage.clients.isServed("B"))
        .then(() -> stage.split(List.of(N3)))
        .until(() -> stage.replica(N1).positionOf(RED) == stage.replica(N3).positionOf(BLUE))
        .note(
            "n3 and n2 have accepted blue. A value that a quorum has accepted is chosen, and that"
                + " is final. But only n3 knows that, and now it is cut off. n1 still has red in"
                + " the same slot.")
        .until(() -> stage.sends(N2, "Nack"))
        .note(
            "The slow proposal of red arrives at last. n2 keeps its promise, and refuses the lower"
                + " ballot with a “Nack”.")
        // The expiry of n1's timer is scheduled this late because n2 waits two election timeouts
        // for n3. The jumps of n3's clock make n3 look overloaded.
        .at(2_112)
        .then(() -> stage.cluster.expireTimer(N1))
        .until(() -> stage.sends(N1, PREPARE))
        .until(() -> stage.sends(N2, PROMISE))
        .midFlight()
        .note(() ->
            "n1 tries again with %s. This time, the promise of n2 reports what it has accepted: the hidden entry of n3, and blue, with a higher ballot than red."
                .formatted(stage.termOf(N1)))
        .until(() -> stage.holds(N1, BLUE))
        .midFlight()
        .note(
            "A proposer must take over the reported value with the highest ballot, because it may"
                + " be chosen already. So n1 gives the slot to blue, and moves its own red to"
                + " a later one.")
        .until(() -> stage.hasDecided(N1, BLUE) && stage.hasDecided(N2, BLUE))
        .lesson(
            "Any two quorums share a node. That node refuses older proposers, and tells newer ones"
                + " what it has accepted. So a slot never gets two values. Red has taken a later"
                + " slot, so n1 and n2 have applied it after blue.");
  }

  /// Writes the scene about a broken promise in Paxos. Its notes are at fixed times, because the
  /// page plays the run of a deliberately broken protocol beside it, on the same clock. That run
  /// must end before n2 learns of both values, because an assertion then stops the node.
  static void promise(Stage stage) {
    var clients = stage.clients;
    race(stage)
        .until(() -> stage.sends(N2, PROMISE))
        .then(() -> delayProposal(stage, 35))
        .at(60)
        .then(() -> challenge(stage))
        .at(92)
        .note(
            "n1 has proposed red, and its message is slow. Meanwhile n2 has promised n3 a higher"
                + " ballot, and has reported that it has accepted nothing.")
        .at(99)
        .note(() ->
            stage.holds(N2, RED)
                ? "Red arrives. n2 accepts it despite its promise, and tells n1."
                : "Red arrives. n2 refuses it because of its promise.")
        .at(122)
        .note(() ->
            clients.isServed("A") && clients.isServed("B")
                ? "n2 has then accepted blue too. n1 and n3 each count a quorum for the same"
                    + " slot, and both clients hear “stored”."
                : "Only blue has a quorum. B hears “stored”, and A still waits.")
        .at(125)
        .note(() ->
            stage.has(N1, RED)
                ? "n1 has applied red, and n3 blue. Each believes that its value is chosen, and"
                    + " therefore final."
                : "n3 has applied blue. n1 has applied nothing: it is behind, but it is not wrong.")
        .at(128)
        .lesson(
            "A proposer relies on what phase 1 has reported. The promise keeps that report true."
                + " Without it, two values are chosen for one slot, and the replicas apply"
                + " different logs.");
  }

  static void log(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(50)
        .then(() -> stage.powerOff(N1))
        .at(1_050)
        .then(() -> stage.cluster.expireTimer(N2))
        .until(() -> stage.sends(N2, PREPARE) || stage.sends(N3, PREPARE))
        .midFlight()
        .note(
            "The leader n1 has lost power, and another node begins phase 1. Its “Prepare” is not"
                + " about one slot. It asks for a promise that covers all slots from here on.")
        .until(() -> stage.leader() >= 0)
        .note(() ->
            "A quorum has promised %s. So %s has finished phase 1 for all future slots. Multi-Paxos calls such a proposer the leader ★."
                .formatted(stage.termOf(stage.leader()), stage.leaderName()))
        .at(1_400)
        .then(() -> stage.put("A", stage.leaderOrFirst(), "x", "1"))
        .until(() -> clients.isServed("A"))
        .note(() ->
            "A write now needs only phase 2: “Accept” and “Accepted”. A has its answer after %s message delays, which is one round trip."
                .formatted(clients.delaysOf("A")))
        .at(1_600)
        .then(() -> stage.put("A", stage.leaderOrFirst(), "x", "2"))
        .after(3)
        .then(() -> stage.put("B", stage.leaderOrFirst(), "y", "3"))
        .after(3)
        .until(() -> stage.holds(stage.leaderOrFirst(), "y=3") && !clients.isServed("A"))
        .note(
            "The leader need not wait for one slot before it proposes the next. Two slots are under"
                + " way at once, with the same ballot.")
        .until(() -> clients.isServed("A") && clients.isServed("B"))
        .after(20)
        .lesson(
            "Multi-Paxos runs phase 1 once for each leader, and phase 2 once for each slot. Raft"
                + " has the same plan, and its term does the work of a ballot.");
  }
}
