package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Clients.get;
import static io.quorate.simulation.lab.Clients.put;
import static io.quorate.simulation.lab.Stage.MILLISECOND;

import io.quorate.node.Protocols;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Consistency.Level;
import java.util.List;

/// The requests and faults of the short scenes.
final class Scripts {
  private Scripts() {}

  static void election(Stage stage) {
    stage.at(
        150,
        () -> {
          int leader = stage.leader();
          stage.note(
              "The leader is about to crash. Its connections break, so the others need not wait for"
                  + " a timeout. Watch which node asks for votes, and how the term rises.");
          stage.perform(new Action.Crash(leader));
          stage.after(
              1_000,
              () -> {
                stage.note("A write shows whether the two remaining nodes can decide.");
                stage.clients.send(stage.next(leader, 1), put("x", "1"));
              });
          stage.after(
              1_500,
              () -> {
                stage.note("The old leader returns. Watch its role and its log.");
                stage.perform(new Action.Restart(leader));
              });
        });
  }

  static void write(Stage stage) {
    stage.at(
        50,
        () -> {
          stage.note(
              "A client writes at the leader. An entry has a dashed border until its node knows"
                  + " that it is decided. Count the delays until the client has its answer.");
          stage.clients.send(stage.leader(), put("x", "1"));
        });
    stage.at(
        450,
        () -> {
          stage.note("Now a client writes at a follower, which has to forward the write.");
          stage.clients.send(stage.next(stage.leader(), 1), put("y", "2"));
        });
  }

  static void minority(Stage stage) {
    stage.at(
        150,
        () -> {
          int leader = stage.leader();
          stage.note(
              "The leader keeps only one of four followers, and gets a write. Watch whether this"
                  + " entry is ever decided on its side. A retry of the write may add a second"
                  + " entry.");
          stage.split(List.of(leader, stage.next(leader, 1)));
          stage.clients.send(leader, put("x", "minority"));
          stage.after(
              3_000,
              () -> {
                stage.note("The other side gets a write too. Compare the logs of the two sides.");
                stage.clients.send(stage.next(leader, 2), put("y", "majority"));
              });
          stage.after(
              8_000,
              () -> {
                stage.note("The network heals. Watch what becomes of the old leader's entry.");
                stage.perform(new Action.Heal());
              });
        });
  }

  static void partial(Stage stage) {
    stage.at(
        150,
        () -> {
          int leader = stage.leader();
          int centre = stage.next(leader, 4);
          stage.note("First, two nodes miss a write.");
          stage.split(List.of(stage.next(leader, 3), centre));
          stage.clients.send(leader, put("x", "1"));
          stage.after(
              500,
              () -> {
                stage.note(
                    ("Now only %s reaches a majority, but it lacks the last write. Raft and Zab"
                         + " elect only a node whose log is up to date. A proposer of Multi-Paxos"
                         + " learns what it lacks in phase 1.")
                        .formatted(Names.of(centre)));
                stage.connect(
                    "%s is cut off, and the others reach only %s."
                        .formatted(Names.of(leader), Names.of(centre)),
                    (one, other) ->
                        one != leader && other != leader && (one == centre || other == centre));
              });
          stage.after(
              4_500,
              () -> {
                stage.note(
                    "Four election timeouts have passed. A write shows which cluster still works.");
                stage.clients.send(centre, put("y", "2"));
              });
        });
  }

  static void reads(Stage stage) {
    stage.at(
        50,
        () -> {
          int leader = stage.leader();
          int far = stage.next(leader, 2);
          stage.note("A client writes, and reads the value from %s.".formatted(Names.of(far)));
          stage.clients.send(
              leader,
              put("x", "old"),
              written -> stage.clients.send(far, get("x", Consistency.LINEARIZABLE)));
          stage.after(
              300,
              () -> {
                long before = stage.clients.seenRevision();
                stage.note("%s is cut off, and misses the next write.".formatted(Names.of(far)));
                stage.split(List.of(far));
                stage.clients.send(leader, put("x", "new"));
                stage.after(500, () -> readAtEachLevel(stage, far, before));
              });
        });
  }

  /// @param before the last revision that the node has
  private static void readAtEachLevel(Stage stage, int node, long before) {
    stage.note(
        ("Six clients read from %s. It may answer with the old value only where the level allows"
                + " that. Watch the list of requests.")
            .formatted(Names.of(node)));
    for (var level :
        List.of(
            Consistency.EVENTUAL,
            new Consistency(Level.BOUNDED, 0, 5_000 * MILLISECOND),
            new Consistency(Level.BOUNDED, 0, 100 * MILLISECOND),
            new Consistency(Level.SEQUENTIAL, before, 0),
            new Consistency(Level.SEQUENTIAL, stage.clients.seenRevision(), 0),
            Consistency.LINEARIZABLE)) {
      stage.clients.send(node, get("x", level));
    }
  }

  static void protocolSwitch(Stage stage) {
    var all = Protocols.names();
    var next = all.get((all.indexOf(stage.protocol) + 1) % all.size());
    stage.at(
        50,
        () -> {
          stage.note("The first write uses %s.".formatted(Vocabulary.of(stage.protocol).title()));
          stage.clients.send(stage.leader(), put("x", "1"));
        });
    stage.at(
        350,
        () -> {
          stage.note(
              "An operator asks for %s. The old protocol has to decide a stop-sign, which ends its era."
                  .formatted(Vocabulary.of(next).title()));
          stage.clients.send(
              stage.leader(),
              Clients.switchTo(next),
              switched ->
                  stage.after(
                      200,
                      () -> {
                        stage.note(
                            "The next write continues the same log. Watch the names of the"
                                + " messages.");
                        stage.clients.send(stage.leader(), put("x", "2"));
                      }));
        });
  }
}
