package io.quorate.cli.admin.snapshots;

import static java.util.Objects.requireNonNull;

import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Output;
import io.quorate.client.BackupSink;
import io.quorate.client.Snapshot;
import io.quorate.client.SnapshotSink;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.ExclusiveFile;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.server.restore.SnapshotFile;
import io.quorate.store.cluster.directory.GroupEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes the snapshots of all groups to a directory.
public final class BackupDownload implements BackupSink, Closeable {
  public record Saved(Path file, Snapshot snapshot) {}

  private final Path directory;
  private final Output output;
  private final boolean isNew;
  private final ExclusiveFile marker;
  private final Map<String, Saved> saved = new LinkedHashMap<>();
  private @Nullable SnapshotDownload current;

  /// Prepares the directory for the snapshots.
  ///
  /// @throws UsageException if the directory cannot be used
  public BackupDownload(Path directory, Output output) {
    this.directory = directory;
    this.output = output;
    this.isNew = Files.notExists(directory);
    try {
      marker = ClusterSnapshot.prepare(directory);
    } catch (IOException e) {
      throw new UsageException(
          "cannot use %s: %s".formatted(directory, FileErrors.reason(directory, e)));
    }
  }

  @Override
  public SnapshotSink begin(String group) throws IOException {
    if (!GroupEntry.isName(group)) {
      throw new IOException("the node has sent the invalid group name \"%s\"".formatted(group));
    }
    closeCurrent();
    current =
        new SnapshotDownload(ClusterSnapshot.newFile(directory, group, saved.keySet()), output);
    return current;
  }

  @Override
  public void end(String group, Snapshot snapshot) throws IOException {
    saved.put(group, new Saved(requireNonNull(current).complete(), snapshot));
  }

  /// The groups that the saved snapshot of `default` lists.
  List<GroupEntry> otherGroups() {
    var first = requireNonNull(saved.get(GroupEntry.DEFAULT));
    return new SnapshotFile(first.file).check().summary().groups().groups();
  }

  /// Makes the directory complete and durable.
  ///
  /// @return its files by the name of the group
  public Map<String, Saved> complete() throws IOException {
    var sums = new LinkedHashMap<String, String>();
    saved.forEach((group, each) -> sums.put(group, each.snapshot.sha256()));
    ClusterSnapshot.complete(directory, marker, sums);
    return saved;
  }

  /// Deletes the file of an incomplete download. A save that has failed before its first snapshot
  /// leaves nothing behind.
  @Override
  public void close() throws IOException {
    try (marker) {
      closeCurrent();
      if (saved.isEmpty()) {
        ClusterSnapshot.abandon(directory, marker, isNew);
      }
    }
  }

  private void closeCurrent() throws IOException {
    if (current != null) {
      current.close();
    }
  }
}
