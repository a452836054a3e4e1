package io.quorate.simulation.lab;

import static io.quorate.simulation.lab.Names.N1;

import io.quorate.node.Node;
import io.quorate.node.settings.Protocols;
import io.quorate.services.rpc.Consistency;
import io.quorate.simulation.lab.Recording.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A recorded cluster, with the means by which scenes and users act on it.
final class Stage {
  static final long MILLISECOND = 1_000_000;

  /// The time that the cluster gets to start and settle, before the recording begins.
  static final long ORIGIN = 6_000 * MILLISECOND;

  /// The maximum staleness of a bounded read that a user sends.
  private static final long STALENESS = 1_000 * MILLISECOND;

  final String protocol;
  final Recorder recorder;
  final LabCluster cluster;
  final Clients clients;
  final Stores stores;
  final Vocabulary words;
  final Script script = new Script(this);

  private final List<Recording.Board> boards = new ArrayList<>();
  private Runnable drawBoard = () -> {};

  /// Creates a cluster with its clients, its recorder and an empty script.
  ///
  /// @param isChecked whether a violated invariant ends the run
  Stage(long seed, int nodes, String protocol, boolean isChecked) {
    this.protocol = protocol;
    words = Vocabulary.of(protocol);
    recorder = new Recorder(ORIGIN, 0, Integer.MAX_VALUE);
    cluster = new LabCluster(seed, nodes, Protocols.named(protocol), recorder, isChecked);
    clients = new Clients(cluster, recorder);
    stores = new Stores(cluster, recorder);
    recorder.knowClients(clients);
    // The first node is made the leader, so that a fault of a given node has the same meaning for
    // all protocols.
    cluster.at(ORIGIN / 2, cluster::leadFromFirstNode);
  }

  /// Runs the cluster and the scene's script up to a time.
  ///
  /// @param micros that time, on the clock of the recording
  void runUntil(long micros) {
    cluster.runUntil(
        ORIGIN + micros * 1_000,
        () -> {
          stores.poll();
          drawBoard.run();
          script.advance();
        });
  }

  Recording finish(String violation) {
    return recorder.finish(protocol, violation, stores.recorded(), boards, clients.calls());
  }

  /// Shows a [Recording.Board] with the given title and fields, and records it again whenever its
  /// content changes.
  void showBoard(String kind, Supplier<String> title, Supplier<List<Recording.Field>> fields) {
    drawBoard =
        () -> {
          var board = new Recording.Board(recorder.latestTime(), kind, title.get(), fields.get());
          if (boards.isEmpty() || !boards.getLast().fields().equals(board.fields())) {
            boards.add(board);
          }
        };
  }

  /// Sends the request of a client that writes `key=value`.
  void put(String client, int node, String key, String value) {
    clients.send(client, node, Clients.put(key, value));
  }

  void get(String client, int node, String key, Consistency level) {
    clients.send(client, node, Clients.get(key, level));
  }

  /// The replica of the group `default` on a node.
  ReplicaView replica(int node) {
    return recorder.replica(node, Node.DEFAULT_GROUP);
  }

  /// Returns a node's term, ballot or epoch in the words of its protocol, such as `epoch 3`.
  String termOf(int node) {
    return replica(node).words().term(replica(node).status().leadership().term());
  }

  /// Whether a node runs and believes that it leads.
  boolean leads(int node) {
    return cluster.isUp(node) && replica(node).leads(recorder.names);
  }

  boolean hasLeader(int node) {
    return replica(node).status().leadership().leader() != null;
  }

  /// The node that leads in the highest term; -1 for none.
  int leader() {
    return nodes()
        .filter(this::leads)
        .max(Comparator.comparingLong(node -> replica(node).status().leadership().term()))
        .orElse(-1);
  }

  /// Returns the node that a client calls to reach the leader. That is the first node if the user's
  /// actions have left no leader.
  int leaderOrFirst() {
    return Math.max(N1, leader());
  }

  String leaderName() {
    return Names.of(leader());
  }

