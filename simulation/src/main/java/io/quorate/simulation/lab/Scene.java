package io.quorate.simulation.lab;

import io.quorate.node.settings.Protocols;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// A scripted scenario of the lab, which is the starting point for a run. A scene only sends
/// requests, causes faults and adds notes for the viewer. What follows is up to the nodes. The
/// scenes of the lab's course are declared first, in the order of the course.
public enum Scene {
  COPIES("One write, three copies", 3, 200),
  REPLICAS("Why replicas disagree", 3, 1_500),
  ELECTION("Raft: an election", 3, 4_500),
  SPLIT_VOTE("Raft: a split vote", 5, 3_500),
  WRITE("Raft: a write", 3, 1_000),
  MINORITY("Raft: a leader in the minority", 5, 10_000),
  VOTE("Raft: a careless vote", 3, 1_350),
  PAXOS("Paxos: one value", 3, 2_600),
  PROMISE("Paxos: a broken promise", 3, 130),
  MULTI_PAXOS("Multi-Paxos: a log of values", 3, 2_000),
  ZAB("Zab: synchronize, then broadcast", 3, 1_000),
  READS("Four read levels", 3, 9_000),
  FENCE("A paused lock holder", 3, 3_500),
  NO_FENCE("A lock without a fence", 3, 2_750),
  COMMIT("A transaction across groups", 3, 800),
  TRANSACTION("A crash in a transaction", 3, 14_000),
  COMPARE("Three protocols, one task", 3, 1_000),
  PARTIAL("Which protocol to take", 5, 12_000),
  DISTANCE("Across regions, and local reads", 3, 1_500),
  SLOW_LEADER("A slow leader", 3, 9_500),
  SWITCH("A switch of protocol", 3, 3_000),
  FREE("Free play", 3, 5_000);

  /// A rule that a scene explains by breaking it. The run of the deliberately broken code (the
  /// mutant) is recorded in advance, so the product contains no broken code.
  ///
  /// @param mutant the id of the mutant that breaks the rule
  /// @param kept the title of the real run
  /// @param broken the title of the mutant's run
  public record Rule(String mutant, String kept, String broken) {}

  /// How the page draws a scene.
  public enum Style {
    /// Draws the scene without numbers, timers, heartbeats and most controls, until the viewer asks
    /// for them.
    PLAIN,
    /// Draws the scene with the roles of single-value Paxos. A leader of Multi-Paxos appears as a
    /// proposer in phase 2.
    PROPOSERS,
    FULL
  }

  /// The view that has all runs of a scene side by side.
  public static final String ALL = "all";

  private final String title;
  private final int nodes;
  private final int millis;

  Scene(String title, int nodes, int millis) {
    this.title = title;
    this.nodes = nodes;
    this.millis = millis;
  }

  public static List<Scene> course() {
    return Stream.of(values()).filter(each -> each.compareTo(DISTANCE) < 0).toList();
  }

  /// Returns the name that identifies the scene in commands and URLs.
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public String title() {
    return title;
  }

  /// Returns the scene's title in a view. It depends on the view, because a scene that teaches Raft
  /// may also run with another protocol.
  ///
  /// @param view one of [#views]
  public String title(String view) {
    var shown = view.equals(ALL) ? "All three" : Vocabulary.of(view).title();
    return protocols().size() > 1 ? title.replace("Raft:", shown + ":") : title;
  }

  /// What the page can show of the scene: the run of one protocol, or [#ALL] runs.
  public List<String> views() {
    return Stream.concat(protocols().stream(), Stream.of(ALL)).toList();
  }

