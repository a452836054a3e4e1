package io.quorate.cli.admin.snapshots;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Output;
import io.quorate.client.SnapshotSink;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.server.restore.zookeeper.ZooKeeperData;
import io.quorate.server.restore.zookeeper.ZooKeeperExport;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// Writes a snapshot as a data directory of ZooKeeper. Its only file is moved into place when it is
/// complete.
final class ZooKeeperDownload implements SnapshotSink, Closeable {
  private static final String UNFINISHED = "export";

  private final Path directory;
  private final boolean isNew;
  private final PartFile part;
  private final ZooKeeperExport export = new ZooKeeperExport();
  private long received;

  /// Creates the directory, or checks that it is empty.
  ///
  /// @throws UsageException if the directory cannot be used
  ZooKeeperDownload(Path directory, Output output) {
    this.directory = directory;
    this.isNew = Files.notExists(directory);
    try {
      if (isNew) {
        Files.createDirectory(directory, OwnerOnly.DIRECTORY);
      }
      requireEmpty();
    } catch (IOException e) {
      throw new UsageException(
          "cannot use %s: %s".formatted(directory, FileErrors.reason(directory, e)));
    }
    this.part = new PartFile(directory.resolve(UNFINISHED), output);
  }

  /// Fails unless the directory is empty, because ZooKeeper would mix older files with the new one.
  /// The remains of a killed export are allowed.
  private void requireEmpty() throws IOException {
    var inner = directory.resolve(ZooKeeperData.SUBDIRECTORY);
    var unfinished = PartFile.pathFor(directory.resolve(UNFINISHED));
    if (hasOther(directory, inner, unfinished) || (Files.exists(inner) && hasOther(inner))) {
      throw new UsageException(directory + " is not empty: choose a new directory");
    }
  }

  private static boolean hasOther(Path folder, Path... allowed) throws IOException {
    try (var inside = Files.list(folder)) {
      return !inside.allMatch(List.of(allowed)::contains);
    }
  }

  @Override
  public void take(byte[] piece, long remaining) throws IOException {
    try {
      export.add(Bytes.of(piece));
    } catch (MalformedException e) {
      throw EtcdDownload.unusable(e);
    }
    received += piece.length;
    part.progress("", received, remaining);
  }

  /// Makes the directory complete and durable, after the client has verified the snapshot.
  ///
  /// @param check may refuse the result before the directory is completed
  ZooKeeperExport.Result finish(Consumer<ZooKeeperExport.Result> check) throws IOException {
    try {
      var saved = export.finish(Channels.newOutputStream(part.channel()));
      check.accept(saved);
      // checked again, because another export may have finished just before this one began
      requireEmpty();
      Files.createDirectories(directory.resolve(ZooKeeperData.SUBDIRECTORY), OwnerOnly.DIRECTORY);
      ClusterSnapshot.forceEntry(part.completeAs(saved.fileIn(directory)));
      Directories.force(directory);
      ClusterSnapshot.forceEntry(directory);
      return saved;
    } catch (IOException e) {
      throw part.explain(e);
    } catch (MalformedException e) {
      throw EtcdDownload.unusable(e);
    }
  }

  /// Deletes what a failed export has created.
  @Override
  public void close() throws IOException {
    part.close();
    if (isNew && !hasOther(directory)) {
      Files.delete(directory);
    }
  }
}
