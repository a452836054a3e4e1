package io.quorate.simulation.workloads.archive;

import io.quorate.api.RangeResponse;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.Compression;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.MarkReader;
import io.quorate.archive.replay.Extraction;
import io.quorate.archive.replay.Progress;
import io.quorate.archive.replay.Replay;
import io.quorate.archive.replay.Workspace;
import io.quorate.archive.write.Archiver;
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
import io.quorate.store.storage.engine.GroupEngines;
import io.quorate.store.storage.engine.HeapEngines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A backup host with its disk. It runs the real archiver, and the real replay on stores in memory.
public final class SimulatedBackup {
  /// The start of a world, in milliseconds since 1970.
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
  public final Archive archive;

  /// The lines of all commands and replays.
  public final List<String> log = new ArrayList<>();

  private final World world;
  private final Caller caller;
  private final Draw draw;
  private @Nullable SimulatedCommand command;
  private @Nullable Archiver archiver;
  private IntPredicate isStalled = _ -> false;
  private String refusal = "";

  /// @param caller may call as `root`
  public SimulatedBackup(World world, Caller caller, Draw draw) {
    this.world = world;
    this.caller = caller;
    this.draw = draw;
    this.files = new SimulatedFiles(draw.split());
    this.archive = new Archive(files, UNPACKED);
  }

  /// The clock of the host, in milliseconds since 1970.
  public long now() {
    return EPOCH + world.timeline().now() / 1_000_000;
  }

  // The command

  public void start(Archiver.Settings settings) {
    var started = new SimulatedCommand(this, world, caller, draw.split());
    command = started;
    started.after(
        0,
        () -> {
          try {
            archiver = new Archiver(archive, started, started, settings);
            archiver.start();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  public boolean isRunning() {
    return command != null;
  }

  /// The command ends, and its host may lose what was not forced.
  public void kill() {
    if (command != null) {
      command.end();
    }
    command = null;
    archiver = null;
    files.killAfter(-1);
    files.disk().crash(draw.pick(List.of(SimulatedDisk.Loss.values())));
  }

  /// The same before a later operation on a file.
  public void killAfter(int operations) {
    files.killAfter(operations);
  }

  /// See [Archiver.Status#markTime]; 0 while no command runs.
  public long markTime() {
    return archiver == null ? 0 : archiver.status().markTime();
  }

  /// Lets all calls for some groups fail.
  public void stall(IntPredicate groups) {
    isStalled = groups;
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

  /// Why the command has ended by itself; empty if it has not.
  public String refusal() {
    return refusal;
  }

  // The replay

  public Catalog catalog() throws IOException {
    return Catalog.read(archive);
  }

  /// The times of the marks that can be restored.
  public List<Long> marks() throws IOException, DamagedFileException {
    var times = new TreeSet<Long>();
    for (var generation : catalog().generations()) {
      try (var marks = new MarkReader(archive, generation)) {
        for (var mark = marks.next(); mark != null; mark = marks.next()) {
          times.add(Math.max(mark.time(), generation.from()));
        }
      }
    }
    return List.copyOf(times);
  }

  public Replay.Ports ports() {
    return new Replay.Ports(
        archive,
        HeapWorkspace::new,
        new Progress() {
          @Override
          public void onProgress(Step step, long done, long total) {}

          @Override
          public void warn(String line) {
            log(line);
          }
        });
  }

  /// Extracts all groups.
  public Extraction extract(long time) throws IOException {
    return Extraction.at(ports(), catalog(), time, null);
  }

  /// All keys of each group, after a restore of the extracted snapshots.
  public static Map<String, RangeResponse> restore(Extraction extraction, long bump)
      throws IOException {
    var content = new TreeMap<String, RangeResponse>();
    for (var group : extraction.replay().named()) {
      var file = new WireWriter();
      extraction.write(group, bump, chunk -> file.raw(chunk.bytes()));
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
