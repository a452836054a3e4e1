package io.quorate.archive.write;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The complete generations of an archive. It deletes only whole ones, the oldest first, and never
/// the last.
final class Generations {
  record Base(long number, long time, long bytes) {}

  private final ArchiveFiles files;
  private final Loop loop;
  private final Deque<Base> bases = new ArrayDeque<>();
  private long totalBytes;
  private long newLogBytes;

  /// Deletes the bases that an earlier command has not finished.
  Generations(ArchiveFiles files, Catalog catalog, Loop loop) throws IOException {
    this.files = files;
    this.loop = loop;
    catalog
        .generations()
        .forEach(each -> bases.add(new Base(each.number(), each.from(), each.baseBytes())));
    for (long number : FileKind.PART.among(files.list()).keySet()) {
      files.delete(FileKind.PART.name(number));
    }
    measure();
  }

  @Nullable Base newest() {
    return bases.peekLast();
  }

  void add(Base base) {
    bases.addLast(base);
  }

  /// The size of all files at the last [#trim].
  long totalBytes() {
    return totalBytes;
  }

  /// The size of the log files of the newest generation at the last [#trim].
  long newLogBytes() {
    return newLogBytes;
  }

  /// Deletes the generations that no moment from `keptFrom` on needs.
  void trim(long keptFrom) throws IOException {
    while (bases.stream().skip(1).limit(1).anyMatch(next -> next.time <= keptFrom)) {
      loop.info("the retention deletes generation " + bases.removeFirst().number);
    }
    deleteOlder();
    measure();
  }

  /// The newest writes are worth more than the oldest ones, so a full disk shortens the retention.
  void makeRoom() throws IOException {
    if (bases.size() > 1) {
      long dropped = bases.removeFirst().number;
      loop.warn(
          "the disk is full, so generation %s is deleted early. The archive now begins at %s: add space, or shorten --retention"
              .formatted(dropped, Archive.time(bases.getFirst().time)));
      deleteOlder();
    }
  }

  /// The bases go first, so that a crash leaves no generation without its log.
  private void deleteOlder() throws IOException {
    if (bases.isEmpty()) {
      return;
    }
    var all = files.list();
    for (var kind : List.of(FileKind.BASE, FileKind.LOG)) {
      for (long number : kind.among(all).headMap(bases.getFirst().number).keySet()) {
        files.delete(kind.name(number));
      }
    }
  }

  private void measure() throws IOException {
    var all = files.list();
    long first = bases.isEmpty() ? 0 : bases.getLast().number;
    totalBytes = sum(all.values());
    newLogBytes = sum(FileKind.LOG.among(all).tailMap(first).values());
  }

  private static long sum(Collection<Long> sizes) {
    return sizes.stream().mapToLong(Long::longValue).sum();
  }
}
