package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;
import static io.quorate.simulation.lab.Names.N2;
import static io.quorate.simulation.lab.Names.N3;
import static io.quorate.simulation.lab.Stage.MILLISECOND;

import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Consistency.Level;
import java.util.List;
import java.util.stream.Stream;

/// The scene about the consistency levels of reads.
final class ReadScript {
  private static final String OLD = "“old”";
  private static final long STALENESS = 1_000 * MILLISECOND;

  private ReadScript() {}

  static void write(Stage stage) {
    var clients = stage.clients;
    var bounded = new Consistency(Level.BOUNDED, 0, STALENESS);
    stage
        .script
        .at(50)
        .then(() -> clients.send("A", N1, Clients.putForRevision("x", "old")))
        .until(() -> stage.allHave("x=old"))
        .at(150)
        .then(() -> stage.get("B", N3, "x", Consistency.LINEARIZABLE))
        .until(() -> clients.answerTo("B").equals(OLD))
        .note(() ->
            "By default, a read is linearizable: it sees every write that was completed before it. So n3 first asks the leader, which checks with a quorum that it still leads. That took %s delays."
                .formatted(clients.delaysOf("B")))
        .at(250)
        .then(() -> stage.get("A", N3, "x", clients.sequential()))
        .until(() -> clients.answerTo("A").equals(OLD))
        .note(() ->
            "A revision counts the changes of the data. A sequential read names the newest one that its client has seen, here %s. n3 has that revision, so it answers A at once, without a message."
                .formatted(clients.sequential().minRevision()))
        .at(350)
        .then(() -> stage.split(List.of(N3)))
        .then(() -> clients.send("A", N1, Clients.putForRevision("x", "new")))
        .until(() -> stage.has(N2, "x=new"))
        .then(() -> stage.get("B", N3, "x", Consistency.EVENTUAL))
        .until(() -> clients.answerTo("B").equals(OLD))
        .note(
            "n3 is cut off, and misses x=new. An eventual read takes whatever the node has. B gets"
                + " an answer at once, but it is “old”.")
        .at(500)
        .then(() -> stage.get("B", N3, "x", bounded))
        .until(() -> clients.answerTo("B").equals(OLD))
        .note(
            "A bounded read sets a limit for the age of the data, here one second. n3 was current"
                + " less than a second ago, so “old” is still allowed.")
        .at(1_500)
        .then(() -> stage.get("B", N3, "x", bounded))
        .then(() -> stage.get("A", N3, "x", clients.sequential()))
        .then(() -> stage.get("C", N3, "x", Consistency.LINEARIZABLE))
        .at(1_550)
        .until(() -> clients.answerTo("A").isEmpty())
        .note(
            "A sends another sequential read to n3. It names the revision of its own write x=new."
                + " n3 lacks that revision, so A waits. B and C read again too, and also wait.")
        .until(() ->
            Stream.of("A", "B", "C")
                .allMatch(
                    client -> !clients.answerTo(client).isEmpty() && !clients.isServed(client)))
        .note(
            "A’s read fails in the end. So do C’s linearizable read and B’s next bounded read,"
                + " because n3 is more than a second behind. A node never gives an answer that the"
                + " level forbids.")
        .after(10)
        .lesson(
            "A weaker level answers sooner, but may be out of date. Only eventual still"
                + " answers however long a cut lasts. Take linearizable for decisions,"
                + " sequential to see your own writes, bounded for caches, and eventual for"
                + " monitoring.");
  }
}
