package io.quorate.consensus.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

/// After a crash, a member restarts correctly from any prefix of its records. It does not lead, and
/// the group loses no decided entry.
public abstract class RestartSuite {
  private static final int STARTED = 2;

  protected abstract Dialect dialect();

  /// Checks the status of a member that has just started from these records.
  protected abstract void checkRecovered(Status status, List<JournalRecord> records);

  /// The commands of a scenario with writes and changes of the leader.
  protected List<String> story() {
    return List.of(
        "members 3",
        "start 1 2 3",
        "timeout 1",
        "deliver",
        "propose 1 a",
        "propose 1 b",
        "deliver",
        "transfer 1 3",
        "deliver",
        "propose 3 c",
        "deliver",
        "elapse 100",
        "deliver",
        "suspect 1 3 BROKEN",
        "suspect 2 3 BROKEN",
        "timeout 1",
        "deliver",
        "propose 1 d",
        "deliver",
        "elapse 100",
        "deliver");
  }

  /// Plays the scenario. From the command at `slowFrom` on, the member's disk writes nothing.
  private Scene played(long member, int slowFrom) {
    var scene = new Scene(dialect());
    for (int i = 0; i < story().size(); i++) {
      if (i == slowFrom) {
        scene.run("slow " + member);
      }
      scene.run(story().get(i));
    }
    return scene;
  }

  @Test
  protected void anyPrefixOfTheRecordsIsRight() {
    int restarts = 0;
    for (long member = 1; member <= 3; member++) {
      for (int slowFrom = STARTED; slowFrom <= story().size(); slowFrom++) {
        var scene = played(member, slowFrom);
        int records = scene.records(member).size();
        for (int kept = scene.forced(member); kept <= records; kept++) {
          restart(played(member, slowFrom), member, kept);
          restarts++;
        }
      }
    }
    assertThat(restarts).isGreaterThan(150);
  }

  private void restart(Scene scene, long member, int kept) {
    var others = scene.decided();
    var before = List.copyOf(scene.records(member).subList(0, kept));
    scene.run("crash %d %d".formatted(member, kept));
    scene.run("start " + member);
    checkRecovered(scene.machine(member).status(), before);

    // The group continues, and the member agrees with all decided entries.
    scene.run("drop");
    for (int i = 0; i < 60; i++) {
      scene.run("elapse 100");
      scene.run("deliver");
    }
    scene.run("elapse 100");
    scene.run("deliver");
    long other = member % 3 + 1;
    assertThat(scene.decided().get(member))
        .as("member %d after %d of its records", member, kept)
        .containsAll(others.get(other))
        .isEqualTo(scene.decided().get(other));
  }
}
