package io.quorate.archive.write;

import io.quorate.archive.format.Ages;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks the complete generations of an archive, and deletes old ones. It deletes only whole
/// generations, the oldest first, and never the last intact one.
final class Generations {
  /// A complete base of the archive.
  ///
  /// @param ageMark the time of the base on the scale of [Ages], which leaves out steps of the
  ///   clock
  record Base(long number, long time, long ageMark, long bytes) {}

  private final Archive archive;
  private final ArchiveFiles files;
  private final Loop loop;
  private final Deque<Base> bases = new ArrayDeque<>();

  /// The numbers of the generations that have a missing or damaged file.
  private final Set<Long> damaged = new TreeSet<>();

  private long totalBytes;
  private long newLogBytes;

  Generations(Catalog catalog, ArchiveFiles files, Ages ages, Loop loop) {
    this.archive = catalog.archive();
    this.files = files;
    this.loop = loop;
    for (var each : catalog.generations()) {
      // The base backup was taken at some time while its first log file was written. For the
      // retention policy, it is dated at the end of that file, so that the inaccuracy can only keep
      // the previous generation longer than needed.
      long ageMark = ages.beginningOf(each.number() + 1);
      bases.add(new Base(each.number(), each.from(), ageMark, each.baseBytes()));
      if (each.log() == null) {
        damaged.add(each.number());
      }
    }
  }

  /// Deletes the bases that an earlier command has not finished.
  void deleteUnfinished() throws IOException {
    deleteBefore(files.list(), FileKind.PART, Long.MAX_VALUE);
  }

  @Nullable Base newest() {
    return bases.peekLast();
  }

  /// The number of the oldest base backup; 0 if the archive has none.
  long oldestNumber() {
    return bases.isEmpty() ? 0 : bases.getFirst().number;
  }

  void add(Base base) {
    bases.addLast(base);
  }

  void onNewestDamaged() {
    damaged.add(bases.getLast().number);
  }

  /// The total size of the archive's files at the last [#measure].
  long totalBytes() {
    return totalBytes;
  }

  /// The size of the log files of the newest generation at the last [#measure].
  long newLogBytes() {
    return newLogBytes;
  }

  private Optional<Base> secondIntact() {
    return bases.stream().skip(1).filter(each -> !damaged.contains(each.number)).findFirst();
  }

  /// Deletes the generations that are not needed to restore any moment at or after `keptFrom`,
  /// which is an [age mark][Base#ageMark].
  void trim(long keptFrom) throws IOException {
    while (secondIntact().filter(next -> next.ageMark <= keptFrom).isPresent()) {
      loop.info("the retention deletes generation " + bases.removeFirst().number);
    }
    deleteOlder();
  }

  /// Deletes the oldest generation if a later one is intact. The newest writes are worth more than
  /// the oldest ones, so a full disk shortens the retention.
  void makeRoom() throws IOException {
    if (secondIntact().isPresent()) {
      long dropped = bases.removeFirst().number;
      loop.warn(
          "the disk is full, so generation %s is deleted early. The archive now begins at %s: add space, or shorten --retention"
              .formatted(dropped, Archive.time(bases.getFirst().time)));
      deleteOlder();
    }
  }

  /// Deletes the files before the oldest generation that is kept. The bases go first, so that a
  /// crash leaves no generation without its log. The oldest base is renamed to the marker that
  /// tells readers why files are missing, because a rename needs no disk space.
  private void deleteOlder() throws IOException {
    var listing = files.list();
    long first = oldestNumber();
    var older = archive.among(listing, FileKind.BASE).headMap(first);
    var marker = archive.name(FileKind.EXPIRING, first);
    if (!older.isEmpty()) {
      files.rename(archive.name(FileKind.BASE, older.firstKey()), marker);
      listing = files.list();
    }
    deleteBefore(listing, FileKind.BASE, first);
    deleteBefore(listing, FileKind.LOG, first);
    deleteBefore(listing, FileKind.EXPIRING, Long.MAX_VALUE);
  }

  private void deleteBefore(Map<String, Long> listing, FileKind kind, long end) throws IOException {
    for (long number : archive.among(listing, kind).headMap(end).keySet()) {
      files.delete(archive.name(kind, number));
    }
  }

  void measure(Map<String, Long> listing) {
    long first = bases.isEmpty() ? 0 : bases.getLast().number;
    totalBytes =
        Stream.of(FileKind.values()).mapToLong(kind -> sum(archive.among(listing, kind))).sum();
    newLogBytes = sum(archive.among(listing, FileKind.LOG).tailMap(first));
  }

  private static long sum(Map<Long, Long> sizes) {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }
}
