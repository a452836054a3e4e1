package io.quorate.simulation.workloads.archive;

import static java.util.Objects.requireNonNull;

import io.quorate.api.RangeResponse;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveId;
import io.quorate.archive.format.Archives;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.Compression;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.LogPoint;
import io.quorate.archive.format.MarkReader;
import io.quorate.archive.format.MomentId;
import io.quorate.archive.replay.ArchiveReplay;
import io.quorate.archive.replay.Extraction;
import io.quorate.archive.replay.Moments;
import io.quorate.archive.replay.Progress;
import io.quorate.archive.replay.Verification;
import io.quorate.archive.replay.Workspace;
import io.quorate.archive.write.Archiver;
import io.quorate.archive.write.BackupRun;
import io.quorate.archive.write.Status;
import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.replica.ports.WorkQueue;
import io.quorate.services.groups.KvStores;
import io.quorate.services.peers.Step;
import io.quorate.simulation.workloads.BackupCall;
import io.quorate.simulation.world.Caller;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.groups.GroupEngines;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A backup host with its disk. It runs the real archiver, and the real replay on stores in memory.
public final class SimulatedBackup {
  /// The wall-clock time at which a simulated world starts, in milliseconds since 1970.
  private static final long EPOCH = 1_800_000_000_000L;

  private static final Compression UNPACKED =
      new Compression() {
        @Override
        public Bytes pack(Bytes content) {
          return content;
        }

        @Override
        public Bytes unpack(Bytes packed, int length) {
          return packed;
        }
      };

  public final SimulatedFiles files;

  /// The lines that all backup commands and replays have logged.
  public final List<String> log = new ArrayList<>();

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private @Nullable SimulatedCommand command;
  private @Nullable BackupRun run;
  private long clockError;
  private IntPredicate isStalled = _ -> false;
  private boolean areBasesStalled;
  private String refusal = "";

  /// Creates a backup host with an empty disk.
  ///
  /// @param caller a caller that has the rights of `root`
  public SimulatedBackup(World world, Caller caller, Draw draw) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.files = new SimulatedFiles(draw.split());
  }

  /// The clock of the host, in milliseconds since 1970.
  public long now() {
    return EPOCH + elapsed() + clockError;
  }

  /// The monotonic clock of the host, in milliseconds.
  public long elapsed() {
    return world.timeline().now() / 1_000_000;
  }

  public void stepClock(long millis) {
    clockError += millis;
  }

  // The methods below control the backup command.

  public void start(Archiver.Settings settings) {
    var started = new SimulatedCommand(this, world, caller, draw.split());
    command = started;
    int suffix = 1 + draw.below(ArchiveId.MAX_SUFFIX);
    run = new BackupRun(files, UNPACKED, _ -> {}, started, started, settings, suffix);
    started.after(0, run::start);
  }

  public boolean isRunning() {
    return command != null;
  }

  /// Kills the backup command. Its host may lose the writes that were not forced to disk.
  public void kill() {
    if (command != null) {
      command.end();
    }
    command = null;
    run = null;
    files.killAfter(-1);
    files.disk().crash(draw.pick(List.of(SimulatedDisk.Loss.values())));
  }

  /// Arranges that the backup command is killed after the given number of further file operations.
  /// A negative number cancels that.
  public void killAfter(int operations) {
    files.killAfter(operations);
  }

  /// The status of the running command.
  public Status status() {
    return requireNonNull(run).status();
  }

  /// Returns the [Status#markTime] of the backup command, or 0 if no command is running or it has
  /// not written a restore point yet.
  public long markTime() {
    return run == null || status().end() == null ? 0 : status().markTime();
  }

  /// Makes all of the backup command's calls for the given groups fail.
  public void stall(IntPredicate groups) {
    isStalled = groups;
  }

  /// Sets whether all attempts to take a base backup fail.
  public void stallBases(boolean areStalled) {
    areBasesStalled = areStalled;
  }

  boolean areBasesStalled() {
    return areBasesStalled;
  }

  boolean isStalled(int group) {
    return isStalled.test(group);
  }

  void log(String line) {
    log.add(line);
    world.trace().line(() -> "the backup says: " + line);
  }

  void onRefusal(String why) {
    refusal = why;
  }

  /// Returns why the backup command has ended by itself, or an empty string if it has not.
  public String refusal() {
    return refusal;
  }

  // The methods below read and replay the archive.

  public List<Archive> archives() throws IOException {
    return Archives.in(files, UNPACKED);
  }

  /// The catalog of the archive that was written last.
  public Catalog catalog() throws IOException {
    var all = archives();
    return Catalog.read(Archives.current(all).orElseGet(all::getFirst));
  }

  /// Returns the archive's restore points in order, each with its time.
  public Map<MomentId, Long> marks() throws IOException, DamagedFileException {
    Map<MomentId, Long> times = new LinkedHashMap<>();
    long reached = 0;
    for (var generation : catalog().generations()) {
      if (generation.number() > reached) {
        reached = generation.last().point().file();
        try (var marks =
            new MarkReader(
                generation.archive(), generation.files(), generation.number(), LogPoint.END)) {
          for (var mark = marks.next(); mark != null; mark = marks.next()) {
            times.put(generation.at(marks.point()), mark.time());
          }
        }
      }
    }
    return times;
  }

  public ArchiveReplay.Ports ports() {
    return new ArchiveReplay.Ports(
        HeapWorkspace::new,
        new Progress() {
          @Override
          public void onProgress(Step step, long done, long total) {}

          @Override
          public void warn(String line) {
            log(line);
          }

          @Override
          public void onDamage(String line) {
            log("skipped: " + line);
          }
        });
  }

  /// Extracts the state of all groups at the given time from the archive.
  public Extraction extract(long time) throws IOException {
    return Extraction.at(ports(), catalog(), time, null);
  }

  public Extraction extract(MomentId id) throws IOException {
    return Extraction.of(ports(), catalog(), id, null);
  }

  public MomentId latest() throws IOException {
    return new Moments(catalog()).latest();
  }

  /// The problems that a verification of all generations finds.
  public List<String> problems() throws IOException {
    return Verification.of(ports(), catalog(), _ -> true).problems();
  }

  /// All keys of each group, after a restore of the extracted snapshots.
  public static Map<String, RangeResponse> restore(Extraction extraction, long bump)
      throws IOException {
    var content = new TreeMap<String, RangeResponse>();
    for (var group : extraction.replay().named()) {
      var file = new WireWriter();
      extraction.write(group, OptionalLong.of(bump), chunk -> file.raw(chunk.bytes()));
      content.put(group.name(), BackupCall.keysAfterRestore(group.name(), file.toBytes()));
    }
    return content;
  }

  private record HeapWorkspace(KvStores stores, WorkQueue work) implements Workspace {
    HeapWorkspace() {
      this(new WorkQueue());
    }

    private HeapWorkspace(WorkQueue work) {
      this(
          new KvStores(
              new StorePorts(new HeapEngines(), work, work),
              new GroupEngines(new HeapEngines()),
              StoreLimits.DEFAULT,
              (_, _) -> {}),
          work);
    }

    @Override
    public void close() {}
  }
}
