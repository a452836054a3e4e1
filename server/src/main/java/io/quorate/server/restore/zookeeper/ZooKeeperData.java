package io.quorate.server.restore.zookeeper;

import io.quorate.base.MalformedException;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.FileDisk;
import io.quorate.server.restore.Progress;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.StoreImport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The data of a ZooKeeper: its newest intact snapshot and the transactions after it, or a single
/// snapshot.
public final class ZooKeeperData {
  /// The folder for the files in a `dataDir` or a `dataLogDir`.
  public static final String SUBDIRECTORY = "version-2";

  /// Matches the names of ZooKeeper's snapshot files, which end with a zxid as those of its logs
  /// do. A compressed snapshot has a further suffix.
  private static final Pattern SNAPSHOT =
      Pattern.compile("snapshot\\.([0-9a-f]{1,15})(\\.gz|\\.snappy)?");

  private static final Pattern LOG = Pattern.compile("log\\.([0-9a-f]{1,15})(\\.gz)?");

  private final Progress progress;
  private final List<String> warnings = new ArrayList<>();
  private final List<String> losses = new ArrayList<>();
  private final MemoryTree tree;

  /// Whether a directory has files of ZooKeeper, itself or in `version-2`.
  public static boolean isIn(Path directory) {
    return Files.isDirectory(directory.resolve(SUBDIRECTORY))
        || (Files.isDirectory(directory)
            && !(list(directory, SNAPSHOT).isEmpty() && list(directory, LOG).isEmpty()));
  }

  /// Whether a file begins like a snapshot of ZooKeeper, compressed or not.
  public static boolean isSnapshot(Path file) {
    return Files.isRegularFile(file) && SnapshotLoader.isSnapshot(file);
  }

  /// Reads and verifies all data.
  ///
  /// @param data ZooKeeper's `dataDir`, or a single snapshot
  /// @param logDirectory its `dataLogDir`; null if none was named
  /// @throws UsageException if files are missing, unreadable or damaged
  public ZooKeeperData(Path data, @Nullable Path logDirectory, Progress progress) {
    this.progress = progress;
    try {
      tree =
          Files.isDirectory(data)
              ? readDirectory(data, logDirectory)
              : readSingle(data, logDirectory);
      if (tree.newestZxid() > LoadPart.MAX_REVISION / 2) {
        throw new MalformedException("the last zxid is too large");
      }
      tree.finish();
    } catch (MalformedException e) {
      throw damaged(data, e);
    }
    warnings.addAll(ImportNotes.of(tree));
  }

  private MemoryTree readSingle(Path file, @Nullable Path logDirectory) throws MalformedException {
    if (logDirectory != null) {
      throw new UsageException(
          "--zookeeper-log-dir needs ZooKeeper's dataDir: name that instead of " + file);
    }
    var loaded = load(file);
    var name = SNAPSHOT.matcher(String.valueOf(file.getFileName()));
    loaded.reach(name.matches() ? Long.parseLong(name.group(1), 16) : 0);
    warnings.add(
        "A single snapshot lacks all later writes, and may lack some from while it was taken. To"
            + " import those too, name the dataDir of a stopped ZooKeeper.");
    return loaded;
  }

  private MemoryTree readDirectory(Path data, @Nullable Path logDirectory)
      throws MalformedException {
    var logs = Objects.requireNonNullElse(logDirectory, data);
    var snapshots = list(data, SNAPSHOT);
    var logFiles = list(logs, LOG);
    var intact = newestIntact(data, snapshots, logFiles);
    long start = intact == null ? 0 : intact.getKey();
    var loaded = intact == null ? emptyTree() : intact.getValue();
    var replay = new TxnLogReplay(loaded, start);
    replay(
        replay, logFiles.tailMap(Objects.requireNonNullElse(logFiles.floorKey(start), 0L), true));
    if (intact == null && replay.hasMissedZnodes()) {
      throw noSnapshot(data);
    }
    // If a damaged snapshot was skipped, the logs must reach at least its zxid.
    if (!snapshots.isEmpty() && endsBefore(replay.zxid(), snapshots.lastKey())) {
      throw new MalformedException("the newest snapshot is damaged, and the logs end before it");
    }
    boolean isPartial = loaded.newestZxid() > replay.zxid();
    if (logFiles.isEmpty() || endsBefore(replay.lastLogged(), start)) {
      var text =
          "%s has no log that continues the snapshot, so later writes may be missing. If ZooKeeper has a dataLogDir, name it with --zookeeper-log-dir"
              .formatted(logs);
      if (logDirectory == null) {
        throw new UsageException(text + ". To import the snapshot alone, name its file.");
      }
      losses.add(text);
    }
    if (isPartial) {
      losses.add(
          "the snapshot has only some of the writes between 0x%s and 0x%s, and no log has the others"
              .formatted(Long.toHexString(replay.zxid()), Long.toHexString(loaded.newestZxid())));
    }
    loaded.reach(replay.zxid());
    return loaded;
  }

  /// Whether the logs end before a snapshot's zxid. The first zxid of an epoch is exempt, because
  /// it belongs to no transaction, so no log has it.
  private static boolean endsBefore(long logged, long ofSnapshot) {
    return logged < ofSnapshot && (int) ofSnapshot != 0;
  }

