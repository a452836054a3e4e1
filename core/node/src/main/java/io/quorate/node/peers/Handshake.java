package io.quorate.node.peers;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.journal.DiskId;
import io.quorate.node.peers.Hello.Answer.Cause;
import io.quorate.node.peers.Hello.Answer.Exclusion;
import io.quorate.node.peers.Hello.Answer.Outdated;
import io.quorate.node.peers.Hello.Answer.Refusal;
import io.quorate.node.peers.Hello.Answer.Welcome;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Exchanges hellos with other nodes, and decides whom this node welcomes.
///
/// A node welcomes another one only once that node's disk id is durable in its own journal. A
/// founder takes part in a group only once more than half of the *other* voters have welcomed it.
/// So a node whose disk was wiped cannot rejoin under its old id: see
/// `docs/decisions/0002-identity-follows-the-disk.md`.
public final class Handshake {
  private static final int MAX_LOGGED = 64;

  /// The state of this node, as far as the handshake needs it.
  public interface NodeState {
    /// Returns the era that the group `default` is in on this node, or the era with which it will
    /// begin.
    Era era();

    /// Whether this node's replica of `default` has a state, because it has started an era or
    /// installed an image, before or after the last restart.
    boolean hasBegun();

    /// Whether this node is a founder of the cluster, which takes its ids from its command-line
    /// flags.
    boolean isFounder();

    /// Whether the node was started to join, and has not joined yet.
    boolean isWithoutIds();

    /// The feature level of the group `default`.
    long featureLevel();

    KnownGroups knownGroups();

    /// Merges what another node of the cluster knows about existing and deleted groups into this
    /// node's knowledge. Called before the link to that node is used.
    void learn(KnownGroups groups);

    Join.Answer onJoin(Join join);

    /// Whether a hello shows that its sender's cluster expects another node at this node's address.
    /// See [FoundingGuard#isExpectedElsewhere].
    boolean isExpectedElsewhere(Hello hello);

    /// Called when another node has welcomed this node.
    void onWelcome(Hello hello);

    /// Returns the advice for an operator on how to replace a member that has lost its data.
    String replacementOf(String member);
  }

  private record PendingWelcome(long frame, long from, Network.Greeting greeting) {}

  private final NodeState node;
  private final Peers peers;
  private final PeerDiskIds disks;
  private final Admission admission;
  private final Retirement retirement;
  private final String version;
  private final Consumer<String> log;

  /// The last hello of each node, with its feature level and its incarnation.
  private final Map<Long, Hello> hellos = new TreeMap<>();

  private final ArrayDeque<PendingWelcome> pendingWelcomes = new ArrayDeque<>();

  /// The lines that were logged since the last welcome, so that each is logged once: refused nodes
  /// try repeatedly.
  private final Set<String> logged = new TreeSet<>();

  private @Nullable String outdatedReason;

  /// Creates the handshake of a node.
  ///
  /// @param version the software version, which is only shown to people
  public Handshake(
      NodeState node,
      Peers peers,
      PeerDiskIds disks,
      Admission admission,
      Retirement retirement,
      String version,
      Consumer<String> log) {
    this.node = node;
    this.peers = peers;
    this.disks = disks;
    this.admission = admission;
    this.retirement = retirement;
    this.version = version;
    this.log = log;
  }

  /// Returns the reason why another node considers this node's data directory an outdated copy;
  /// null if no node does.
  public @Nullable String outdatedReason() {
    return outdatedReason;
  }

  /// The incarnation of a node, as its last hello said; empty before its first hello.
  public OptionalLong incarnationOf(long other) {
    var hello = hellos.get(other);
    return hello == null ? OptionalLong.empty() : OptionalLong.of(hello.incarnation());
  }

  /// Whether a node supports a feature level, as its last hello said.
  public boolean supports(long other, long level) {
    var hello = hellos.get(other);
    return other == peers.self() || (hello == null ? 0 : hello.understands()) >= level;
  }

  /// Whether another node's last hello shows that it does not support the feature level of the
  /// group `default`.
  boolean isOutgrown(long other) {
    var hello = hellos.get(other);
    return hello != null && hello.understands() < node.featureLevel();
  }

  Bytes hello(long to) {
    return Hello.CODEC.encode(helloTo(to));
  }

  private Hello helloTo(long to) {
    return new Hello(
        peers.cluster(),
        peers.self(),
        to,
        disks.disk(),
        disks.incarnation(),
        version,
        Hello.agreementOf(node.era()),
        FeatureLevel.UNDERSTOOD,
        disks.starts(),
        disks.isReplaced(to),
        new Hello.Situation(
            peers.ownUrls(), node.hasBegun(), peers.boundDisk(to), node.knownGroups()));
  }

  // The methods below answer the hellos that other nodes send.

  void onHello(Bytes bytes, Network.Greeting greeting) {
    try {
      if (Join.isJoin(bytes)) {
        greeting.refuse(Join.ANSWER_CODEC.encode(answerTo(Join.CODEC.decode(bytes))));
      } else {
        onHello(Hello.CODEC.decode(bytes), greeting);
      }
    } catch (OldPeerException e) {
      refuse(greeting, e.getMessage());
    } catch (MalformedException e) {
      refuse(greeting, "node %x got an invalid hello: %s".formatted(peers.self(), e.getMessage()));
    }
  }

