package io.quorate.services.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.AlarmType;
import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.Finding;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.OverviewResponse;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests the rules on given facts about the nodes n1 to n4 and the group `big`.
class FactsTest {
  private final ChangesResponse.Builder changes = ChangesResponse.newBuilder();
  private final GroupStatus.Builder group =
      GroupStatus.newBuilder().setName("big").setLeaderNodeId(1).setRevision(7);

  FactsTest() {
    for (int id = 1; id <= 4; id++) {
      changes.addNodesBuilder().setId(id).setName("n" + id).setIsUp(true);
    }
    group.getSettingsBuilder().setQuotaBytes(100 << 20);
  }

  private List<Finding> findings(boolean isRoot, Set<String> maintained) {
    var overview = OverviewResponse.getDefaultInstance();
    return new Facts(changes.build(), overview, List.of(group.build()), isRoot, maintained, false)
        .judge(List.of());
  }

  private List<Finding> findings() {
    return findings(true, Set.of("big"));
  }

  private Finding only() {
    assertThat(findings()).hasSize(1);
    return findings().getFirst();
  }

  private List<String> commands() {
    return only().getCommandsList().stream()
        .map(each -> (String.join(" ", each.getWordsList()) + " " + each.getGroup()).strip())
        .toList();
  }

  private void raise(AlarmType type, long... nodes) {
    for (long node : nodes) {
      group.addAlarmsBuilder().setAlarm(type).setMemberID(node);
    }
  }

  @Test
  void fullGroupHasOneFindingWithTheStepsThatRemain() {
    raise(AlarmType.NOSPACE, 1, 2, 99);
    group.setSizeInUse(100 << 20);
    assertThat(only().getSeverity()).isEqualTo(Finding.Severity.OUTAGE);
    assertThat(commands()).containsExactly("compact 7 big", "alarm disarm big");

    group.setSizeInUse(2 << 20);
    assertThat(only().getWhat()).contains("takes 2.0 MiB of its quota of 100.0 MiB, but the alarm");
    assertThat(commands()).containsExactly("alarm disarm big");
  }

  /// A cut-over needs `--stop`, which only the operator knows.
  @Test
  void pausedCutOverNamesOnlyTheCommandThatNeedsNoOptions() {
    group.getFollowingBuilder().setPhase("paused");
    assertThat(only().getRemedy()).contains("repeat it with its options");
    assertThat(commands()).containsExactly("move undo big");
  }

  @Test
  void groupThatKeepsWhatFitsNeedsNoCommand() {
    group.getSettingsBuilder().setFitsHistory(true);
    group.setSizeInUse(88 << 20);
    assertThat(findings()).isEmpty();

    group.setSizeInUse(91 << 20);
    assertThat(only().getSeverity()).isEqualTo(Finding.Severity.WARNING);

    group.setSizeInUse(100 << 20);
    raise(AlarmType.NOSPACE, 1);
    assertThat(only().getRemedy()).endsWith("The alarm then ends by itself.");
    assertThat(commands()).isEmpty();
  }

  @Test
  void userGetsOnlyRemediesThatItMayApply() {
    changes.getNodesBuilder(3).setIsUp(false);
    changes.addGroupsWithoutQuorum("secret").addGroupsAtRisk("secret");
    raise(AlarmType.NOSPACE, 1);
    assertThat(findings(false, Set.of("big")))
        .singleElement()
        .matches(finding -> finding.getCommandsCount() == 1);
    assertThat(findings(false, Set.of()))
        .singleElement()
        .matches(finding -> finding.getCommandsCount() == 0)
        .matches(finding -> finding.getRemedy().equals(Wording.TELL_OPERATOR));
  }

  @Test
  void differingReplicaIsReplaced() {
    raise(AlarmType.CORRUPT, 2);
    assertThat(commands()).containsExactly("alarm disarm big", "member replace n2");
  }

  @Test
  void alarmOfAFormerNodeIsOnlyDisarmed() {
    raise(AlarmType.CORRUPT, 99);
    assertThat(commands()).containsExactly("alarm disarm big");
  }

  @Test
  void replicasWithoutAMajorityAreCompared() {
    raise(AlarmType.CORRUPT, 0);
    assertThat(commands()).containsExactly("hashkv big", "alarm disarm big");
  }

  @Test
  void groupWithoutAQuorumGetsAdvice() {
    changes.addGroupsWithoutQuorum("big");
    assertThat(only().getRemedy()).contains("quorate group recover");
  }

  @Test
  void neededMissingAndMisspeltZonesGetAWarning() {
    var zones = List.of("a", "A", "b");
    for (int i = 0; i < zones.size(); i++) {
      changes.getNodesBuilder(i).setZone(zones.get(i));
    }
    changes.addPlacementsBuilder().setGroup("big").addNeededZones("b");
    assertThat(findings())
        .extracting(Finding::getWhat)
        .containsExactly(
            "The loss of zone b would stop big.",
            "The nodes without a zone count as one further zone: n4.",
            "a and A count as two zones.");
  }

  @Test
  void moveIsReportedWhileItIsSilentOrCutsOver() {
    var move = group.getFollowingBuilder().setPhase("following").setMillisSinceReport(5_000);
    assertThat(findings()).isEmpty();
    move.setMillisSinceReport(60_000);
    assertThat(only().getSeverity()).isEqualTo(Finding.Severity.WARNING);
    move.setPhase("paused");
    assertThat(only().getSeverity()).isEqualTo(Finding.Severity.OUTAGE);
    move.setPhase("open");
    assertThat(findings()).isEmpty();
  }
}
