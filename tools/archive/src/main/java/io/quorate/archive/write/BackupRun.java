package io.quorate.archive.write;

import static java.util.Objects.requireNonNull;

import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.ArchiveId;
import io.quorate.archive.format.Archives;
import io.quorate.archive.format.Compression;
import io.quorate.store.cluster.directory.ClusterPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// One run of `quorate backup run`. It finds the archive of the cluster that answers, or begins a
/// new one beside the archives of other clusters. It also begins a new archive if the files of the
/// current one are removed.
public final class BackupRun {
  /// Port to the lock files in the archive's directory, which keep other backup commands from
  /// writing the same archive.
  public interface Locks {
    /// Takes a lock and holds it until the command ends. Throws if another command holds it.
    /// Creates the directory and the lock again if they were removed.
    void take(String name) throws IOException;
  }

  public static final String LOCK_SUFFIX = ".lock";

  /// The lock for an archive whose files have no prefix. Version 0.7.0 knows only this lock, and
  /// would overwrite the log files of a second writer.
  public static final String UNPREFIXED_LOCK = "lock";

  private static final long PAUSE_MILLIS = 1_000;
  private static final int FAILURES_PER_WARNING = 10;

  private final ArchiveFiles files;
  private final Compression compression;
  private final Locks locks;
  private final Source source;
  private final Loop loop;
  private final Archiver.Settings settings;
  private int suffix;

  /// The archives that have the cluster's id, and that this run has not yet tried to continue.
  private final Deque<Archive> candidates = new ArrayDeque<>();

  private long cluster;
  private volatile long failures;
  private volatile long removedAt = Status.NO_GAP;
  private volatile @Nullable Archiver archiver;

  /// Prepares a run of the backup.
  ///
  /// @param suffix a random [ArchiveId#suffix] above 0, in case an archive needs a new id
  public BackupRun(
      ArchiveFiles files,
      Compression compression,
      Locks locks,
      Source source,
      Loop loop,
      Archiver.Settings settings,
      int suffix) {
    this.files = files;
    this.compression = compression;
    this.locks = locks;
    this.source = source;
    this.loop = loop;
    this.settings = settings;
    this.suffix = suffix;
  }

  /// Asks the cluster for its id, and then opens its archive. This must be the first call on the
  /// loop.
  ///
  /// This method and later actions on the loop throw [UncheckedIOException] if no archive can be
  /// opened.
  public void start() {
    source.read(
        OptionalInt.empty(),
        ReadLogRequest.newBuilder().setGroup(ClusterPlan.DEFAULT_GROUP).build(),
        response -> onCluster(response.getHeader().getClusterId()),
        this::onFailure);
  }

  private void onFailure(String why) {
    long before = failures;
    failures = before + 1;
    if (before % FAILURES_PER_WARNING == 0) {
      loop.warn("cannot read the log of the group default: " + why);
    }
    loop.after(PAUSE_MILLIS, this::start);
  }

  private void onCluster(long id) {
    cluster = id;
    try {
      locks.take(Long.toHexString(cluster) + LOCK_SUFFIX);
      var all = Archives.in(files, compression);
      var current = Archives.current(all).orElse(null);
      for (var each : all) {
        if (each.id().cluster() != cluster) {
          leave(each, "it has another id");
        } else if (each.equals(current)) {
          candidates.addFirst(each);
        } else {
          candidates.addLast(each);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    tryNext();
  }

  private void leave(Archive other, String why) {
    loop.warn(
        "the directory holds %s, the archive of another cluster: %s. This command neither continues nor deletes it"
            .formatted(other.id(), why));
  }

  private void tryNext() {
    try {
      var archive =
          candidates.isEmpty()
              ? new Archive(new ArchiveId(cluster, suffix), files, compression)
              : identified(candidates.removeFirst());
      var next =
          new Archiver(
              archive,
              files,
              source,
              loop,
              settings,
              why -> onOtherCluster(archive, why),
              () -> onRemoved(archive));
      archiver = next;
      next.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Gives the archive an id if version 0.7.0 wrote it without one. Its files keep their names,
  /// which have no prefix.
  private Archive identified(Archive archive) throws IOException {
    if (archive.prefix().isEmpty()) {
      locks.take(UNPREFIXED_LOCK);
    }
    if (archive.id().suffix() != 0) {
      return archive;
    }
    // the archive's id gets a different suffix than the one that this run would give a new archive
    var id = new ArchiveId(cluster, suffix % ArchiveId.MAX_SUFFIX + 1);
    files.touch(Archives.idFile(id));
    return new Archive(id, "", files, compression);
  }

  /// Begins a new archive after the files of the old one have disappeared. The new archive gets
  /// another id, so a copy of the old one in a bucket stays as it is.
  private void onRemoved(Archive archive) {
    loop.warn("the files of the archive %s are gone, so a new one begins".formatted(archive.id()));
    failures = status().failures() + 1;
    removedAt = loop.elapsed();
    archiver = null;
    suffix = (suffix + 1) % ArchiveId.MAX_SUFFIX + 1;
    candidates.clear();
    onCluster(cluster);
  }

  private void onOtherCluster(Archive archive, String why) {
    if (requireNonNull(archiver).hasWritten() || archive.id().suffix() == suffix) {
      loop.fail(
          "the cluster that answers is not the cluster of the archive %s: %s. Check --endpoints. The next start of this command begins a new archive beside the old one"
              .formatted(archive.id(), why));
    } else {
      leave(archive, why);
      tryNext();
    }
  }

  /// Returns the latest [Status] of this backup run. Any thread may call this method.
  public Status status() {
    var present = archiver;
    return (present == null ? Status.NONE : present.status()).withEarlier(failures, removedAt);
  }

  /// Stops the archiver, if there is one, as [Archiver#stop] describes.
  public void stop() {
    var present = archiver;
    if (present != null) {
      present.stop();
    }
  }
}
