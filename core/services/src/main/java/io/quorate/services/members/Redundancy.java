package io.quorate.services.members;

import io.quorate.consensus.Era;
import io.quorate.node.Node;
import io.quorate.node.PeerHealth.State;
import io.quorate.node.messages.NodeReport;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.Placement;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Answers whether the cluster can afford to lose a node, for rolling restarts. See
/// `docs/decisions/0022-nodes-restart-in-turns.md`.
///
/// Each check asks all nodes, and calls back with the obstacle, or with nothing if it has passed.
/// Only availability depends on these checks, and never safety.
public final class Redundancy {
  /// Orders node names by length first, so that `quorate-9` comes before `quorate-10`.
  private static final Comparator<String> NAME_ORDER =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  /// The shortest pause between two attempts of a node to stop. The actual pause is one to three
  /// times as long. It is random, so that two nodes that want to stop do not keep blocking each
  /// other.
  private static final long STOP_PAUSE_NANOS = 250_000_000;

  /// After another node has returned, a stop waits this long, so that probes and load balancers
  /// notice that node first.
  private static final long SETTLE_NANOS = 5_000_000_000L;

  private final Node<?> node;
  private final ClusterView store;
  private final Supplier<SortedMap<Integer, Era>> eras;
  private final Reports reports;
  private final Consumer<String> info;
  private boolean hasPassedRolloutCheck;
  private String lastLogged = "";

  /// Creates the redundancy checks of a node.
  ///
  /// @param eras gives the confirmed era of each group, by the group's number
  Redundancy(
      Node<?> node,
      ClusterView store,
      Supplier<SortedMap<Integer, Era>> eras,
      Reports reports,
      Consumer<String> info) {
    this.node = node;
    this.store = store;
    this.eras = eras;
    this.reports = reports;
    this.info = info;
  }

  /// Checks that a rollout may stop the next node after this one has started. Once it has passed,
  /// the check keeps passing, because a later failure of another node must not take this node out
  /// of a load balancer.
  public void checkRollout(Consumer<Optional<String>> then) {
    if (hasPassedRolloutCheck) {
      then.accept(Optional.empty());
      return;
    }
    reports.collect(answers -> {
      var margin = marginOf(answers);
      var vacancies = new Vacancies(store.plan(), store.groups());
      var obstacle =
          findGroup(
              margin,
              (group, era) -> {
                boolean awaits = vacancies.awaitsReplacement(group, era);
                return era.voters().stream()
                    .anyMatch(voter -> !margin.canLose(era, awaits, voter.node()));
              });
      if (obstacle.isEmpty() && !margin.isInSync(node.id())) {
        obstacle = Optional.of("this node is still catching up");
      }
      hasPassedRolloutCheck |= obstacle.isEmpty();
      var result = obstacle.filter(_ -> !isLastInRollout(margin));
      result.ifPresent(why -> logChange("a rollout must wait, because " + why));
      then.accept(result);
    });
  }

  private Margin marginOf(SortedMap<Long, NodeReport> answers) {
    var up = new TreeSet<>(answers.keySet());
    node.members().nodes().keySet().stream()
        .filter(each -> !node.health().of(each).isWorseThan(State.SLOW))
        .forEach(up::add);
    return new Margin(eras.get().values(), answers, up);
  }

  /// Whether a rollout restarts this node last. Such a node passes the check even in a degraded
  /// cluster, because a load balancer would otherwise have no node left. A StatefulSet restarts the
  /// nodes in descending order of their names. The last node is the one with the lowest name among
  /// those that do not lag, so any node that the rollout stops after it is one that the cluster
  /// does not count on.
  private boolean isLastInRollout(Margin margin) {
    return margin.up().stream()
        .filter(each -> !node.isLearner(each))
        .min(
            Comparator.comparing((Long each) -> margin.isKnownToLag(each))
                .thenComparing(node.members()::label, NAME_ORDER))
        .equals(Optional.of(node.id()));
  }

