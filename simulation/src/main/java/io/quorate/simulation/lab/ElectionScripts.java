package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N3;
import static io.quorate.simulation.lab.Names.N4;
import static io.quorate.simulation.lab.Names.N5;

import io.quorate.services.rpc.Consistency;
import java.util.List;

/// The scenes about electing a leader.
final class ElectionScripts {
  private ElectionScripts() {}

  static void timeout(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(20)
        .until(() -> stage.sendsHeartbeat(N1))
        .midFlight()
        .note(() ->
            "n1 leads in %s, a number that grows with each election. It sends a heartbeat ten times a second, drawn as a small ring. Each heartbeat restarts the election timer of a follower, the purple arc."
                .formatted(stage.termOf(N1)))
        .at(250)
        .then(() -> stage.powerOff(N1))
        .at(950)
        .note(
            () -> "n1 has lost power. No heartbeats come, so the timers run down. " + timers(stage))
        .until(() -> stage.seeker() >= 0)
        .midFlight()
        .note(() ->
            "The timer of %s has expired. %s".formatted(Names.of(stage.seeker()), firstMove(stage)))
        .until(() -> stage.nodes().anyMatch(node -> stage.sends(node, bid(stage))))
        .midFlight()
        .note(() -> bidNote(stage))
        .until(() -> stage.leader() >= 0)
        .note(() ->
            "%s has the support of two nodes, its own included. That is a quorum, so it leads in %s."
                .formatted(stage.leaderName(), stage.termOf(stage.leader())))
        .at(2_800)
        .then(() -> stage.put("A", stage.leaderOrFirst(), "x", "1"))
        .until(() -> clients.isServed("A"))
        .note(() ->
            "A writes at the new leader, and two of three nodes decide. The entry has the index %s, its place in the log. The cluster has filled the earlier places for itself. The entry also records %s."
                .formatted(
                    stage.replica(stage.leaderOrFirst()).positionOf("x=1"),
                    stage.termOf(stage.leaderOrFirst())))
        .at(3_000)
        .then(() -> stage.powerOn(N1))
        .until(() -> stage.has(N1, "x=1") && !stage.leads(N1))
        .lesson(
            "Silence starts an election, and a quorum ends it. A number that only grows tells the"
                + " new leader from the old one. So n1 has returned as a follower, and has caught"
                + " up.");
  }

  private static String timers(Stage stage) {
    return stage.protocol.equals("zab")
        ? "In Zab, all timers have the same length."
        : "Each has a random length of one to two seconds, so that two nodes rarely compete.";
  }

  private static String firstMove(Stage stage) {
    return switch (stage.protocol) {
      case "raft" ->
          "It first asks whether the others would vote for it. This pre-vote keeps one node with a"
              + " bad link from disturbing a healthy leader.";
      case "paxos" ->
          "It first asks whether the others miss the leader too. So one node with a bad link cannot"
              + " disturb a healthy leader.";
      default -> "The nodes tell each other their histories, and vote for the best one.";
    };
  }

  private static String bid(Stage stage) {
    return switch (stage.protocol) {
      case "raft" -> "RequestVote";
      case "paxos" -> "Prepare (1a)";
      default -> "NEWEPOCH";
    };
  }

  private static String bidNote(Stage stage) {
    return switch (stage.protocol) {
      case "raft" ->
          "A candidate begins a new term, and asks for votes. Each"
              + " node has one vote in each term, so a term has at most one leader.";
      case "paxos" ->
          "A proposer takes a higher ballot, and asks for promises. No two proposers share a"
              + " ballot.";
      default ->
          "The winner proposes a new epoch. Each node accepts an epoch only once, so an epoch has"
              + " at most one leader.";
    };
  }

  /// Writes the scene about a split vote. The link between the two candidates is cut, because
  /// otherwise one would give the other a head start.
  static void splitVote(Stage stage) {
    stage
        .script
        .at(20)
        .until(() -> stage.sendsHeartbeat(N1))
        .after(15)
        .then(() -> stage.powerOff(N1))
        .then(() -> stage.perform(new Action.Cut(N2, N3)))
        .after(990)
        .then(() -> {
          stage.delay(N2, N4, 4, 100);
          stage.delay(N3, N5, 4, 100);
          stage.cluster.expireTimer(N2);
          stage.cluster.expireTimer(N3);
        })
        .until(() -> stage.sends(N2, "RequestVote") && stage.sends(N3, "RequestVote"))
        .midFlight()
        .note(() ->
            "The leader n1 has lost power. n2 and n3 cannot reach each other, and their timers have expired together. Both are candidates in %s, and each votes for itself."
                .formatted(stage.termOf(N2)))
        .until(() -> stage.sends(N4, "Vote refused") && stage.sends(N5, "Vote refused"))
        .after(2)
        .note(
            "n5 hears n2 first, and n4 hears n3 first. Each votes for the first candidate, and"
                + " refuses the second.")
        .after(15)
        .note(
            "Each candidate has two votes, and needs three. The vote is split, so this term gets no"
                + " leader. Every node waits for its timer, which has a new random length.")
        .until(() -> stage.leader() >= 0)
        .settle()
        .note(() ->
            "The timer of %s has expired first. It has begun %s, in which each node may vote again, and has won."
                .formatted(stage.leaderName(), stage.termOf(stage.leader())))
        .after(15)
        .lesson(
            "A split vote costs time, but it never gives a term two leaders. Random timers make a"
                + " second split unlikely.");
  }

