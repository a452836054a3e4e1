package io.quorate.cli.admin.backup;

import io.quorate.archive.format.ReadableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Reads an archive in a bucket for a replay. It fetches the announced files in batches into a
/// temporary directory, because starting an rclone process for each log file would take longer than
/// the replay.
final class BucketReader implements ReadableFiles, Closeable {
  private static final int BATCH_FILES = 100;
  private static final long BATCH_BYTES = 256 << 20;

  private final Rclone bucket;
  private final Path workDirectory;
  private Map<String, Long> sizes = Map.of();
  private List<String> announced = List.of();
  private List<String> batch = List.of();
  private @Nullable TemporaryDirectory fetched;

  BucketReader(Rclone bucket, Path workDirectory) {
    this.bucket = bucket;
    this.workDirectory = workDirectory;
  }

  @Override
  public SortedMap<String, Long> list() throws IOException {
    var listing = bucket.list();
    sizes = listing;
    return listing;
  }

  @Override
  public void willRead(List<String> names) {
    announced = names.size() > 1 ? names : List.of();
  }

  @Override
  public InputStream read(String name, long offset) throws IOException {
    int next = announced.indexOf(name);
    if (next >= 0 && !batch.contains(name)) {
      fetch(announced.subList(next, Math.min(announced.size(), next + BATCH_FILES)));
    }
    return fetched != null && fetched.path().resolve(name).toFile().length() >= sizeOf(name)
        ? new ArchiveDirectory(fetched.path()).read(name, offset)
        : bucket.read(name, offset);
  }

  private long sizeOf(String name) {
    return Math.max(1, sizes.getOrDefault(name, 0L));
  }

  private void fetch(List<String> next) throws IOException {
    int count = 0;
    for (long bytes = 0; count < next.size() && bytes < BATCH_BYTES; count++) {
      bytes += sizeOf(next.get(count));
    }
    close();
    batch = next.subList(0, count);
    fetched = new TemporaryDirectory(workDirectory);
    try {
      bucket.fetch(batch, fetched.path());
    } catch (IOException e) {
      // The failure of the batch is ignored. A file that has not arrived is later read on its own,
      // which gives the error for that file.
    }
  }

  @Override
  public void close() throws IOException {
    if (fetched != null) {
      fetched.close();
      fetched = null;
    }
  }
}
