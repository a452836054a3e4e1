package io.quorate.services.health;

import static io.quorate.services.health.Wording.command;
import static io.quorate.services.health.Wording.commandIn;
import static io.quorate.services.health.Wording.finding;
import static io.quorate.services.health.Wording.size;
import static io.quorate.services.health.Wording.some;
import static io.quorate.services.health.Wording.warning;

import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmType;
import io.quorate.api.quorate.Finding;
import io.quorate.api.quorate.Finding.Severity;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.Remedy;
import io.quorate.services.space.Quota;
import io.quorate.store.cluster.following.Following.Phase;
import java.util.ArrayList;
import java.util.List;

/// The rules about the data of each group: its alarms, its quota, and its move from etcd.
final class DataRules {
  /// A group above this share of its quota gets a warning. History alone stays below it in a group
  /// that keeps what fits. The alert rules use the same share.
  private static final double NEARLY_FULL = 0.9;

  /// A move counts as silent after this long. `quorate move follow` reports every few seconds.
  private static final long SILENT_MOVE_MILLIS = 30_000;

  private final Facts facts;
  private final List<Finding.Builder> found = new ArrayList<>();

  DataRules(Facts facts) {
    this.facts = facts;
  }

  List<Finding.Builder> findings() {
    for (var group : facts.groups()) {
      checkSpace(group);
      checkOtherAlarms(group);
      checkMove(group);
    }
    return found;
  }

  /// Adds a finding, with its remedy only if the caller may apply it.
  private void add(boolean isAllowed, Finding.Builder finding) {
    found.add(
        isAllowed
            ? finding
            : finding.setRemedy(Wording.TELL_OPERATOR).clearCommands().clearFullGroup());
  }

  private boolean mayMaintain(GroupStatus group) {
    return facts.maintained().contains(group.getName());
  }

  private static List<AlarmMember> alarms(GroupStatus group, AlarmType type) {
    return group.getAlarmsList().stream().filter(alarm -> alarm.getAlarm() == type).toList();
  }

  private static Remedy disarm(GroupStatus group) {
    return commandIn(group.getName(), "alarm", "disarm");
  }

  private void checkSpace(GroupStatus group) {
    var name = group.getName();
    long quota = group.getSettings().getQuotaBytes();
    long used = group.getSizeInUse();
    var usage =
        "The group %s takes %s%s"
            .formatted(name, size(used), quota > 0 ? " of its quota of " + size(quota) : "");
    if (alarms(group, AlarmType.NOSPACE).isEmpty()) {
      if (quota > 0 && used > NEARLY_FULL * quota) {
        var finding = warning(usage + ".", "At the quota, it refuses puts. ");
        add(mayMaintain(group), withWaysToRoom(finding, group, false));
      }
    } else if (Quota.hasRoom(used, quota)) {
      var what = usage + ", but the alarm NOSPACE still refuses puts.";
      add(
          mayMaintain(group),
          finding(Severity.OUTAGE, what, "It has room, so end the alarm:")
              .addCommands(disarm(group)));
    } else {
      var finding = finding(Severity.OUTAGE, usage + ", so the alarm NOSPACE refuses puts.", "");
      add(mayMaintain(group), withWaysToRoom(finding, group, true));
    }
  }

  /// Appends the steps that make room in a group to the remedy of a finding.
  private Finding.Builder withWaysToRoom(
      Finding.Builder finding, GroupStatus group, boolean hasAlarm) {
    var name = group.getName();
    var settings = group.getSettings();
    var raise =
        facts.isRoot() ? "raise the quota with quorate group set" : "let root raise the quota";
    var steps = new StringBuilder(finding.getRemedy());
    if (isMachine(name)) {
      steps.append("It is the log of a machine, so %s.".formatted(raise));
    } else {
      steps.append(
          "Delete %s that you do not need, or %s. quorate group measure %s shows what fills it."
              .formatted(group.hasTree() ? "znodes" : "keys", raise, name));
      if (!group.hasTree() && !settings.getFitsHistory()) {
        steps.append(
            " Its history counts too, so compact that. After deletes, run quorate status again for"
                + " the newest revision.");
        finding.addCommands(commandIn(name, "compact", Long.toString(group.getRevision())));
      }
    }
    boolean keepsAll =
        !group.hasTree()
            && !settings.getFitsHistory()
            && settings.getRetentionMillis() == 0
            && settings.getRetentionRevisions() == 0;
    if (hasAlarm && keepsAll) {
      steps.append(" Then end the alarm.");
      finding.addCommands(disarm(group));
    } else if (hasAlarm) {
      steps.append(" The alarm then ends by itself.");
    }
    return finding.setRemedy(steps.toString()).setFullGroup(name);
  }

  private boolean isMachine(String group) {
    return facts.overview().getGroupsList().stream()
        .anyMatch(each -> each.getIsMachine() && each.getGroup().equals(group));
  }

  private void checkOtherAlarms(GroupStatus group) {
    var corrupt = alarms(group, AlarmType.CORRUPT);
    if (!corrupt.isEmpty()) {
      add(facts.isRoot(), corruption(group, corrupt));
    }
    if (group.getAlarmsCount() > corrupt.size() + alarms(group, AlarmType.NOSPACE).size()) {
      add(
          mayMaintain(group),
          finding(
                  Severity.OUTAGE,
                  "A client has raised an alarm in %s.".formatted(group.getName()),
                  "It has no effect. To end it:")
              .addCommands(disarm(group)));
    }
  }

  /// Describes the alarms `CORRUPT` of a group. An alarm names the node that differs from the
  /// majority, or the node 0 if no majority agrees.
  private Finding.Builder corruption(GroupStatus group, List<AlarmMember> alarms) {
    var finding =
        finding(
            Severity.OUTAGE,
            "The replicas of %s hold different data, so the alarm CORRUPT refuses writes."
                .formatted(group.getName()),
            "");
    if (alarms.stream().anyMatch(alarm -> alarm.getMemberID() == 0)) {
      return finding
          .setRemedy(
              "Compare the nodes. Stop those that are wrong, and move their data directories away."
                  + " Then end the alarm, and replace these members:")
          .addCommands(commandIn(group.getName(), "hashkv"))
          .addCommands(disarm(group));
    }
    var names =
        alarms.stream()
            .flatMap(alarm -> facts.node(alarm.getMemberID()).stream())
            .map(Facts::nameOf)
            .toList();
    finding.addCommands(disarm(group));
    names.forEach(name -> finding.addCommands(command("member", "replace", name)));
    return finding.setRemedy(
        names.isEmpty()
            ? "The node that differed is no longer a member, so end the alarm:"
            : ("The data of %s differ from those of the majority. Stop it, and start it with an"
                    + " empty data directory. Then end the alarm, and replace the member:")
                .formatted(some(names)));
  }

  private void checkMove(GroupStatus group) {
    var name = group.getName();
    var move = group.getFollowing();
    if (List.of(Phase.PAUSED.label(), Phase.STOPPING.label()).contains(move.getPhase())) {
      add(
          facts.isRoot(),
          finding(
                  Severity.OUTAGE,
                  "The group %s is cutting over from etcd, so neither side may take writes."
                      .formatted(name),
                  "If quorate move cut-over has ended, repeat it with its options, or undo it:")
              .addCommands(commandIn(name, "move", "undo")));
    } else if (!move.getPhase().equals(Phase.OPEN.label())
        && move.getMillisSinceReport() > SILENT_MOVE_MILLIS) {
      add(
          facts.isRoot(),
          warning(
              "The group %s receives no updates from etcd.".formatted(name),
              "Check that quorate move follow runs."));
    }
  }
}