  /// Writes the scene about a Raft voter that must check the candidate's log. Its notes are at
  /// fixed times, because the page plays the run of a deliberately broken protocol beside it, on
  /// the same clock.
  static void vote(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(50)
        .then(() -> stage.split(List.of(N3)))
        .then(() -> stage.put("A", N1, "x", "1"))
        .until(() -> clients.isServed("A"))
        .note(
            "n3 is cut off while A writes. n1 and n2 have the entry, so it is committed and A hears"
                + " “stored”.")
        .after(1)
        .then(() -> stage.connect("n2 and n3 reach each other again.", (one, other) -> true))
        .then(() -> stage.powerOff(N1))
        .at(1_055)
        .then(() -> stage.cluster.expireTimer(N3))
        .at(1_060)
        .note(
            "n1 has lost power, and n3 is back. The timer of n3 expires first, so the node that"
                + " lacks the write wants to lead.")
        .at(1_070)
        .note(() ->
            stage.sends(N2, "PreVote refused")
                ? "n2 refuses, because the log of n3 is older than its own."
                : "n2 agrees, without looking at the log of n3.")
        .at(1_100)
        .then(() -> {
          if (stage.leader() < 0) {
            stage.cluster.expireTimer(N2);
          }
        })
        .at(1_250)
        .note(() ->
            stage.holds(N2, "x=1")
                ? "%s is elected instead, and copies x=1 to n3.".formatted(stage.leaderName())
                : "%s is elected. A leader’s log always wins, so n2 has discarded x=1."
                    .formatted(stage.leaderName()))
        .then(() -> stage.get("A", N2, "x", Consistency.LINEARIZABLE))
        .at(1_320)
        .note(() ->
            clients.answerTo("A").equals("not found")
                ? "A reads x: not found. A write that was confirmed is lost."
                : "A reads x, and gets %s.".formatted(clients.answerTo("A")))
        .at(1_330)
        .lesson(
            "A Raft leader never fetches entries from others, so it must already have all that are"
                + " committed. The check of the log ensures that: each quorum has a voter who would"
                + " object.");
  }

  static void zab(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(50)
        .then(() -> stage.split(List.of(N3)))
        .then(() -> stage.put("A", N1, "x", "1"))
        .until(() -> stage.has(N2, "x=1"))
        .note(() ->
            "Zab names each entry by its zxid: its epoch and its index. x=1 has the zxid %s. n3 is cut off, and misses it. Next, the network heals and the leader n1 crashes."
                .formatted(stage.replica(N2).termOf("x=1")))
        .after(1)
        .then(() -> stage.perform(new Action.Crash(N1)))
        .then(() -> stage.connect("All links are mended.", (one, other) -> true))
        .until(() -> !stage.hasLeader(N3) && stage.sends(N2, "Notification"))
        .midFlight()
        .note(
            "Election. The nodes tell each other their last zxids. The higher epoch wins, and then"
                + " the higher index. So both will vote for n2, which has x=1.")
        .until(() -> stage.sends(N2, "NEWEPOCH"))
        .midFlight()
        .note(
            "Discovery. n2 has won, but has no star yet. It proposes a new epoch. A node that"
                + " accepts it takes nothing from older leaders any more, like an acceptor of Paxos"
                + " after its promise.")
        .until(() -> stage.sends(N2, "NEWLEADER") && !stage.holds(N3, "x=1"))
        .midFlight()
        .note(
            "Synchronization. n2 sends n3 the part of the history that it lacks, the “DIFF”. n2"
                + " proposes no new write yet.")
        .until(() -> stage.leads(N2) && stage.holds(N3, "x=1"))
        .note(() ->
            "A quorum has the same history on disk. Only now is n2 the leader of %s."
                .formatted(stage.termOf(N2)))
        .after(100)
        .then(() -> stage.put("B", N2, "y", "2"))
        .until(() -> clients.isServed("B"))
        .note(() ->
            "Broadcast. y=2 gets the zxid %s, which the new epoch puts after all earlier ones. A write takes one round trip: “PROPOSE”, then “ACK”. A “COMMIT” tells the follower."
                .formatted(stage.replica(N2).termOf("y=2")))
        .until(() -> stage.has(N3, "y=2"))
        .lesson(
            "Zab repairs a quorum first, and takes writes afterwards. Raft repairs its followers"
                + " while it takes writes. Both elect a node that already has all decided"
                + " entries.");
  }
}