  /// Returns the text with which the scene begins. It ends with the question that the scene's
  /// lesson answers.
  public String opening() {
    return switch (this) {
      case COPIES ->
          "A host can fail, so we keep the data on three: the nodes n1, n2 and n3. How does a write"
              + " reach all of them?";
      case REPLICAS ->
          "Each node’s copy of the data is called a replica. Why is it hard to keep the replicas"
              + " equal?";
      case PAXOS ->
          "Paxos needs no leader: any node may propose a value. Here two clients want different"
              + " values in the same place of the log, and n1 cannot reach n3. How do the nodes"
              + " agree on one value?";
      case PROMISE ->
          "The same race runs twice. In the second run, one check is removed from the code: an"
              + " acceptor forgets its promise when a proposal arrives. What can go wrong?";
      case MULTI_PAXOS ->
          "Each phase of Paxos takes a round trip: a message to the other nodes, and"
              + " their answer. A log has millions of values. Does each of them need both"
              + " phases?";
      case ELECTION ->
          "Nodes reach consensus by a protocol. Only the leader may add entries to"
              + " the log, and the leader can fail without a word. How do the others notice that,"
              + " and who leads next?";
      case SPLIT_VOTE ->
          "This cluster has five nodes, so a candidate needs three votes. Each node has one vote"
              + " in a term. What if two nodes become candidates at the same moment?";
      case WRITE ->
          "A client that hears “stored” relies on it, even if a node fails a moment later. When may"
              + " the leader give that answer?";
      case MINORITY ->
          "The network splits five nodes into two and three. The leader is on the smaller side."
              + " Can both sides accept writes, and end with different data?";
      case VOTE ->
          "A Raft node votes only for a candidate whose log is as new as its own. In the second"
              + " run, that check is removed from the code. What can go wrong?";
      case ZAB ->
          "Zab is the protocol of ZooKeeper. It calls a log a history, and a term an epoch. What"
              + " does its new leader do about a follower that has missed writes?";
      case READS ->
          "Each node has a replica, but a replica can be behind without knowing it. When may a node"
              + " answer a read from its own data?";
      case FENCE ->
          "A lock lets one client at a time work on something. Its holder can freeze at any moment."
              + " What if it wakes up after another client has got the lock?";
      case NO_FENCE ->
          "The paused lock holder runs twice. In the second run, the check of the token is removed"
              + " from the code. Is the lock alone not enough?";
      case COMMIT ->
          "Data can be split into groups, each with its own log. Here one is named “default”, and"
              + " one “stock”. How can a transaction change both groups or neither?";
      case TRANSACTION ->
          "Client A sends two transactions, T1 and T2. Each must change both groups or neither."
              + " What if the node that runs a transaction dies halfway?";
      case COMPARE ->
          "Raft, Multi-Paxos and Zab get the same network, the same requests and the same crash."
              + " Is one of them faster?";
      case PARTIAL ->
          "The three protocols give the same guarantees at the same price. Is there a fault that"
              + " only one of them survives, and which should you take?";
      case DISTANCE ->
          "Each node is in another region, so each round trip counts. Must a client far from the"
              + " leader wait for two round trips? Must a read wait at all?";
      case SLOW_LEADER ->
          "The leader gets only a tenth of its CPU time, but it still sends heartbeats. Does the"
              + " whole cluster have to stay slow?";
      case SWITCH -> "A group is running, and has data. Can it change its protocol?";
      case FREE ->
          "A healthy cluster, and no script. Write a key, or click a node, a message or a link.";
    };
  }

  /// Returns the number of nodes in the scene. Only [#FREE] may run with another number.
  public int nodes() {
    return nodes;
  }

  /// Returns how long the scene lasts, in milliseconds.
  public int millis() {
    return millis;
  }

  /// The protocols with which the scene can run. The first is the default.
  public List<String> protocols() {
    return switch (this) {
      case PAXOS, PROMISE, MULTI_PAXOS -> List.of("paxos");
      case SPLIT_VOTE, VOTE, NO_FENCE -> List.of("raft");
      case ZAB -> List.of("zab");
      default -> Protocols.names();
    };
  }

  public Style style() {
    return switch (this) {
      case COPIES, REPLICAS -> Style.PLAIN;
      case PAXOS, PROMISE -> Style.PROPOSERS;
      default -> Style.FULL;
    };
  }

  /// Whether the scene compares several runs, so that the page should show them side by side.
  public boolean isComparison() {
    return this == COMPARE || this == PARTIAL || rule().isPresent();
  }

  public Optional<Rule> rule() {
    return Optional.ofNullable(
        switch (this) {
          case PROMISE -> new Rule("MP11", "The promise is kept", "The promise is forgotten");
          case VOTE -> new Rule("M09a", "Voters check the log", "Voters do not check the log");
          case NO_FENCE -> new Rule("ML02", "The token is checked", "The token is ignored");
          default -> null;
        });
  }

  /// Writes this scene's actions and notes into the [Script] of a stage.
  void write(Stage stage) {
    switch (this) {
      case COPIES -> LogScripts.copies(stage);
      case REPLICAS -> LogScripts.replicas(stage);
      case ELECTION -> ElectionScripts.timeout(stage);
      case SPLIT_VOTE -> ElectionScripts.splitVote(stage);
      case WRITE -> LogScripts.write(stage);
      case MINORITY -> LogScripts.minority(stage);
      case VOTE -> ElectionScripts.vote(stage);
      case PAXOS -> PaxosScripts.oneValue(stage);
      case PROMISE -> PaxosScripts.promise(stage);
      case MULTI_PAXOS -> PaxosScripts.log(stage);
      case ZAB -> ElectionScripts.zab(stage);
      case READS -> ReadScript.write(stage);
      case FENCE -> new LockScript(stage).fence();
      case NO_FENCE -> new LockScript(stage).noFence();
      case COMMIT -> new TransactionScript(stage).withoutCrash();
      case TRANSACTION -> new TransactionScript(stage).withCrashes();
      case COMPARE -> ProtocolScripts.compare(stage);
      case PARTIAL -> ProtocolScripts.partial(stage);
      case DISTANCE -> DistanceScript.write(stage);
      case SLOW_LEADER -> SlowLeaderScript.write(stage);
      case SWITCH -> ProtocolScripts.change(stage);
      case FREE -> {}
    }
  }
}
