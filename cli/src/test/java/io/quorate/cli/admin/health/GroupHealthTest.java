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

  private List<String> alarms() {
    return health.describeAlarms(id -> "n" + id, List.of("tree"));
  }

  @Test
  void healthyGroupsHaveNoProblems() {
    assertThat(health.add(List.of(group("default", 1, 5), group("big", 2, 5)))).isEmpty();
    assertThat(health.leaderless()).isEmpty();
    assertThat(alarms()).isEmpty();
  }

  @Test
  void adviceNamesTheGroup() {
    health.add(List.of(group("default", 1, 5, NO_SPACE), group("big", 2, 5, NO_SPACE)));
    assertThat(alarms())
        .containsExactly(
            "alarm NOSPACE of n1 in group big: storage has reached its quota, and writes are"
                + " refused until you run quorate alarm disarm --group big. If the group is still"
                + " at its quota, first raise that with quorate group set, or delete keys and run"
                + " quorate compact REVISION --group big. For the log of a machine, only a higher"
                + " quota helps",
            "alarm NOSPACE of n1: storage has reached its quota, and writes are refused until you"
                + " run quorate alarm disarm. If the group is still at its quota, first raise that"
                + " with quorate group set, or delete keys and run quorate compact REVISION. For"
                + " the log of a machine, only a higher quota helps");
  }

  @Test
  void differingReplicaIsNamedWithItsGroup() {
    health.add(List.of(group("big", 1, 5, new Alarm(2, "CORRUPT"))));
    assertThat(alarms())
        .containsExactly(
            "alarm CORRUPT of n2 in group big: the data of this node differ from those of the"
                + " majority, and writes are refused. Stop it, and start it with an empty data"
                + " directory. Then run quorate member replace n2 and quorate alarm disarm --group"
                + " big");
  }

  @Test
  void replicasWithoutAMajorityAreCompared() {
    health.add(List.of(group("big", 1, 5, new Alarm(0, "CORRUPT"))));
    assertThat(alarms())
        .containsExactly(
            "alarm CORRUPT of n0 in group big: the nodes hold different data (compare them with"
                + " quorate hashkv --group big), and writes are refused. Stop each wrong node, and"
                + " start it with an empty data directory. Then run quorate member replace NAME and"
                + " quorate alarm disarm --group big");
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
