package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N3;

import io.quorate.services.rpc.Consistency;
import java.util.List;

/// The scenes about replicating a log.
final class LogScripts {
  private LogScripts() {}

  static void copies(Stage stage) {
    stage
        .script
        .at(50)
        .then(() -> stage.put("A", N1, "x", "red"))
        .until(() -> stage.holds(N1, "x=red"))
        .midFlight()
        .note(
            "Client A sends the write x=red to the leader, n1 ★. n1 adds it to its log, a list of"
                + " writes. It sends a copy to each of the other nodes.")
        .until(() -> stage.holds(N2, "x=red") && stage.holds(N3, "x=red"))
        .midFlight()
        .note("n2 and n3 add the copy to their logs, and confirm it. No data have changed yet.")
        .until(() -> stage.clients.isServed("A"))
        .settle()
        .note(
            "n1 needs confirmed copies on two of the three nodes. Such a majority is called a"
                + " quorum. Now the write is decided: n1 changes its data, and answers A.")
        .until(() -> stage.allHave("x=red"))
        .lesson(
            "n1 has told the others its decision, and all three now say x=red. A write goes into"
                + " the logs first. It changes the data once a quorum has it.");
  }

  static void replicas(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(50)
        .then(() -> stage.put("A", N1, "x", "red"))
        .until(() -> stage.allHave("x=red"))
        .note("A has written x=red. Every message has arrived, so the replicas are equal.")
        .at(300)
        .then(() -> stage.split(List.of(N3)))
        .then(() -> stage.put("A", N1, "x", "blue"))
        .until(() -> stage.holds(N1, "x=blue"))
        .after(7)
        .note(
            "Messages can get lost. The network cuts n3 off, and A writes x=blue. n1 cannot"
                + " know whether n3 is dead, slow or cut off.")
        .until(() -> clients.isServed("A") && stage.has(N2, "x=blue"))
        .note(
            "Waiting for all nodes would let one failure stop everything. So n1 waits only for a"
                + " quorum, here n1 and n2. A has its answer.")
        .at(400)
        .then(() -> stage.get("B", N2, "x", Consistency.EVENTUAL))
        .then(() -> stage.get("C", N3, "x", Consistency.EVENTUAL))
        .until(
            () -> clients.answerTo("B").equals("“blue”") && clients.answerTo("C").equals("“red”"))
        .note(
            "The replicas disagree. B and C each ask a node for its own copy of x, with an"
                + " “eventual” read. At the same moment, B hears “blue” and C hears “red”.")
        .at(600)
        .then(() -> stage.perform(new Action.Heal()))
        .until(() -> stage.allHave("x=blue"))
        .note("The network heals. n3 gets the entry that it has missed, and agrees again.")
        .at(1_100)
        .then(() -> stage.put("B", N2, "x", "green"))
        .then(() -> stage.put("C", N3, "x", "gold"))
        .midFlight()
        .note(
            "Order is the last problem. B and C write at the same moment. If each node applied its"
                + " own client’s write first, n2 would end with gold and n3 with green. So both"
                + " pass the write to one leader, n1 ★.")
        .until(() -> clients.isServed("B") && clients.isServed("C"))
        .after(20)
        .until(() -> stage.allHave("x=gold") || stage.allHave("x=green"))
        .lesson(
            "Replicas disagree because messages are late, lost or in another order. They end up"
                + " equal if all apply the same log. Agreeing on that log, even when the leader"
                + " fails, is called consensus.");
  }

  static void write(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(50)
        .then(() -> stage.put("A", N1, "x", "1"))
        .until(() -> stage.holds(N1, "x=1"))
        .midFlight()
        .note(
            "A writes at the leader. n1 puts the entry on its disk, and sends it to the followers."
                + " The entry is dashed: it is not decided, and no data have changed.")
        .until(() -> stage.holds(N2, "x=1") && stage.holds(N3, "x=1"))
        .midFlight()
        .note(
            "The followers have the entry on their disks, and acknowledge it. n1 does not know that"
                + " yet, so A still waits.")
        .until(() -> clients.isServed("A"))
        .settle()
        .note(() ->
            "The acknowledgements arrive. The first makes a quorum with n1’s own copy, so the entry is decided, or committed. n1 applies it, and answers A after %s message delays."
                .formatted(clients.delaysOf("A")))
        .until(() -> stage.allHave("x=1"))
        .note("The followers receive the decision a little later, and apply the entry too.")
        .at(450)
        .then(() -> stage.put("B", N2, "y", "2"))
        .until(() -> clients.isServed("B"))
        .note(() ->
            "B writes at a follower, which forwards the write to the leader and waits for the decision. That takes %s delays."
                .formatted(clients.delaysOf("B")))
        .until(() -> stage.allHave("y=2"))
        .lesson(
            "A write is safe once a quorum has it on disk. Any two majorities share a node. So each"
                + " later election includes a node that has the write.");
  }

  static void minority(Stage stage) {
    var clients = stage.clients;
    stage
        .script
        .at(150)
        .then(() -> stage.split(List.of(N1, N2)))
        .then(() -> stage.put("A", N1, "x", "minority"))
        .until(() -> stage.holds(N2, "x=minority"))
        .after(15)
        .note(
            "A writes at n1, which still believes that it leads. Only n2 gets the entry. Two"
                + " copies of five are no quorum, so the entry stays undecided. A waits, and n1 may"
                + " propose the write again.")
        .until(() -> stage.leader() > N2)
        .note(() ->
            "The other three hear no leader any more. They are a quorum, and elect %s in %s."
                .formatted(stage.leaderName(), stage.termOf(stage.leader())))
        .at(3_150)
        .then(() -> stage.put("B", stage.leaderOrFirst(), "y", "majority"))
        .until(() -> clients.isServed("B") && !stage.leads(N1))
        .note(
            "B writes at the new leader, and three copies decide the entry. The logs of the two"
                + " sides now differ. n1 has stepped down, because no quorum answers it.")
        .until(() -> !clients.answerTo("A").isEmpty() && !clients.isServed("A"))
        .note(
            "A’s request times out. A was never told “stored”, and no node has applied its write.")
        .at(8_150)
        .then(() -> stage.perform(new Action.Heal()))
        .until(() -> stage.holds(N1, "y=majority") && !stage.holds(N1, "x=minority"))
        .note(
            "The network heals, and n1 follows the new leader. It discards its undecided entry"
                + " x=minority, and takes the leader’s entries instead.")
        .until(() -> stage.allHave("y=majority") && !stage.holds(N2, "x=minority"))
        .after(30)
        .lesson(
            "Only one side can have a majority, so only one side can decide. The minority stops"
                + " serving writes. Its undecided entries may be replaced, but a decided entry"
                + " never is.");
  }
}
