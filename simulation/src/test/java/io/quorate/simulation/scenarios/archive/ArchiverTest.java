package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.archive.format.FileKind;
import io.quorate.archive.write.Archiver;
import io.quorate.archive.write.Status;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.archive.SimulatedBackup;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the archiver begins, continues and trims an archive.
class ArchiverTest extends ArchiveScenario {
  @Test
  void eachMomentHasItsWrites() throws Exception {
    start(ONE_BASE);
    long first = write("a", "1");
    create("c", "raft");
    long second = write("c", "2");
    done(delete("a"));
    long third = write("default", "3");

    assertThat(valuesAt(first)).isEqualTo("a=1");
    assertThat(valuesAt(second)).isEqualTo("a=1 c=2");
    assertThat(valuesAt(third)).isEqualTo("c=2 default=3");
  }

  @Test
  void baseWaitsUntilEachGroupIsBeingRead() throws Exception {
    backup.stall(group -> group == ZAB);
    backup.start(ONE_BASE);
    world.run(2 * SECOND);
    write("b", "1");
    backup.stall(_ -> false);
    awaitMark();
    write("b", "2");

    assertThat(lastValues()).isEqualTo("b=2");
  }

  @Test
  void killedCommandContinuesWithoutAGap() throws Exception {
    start(new Archiver.Settings(HOUR, 2_000, LIMITS));
    for (int operations = 0; operations < 40; operations += 3) {
      backup.killAfter(operations);
      world.runUntil(() -> !backup.isRunning(), MILLISECOND, 30 * SECOND);
      done(put(0, "a", "k", String.valueOf(operations)));
      start(new Archiver.Settings(HOUR, 2_000, LIMITS));

      assertThat(lastValues()).isEqualTo("a=" + operations);
    }
    assertThat(backup.catalog().stretches()).hasSize(1);
    assertThat(backup.problems()).isEmpty();
    assertThat(backup.status().gapAt()).isEqualTo(Status.NO_GAP);
  }

  /// The command may end before Prometheus has seen its count of gaps.
  @Test
  void gapIsStillReportedAfterARestartOfTheCommand() {
    start(ONE_BASE);
    backup.kill();
    fillJournals();
    start(ONE_BASE);
    write("a", "1");
    assertThat(backup.status().gapAt()).isNotEqualTo(Status.NO_GAP);

    backup.kill();
    world.run(20 * SECOND);
    start(ONE_BASE);
    write("a", "2");

    var status = backup.status();
    assertThat(status.gaps()).isZero();
    assertThat(requireNonNull(status.end()).elapsed() - status.gapAt()).isBetween(20_000L, 30_000L);
  }

  @Test
  void gapIsReportedAndClosedWithANewBase() throws Exception {
    start(ONE_BASE);
    long before = write("b", "1");
    backup.kill();
    fillJournals();
    long within = write("b", "2");
    start(ONE_BASE);
    write("a", "3");

    assertThat(backup.log).anyMatch(line -> line.contains("has a gap"));
    assertThat(valuesAt(before)).isEqualTo("b=1");
    assertThat(lastValues()).isEqualTo("a=3 b=2");
    assertThatThrownBy(() -> valuesAt(within))
        .hasMessageContaining("gap")
        .hasMessageEndingWith("--moment " + backup.catalog().generations().getFirst().last());
  }

  @Test
  void removedArchiveIsFollowedByANewOne() throws Exception {
    start(ONE_BASE);
    write("a", "1");
    var old = backup.catalog().archive().id();

    backup.files.list().keySet().forEach(backup.files::lose);
    world.run(2 * SECOND);
    write("b", "2");

    assertThat(backup.catalog().archive().id()).isNotEqualTo(old);
    assertThat(backup.status().gapAt()).isNotEqualTo(Status.NO_GAP);
    assertThat(backup.problems()).isEmpty();
    assertThat(lastValues()).isEqualTo("a=1 b=2");
  }

