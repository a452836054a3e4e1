package io.quorate.node;

import io.quorate.node.peers.Admission;
import io.quorate.node.peers.FoundingGuard;
import io.quorate.node.peers.Handshake;
import io.quorate.node.peers.Hello.Answer.Cause;
import io.quorate.node.peers.PeerDiskIds;
import io.quorate.node.peers.Peers;
import io.quorate.node.peers.Retirement;
import io.quorate.node.settings.NodeSettings;
import io.quorate.replica.Replica;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Decides from when a node takes part in its groups, and whether it must stay out.
///
/// - A founder begins its first era when the other founders have admitted it.
/// - An empty node that meets a running cluster founds no other one, and asks to join instead.
/// - A node with data first listens to the other voters. If its data directory is an older copy,
///   the directory lacks the node's latest promises, and one of those voters may know that.
final class Startup {
  private final NodeSettings settings;
  private final GroupTable<?> groups;
  private final Peers peers;
  private final Enrolment enrolment;
  private final Handshake handshake;
  private final Admission admission;
  private final FoundingGuard guard;
  private final Retirement retirement;
  private final PeerDiskIds disks;
  private final LongPredicate isReachable;
  private final Runnable onRemoved;
  private boolean isAwaitingAdmission;
  private boolean isRemoved;

  /// The time of the node loop's first turn. Other nodes can connect only from then on, so the
  /// timeouts of the startup are measured from this time.
  private long startedAt;

  private boolean hasTurned;

  /// Whether a node with data still waits for the other voters, at most for an election timeout.
  private boolean isListening;

  private Set<Long> otherVoters = new TreeSet<>();

  /// The components through which the startup learns about the other nodes and their answers.
  record Contacts(
      Peers peers,
      Enrolment enrolment,
      Handshake handshake,
      Admission admission,
      FoundingGuard guard,
      Retirement retirement,
      PeerDiskIds disks,
      LongPredicate isReachable) {}

  /// Creates the startup logic of a node.
  ///
  /// @param onRemoved runs once, when a node of the cluster says that this one is removed
  Startup(NodeSettings settings, GroupTable<?> groups, Contacts contacts, Runnable onRemoved) {
    this.settings = settings;
    this.groups = groups;
    this.peers = contacts.peers();
    this.enrolment = contacts.enrolment();
    this.handshake = contacts.handshake();
    this.admission = contacts.admission();
    this.guard = contacts.guard();
    this.retirement = contacts.retirement();
    this.disks = contacts.disks();
    this.isReachable = contacts.isReachable();
    this.onRemoved = onRemoved;
  }

  private Replica<?> replica() {
    return groups.ofDefault().replica();
  }

  /// Begins the startup sequence, once the groups found in the journal are open.
  void begin(long now) {
    startedAt = now;
    guard.open();
    otherVoters = new TreeSet<>();
    groups
        .all()
        .forEach(group ->
            group.replica().era().voters().forEach(voter -> otherVoters.add(voter.node())));
    otherVoters.remove(peers.self());
    if (enrolment.isWithoutIds()) {
      askToJoin();
      return;
    }
    peers.open();
    if (replica().hasBegun()) {
      if (!hasHeardVoters()) {
        groups.withhold(true);
        isListening = true;
      }
    } else if (enrolment.isFounder()) {
      isAwaitingAdmission = true;
    } else {
      replica().join(false);
    }
  }

  private void askToJoin() {
    enrolment.ask(disks.disk(), () -> !replica().hasBegun());
  }

  /// Whether a node has answered this node's handshake, refuses connections, or has left the
  /// cluster; see [io.quorate.replica.ports.Liveness#hasAnswered].
  boolean hasAnswered(long node) {
    return admission.hasHeardFrom(node) || peers.isGone(node);
  }

  private boolean hasHeardVoters() {
    return otherVoters.stream().allMatch(this::hasAnswered);
  }

  /// Advances the startup in each turn of the node loop, according to the latest answers of the
  /// other nodes.
  void turn(long now) {
    if (!hasTurned) {
      hasTurned = true;
      startedAt = now;
    }
    if (isAwaitingAdmission) {
      found(now);
    } else if (!isRemoved
        && (peers.isRemoved(peers.self()) || admission.exclusion(Cause.REMOVED) != null)) {
      isRemoved = true;
      onRemoved.run();
    }
    if (isRemoved
        || handshake.outdatedReason() != null
        || guard.disownedReason() != null
        || retirement.reason() != null) {
      isListening = false;
      groups.withhold(true);
    } else if (isListening && (now >= listensUntil() || hasHeardVoters())) {
      isListening = false;
      groups.withhold(false);
    }
  }