  /// Lists the snapshots or the logs in a directory, by the zxids in their names.
  private static NavigableMap<Long, Path> list(Path directory, Pattern names) {
    var inner = directory.resolve(SUBDIRECTORY);
    var files = new TreeMap<Long, Path>();
    try (var all = Files.newDirectoryStream(Files.isDirectory(inner) ? inner : directory)) {
      for (var file : all) {
        var name = names.matcher(file.getFileName().toString());
        if (name.matches()) {
          // If a file exists both compressed and unpacked, the unpacked one is used. It has the
          // shorter name.
          files.merge(
              Long.parseLong(name.group(1), 16),
              file,
              (one, other) -> one.compareTo(other) < 0 ? one : other);
        }
      }
      return files;
    } catch (IOException e) {
      throw unreadable(directory, e);
    }
  }

  private static MemoryTree emptyTree() {
    var empty = new MemoryTree();
    empty.addBuiltIn();
    return empty;
  }

  /// Loads the newest intact snapshot, and returns its tree with its zxid.
  ///
  /// @return null if there is no intact snapshot, and the logs begin with the first transaction of
  ///   an epoch. ZooKeeper 3.4 writes its first snapshot only after many transactions
  private Map.@Nullable Entry<Long, MemoryTree> newestIntact(
      Path data, NavigableMap<Long, Path> snapshots, NavigableMap<Long, Path> logs) {
    UsageException firstDamage = null;
    for (var each : snapshots.reversed().entrySet()) {
      var file = each.getValue();
      try {
        return Map.entry(each.getKey(), load(file));
      } catch (MalformedException e) {
        warnings.add(
            "%s is skipped, because %s. Older files are used.".formatted(file, e.getMessage()));
        firstDamage = firstDamage == null ? damaged(file, e) : firstDamage;
      }
    }
    if (logs.isEmpty() || logs.firstKey().intValue() != 1) {
      throw firstDamage == null ? noSnapshot(data) : firstDamage;
    }
    long epoch = logs.firstKey() >> Integer.SIZE;
    if (epoch > 1) {
      if (firstDamage != null) {
        // The import fails, because the damaged snapshot may hold writes of earlier epochs that the
        // logs lack.
        throw firstDamage;
      }
      losses.add(
          "%s has no snapshot, and the logs begin in epoch %s. Any earlier writes are missing"
              .formatted(data, epoch));
    }
    return null;
  }

  private MemoryTree load(Path snapshot) throws MalformedException {
    try {
      return SnapshotLoader.load(requireRegular(snapshot), progress);
    } catch (IOException e) {
      throw unreadable(snapshot, e);
    }
  }

  private static Path requireRegular(Path file) {
    if (!Files.isRegularFile(file)) {
      throw new UsageException(
          "%s is not a regular file, or links to none: copy ZooKeeper's files again"
              .formatted(file));
    }
    return file;
  }

  private void replay(TxnLogReplay replay, NavigableMap<Long, Path> logs) {
    for (var each : logs.entrySet()) {
      var file = requireRegular(each.getValue());
      if (file.toString().endsWith(".gz")) {
        throw new UsageException("the log %s is compressed: unpack it".formatted(file));
      }
      try {
        if (TransactionLog.read(file, replay::apply)) {
          warnings.add(
              "%s is empty or ends with an incomplete record, as after a crash.".formatted(file));
        }
        progress.onProgress(
            Progress.Step.CHECKING, logs.headMap(each.getKey(), true).size(), logs.size());
      } catch (MalformedException e) {
        throw damaged(file, e);
      } catch (IOException e) {
        throw unreadable(file, e);
      }
    }
  }

  private static UsageException noSnapshot(Path data) {
    return new UsageException(
        "%s has no snapshot of ZooKeeper: name its dataDir, and its dataLogDir with --zookeeper-log-dir"
            .formatted(data));
  }

  private static UsageException damaged(Path path, MalformedException why) {
    return new UsageException(
        "%s is not usable: %s; stop ZooKeeper's leader, and copy all its files again"
            .formatted(path, why.getMessage()));
  }

  private static UsageException unreadable(Path path, IOException why) {
    return new UsageException("cannot read %s: %s".formatted(path, FileDisk.reason(why)));
  }

  /// Returns the warnings about the imported data, as sentences for the operator.
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /// Returns the reasons why the imported data may lack acknowledged writes, even though the
  /// operator has named ZooKeeper's directories and not just a single snapshot.
  public List<String> losses() {
    return List.copyOf(losses);
  }

  public int znodes() {
    return tree.size();
  }

  /// The number of ephemerals, which are dropped with their sessions.
  public long ephemerals() {
    return tree.ephemerals();
  }

  public LargestZnode largest() {
    return tree.largest();
  }

  public long lastZxid() {
    return tree.newestZxid();
  }

  /// Returns the revisions of the imported group. They begin above the last zxid, so that new zxids
  /// are higher than any zxid in a `Stat`.
  public SnapshotFormat.Head head() {
    return new SnapshotFormat.Head(0, revisionBefore() + 1 + tree.size(), -1);
  }

  private long revisionBefore() {
    return Math.max(1, lastZxid());
  }

  /// Passes the keys of the imported tree to a sink.
  public void readInto(StoreImport.Sink sink) {
    tree.writeTo(sink, revisionBefore(), progress);
  }
}