  /// The other cluster has the same ids, as one that was wiped and started with the same flags.
  /// With the same seed, it even has the same ids of disks.
  @ParameterizedTest
  @ValueSource(ints = {0, 16})
  void wipedClusterGetsAnArchiveOfItsOwn(int itsWrites) throws Exception {
    start(ONE_BASE);
    write("a", "1");
    write("default", "1");
    backup.kill();
    var other = new ArchiveScenario() {};
    other.begin();
    for (int i = 0; i < itsWrites; i++) {
      other.done(other.put(0, i % 2 == 0 ? "a" : "default", "other", "x"));
    }
    var image = new TreeMap<>(backup.files.disk().image());
    other.backup.files.disk().restore(image);
    other.backup.start(ONE_BASE); // uses up the random id, which both worlds would share
    other.backup.kill();

    other.backup.start(ONE_BASE);
    other.world.run(5 * SECOND);

    assertThat(other.backup.log).anyMatch(line -> line.contains("archive of another cluster"));
    assertThat(other.backup.archives()).hasSize(2);
    assertThat(other.lastValues()).isEqualTo(itsWrites == 0 ? "" : "a=x default=x");
    image.keySet().removeIf(name -> name.endsWith(".current"));
    assertThat(other.backup.files.disk().image()).containsAllEntriesOf(image);

    other.backup.kill();
    other.start(ONE_BASE);
    assertThat(other.backup.archives()).hasSize(2);
  }

  @Test
  void clusterWithOtherDisksGetsAnArchiveOfItsOwn() throws Exception {
    start(ONE_BASE);
    backup.kill();
    var other = new Scenario(2, World.Settings.of(3, Raft.PROTOCOL));
    other.begin();
    other.serve();
    var there = new SimulatedBackup(other.world, other.caller(), new Draw(2));
    there.files.disk().restore(backup.files.disk().image());

    there.start(ONE_BASE);
    other.world.run(5 * SECOND);

    assertThat(there.log).anyMatch(line -> line.contains("other data directories"));
    assertThat(there.archives()).hasSize(2);
  }

  @Test
  void retentionKeepsEachMomentOfItsTime() throws Exception {
    start(new Archiver.Settings(10_000, 3_000, LIMITS));
    var times = new ArrayList<Long>();
    for (int i = 0; i < 10; i++) {
      times.add(write("a", String.valueOf(i)));
    }

    assertThat(backup.catalog().generations().getFirst().from())
        .isBetween(backup.now() - 16_000, backup.now() - 10_000);
    assertThat(files(FileKind.LOG)).hasSizeLessThan(25);
    assertThat(valuesAt(times.get(7))).isEqualTo("a=7");
    assertThatThrownBy(() -> valuesAt(times.getFirst())).hasMessageContaining("It begins at");
  }

  /// Wherever the deletion of expired files is killed, readers of the archive must not take the
  /// missing files for damage.
  @Test
  void retentionLeavesNoDamageWhereverItIsKilled() throws Exception {
    var settings = new Archiver.Settings(1_000, 2_000, LIMITS);
    start(settings);
    for (int operations = 0; operations < 90; operations++) {
      backup.killAfter(operations);
      world.runUntil(() -> !backup.isRunning(), MILLISECOND, 30 * SECOND);
      assertThat(backup.catalog().problems()).isEmpty();
      backup.start(settings);
    }
    assertThat(backup.catalog().generations().getFirst().number()).isGreaterThan(20);
  }

  @Test
  void logThatOutgrowsItsBaseCausesANewOne() throws Exception {
    start(new Archiver.Settings(HOUR, HOUR, new Archiver.Limits(100, 1_000, 1 << 20, 30_000)));
    write("a", "small");
    assertThat(backup.catalog().generations()).hasSize(1);

    write("a", "x".repeat(40_000));

    assertThat(backup.catalog().generations()).hasSize(2);
  }

  @Test
  void fullDiskNeverCostsTheLastGeneration() throws Exception {
    start(new Archiver.Settings(HOUR, 2_000, LIMITS));
    write("a", "1");
    write("a", "2");
    var disk = backup.files.disk();
    assertThat(files(FileKind.BASE)).hasSizeGreaterThan(2);

    // Another program takes whatever becomes free.
    for (int i = 0; i < 1_000; i++) {
      disk.capacity(Math.max(1, disk.used() - 50_000));
      world.run(10 * MILLISECOND);
    }
    write("a", "3");

    assertThat(files(FileKind.BASE)).hasSize(1);
    assertThat(lastValues()).isEqualTo("a=2");
    assertThat(backup.markTime()).isLessThan(backup.now() - 10_000);
    assertThat(backup.log)
        .anyMatch(line -> line.contains("no space left"))
        .anyMatch(line -> line.contains("deleted early"));

    disk.capacity(Long.MAX_VALUE);
    awaitMark();
    assertThat(lastValues()).isEqualTo("a=3");
    assertThat(backup.catalog().stretches()).hasSize(1);
  }
}