  /// Begins the first era once the other voters have admitted this node, or asks to join if the
  /// node has met a running cluster. Learners do not count for the admission, because what they
  /// store may be lost without harm.
  private void found(long now) {
    // A node that was restored from a snapshot does not ask to join: it has data, and may meet the
    // cluster that it is to replace.
    boolean isEmpty = replica().era().origin() == 0;
    boolean isExpected = guard.disownedReason() != null || guard.sign() != null;
    if (isEmpty && (admission.isExcluded() || isExpected)) {
      askToJoin();
    }
    boolean hasMetCluster =
        isExpected
            || admission.exclusion(Cause.REMOVED) != null
            || (isEmpty && admission.exclusion(Cause.OTHER_CLUSTER) != null);
    if (!hasMetCluster
        && !enrolment.isOver()
        && admission.isAdmittedBy(otherVoters)
        && now >= foundsAt()) {
      isAwaitingAdmission = false;
      guard.onFounded();
      replica().begin();
    }
  }

  /// The earliest time at which this node may found a cluster. It waits for the other founders,
  /// because any of them may belong to a running cluster. A sole founder has no node to ask. It may
  /// have lost its data directory, so it waits to see whether members of its former cluster connect
  /// to it.
  private long foundsAt() {
    if (otherVoters.isEmpty()) {
      return startedAt + settings.start().listenNanos();
    }
    return hasHeardVoters() ? startedAt : startedAt + settings.timing().electionNanos();
  }

  private long listensUntil() {
    return isListening ? startedAt + settings.timing().electionNanos() : Long.MAX_VALUE;
  }

  long nextDeadline(long now) {
    return isAwaitingAdmission && foundsAt() > now ? foundsAt() : listensUntil();
  }

  boolean isAwaitingAdmission() {
    return isAwaitingAdmission;
  }

  Node.Service service() {
    if (outOfService() != null) {
      return Node.Service.OUT;
    } else if (isListening) {
      return Node.Service.UNCONFIRMED;
    }
    return isLeaving() ? Node.Service.LEAVING : Node.Service.SERVING;
  }

  /// Whether clients should move to other nodes because this node is leaving the cluster. That
  /// holds only once a voter that is not leaving is reachable, because until its successors have
  /// votes, this node is the only one that can serve.
  private boolean isLeaving() {
    var roster = peers.roster();
    return roster != null
        && roster.leaving().contains(peers.self())
        && replica().voters().stream()
            .anyMatch(
                each -> !roster.leaving().contains(each.node()) && isReachable.test(each.node()));
  }

  /// Returns why the startup keeps the node from serving clients, or null if it does not; see
  /// [Node#outOfService].
  @Nullable String outOfService() {
    var obstacle = enrolment.obstacle();
    if (retirement.reason() != null) {
      return retirement.reason();
    } else if (guard.sign() != null && !replica().hasBegun()) {
      return guard.sign();
    } else if (obstacle != null && !replica().hasBegun()) {
      var wiped = admission.exclusion(Cause.OTHER_DISK);
      return wiped != null ? wiped : "it waits to join the cluster: " + obstacle;
    } else if (guard.disownedReason() != null) {
      return guard.disownedReason();
    } else if (handshake.outdatedReason() != null) {
      return handshake.outdatedReason();
    } else if (isRemoved || replica().hasLeft()) {
      return "it is leaving the cluster: use another node";
    } else if (isAwaitingAdmission) {
      return admission.refusedBy().values().stream()
          .findFirst()
          .orElse(
              "its cluster has not begun yet: start the other nodes of --initial-cluster, if there"
                  + " are any");
    } else if (admission.isExcluded() && isCutOff()) {
      return admission.firstExclusion();
    }
    return replica().isJoining() ? "it has just joined, and is still catching up" : null;
  }

  /// Whether this node knows no leader and reaches no majority of the voters. That is the case for
  /// a member of a cluster that was replaced, whose data are old.
  private boolean isCutOff() {
    var voters = replica().voters();
    return groups.ofDefault().leadership().leader() == null
        && voters.stream().filter(each -> isReachable.test(each.node())).count()
            <= voters.size() / 2;
  }
}
