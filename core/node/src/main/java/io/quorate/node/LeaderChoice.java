package io.quorate.node;

import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Status;
import io.quorate.node.PeerHealth.State;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Says where a group's leader should be: in the group's leader zone, and otherwise near a quorum,
/// but not on a slow node. Each planned change of leader uses this class. Elections do not, so a
/// zone that is down delays no election.
public final class LeaderChoice {
  /// The operator's preferences for the zones in which the leaders of groups should be.
  public interface Preference {
    boolean isInLeaderZone(int group, long node);
  }

  /// The uptime after which a node's JVM counts as warmed up, because it has compiled most of its
  /// code. A leader's speed affects all calls, so in a rolling restart the node that has run for
  /// the longest time should lead.
  private static final long WARM_SECONDS = 60;

  private final Node<?> node;
  private final Map<Long, Long> returnedAt = new TreeMap<>();
  private Preference preference = (_, _) -> false;

  LeaderChoice(Node<?> node) {
    this.node = node;
  }

  public void preferBy(Preference wishes) {
    preference = wishes;
  }

  List<ReplicaId> inLeaderZone(Group<?> group) {
    return group.replica().voters().stream()
        .filter(voter -> preference.isInLeaderZone(group.number(), voter.node()))
        .toList();
  }

  /// Whether a voter in the group's leader zone is up.
  boolean hasLeaderZone(Group<?> group) {
    return inLeaderZone(group).stream().anyMatch(voter -> node.isReachable(voter.node()));
  }

  /// Whether the voter on a node is a good place for the group's leader: the node is [well
  /// placed][#isWellPlaced], and its health is no worse than `SUSPECT`.
  boolean suits(Group<?> group, long other) {
    return isWellPlaced(group, other) && isWellEnough(other);
  }

  /// Whether a node is a good place for a group's leader by a clear margin. A transfer that only
  /// balances the leaders over the nodes needs that margin, because a small change in the
  /// measurements would otherwise move the leader away again.
  boolean suitsClearly(Group<?> group, long other) {
    return isWellPlaced(group, other)
        && node.health().of(other) == State.HEALTHY
        && (hasLeaderZone(group) || node.distances().isCentral(other, group.replica().era()));
  }

  private boolean isWellEnough(long other) {
    return !node.health().of(other).isWorseThan(State.SUSPECT);
  }

  /// Whether a node is in the group's leader zone, or near a quorum if there is no such zone.
  boolean isWellPlaced(Group<?> group, long other) {
    return hasLeaderZone(group)
        ? preference.isInLeaderZone(group.number(), other)
        : !node.distances().isRemote(other, group.replica().era());
  }

  /// Returns the voter that should take over the leadership from this node, among those that pass
  /// `isCandidate`. In this order, it prefers a voter that lacks few entries, reaches the most
  /// voters, is a [good place][#suits] for the leader, has a JVM that is warmed up, and has the
  /// most up-to-date log.
  public Optional<ReplicaId> successor(Group<?> group, Predicate<ReplicaId> isCandidate) {
    var replica = group.replica();
    var status = replica.status();
    var distances = node.distances();
    return status.peers().stream()
        .filter(peer -> replica.voters().contains(peer.id()) && isCandidate.test(peer.id()))
        .max(
            Comparator.<Status.Peer, Boolean>comparing(replica::hasCaughtUp)
                .thenComparingLong(peer -> distances.reachOf(peer.id().node(), replica.era()))
                .thenComparing(peer -> suits(group, peer.id().node()))
                .thenComparing(peer -> isWellEnough(peer.id().node()))
                .thenComparing(peer -> !distances.isRemote(peer.id().node(), replica.era()))
                .thenComparingLong(peer -> warmSeconds(peer.id().node()))
                .thenComparingLong(Status.Peer::matched)
                .thenComparing(Status.Peer::silenceNanos, Comparator.reverseOrder()))
        .map(Status.Peer::id);
  }

  /// Returns the voter that should lead a group's next era, in which this node no longer votes. It
  /// prefers a voter that is a [good place][#suits] for the leader, and then the most up-to-date
  /// one. Among equal voters, the number of the group decides, so that one node does not get all
  /// groups of a node that is drained.
  public ReplicaId firstLeaderOfEra(Group<?> group, List<ReplicaId> voters) {
    var suited = voters.stream().filter(voter -> suits(group, voter.node())).toList();
    var candidates = suited.isEmpty() ? voters : suited;
    var peers =
        group.replica().status().peers().stream()
            .filter(peer -> candidates.contains(peer.id()))
            .toList();
    long most = peers.stream().mapToLong(Status.Peer::matched).max().orElseThrow();
    var best = peers.stream().filter(peer -> peer.matched() == most).toList();
    return best.get(group.number() % best.size()).id();
  }

  /// Notes that the link to a node is open again. That node may have restarted, so its JVM counts
  /// as cold for a while.
  void onReturn(long other) {
    returnedAt.put(other, node.now());
  }

  private long warmSeconds(long other) {
    var since = returnedAt.get(other);
    return since == null
        ? WARM_SECONDS
        : Math.min(WARM_SECONDS, (node.now() - since) / 1_000_000_000L);
  }
}