  private void refuse(Network.Greeting greeting, String reason) {
    logOnce("refused a peer: " + reason);
    greeting.refuse(Hello.Answer.CODEC.encode(new Refusal(reason)));
  }

  private Join.Answer answerTo(Join join) {
    try {
      OldPeerException.check("the joining node " + join.name(), join.understands());
      return node.onJoin(join);
    } catch (OldPeerException e) {
      logOnce("refused a peer: " + e.getMessage());
      return new Join.NotYet(e.getMessage());
    }
  }

  private void onHello(Hello hello, Network.Greeting greeting) throws OldPeerException {
    if (hello.understands() < FeatureLevel.OLDEST_PEER) {
      // The sender is too old, and is refused below. Its hello is still noted, because its cluster
      // may expect a member at this address.
      var _ = node.isExpectedElsewhere(hello);
    }
    hello.requireRecentVersion();
    var objection = objection(hello);
    if (objection != null) {
      greeting.refuse(Hello.Answer.CODEC.encode(objection));
      return;
    }
    pendingWelcomes.addLast(new PendingWelcome(learn(hello), hello.from(), greeting));
    onDurable(disks.durable());
  }

  /// Records what a hello says about its sender.
  ///
  /// @return the journal frame that holds the sender's disk id and its latest start
  private long learn(Hello hello) {
    hellos.put(hello.from(), hello);
    peers.onHello(hello.from(), hello.peerUrls());
    node.learn(hello.groups());
    return disks.learn(hello);
  }

  /// Sends the answers that welcome other nodes, if they were held back until the journal became
  /// durable up to `frame`.
  public void onDurable(long frame) {
    while (!pendingWelcomes.isEmpty() && pendingWelcomes.getFirst().frame <= frame) {
      var next = pendingWelcomes.removeFirst();
      next.greeting.accept(next.from, Hello.Answer.CODEC.encode(new Welcome(helloTo(next.from))));
    }
  }

  /// Returns and logs the refusal with which a hello must be answered; null if the sender is
  /// welcome.
  private Hello.@Nullable Answer objection(Hello hello) {
    if (isWaitingFor(hello)) {
      return new Exclusion(
          Cause.NOT_JOINED,
          "the node at the address of node %x has not joined yet".formatted(hello.to()));
    }
    Hello.Answer objection = retirement.exclusionOf(hello);
    if (objection == null) {
      objection = objectionToIds(hello);
    }
    if (objection == null) {
      // The sender's data directory is checked before its settings, because a node whose disk was
      // wiped has lost its settings too.
      objection = objectionToData(hello);
    }
    if (objection == null) {
      objection = objectionToSettings(hello);
    }
    switch (objection) {
      case Refusal(var reason) -> logOnce("refused a peer: " + reason);
      case Outdated(var reason) -> logOnce("refused a peer: " + reason);
      case Exclusion(_, var reason) -> logOnce("refused a peer: " + reason);
      case null, default -> {}
    }
    return objection;
  }

  /// Whether a running cluster expects another node at this address, and this node may still become
  /// that node by joining.
  private boolean isWaitingFor(Hello hello) {
    if (node.isWithoutIds()) {
      if (hello.hasBegun()) {
        peers.onInvitation(hello.peerUrls());
      }
      return true;
    }
    boolean isEmptyFounder = node.isFounder() && !node.hasBegun();
    boolean isForSuccessor =
        hello.hasBegun() && hello.cluster() == peers.cluster() && hello.to() != peers.self();
    return node.isExpectedElsewhere(hello)
        || (isForSuccessor && isEmptyFounder && admission.isExcluded());
  }

  private Hello.@Nullable Answer objectionToIds(Hello hello) {
    long self = peers.self();
    if (hello.cluster() != peers.cluster()) {
      var ifLost =
          hello.hasBegun() && !node.hasBegun()
              ? "if node %x has lost its data, %s; otherwise "
                  .formatted(self, node.replacementOf(peers.ownName()))
              : "";
      var reason =
          "cluster ID mismatch: node %x is in cluster %x, but node %x is in cluster %x: %scheck"
                  .formatted(hello.from(), hello.cluster(), self, peers.cluster(), ifLost)
              + " --initial-cluster and --initial-cluster-token on both; a node of a restored"
              + " cluster needs the data directory that was restored there; after"
              + " --force-new-cluster, stop the old nodes, or see quorate member retire";
      return node.hasBegun() ? new Exclusion(Cause.OTHER_CLUSTER, reason) : new Refusal(reason);
    } else if (peers.isRemoved(hello.from())) {
      return new Exclusion(
          Cause.REMOVED, "node %x was removed from the cluster".formatted(hello.from()));
    } else if (hello.to() != self) {
      return new Refusal(
          "expected node %x at this address, but it is node %x: unless that member is being replaced, check --initial-cluster"
              .formatted(hello.to(), self));
    }
    // A sender that this node does not know is welcome, because all nodes that this node knows may
    // have left while it was down.
    return hello.from() == self
        ? new Refusal(
            "node %x is not another member of cluster %x: unless a member is being replaced, check --initial-cluster on both"
                .formatted(hello.from(), peers.cluster()))
        : null;
  }

