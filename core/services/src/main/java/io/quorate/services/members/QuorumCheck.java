package io.quorate.services.members;

import io.quorate.api.errors.Failure;
import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.node.Node;
import io.quorate.node.messages.NodeReport;
import io.quorate.node.peers.Members;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.Placement;
import io.quorate.store.cluster.directory.Roles;
import io.quorate.store.cluster.directory.Seat;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks a change against the nodes that are up now. Each method returns null if the change may go
/// on.
///
/// The view of which nodes are up may be outdated at once, so safety does not depend on it. The
/// check only spares the operator a change that would wait forever, because [NextEra] never chooses
/// an era that has no quorum.
///
/// @param up the reports of the nodes that are up
record QuorumCheck(
    ClusterPlan plan, GroupDirectory groups, Members members, SortedMap<Long, NodeReport> up) {
  boolean isUp(long node) {
    return up.containsKey(node);
  }

  boolean hasQuorum(Era era) {
    return Quorum.ofElectedTerms(era).suffices(voter -> isUp(voter.node()));
  }

  /// Whether a group keeps its quorum if any one of its voters fails.
  boolean hasSpareVoter(Era era) {
    var quorum = Quorum.ofElectedTerms(era);
    return era.voters().stream()
        .allMatch(lost -> quorum.suffices(voter -> isUp(voter.node()) && !voter.equals(lost)));
  }

  /// Checks that enough voters of a group are up to decide a stop-sign.
  @Nullable Objection ofGroup(int number) {
    return ofEra(number, plan.of(number).confirmed());
  }

  @Nullable Objection ofEra(int number, Era era) {
    if (hasQuorum(era)) {
      return null;
    }
    var down = down(Placement.of(era).voters());
    if (number == Node.DEFAULT_GROUP) {
      return unhealthy(
          "the cluster has no quorum, because %s did not answer: start what is down, and try again; only if their data are lost, see --force-new-cluster in docs/operations/recovery.md"
              .formatted(down));
    }
    if (groups.restores().pending().containsKey(number)) {
      return unhealthy(
          "a group that is being restored has no quorum, because %s did not answer: try again in a minute"
              .formatted(down));
    }
    var name =
        groups.groups().stream()
            .filter(each -> each.number() == number)
            .findAny()
            .orElseThrow()
            .name();
    return unhealthy(
        "group %s has no quorum, because %s did not answer: start what is down, and try again; only if that is impossible, use quorate group recover %s or quorate group delete --force %s"
            .formatted(name, down, name, name));
  }

  /// Checks the addition of a new member against etcd's rules (etcd-C5 to C7).
  @Nullable Objection ofAddition(boolean isLearner, int maxLearners) {
    var learners = plan.nodes(seat -> seat.isLearner() && !seat.isLeaving());
    var voters = plan.nodes(seat -> !seat.isLearner() && !seat.isLeaving());
    var started = plan.nodes(Seat::isVoter);
    // A drained node without a vote counts in no quorum, and may be switched off.
    var roles = new Roles(plan);
    voters.removeIf(each -> plan.topology().drained().contains(each) && roles.votesOn(each) == 0);
    started.retainAll(voters);
    int needed = (voters.size() + 1) / 2 + 1;
    if (isLearner && learners.size() >= maxLearners) {
      return new Objection(
          Failure.TOO_MANY_LEARNERS,
          "--max-learners is %s: raise it%s"
              .formatted(
                  maxLearners,
                  learners.isEmpty() ? "" : ", or promote or remove " + members.labels(learners)));
    } else if (voters.size() == 1) {
      return null;
    } else if (!isLearner && started.size() < needed) {
      var waiting = new TreeSet<>(voters);
      waiting.removeAll(started);
      return new Objection(
          Failure.NOT_ENOUGH_STARTED,
          "%s was added and has not started: start or remove it before you add another voter"
              .formatted(members.labels(waiting)));
    } else if (voters.stream().filter(this::isUp).count() < needed) {
      return unhealthy(
          "a larger cluster would have no quorum without %s: start what is down, or use quorate member replace or quorate member remove first"
              .formatted(down(voters)));
    }
    return null;
  }

  /// Checks that all groups can go on without a node that is to be removed (etcd-C8).
  @Nullable Objection ofRemoval(long node) {
    var left = plan.nodes(Seat::isVoter);
    var roles = new Roles(plan);
    boolean votes = left.remove(node) && roles.votesOn(node) > 0;
    var stalled = left.stream().filter(each -> !isUp(each) && !roles.hasItsRole(each)).toList();
    // A new node without a vote counts in no quorum while it is down.
    left.removeIf(each -> !isUp(each) && roles.votesOn(each) == 0);
    if (votes && isUp(node) && !stalled.isEmpty()) {
      return unhealthy(
          "%s keeps its vote until all new nodes have theirs, and %s did not answer: start, replace or remove what is down first"
              .formatted(members.label(node), members.labels(stalled)));
    } else if (left.isEmpty()) {
      return new Objection(
          Failure.NOT_ENOUGH_STARTED,
          "%s is the only voter: add another node first".formatted(members.label(node)));
    } else if (votes && left.stream().filter(this::isUp).count() <= left.size() / 2) {
      return unhealthy(
          "the voters that remain after %s would have no quorum without %s: start, replace or remove what is down first"
              .formatted(members.label(node), down(left)));
    }
    for (var each : plan.groups().entrySet()) {
      var objection =
          each.getValue().confirmed().memberOn(node) == null ? null : ofGroup(each.getKey());
      if (objection != null) {
        return objection;
      }
    }
    return null;
  }

  /// Checks that the other nodes can take all replicas of a node that is to be drained.
  @Nullable Objection ofDrain(long node) {
    var needs = plan.shortWithout(node, groups);
    if (needs.isEmpty()) {
      return null;
    }
    var largest = Collections.max(needs.entrySet(), Map.Entry.comparingByValue());
    var others = plan.undrainedVoters();
    others.remove(node);
    if (others.isEmpty()) {
      return unhealthy("no other node could take the replicas: add a node first, or undo a drain");
    }
    return unhealthy(
        "group %s needs %s nodes, and %s would remain without %s: add a node first, or lower its replicas with quorate group set"
            .formatted(
                Objects.requireNonNullElse(
                    groups.nameOf(largest.getKey()), "that is being restored"),
                largest.getValue(),
                others.size(),
                members.label(node)));
  }

  /// Checks that all replicas of a learner that is to be promoted have caught up (etcd-C13).
  @Nullable Objection ofPromotion(long node) {
    var report = up.get(node);
    if (report == null || !plan.isMember(node)) {
      return new Objection(
          Failure.LEARNER_NOT_READY,
          "%s did not answer: start it if it is down, and try again"
              .formatted(members.label(node)));
    }
    int replicas = new Roles(plan).plannedReplicasOn(node);
    return report.currentGroups() >= replicas
        ? null
        : new Objection(
            Failure.LEARNER_NOT_READY,
            "%s has caught up with %s of %s groups: try again later"
                .formatted(members.label(node), report.currentGroups(), replicas));
  }

  /// Returns the names of those of the given nodes that are down.
  String down(Collection<Long> nodes) {
    return members.labels(nodes.stream().filter(node -> !isUp(node)).toList());
  }

  private static Objection unhealthy(String reason) {
    return new Objection(Failure.UNHEALTHY, reason);
  }
}
