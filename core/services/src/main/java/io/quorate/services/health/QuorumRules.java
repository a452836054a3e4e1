package io.quorate.services.health;

import static io.quorate.services.health.Wording.commandIn;
import static io.quorate.services.health.Wording.finding;
import static io.quorate.services.health.Wording.some;
import static io.quorate.services.health.Wording.warning;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.Finding;
import io.quorate.api.quorate.Finding.Severity;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.NodeState;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The rules about the leaders, voters and zones of groups.
final class QuorumRules {
  private final Facts facts;
  private final ChangesResponse changes;
  private final List<Finding.Builder> found = new ArrayList<>();

  QuorumRules(Facts facts) {
    this.facts = facts;
    this.changes = facts.changes();
  }

  List<Finding.Builder> findings() {
    checkLeaders();
    if (!facts.isRoot()) {
      facts.groups().forEach(this::checkForUser);
    } else if (!facts.isCutOff()) {
      checkQuorums();
      checkMargins();
      checkWaits();
      checkNeededZones();
      checkZoneNames();
    }
    return found;
  }

  private void checkLeaders() {
    var names =
        facts.groups().stream()
            .filter(group -> group.getLeaderNodeId() == 0)
            .map(GroupStatus::getName)
            .toList();
    if (!names.isEmpty()) {
      var otherwise =
          facts.isRoot()
              ? "start a majority of the nodes that hold the group, and check their network"
              : "tell the operator of the cluster";
      found.add(
          finding(
                  Severity.OUTAGE,
                  "This node knows no leader of %s.".formatted(some(names)),
                  "An election takes a few seconds. If it lasts longer, %s.".formatted(otherwise))
              .setIsOfNode(true));
    }
  }

  /// Checks a group for a caller who can do nothing about its nodes.
  private void checkForUser(GroupStatus group) {
    var name = group.getName();
    long up =
        group.getVotersList().stream()
            .filter(voter -> facts.node(voter).filter(NodeState::getIsUp).isPresent())
            .count();
    var answering = "%s of the %s voters of %s answer.".formatted(up, group.getVotersCount(), name);
    if (changes.getGroupsWithoutQuorumList().contains(name)) {
      found.add(
          finding(
              Severity.OUTAGE, answering, "The group accepts no writes. " + Wording.TELL_OPERATOR));
    } else if (changes.getGroupsLackingReplicaList().contains(name)) {
      found.add(
          warning(
              up < group.getVotersCount() ? answering : "%s lacks a replica.".formatted(name),
              "The group has a quorum, so it works as usual."));
    }
  }

  private void checkQuorums() {
    var lost = facts.covered(changes.getGroupsWithoutQuorumList());
    if (!lost.isEmpty()) {
      found.add(
          finding(
              Severity.OUTAGE,
              "Too many voters are down in %s.".formatted(some(lost)),
              "Start them. If their data are lost, see quorate group recover, and \"A group"
                  + " without a quorum\" in docs/operations/recovery.md."));
    }
    var lacking = facts.covered(changes.getGroupsLackingReplicaList());
    boolean isExplained =
        changes.getNodesList().stream()
            .anyMatch(node -> !node.getIsUp() || node.getStage() != NodeState.Stage.MEMBER);
    if (!lacking.isEmpty() && !isExplained) {
      found.add(
          warning(
                  "A replica of %s does not follow its leader.".formatted(some(lacking)),
                  "If this lasts, the status of that group names the node:")
              .addCommands(commandIn(lacking.getFirst(), "status")));
    }
    changes.getNodesList().stream()
        .filter(node -> node.getIsUp() && node.getStage() == NodeState.Stage.CATCHING_UP)
        .filter(_ -> !lacking.isEmpty())
        .forEach(node ->
            found.add(
                warning(
                    "%s does not have all its votes yet.".formatted(Facts.nameOf(node)),
                    "It gets them by itself when it has caught up.")));
  }

  private void checkMargins() {
    var remedy = "Do not restart or upgrade another node until all voters are back.";
    if (changes.getGroupsAtRiskList().contains(GroupEntry.DEFAULT)) {
      found.add(warning("One more failure stops the cluster.", remedy));
    }
    var others = new ArrayList<>(facts.covered(changes.getGroupsAtRiskList()));
    others.remove(GroupEntry.DEFAULT);
    if (!others.isEmpty()
        && (changes.getPlacementsCount() > 0
            || !changes.getGroupsAtRiskList().contains(GroupEntry.DEFAULT))) {
      found.add(warning("One more failure can stop %s.".formatted(some(others)), remedy));
    }
  }

  private void checkWaits() {
    var byReason = new TreeMap<String, List<String>>();
    changes.getWaitingList().forEach(each -> add(byReason, each.getDescription(), each.getGroup()));
    forEachCovered(
        byReason,
        (reason, names) ->
            found.add(
                warning(
                    "The replicas of %s cannot be placed as planned.".formatted(names),
                    "Reason: %s.".formatted(reason))));
  }

  private void checkNeededZones() {
    var byZone = new TreeMap<String, List<String>>();
    for (var group : changes.getPlacementsList()) {
      group.getNeededZonesList().forEach(zone -> add(byZone, zone, group.getGroup()));
    }
    forEachCovered(
        byZone,
        (zone, names) ->
            found.add(
                warning(
                    "The loss of zone %s would stop %s.".formatted(zone, names),
                    "A group needs a quorum outside each zone, as with three replicas in three"
                        + " zones.")));
  }

  private static void add(Map<String, List<String>> groups, String cause, String group) {
    groups.computeIfAbsent(cause, _ -> new ArrayList<>()).add(group);
  }

  private void forEachCovered(Map<String, List<String>> groups, BiConsumer<String, String> action) {
    groups.forEach((cause, names) -> {
      var covered = facts.covered(names);
      if (!covered.isEmpty()) {
        action.accept(cause, some(covered));
      }
    });
  }

  /// Warns of zones that are probably mistakes in the flags of nodes.
  private void checkZoneNames() {
    var remedy = "Check the flag --zone of these nodes.";
    var zones =
        changes.getNodesList().stream()
            .map(NodeState::getZone)
            .filter(zone -> !zone.isEmpty())
            .distinct()
            .toList();
    var without =
        changes.getNodesList().stream()
            .filter(node -> node.getIsUp() && node.getStage() == NodeState.Stage.MEMBER)
            .filter(node -> node.getZone().isEmpty())
            .map(Facts::nameOf)
            .toList();
    if (!zones.isEmpty() && !without.isEmpty()) {
      found.add(
          warning(
              "The nodes without a zone count as one further zone: %s.".formatted(some(without)),
              remedy));
    }
    var spellings = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    for (var zone : zones) {
      var other = spellings.putIfAbsent(zone, zone);
      if (other != null) {
        found.add(warning("%s and %s count as two zones.".formatted(other, zone), remedy));
      }
    }
  }
}
