package io.quorate.simulation.workloads.archive;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.api.RangeResponse;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.MomentId;
import io.quorate.archive.replay.ReplayedGroup;
import io.quorate.archive.write.Archiver;
import io.quorate.node.Group;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.workloads.Workload;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A continuous backup that is killed at times, whose disk fills and loses files, and whose clock
/// steps. At the end, random restore points are restored, and compared with the states that the
/// replicas had.
public final class ArchiveWorkload implements Workload {
  private static final long SECOND = 1_000_000_000;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final int RESTORED_MARKS = 100;
  private static final long CALM = 8 * SECOND;

  /// The time for the archive to catch up after the faults. It is long, because a base that has
  /// failed during the faults is repeated only after a pause.
  private static final long REPAIR = 120 * SECOND;

  private final World world;
  private final Draw draw;
  private final SimulatedBackup backup;
  private final Archiver.Settings settings;
  private final Consumer<Map<String, RangeResponse>> checkMoment;
  private final AdviceCheck advice;
  private boolean hasLostFile;

  /// The digests of the replicas' states, by group and applied index.
  private final Map<Integer, Map<Long, Long>> digests = new TreeMap<>();

  /// Creates the workload.
  ///
  /// @param checkMoment checks a restored state against the invariants that other workloads keep
  ///   across groups
  public ArchiveWorkload(
      SimulatedCluster cluster, Draw draw, Consumer<Map<String, RangeResponse>> checkMoment) {
    this.world = cluster.world;
    this.draw = draw;
    this.checkMoment = checkMoment;
    this.backup = new SimulatedBackup(world, cluster.root, draw.split());
    this.advice = new AdviceCheck(cluster, draw.split());
    var limits =
        new Archiver.Limits(
            50,
            (long) draw.magnitude(300, 5_000),
            16 << 10,
            (long) draw.magnitude(20_000, 1_000_000));
    this.settings =
        new Archiver.Settings(
            draw.chance(0.2) ? 10_000 : HOUR_MILLIS, (long) draw.magnitude(5_000, 100_000), limits);
  }

  @Override
  public void begin(long until) {
    world.whenTurned(this::recordState);
    backup.start(settings);
    advice.begin(until);
    var timeline = world.timeline();
    timeline.repeat(timeline.now(), until, () -> draw.below(6 * SECOND), () -> strike(until));
    timeline.repeat(timeline.now(), until, () -> draw.below(SECOND), this::restart);
    timeline.at(until, () -> backup.files.disk().capacity(Long.MAX_VALUE));
  }

  private void recordState(Group<?> group, Supplier<OptionalLong> digest) {
    var known = digests.computeIfAbsent(group.number(), _ -> new TreeMap<>());
    long applied = group.replica().applied();
    if (group.replica().hasBegun() && !group.isStopped() && !known.containsKey(applied)) {
      digest.get().ifPresent(hash -> known.put(applied, hash));
    }
  }

  /// Strikes a random fault. It does nothing from `until` on, because the timeline runs a repeated
  /// event once more after its end, when the backup must be left alone.
  private void strike(long until) {
    if (world.timeline().now() >= until) {
      return;
    }
    var disk = backup.files.disk();
    if (draw.chance(0.2)) {
      stepClock();
    } else if (draw.chance(0.1)) {
      loseFile();
    } else if (draw.chance(0.25)) {
      disk.capacity(disk.used() + draw.below(20_000));
      world.timeline().in(draw.below(2 * SECOND), () -> disk.capacity(Long.MAX_VALUE));
    } else {
      backup.killAfter(draw.below(10));
    }
  }

  private void stepClock() {
    if (draw.chance(0.3)) {
      backup.kill();
    }
    long millis = (long) draw.magnitude(1_000, 1_000 * HOUR_MILLIS);
    backup.stepClock(draw.chance(0.5) ? millis : -millis);
    world.coverage().record("clock of the backup stepped");
  }

