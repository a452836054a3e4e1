package io.quorate.cli.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Alarm;
import io.quorate.client.GroupStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupHealthTest {
  private static final Alarm NO_SPACE = new Alarm(1, "NOSPACE");

  private final GroupHealth health = new GroupHealth();

  private static GroupStatus group(String name, long leader, long applied, Alarm... alarms) {
    return new GroupStatus(name, "raft", leader, 1, 0, applied, List.of(alarms));
  }

  @Test
  void healthyGroupsHaveNoProblems() {
    assertThat(health.add(List.of(group("default", 1, 5), group("big", 2, 5)))).isEmpty();
    assertThat(health.leaderless()).isEmpty();
    assertThat(health.alarms()).isEmpty();
  }

  @Test
  void nodeThatLagsDoesNotDecideWhichAlarmsAreRaised() {
    health.add(List.of(group("disarmed", 1, 4, NO_SPACE), group("raised", 1, 4)));
    health.add(List.of(group("disarmed", 1, 5), group("raised", 1, 5, NO_SPACE)));
    health.add(List.of(group("disarmed", 1, 4, NO_SPACE), group("raised", 1, 4)));
    assertThat(health.alarms()).containsExactly(new GroupAlarm("raised", NO_SPACE));
  }

  @Test
  void groupsWithoutLeaderAreNamed() {
    assertThat(health.add(List.of(group("default", 0, 5), group("big", 0, 5))))
        .containsExactly(
            "knows no leader, and cannot accept writes",
            "knows no leader of group big, and cannot accept writes there");
    assertThat(health.leaderless()).containsExactly("big", "default");
  }

  @Test
  void manyGroupsWithoutLeaderFillOneLine() {
    var groups = IntStream.range(100, 400).mapToObj(i -> group("g" + i, 0, 5)).toList();
    assertThat(health.add(groups))
        .containsExactly(
            "knows no leader of groups g100, g101, g102, g103, g104, g105, g106, g107, g108,"
                + " g109 and 290 more, and cannot accept writes there");
    assertThat(health.leaderless()).hasSize(300);
  }
}