  /// The first running node that has no leader; -1 for none.
  int seeker() {
    return nodes().filter(node -> cluster.isUp(node) && !hasLeader(node)).findFirst().orElse(-1);
  }

  /// The first running node that does not lead.
  int follower() {
    return nodes().filter(node -> cluster.isUp(node) && !leads(node)).findFirst().orElse(0);
  }

  Stream<Integer> nodes() {
    return IntStream.range(0, cluster.nodes()).boxed();
  }

  /// Whether the log of a node has an entry with this text.
  boolean holds(int node, String entry) {
    return replica(node).positionOf(entry) > 0;
  }

  /// Whether a node knows that an entry with this text is decided.
  boolean hasDecided(int node, String entry) {
    return replica(node).hasDecided(entry);
  }

  /// Whether the store of a node has this `key=value`.
  boolean has(int node, String pair) {
    return stores.pairs(node, Node.DEFAULT_GROUP).contains(pair);
  }

  boolean allHave(String pair) {
    return nodes().allMatch(node -> has(node, pair));
  }

  boolean sendsHeartbeat(int node) {
    return recorder.traffic.isFlying(words.heartbeat(), node);
  }

  /// Whether a message of this name is on its way from a node.
  boolean sends(int node, String message) {
    return recorder.traffic.isFlying(message, node);
  }

  /// Opens the links between the pairs of nodes that `isOpen` accepts, and cuts all other links.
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

  /// Slows the messages that one node sends to another, for a while.
  void delay(int from, int to, long extraMillis, long forMillis) {
    var end = cluster.slow(from, to, extraMillis * MILLISECOND);
    cluster.at(cluster.now() + forMillis * MILLISECOND, end);
  }

  /// Mends the links of a node, and starts it.
  void powerOn(int node) {
    nodes().filter(other -> other != node).forEach(other -> cluster.link(node, other, true));
    perform(new Action.Restart(node));
  }

  /// Crashes a node so that no connection reports it, as when its host loses power.
  void powerOff(int node) {
    nodes().filter(other -> other != node).forEach(other -> cluster.link(node, other, false));
    fault(node, " loses power.");
    cluster.crash(node);
  }

  void perform(Action action) {
    switch (action) {
      case Action.Put(int node, var key, var value) ->
          clients.send(Clients.USER, node, Clients.putForRevision(key, value));
      case Action.Get(int node, var key, var level) ->
          clients.send(Clients.USER, node, Clients.get(key, consistency(level)));
      case Action.Switch(int node, var next) ->
          clients.send(Clients.USER, node, Clients.switchTo(next));
      case Action.Crash(int node) -> {
        fault(node, cluster.isUp(node) ? " crashes." : " is down already.");
        cluster.crash(node);
      }
      case Action.Restart(int node) -> {
        fault(node, cluster.isUp(node) ? " is running already." : " restarts from its disk.");
        cluster.restart(node);
      }
      case Action.Slow(int node) -> {
        fault(node, " gets only a tenth of its CPU time.");
        cluster.throttle(node);
        recorder.onSlowdown(node, true);
      }
      case Action.SpeedUp(int node) -> {
        fault(node, " gets its whole CPU time again.");
        speedUp(node);
      }
      case Action.Cut(int one, int other) -> link(one, other, false);
      case Action.Mend(int one, int other) -> link(one, other, true);
      case Action.Heal() -> {
        connect("All links are mended, and all nodes run.", (one, other) -> true);
        nodes().forEach(this::speedUp);
        for (int node = 0; node < cluster.nodes(); node++) {
          cluster.restart(node);
        }
      }
      case Action.Drop drop -> drop(drop.packet());
    }
  }

  private void speedUp(int node) {
    cluster.endThrottle(node);
    recorder.onSlowdown(node, false);
  }

  private Consistency consistency(Consistency.Level level) {
    return level == Consistency.Level.SEQUENTIAL
        ? clients.sequential()
        : new Consistency(level, 0, level == Consistency.Level.BOUNDED ? STALENESS : 0);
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