  private void loseFile() {
    var disk = backup.files.disk();
    var names = disk.list("").stream().filter(name -> name.matches(".*\\.(log|base)")).toList();
    if (!names.isEmpty()) {
      backup.files.lose(draw.pick(names));
      hasLostFile = true;
      world.coverage().record("file of the archive lost");
    }
  }

  private void restart() {
    if (!backup.isRunning()) {
      world.coverage().record("backup command restarted");
      backup.start(settings);
    }
  }

  @Override
  public void finish() {
    backup.killAfter(-1);
    restart();
    // The [AdviceCheck] makes its own changes now, because the faults leave few changes of one
    // group in the archive. The time that this takes also suffices for the backup command to list
    // its directory.
    advice.begin(world.timeline().now() + CALM - SECOND);
    world.timeline().in(draw.below(CALM / 2), () -> backup.stepClock(-draw.below(10_000)));
    world.run(CALM);
    long healed = backup.now();
    world.runUntil(
        () -> backup.markTime() > healed || !backup.refusal().isEmpty(), SECOND / 10, REPAIR);
    check(
        backup.refusal().isEmpty(),
        "B3",
        "the backup refuses its own cluster: %s",
        backup.refusal());
    check(
        backup.markTime() > healed,
        "B3",
        "the backup does not catch up: %s",
        backup.log.reversed());
    backup.kill();
    if (backup.log.stream().anyMatch(line -> line.contains("has a gap"))) {
      world.coverage().record("gap in the archive");
    }
    try {
      checkArchive(healed);
    } catch (IOException | DamagedFileException | ArchiveException e) {
      throw new ViolationException("B1", "the archive cannot be restored: " + e.getMessage());
    }
  }

  private void checkArchive(long healed) throws IOException, DamagedFileException {
    var problems = new ArrayList<>(backup.problems());
    problems.removeIf(each -> hasLostFile && each.endsWith(" missing"));
    check(problems.isEmpty(), "B1", "the archive is damaged: %s", problems);
    check(
        settings.retentionMillis() < HOUR_MILLIS
            || backup.log.stream().noneMatch(line -> line.contains("the retention deletes")),
        "B5",
        "the retention has deleted a young generation");
    var marks = new ArrayList<>(backup.marks().keySet());
    for (int i = 0; i < RESTORED_MARKS && !marks.isEmpty(); i++) {
      checkMark(marks.remove(draw.below(marks.size())), Long.MIN_VALUE);
    }
    checkMark(backup.latest(), healed);
    advice.check(backup);
  }

  /// Restores one restore point, and checks the state of each group.
  ///
  /// @param complete the time up to which each group must have its entries
  private void checkMark(MomentId id, long complete) throws IOException {
    try (var extraction = backup.extract(id)) {
      var replay = extraction.replay();
      for (var group : replay.named()) {
        check(
            replay.timeOf(group) >= complete,
            "B3",
            "entries of group %s wait for ever",
            group.name());
        if (replay.timeOf(group) < replay.time()) {
          world.coverage().record("archived entry waits for its cause");
        }
        checkState(group);
      }
      var content = SimulatedBackup.restore(extraction, draw.chance(0.5) ? 0 : 1_000);
      content.keySet().retainAll(SimulatedCluster.GROUPS);
      checkMoment.accept(content);
      world.coverage().record("mark restored");
    }
  }

  /// Compares a replayed state with the digest that the replicas had at the same index, if there is
  /// one. Digests are taken only at the end of a node's turn, so some indexes have none.
  private void checkState(ReplayedGroup group) {
    var expected = digests.getOrDefault(group.number(), new TreeMap<>()).get(group.applied());
    if (expected != null) {
      world.coverage().record("restored state compared");
      check(
          group.hash() == expected,
          "B1",
          "the replay of group %s has another state at entry %s than its replicas",
          group.name(),
          group.applied());
    }
  }
}
