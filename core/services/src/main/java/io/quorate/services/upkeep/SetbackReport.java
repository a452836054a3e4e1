package io.quorate.services.upkeep;

import static java.util.Objects.requireNonNull;

import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Fitness;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.services.groups.GroupRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Tells the operator which work of this node's replicas keeps failing or has to wait, and why. The
/// log gets a line when such a setback begins, and when it ends. The node's status shows the
/// current setbacks.
public final class SetbackReport {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  private final Node<?> node;
  private final GroupRegistry groups;
  private final Consumer<String> info;

  /// For each message, the groups that it applied to at the last check, and the groups that the log
  /// has named for it.
  private Map<String, List<String>> seen = new TreeMap<>();

  private final Map<String, Set<String>> logged = new TreeMap<>();

  /// Creates the report of this node's setbacks.
  ///
  /// @param info takes log lines about normal operation
  public SetbackReport(Node<?> node, GroupRegistry groups, Consumer<String> info) {
    this.node = node;
    this.groups = groups;
    this.info = info;
  }

  /// Schedules the periodic check that logs new and ended setbacks.
  ///
  /// @param tasks the tasks of the group `default`
  public void addTo(GroupTasks tasks) {
    tasks.every(INTERVAL_NANOS, () -> true, this::logChanges);
  }

  public List<String> warnings() {
    return present().entrySet().stream()
        .map(each -> lineOf(each.getKey(), each.getValue()))
        .toList();
  }

  private static String lineOf(String sentence, Collection<String> names) {
    return "in %s, %s".formatted(SpaceReport.list(List.copyOf(names)), sentence);
  }

  /// Logs the setbacks that have begun or ended. A setback is logged only if it lasts from one
  /// check to the next, because causes change while a cluster recovers.
  private void logChanges() {
    var present = present();
    for (var sentence : List.copyOf(logged.keySet())) {
      if (!present.containsKey(sentence)) {
        var line = lineOf(sentence, requireNonNull(logged.remove(sentence)));
        info.accept("this node no longer reports \"%s\"".formatted(line));
      }
    }
    present.forEach((sentence, names) -> {
      var further = new TreeSet<>(names);
      further.retainAll(new TreeSet<>(seen.getOrDefault(sentence, List.of())));
      further.removeAll(logged.getOrDefault(sentence, new TreeSet<>()));
      if (!further.isEmpty()) {
        logged.computeIfAbsent(sentence, _ -> new TreeSet<>()).addAll(further);
        node.log(lineOf(sentence, further));
      }
    });
    seen = present;
  }

  /// The message of each current setback, with the names of the groups that it applies to.
  private Map<String, List<String>> present() {
    var names = new TreeMap<String, List<String>>();
    for (var group : node.groups()) {
      for (var sentence : sentencesOf(group)) {
        names
            .computeIfAbsent(sentence, _ -> new ArrayList<>())
            .add(SpaceReport.nameOf(group.number(), groups));
      }
    }
    return names;
  }

  private List<String> sentencesOf(Group<?> group) {
    var sentences = new ArrayList<>(group.replica().setbacks().describe(node.members()::label));
    if (group.fitness() == Fitness.NO_QUORUM
        && group.replica().hasBegun()
        && node.outOfService() == null) {
      sentences.add("electing a leader keeps failing: " + whyLeaderless(group));
    }
    if (group.fitness() == Fitness.AWAITS_DEFAULT) {
      sentences.add(
          "this node takes no writes, because it has not reached the quorum of the group default"
              + " since its start: repair the network, or see --serve-without-default");
    }
    var served = groups.numbered(group.number());
    if (served != null && served.store().disk().isPurgeWaiting()) {
      sentences.add(
          "the purge of compacted history waits for free space: delete other files on the disk, or"
              + " enlarge it");
    }
    return sentences;
  }

  private String whyLeaderless(Group<?> group) {
    var era = group.replica().era();
    if (!Quorum.ofElectedTerms(era).suffices(voter -> node.isReachable(voter.node()))) {
      var missing =
          era.voters().stream().map(ReplicaId::node).filter(each -> !node.isReachable(each));
      return "this node reaches too few voters. It has no link to "
          + node.members().labels(missing.toList());
    } else if (group.replica().isInstalling()) {
      return "this node needs a snapshot transfer first";
    } else if (node.links().backlogNanos(era.voters()) > node.timing().heartbeatNanos()) {
      return "the votes wait behind other data on the links, or for an overloaded node";
    }
    return "the voters that this node reaches do not elect one, or their leader's messages do not"
        + " reach this node: see their logs";
  }
}
