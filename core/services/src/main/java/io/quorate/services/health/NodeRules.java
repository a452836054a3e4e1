package io.quorate.services.health;

import static io.quorate.services.health.Wording.command;
import static io.quorate.services.health.Wording.finding;
import static io.quorate.services.health.Wording.some;
import static io.quorate.services.health.Wording.warning;

import io.quorate.api.quorate.Finding;
import io.quorate.api.quorate.Finding.Severity;
import io.quorate.api.quorate.NodeOverview;
import io.quorate.api.quorate.NodeState;
import io.quorate.api.quorate.NodeState.Stage;
import io.quorate.api.quorate.ReplicaLag;
import java.util.ArrayList;
import java.util.List;

/// The rules about nodes. Only `root` gets their findings.
final class NodeRules {
  /// A smaller lag, in entries, can come from the different times at which the nodes report.
  private static final long NOTABLE_LAG = 5_000;

  /// A disk is nearly full if less than this part of it is free.
  private static final int FREE_PART = 20;

  private final Facts facts;
  private final List<Finding.Builder> found = new ArrayList<>();

  NodeRules(Facts facts) {
    this.facts = facts;
  }

  List<Finding.Builder> findings() {
    if (facts.isRoot() && facts.isCutOff()) {
      found.add(cutOff());
    } else if (facts.isRoot()) {
      facts.changes().getNodesList().forEach(this::check);
      facts.overview().getNodesList().forEach(this::checkLag);
    }
    return found;
  }

  private Finding.Builder cutOff() {
    var silent =
        facts.changes().getNodesList().stream()
            .filter(node -> !node.getIsUp() && node.getStage() != Stage.ADDED)
            .map(Facts::nameOf)
            .toList();
    return finding(
        Severity.OUTAGE,
        "This node reaches no majority. It gets no answer from %s.".formatted(some(silent)),
        facts.isInDev()
            ? "Start a node under Nodes in the console."
            : "Start the nodes that are down, or repair the network. If their data are lost, see"
                + " \"A lost quorum\" in docs/operations/recovery.md.");
  }

  private void check(NodeState node) {
    if (node.getStage() == Stage.ADDED) {
      found.add(awaited(Facts.nameOf(node)));
    } else if (!node.getIsUp() && node.getStage() != Stage.LEAVING) {
      found.add(down(node));
    } else if (node.getFreeBytes() < node.getDiskBytes() / FREE_PART) {
      found.add(
          warning(
              "The disk of %s has only %s free."
                  .formatted(Facts.nameOf(node), Wording.size(node.getFreeBytes())),
              Wording.FULL_DISK));
    }
  }

  private Finding.Builder awaited(String name) {
    return warning(
        "The new member %s waits for its node.".formatted(name),
        facts.isInDev()
            ? "Start it under Nodes in the console. It then begins with an empty data directory."
            : "Start it with an empty data directory. It then catches up by itself.");
  }

  private Finding.Builder down(NodeState node) {
    var name = Facts.nameOf(node);
    var what = "%s does not answer%s.".formatted(name, fateOf(node));
    if (facts.isInDev()) {
      return finding(Severity.FAILURE, what, "Start it under Nodes in the console.");
    }
    return finding(
            Severity.FAILURE,
            what,
            "If it runs, check the network. Otherwise start it with its present data directory,"
                + " and it catches up. Only if its data are lost, replace it:")
        .addCommands(command("member", "replace", name));
  }

  /// Says what happens to the replicas of a node that is down.
  private static String fateOf(NodeState node) {
    if (!node.hasDeadInMillis()) {
      return node.getUnmovableGroupsCount() == 0
          ? ""
          : ", and its replicas cannot move to other nodes";
    }
    var when =
        node.getDeadInMillis() == 0
            ? ": it counts as dead, so its replicas move"
            : ": its replicas move in " + Wording.duration(node.getDeadInMillis());
    return node.getUnmovableGroupsCount() == 0
        ? when
        : "%s, except those of %s".formatted(when, some(node.getUnmovableGroupsList()));
  }

  private void checkLag(NodeOverview node) {
    var behind =
        facts.covered(
            node.getLagsList().stream()
                .filter(lag -> lag.getEntries() >= NOTABLE_LAG)
                .map(ReplicaLag::getGroup)
                .toList());
    if (!behind.isEmpty()) {
      found.add(
          warning(
              "%s is far behind in %s.".formatted(node.getName(), some(behind)),
              "It catches up by itself. If the lag keeps growing, check its disk and its"
                  + " network."));
    }
  }
}
