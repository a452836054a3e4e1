package io.quorate.server.restore.zookeeper;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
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

/// The data of a stopped ZooKeeper: its newest intact snapshot, and the transactions after it.
public final class ZooKeeperData {
  private static final String SUBDIRECTORY = "version-2";

  /// Each name ends with a zxid. A compressed snapshot has a suffix.
  private static final Pattern SNAPSHOT =
      Pattern.compile("snapshot\\.([0-9a-f]{1,15})(\\.gz|\\.snappy)?");

  private static final Pattern LOG = Pattern.compile("log\\.([0-9a-f]{1,15})(\\.gz)?");

  private final Progress progress;
  private final List<String> warnings = new ArrayList<>();
  private final ImportedTree tree;
  private final Replay replay;

  /// Whether a directory has files of ZooKeeper, itself or in `version-2`.
  public static boolean isIn(Path directory) {
    return Files.isDirectory(directory.resolve(SUBDIRECTORY))
        || (Files.isDirectory(directory)
            && !(list(directory, SNAPSHOT).isEmpty() && list(directory, LOG).isEmpty()));
  }

  /// Whether a file begins like a snapshot of ZooKeeper.
  public static boolean isSnapshot(Path file) {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (var in = Files.newInputStream(file)) {
      return Bytes.of(in.readNBytes(Integer.BYTES)).equals(Bytes.utf8(SnapshotLoader.LETTERS));
    } catch (IOException e) {
      return false;
    }
  }

  /// Reads and verifies all data.
  ///
  /// @param data ZooKeeper's `dataDir`
  /// @param logDirectory its `dataLogDir`; null if none was named
  /// @throws UsageException if files are missing, unreadable or damaged
  public ZooKeeperData(Path data, @Nullable Path logDirectory, Progress progress) {
    var logs = logDirectory == null ? data : logDirectory;
    this.progress = progress;
    var snapshots = list(data, SNAPSHOT);
    var logFiles = list(logs, LOG);
    // ZooKeeper 3.4 writes its first snapshot only after many transactions.
    if (snapshots.isEmpty() && !logFiles.containsKey(1L)) {
      throw new UsageException(
          "%s has no snapshot of ZooKeeper: name its dataDir, and its dataLogDir with --zookeeper-log-dir"
              .formatted(data));
    } else if (logFiles.isEmpty()) {
      throw new UsageException(
          "%s has no log of ZooKeeper, and a snapshot alone is incomplete: name its dataLogDir with --zookeeper-log-dir"
              .formatted(logs));
    }
    var intact = snapshots.isEmpty() ? emptyTree() : newestIntact(snapshots);
    tree = intact.getValue();
    replay = new Replay(tree, intact.getKey());
    replay(
        logFiles.tailMap(Objects.requireNonNullElse(logFiles.floorKey(intact.getKey()), 0L), true));
    if (replay.lastLogged() < intact.getKey() && intact.getKey().intValue() != 0) {
      var text =
          "The logs in %s end before the snapshot, so newer ones may be missing.".formatted(logs);
      if (logDirectory == null) {
        throw new UsageException(text + " Name ZooKeeper's dataLogDir with --zookeeper-log-dir.");
      }
      warnings.add(text);
    }
    try {
      requireReached(snapshots.isEmpty() ? 0 : snapshots.lastKey());
      tree.finish();
    } catch (MalformedException e) {
      throw damaged(data, e);
    }
    warnOfLosses();
  }

