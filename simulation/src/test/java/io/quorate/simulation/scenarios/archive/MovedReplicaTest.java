package io.quorate.simulation.scenarios.archive;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.api.quorate.ZoneNames;
import io.quorate.consensus.raft.Raft;
import io.quorate.journal.Journal;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.workloads.archive.SimulatedBackup;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Moves all replicas of a group while a continuous backup reads its log.
class MovedReplicaTest {
  private static final long NEVER = 3_600 * SECOND;

  /// The journals keep all entries, so only a move can cause a gap.
  private static ChangeScenario placed(int nodes, int replicas) {
    return placed(nodes, replicas, 1 << 23);
  }

  private static ChangeScenario placed(int nodes, int replicas, int fileBytes) {
    var usual = World.Settings.of(nodes, Raft.PROTOCOL);
    var settings =
        new World.Settings(
            nodes,
            0,
            Raft.PROTOCOL,
            usual.options(),
            usual.timing(),
            usual.limits(),
            new Journal.Options(fileBytes),
            1 << 24);
    var scenario = new ChangeScenario(settings, new SimulatedStores());
    scenario.cluster.useZones(NEVER);
    scenario.cluster.found(ChangeScenario.groups(Raft.PROTOCOL), Map.of("a", replicas));
    scenario.world.run(5 * SECOND);
    return scenario;
  }

  private static SimulatedBackup startBackup(ChangeScenario scenario) {
    var backup = new SimulatedBackup(scenario.world, scenario.cluster.caller, new Draw(1));
    backup.start(ArchiveScenario.ONE_BASE);
    scenario.until("the first mark", () -> backup.markTime() > 0);
    return backup;
  }

  private static void moveTo(ChangeScenario scenario, String zone) {
    var settings = GroupSettings.newBuilder().setZones(ZoneNames.newBuilder().addNames(zone));
    scenario.calls.await(scenario.calls.configure(scenario.site(1), "a", settings));
  }

  private static String otherZone(ChangeScenario scenario, Site holder) {
    return scenario.cluster.zoneOf(holder.host).equals("zone0") ? "zone1" : "zone0";
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void moveUnderLoadLeavesNoGap(int replicas) {
    var scenario = placed(3 * replicas, replicas);
    moveTo(scenario, "zone0");
    scenario.world.run(10 * SECOND);
    var backup = startBackup(scenario);

    for (int move = 1; move <= 3; move++) {
      var before = scenario.voters(GROUP_A);
      moveTo(scenario, "zone" + move % 3);
      for (int i = 0; i < 100; i++) {
        var _ = scenario.put(scenario.site(1), "a");
        scenario.world.run(SECOND / 20);
      }
      assertThat(scenario.voters(GROUP_A)).doesNotContainAnyElementsOf(before);
    }

    assertThat(backup.status().gaps()).as("%s", backup.log).isZero();
  }

  /// The group also returns to its first nodes, which then have two logs of it.
  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, false", "3, true"})
  void stoppedBackupReadsTheEntriesOfFormerReplicas(int replicas, boolean restarts)
      throws IOException {
    var scenario = placed(3 * replicas, replicas);
    moveTo(scenario, "zone0");
    scenario.world.run(10 * SECOND);
    var backup = startBackup(scenario);
    backup.kill();

    for (int move = 1; move <= 4; move++) {
      scenario.calls.await(scenario.put(scenario.site(1), "a"));
      var before = scenario.voters(GROUP_A);
      moveTo(scenario, "zone" + move % 3);
      scenario.world.run(10 * SECOND);
      assertThat(scenario.voters(GROUP_A)).doesNotContainAnyElementsOf(before);
    }
    if (restarts) {
      scenario.cluster.sites(Site.Use.MEMBER).forEach(scenario::restart);
      scenario.world.run(10 * SECOND);
    }
    resume(scenario, backup);

    assertThat(backup.status().gaps()).as("%s", backup.log).isZero();
    try (var extraction = backup.extract(backup.latest())) {
      assertThat(SimulatedBackup.restore(extraction, 0).get("a"))
          .extracting(RangeResponse::getCount)
          .isEqualTo(4L);
    }
  }

  private static void resume(ChangeScenario scenario, SimulatedBackup backup) {
    backup.start(ArchiveScenario.ONE_BASE);
    scenario.world.run(10 * SECOND);
    assertThat(backup.markTime()).isPositive();
  }

  /// Writes to `b` until a site's journal has begun its next file.
  private static void fillFile(ChangeScenario scenario, Site site) {
    Supplier<String> newest = () -> Collections.max(site.host.disk().list("journal"));
    for (var before = newest.get(); newest.get().equals(before); ) {
      scenario.fill(site, "b", 1);
      scenario.world.run(SECOND / 20);
    }
    scenario.world.run(SECOND);
  }

  @ParameterizedTest
  @CsvSource({"20, 0", "60, 1"})
  void backupWaitsForARestartOfTheFormerHolderButNotForEver(int downSeconds, int gaps) {
    var scenario = placed(3, 1);
    var backup = startBackup(scenario);
    backup.kill();
    var holder = scenario.with(GROUP_A).getFirst();
    scenario.calls.await(scenario.put(scenario.site(1), "a"));
    moveTo(scenario, otherZone(scenario, holder));
    scenario.world.run(5 * SECOND);

    holder.host.crash(SimulatedDisk.Loss.NOTHING);
    backup.start(ArchiveScenario.ONE_BASE);
    scenario.world.run(downSeconds * SECOND);
    holder.host.start();
    scenario.world.run(40 * SECOND);

    assertThat(backup.status().gaps()).as("%s", backup.log).isEqualTo(gaps);
    assertThat(backup.markTime()).isGreaterThan(backup.now() - 15_000);
  }

  /// The journals begin new files while only another group writes.
  @ParameterizedTest
  @CsvSource({"1, 0", "4, 1"})
  void formerReplicaKeepsOnlyTheRecentPartOfTheJournal(int newFiles, int gaps) {
    var scenario = placed(3, 1, 1 << 20);
    var backup = startBackup(scenario);
    backup.stall(group -> group == GROUP_A);
    scenario.world.run(11 * SECOND); // until its last call has ended
    var holder = scenario.with(GROUP_A).getFirst();
    fillFile(scenario, holder);
    scenario.calls.await(scenario.put(scenario.site(1), "a"));
    moveTo(scenario, otherZone(scenario, holder));
    scenario.world.run(5 * SECOND);
    assertThat(scenario.with(GROUP_A)).doesNotContain(holder);

    for (int i = 0; i < newFiles; i++) {
      fillFile(scenario, holder);
    }
    backup.stall(_ -> false);
    scenario.world.run(10 * SECOND);

    assertThat(backup.status().gaps()).as("%s", backup.log).isEqualTo(gaps);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 50, 100, 150})
  void removalOfTheOnlyHolderLeavesNoGap(int phaseMillis) {
    var scenario = placed(5, 1);
    var backup = startBackup(scenario);
    var holder = scenario.with(GROUP_A).getFirst();
    var other = scenario.without(GROUP_A).getFirst();
    scenario.calls.await(scenario.put(other, "a"));
    scenario.world.run(phaseMillis * ChangeScenario.MILLISECOND);
    scenario.calls.await(scenario.put(other, "a"));

    scenario.remove(other, holder);
    scenario.world.run(10 * SECOND);

    assertThat(backup.status().gaps()).as("%s", backup.log).isZero();
  }
}