  private Hello.@Nullable Answer objectionToSettings(Hello hello) {
    var agreement = Hello.agreementOf(node.era());
    if (!hello.agreesWith(agreement)) {
      return new Refusal(
          "node %x uses %s, but node %x uses %s: start all nodes of a new cluster with the same --protocol and the same flags for quorums, leader leases and reads; if you restore a snapshot, restore the same one on every node"
              .formatted(hello.from(), hello.agreement(), peers.self(), agreement));
    } else if (hello.understands() < node.featureLevel()) {
      return new Refusal(
          "node %x runs a version that supports feature levels up to %s, but the cluster has feature level %s: run the version that the node ran before, or a newer one"
              .formatted(hello.from(), hello.understands(), node.featureLevel()));
    }
    return null;
  }

  private Hello.@Nullable Answer objectionToData(Hello hello) {
    var proper = otherDisk(hello);
    if (proper != null) {
      return new Exclusion(
          Cause.OTHER_DISK,
          ("node %x has data directory %s, but belongs to the cluster with data directory %s. A"
               + " node whose data directory was wiped or replaced cannot rejoin under its old id:"
               + " put back the latest one, or %s")
              .formatted(hello.from(), hello.disk(), proper, cure(hello.from())));
    }
    var missing = disks.missingFrom(hello);
    return missing == null
        ? null
        : new Outdated(
            ("node %x has an older copy of its data directory: node %x knows its %s, which the copy"
                 + " lacks. The copy may lack acknowledged writes, so the node cannot take part:"
                 + " put back its latest data directory, or empty it, start the node again, and %s")
                .formatted(hello.from(), peers.self(), missing, cure(hello.from())));
  }

  /// Returns the id of the data directory that belongs to the sender's node id, if the sender
  /// presents a different one; otherwise null. If this node is a founder, it also compares with the
  /// disk id that the sender had when the two first met. If it joined later, it trusts only the
  /// replicated directory of nodes, because it may have first met a founder after that founder's
  /// disk was wiped.
  private @Nullable DiskId otherDisk(Hello hello) {
    var bound = peers.boundDisk(hello.from());
    if (bound != null && !bound.equals(hello.disk())) {
      return bound;
    }
    var met = disks.diskOf(hello.from());
    boolean isFinal = node.isFounder() && node.hasBegun();
    return met != null && !met.equals(hello.disk()) && isFinal ? met : null;
  }

  private String cure(long lost) {
    return node.replacementOf(peers.members().label(lost));
  }

  private void logOnce(String line) {
    if (logged.size() >= MAX_LOGGED) {
      logged.clear();
    }
    if (logged.add(line)) {
      log.accept(line);
    }
  }

  // The methods below handle the answers of other nodes to this node's hellos.

  /// Handles another node's answer to this node's hello.
  ///
  /// @return whether the link may be used
  boolean onAnswer(long from, Bytes bytes) {
    try {
      switch (Hello.Answer.CODEC.decode(bytes)) {
        case Welcome(var hello) -> {
          hello.requireRecentVersion();
          return onWelcome(from, hello);
        }
        case Refusal(var reason) -> onRefusal(from, reason);
        case Outdated(var reason) -> {
          outdatedReason = reason;
          onRefusal(from, reason);
        }
        case Exclusion exclusion -> {
          admission.onExclusion(from, exclusion);
          if (exclusion.cause() == Cause.RETIRED) {
            retirement.onRetired();
          } else if (!precedesJoin(exclusion.cause())) {
            logRefusal(from, exclusion.reason());
          }
        }
      }
    } catch (OldPeerException e) {
      // The error is recorded as a refusal, so that this node's status shows the outdated peer.
      admission.onRefusal(from, e.getMessage());
      logOnce("refused a peer: " + e.getMessage());
    } catch (MalformedException e) {
      logOnce("node %x sent an invalid answer: %s".formatted(from, e.getMessage()));
    }
    return false;
  }

  /// Whether a refusal is a normal part of a join. The empty successor of a replaced member first
  /// connects with the id of that member, which it takes from its flags.
  private boolean precedesJoin(Cause cause) {
    return cause == Cause.NOT_JOINED || (cause == Cause.REMOVED && !node.hasBegun());
  }

  private void onRefusal(long from, String reason) {
    admission.onRefusal(from, reason);
    logRefusal(from, reason);
  }

  private void logRefusal(long from, String reason) {
    logOnce("node %x refuses this node: %s".formatted(from, reason));
  }

  private boolean onWelcome(long from, Hello hello) {
    if (hello.from() != from) {
      logOnce("refused a peer: node %x answers for node %x".formatted(hello.from(), from));
      return false;
    } else if (objection(hello) != null) {
      return false;
    }
    learn(hello);
    node.onWelcome(hello);
    if (admission.onWelcome(from, hello.replaces())) {
      logged.clear();
    }
    return true;
  }
}