  /// Checks that the cluster tolerates as many failures as a cluster of `nodes` nodes should: it
  /// has at least that many nodes that may vote, and each group can count on all the voters that it
  /// should have.
  public void checkSize(int nodes, Consumer<Optional<String>> then) {
    reports.collect(answers -> {
      var margin = marginOf(answers);
      var voting = answers.keySet().stream().filter(each -> !node.isLearner(each)).toList();
      var obstacle =
          findGroup(
              margin,
              (group, era) ->
                  !margin.unreliableVoters(era).isEmpty() || era.voters().size() < votersOf(group));
      if (obstacle.isEmpty() && voting.size() < nodes) {
        obstacle =
            Optional.of(
                "the cluster of this node has %s of %s nodes: %s"
                    .formatted(voting.size(), nodes, node.members().labels(voting)));
      }
      then.accept(obstacle);
    });
  }

  /// The number of voters that a group should have. The plan alone does not show it, because the
  /// placer needs a moment to use a new node.
  private int votersOf(int group) {
    var plan = store.plan();
    if (!plan.groups().containsKey(group)) {
      // No change of members has been made, so the group has the voters that it began with.
      return 0;
    }
    int replicas = store.groups().replicasOf(group);
    int least = replicas == 0 ? ClusterPlan.MIN_DEFAULT_VOTERS : replicas;
    var zoning = store.groups().zoningOf(group);
    var planned = plan.placement(group).voters();
    var nodes = plan.undrainedVoters();
    nodes.removeIf(each -> !planned.contains(each) && !plan.admitsVoter(group, zoning, each));
    int possible = Math.min(least, nodes.size());
    return replicas == 0 ? Math.max(possible, planned.size()) : possible;
  }

  /// Calls back when all groups can do without this node, and no other node is about to stop.
  ///
  /// The node announces its stop before it asks the other nodes. So of two nodes that try at the
  /// same time, at least one sees the other's announcement, withdraws its own, and tries again.
  public void awaitTurnToStop(Runnable then) {
    tryToStop(false, then);
  }

  private void tryToStop(boolean wasBlocked, Runnable then) {
    reports.announceStop(true);
    reports.collect(answers -> {
      var rival =
          answers.entrySet().stream()
              .filter(each -> each.getKey() != node.id() && each.getValue().isStopping())
              .map(each -> node.members().label(each.getKey()) + " is stopping too")
              .findFirst();
      var margin = marginOf(answers);
      var vacancies = new Vacancies(store.plan(), store.groups());
      BiPredicate<Integer, Era> needsNode =
          (group, era) -> !margin.canLose(era, vacancies.awaitsReplacement(group, era), node.id());
      var obstacle = rival.or(() -> findGroup(margin, needsNode));
      if (obstacle.isEmpty() && !wasBlocked) {
        then.run();
        return;
      }
      reports.announceStop(false);
      obstacle.ifPresent(why -> logChange("this node keeps running for now, because " + why));
      long pause =
          obstacle.isEmpty()
              ? SETTLE_NANOS
              : node.random().nextLong(STOP_PAUSE_NANOS, 3 * STOP_PAUSE_NANOS);
      node.after(pause, () -> tryToStop(obstacle.isPresent(), then));
    });
  }

  /// Returns a message that says which voters the first group that matches `isAtRisk` lacks or
  /// cannot count on; empty if no group matches.
  private Optional<String> findGroup(Margin margin, BiPredicate<Integer, Era> isAtRisk) {
    return eras.get().entrySet().stream()
        .filter(each -> isAtRisk.test(each.getKey(), each.getValue()))
        .findFirst()
        .map(each -> {
          var name = store.groups().nameOf(each.getKey());
          var unreliable = margin.unreliableVoters(each.getValue());
          return unreliable.isEmpty()
              ? "group %s has only the voters %s so far"
                  .formatted(name, node.members().labels(Placement.of(each.getValue()).voters()))
              : "group %s cannot count on %s (down, stopping, behind or not connected)"
                  .formatted(name, node.members().labels(unreliable));
        });
  }

  /// Logs an obstacle only if it is new, because the checks run every few seconds.
  private void logChange(String line) {
    if (!line.equals(lastLogged)) {
      lastLogged = line;
      info.accept(line);
    }
  }
}