  /// The files of one kind, by their zxids.
  private static NavigableMap<Long, Path> list(Path directory, Pattern names) {
    var inner = directory.resolve(SUBDIRECTORY);
    var files = new TreeMap<Long, Path>();
    try (var all = Files.newDirectoryStream(Files.isDirectory(inner) ? inner : directory)) {
      for (var file : all) {
        var name = names.matcher(file.getFileName().toString());
        if (name.matches()) {
          // An unpacked copy has the shorter name.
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

  private static Map.Entry<Long, ImportedTree> emptyTree() {
    var empty = new ImportedTree();
    empty.addBuiltIn();
    return Map.entry(0L, empty);
  }

  /// The tree, with the zxid of its snapshot.
  private Map.Entry<Long, ImportedTree> newestIntact(NavigableMap<Long, Path> snapshots) {
    UsageException firstDamage = null;
    for (var each : snapshots.reversed().entrySet()) {
      var file = requirePlain(each.getValue());
      try {
        return Map.entry(each.getKey(), SnapshotLoader.load(file, progress));
      } catch (MalformedException e) {
        warnings.add(
            "%s is skipped, because %s. An older snapshot is used."
                .formatted(file, e.getMessage()));
        firstDamage = firstDamage == null ? damaged(file, e) : firstDamage;
      } catch (IOException e) {
        throw unreadable(file, e);
      }
    }
    throw requireNonNull(firstDamage);
  }

  private static Path requirePlain(Path file) {
    if (file.toString().endsWith(".gz") || file.toString().endsWith(".snappy")) {
      throw new UsageException(
          "%s is compressed: unpack it, or restart ZooKeeper without snapshot.compression.method"
              .formatted(file));
    } else if (!Files.isRegularFile(file)) {
      throw new UsageException(
          "%s is not a regular file, or links to none: copy ZooKeeper's files again"
              .formatted(file));
    }
    return file;
  }

  private void replay(NavigableMap<Long, Path> logs) {
    for (var each : logs.entrySet()) {
      var file = requirePlain(each.getValue());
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

  /// The logs must have all that a skipped snapshot had. The first zxid of an epoch is no
  /// transaction.
  private void requireReached(long ofSnapshot) throws MalformedException {
    if (replay.zxid() < ofSnapshot && (int) ofSnapshot != 0) {
      throw new MalformedException("the newest snapshot is damaged, and the logs end before it");
    } else if (replay.zxid() > LoadPart.MAX_REVISION / 2) {
      throw new MalformedException("the last zxid is too large");
    }
  }

  private void warnOfLosses() {
    var locked = tree.withUnsupportedAcl();
    if (!locked.isEmpty()) {
      warnings.add(
          "The ACLs of %s znodes, such as %s, name a scheme like sasl or x509, which no client can use here. Change them with --zookeeper-super-digest."
              .formatted(locked.size(), locked.getFirst()));
    }
    var hashed = tree.withOtherDigest();
    if (!hashed.isEmpty()) {
      warnings.add(
          "The ACLs of %s znodes, such as %s, have a digest that is not made with SHA-1, so no password matches it here. Change them with --zookeeper-super-digest."
              .formatted(hashed.size(), hashed.getFirst()));
    }
    if (tree.hasQuotas()) {
      warnings.add(
          "The quotas under /zookeeper/quota have no effect here. Give the group a quota instead.");
    }
  }

  private static UsageException damaged(Path path, MalformedException why) {
    return new UsageException(
        "%s is not usable: %s; stop ZooKeeper's leader, and copy all its files again"
            .formatted(path, why.getMessage()));
  }

  private static UsageException unreadable(Path path, IOException why) {
    return new UsageException("cannot read %s: %s".formatted(path, FileDisk.reason(why)));
  }

  /// Sentences for the operator.
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  public int znodes() {
    return tree.size();
  }

  /// The number of ephemerals, which are dropped with their sessions.
  public long ephemerals() {
    return tree.ephemerals();
  }

  public long lastZxid() {
    return replay.zxid();
  }

  /// The revisions of the group. They begin above the last zxid, so that new zxids are higher than
  /// all in a `Stat`.
  public SnapshotFormat.Head head() {
    return new SnapshotFormat.Head(0, revisionBefore() + 1 + tree.size(), -1);
  }

  private long revisionBefore() {
    return Math.max(1, replay.zxid());
  }

  /// Passes the keys of the tree on.
  public void readInto(StoreImport.Sink sink) {
    tree.writeTo(sink, revisionBefore(), progress);
  }
}
