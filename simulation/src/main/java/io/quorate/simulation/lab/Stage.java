package io.quorate.simulation.lab;

import io.quorate.node.Protocols;
import io.quorate.services.rpc.Consistency;
import io.quorate.simulation.lab.Recording.Kind;
import java.util.List;
import java.util.function.BiPredicate;

/// A recorded cluster, with the means by which scenes and users act on it.
final class Stage {
  static final long MILLISECOND = 1_000_000;

  /// The time in which the cluster starts and settles, before the recording begins.
  static final long ORIGIN = 6_000 * MILLISECOND;

  /// The limit of a bounded read that a user sends.
  private static final long STALENESS = 1_000 * MILLISECOND;

  final String protocol;
  final Recorder recorder;
  final LabCluster cluster;
  final Clients clients;

  Stage(long seed, int nodes, String protocol) {
    this.protocol = protocol;
    recorder = new Recorder(ORIGIN, 0, Integer.MAX_VALUE);
    cluster = new LabCluster(seed, nodes, Protocols.named(protocol), recorder);
    clients = new Clients(cluster, recorder);
    // So that a fault of a node means the same for all protocols.
    cluster.at(ORIGIN / 2, cluster::leadFromFirstNode);
  }

  /// Schedules a part of a scene.
  ///
  /// @param millis since the beginning of the recording; negative for a preparation
  void at(long millis, Runnable action) {
    cluster.at(ORIGIN + millis * MILLISECOND, action);
  }

  void after(long millis, Runnable action) {
    cluster.at(cluster.now() + millis * MILLISECOND, action);
  }

  /// Tells the user what to look at.
  void note(String text) {
    recorder.tell(Kind.NOTE, -1, text);
  }

  /// The leader, or the first node if there is not exactly one.
  int leader() {
    return Math.max(0, cluster.leader());
  }

  /// The node at a distance from another one, in the order of their numbers.
  int next(int node, int by) {
    return (node + by) % cluster.nodes();
  }

  /// Opens the links between the nodes that a test accepts, and cuts all others.
  void connect(String sentence, BiPredicate<Integer, Integer> isOpen) {
    recorder.tell(Kind.FAULT, -1, sentence);
    for (int one = 0; one < cluster.nodes(); one++) {
      for (int other = 0; other < one; other++) {
        cluster.link(one, other, isOpen.test(one, other));
      }
    }
  }

  /// Cuts all links between some nodes and the others.
  void split(List<Integer> side) {
    connect(
        "The network cuts %s off from the others."
            .formatted(Vocabulary.list(side.stream().map(Names::of).toList())),
        (one, other) -> side.contains(one) == side.contains(other));
  }

  void perform(Action action) {
    switch (action) {
      case Action.Put(int node, var key, var value) -> clients.send(node, Clients.put(key, value));
      case Action.Get(int node, var key, var level) ->
          clients.send(node, Clients.get(key, consistency(level)));
      case Action.Switch(int node, var next) -> clients.send(node, Clients.switchTo(next));
      case Action.Crash(int node) -> {
        fault(node, cluster.isUp(node) ? " crashes." : " is down already.");
        cluster.crash(node);
      }
      case Action.Restart(int node) -> {
        fault(node, cluster.isUp(node) ? " is running already." : " restarts from its disk.");
        cluster.restart(node);
      }
      case Action.Cut(int one, int other) -> link(one, other, false);
      case Action.Mend(int one, int other) -> link(one, other, true);
      case Action.Heal() -> {
        connect("All links are mended, and all nodes run.", (one, other) -> true);
        for (int node = 0; node < cluster.nodes(); node++) {
          cluster.restart(node);
        }
      }
      case Action.Drop(var of, long packet) -> {
        if (of.equals(protocol)) {
          drop(packet);
        }
      }
    }
  }

  private Consistency consistency(Consistency.Level level) {
    return new Consistency(
        level,
        level == Consistency.Level.SEQUENTIAL ? clients.seenRevision() : 0,
        level == Consistency.Level.BOUNDED ? STALENESS : 0);
  }

  private void fault(int node, String predicate) {
    recorder.tell(Kind.FAULT, node, Names.of(node) + predicate);
  }

  private void link(int one, int other, boolean isOpen) {
    recorder.onFault(
        "The link between %s and %s is %s."
            .formatted(Names.of(one), Names.of(other), isOpen ? "mended" : "cut"));
    cluster.link(one, other, isOpen);
  }

  private void drop(long id) {
    var packet = recorder.traffic.drop(id);
    recorder.onFault(
        packet == null
            ? "The message is no longer on its way, so it cannot be dropped."
            : "The network drops “%s” from %s to %s."
                .formatted(
                    packet.messages().getFirst(), Names.of(packet.from()), Names.of(packet.to())));
  }
}
