package io.quorate.archive.format;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// What can be restored from an archive.
///
/// @param generations the generations (each a base and its log), oldest first
/// @param stretches the runs of consecutive log files, oldest first
/// @param heads the summary of each log file's first frame, by the number of the file
/// @param lastNumber the highest number of a log file or a base; 0 if there is none

public record Catalog(
    Archive archive,
    List<Generation> generations,
    List<Stretch> stretches,
    NavigableMap<Long, FileHead> heads,
    List<Problem> problems,
    long lastNumber) {
  private static final int ATTEMPTS = 3;

  /// Reads the catalog of an archive. It reads only the beginnings and ends of the files, so it
  /// does not notice damage in between.
  public static Catalog read(Archive archive) throws IOException {
    return read(archive, null);
  }

  /// Reads the catalog of an archive, and also verifies the checksums of all frames.
  ///
  /// @param onChecked receives the size of each checked frame
  public static Catalog check(Archive archive, LongConsumer onChecked) throws IOException {
    return read(archive, onChecked);
  }

  /// Reads the catalog, and tries again if files have disappeared meanwhile. A running backup may
  /// be deleting a generation, whose files would be reported as missing.
  private static Catalog read(Archive archive, @Nullable LongConsumer onChecked)
      throws IOException {
    var listing = archive.files().list();
    for (int attempt = 1; ; attempt++) {
      var catalog = read(archive, listing, onChecked);
      if (catalog.problems.isEmpty() || attempt == ATTEMPTS) {
        return catalog;
      }
      var before = listing;
      listing = archive.files().list();
      if (listing.keySet().containsAll(before.keySet())) {
        return catalog;
      }
    }
  }

  private static Catalog read(
      Archive archive, Map<String, Long> listing, @Nullable LongConsumer onChecked)
      throws IOException {
    var logs = archive.among(listing, FileKind.LOG);
    var bases = archive.among(listing, FileKind.BASE);
    var index = FileHead.readIndex(archive, listing);
    var scan = new LogScan(archive, logs, index, onChecked);
    var problems = scan.problems;
    long lastNumber = Math.max(scan.lastNumber, bases.isEmpty() ? 0 : bases.lastKey());
    long lastIndexed = index.isEmpty() ? 0 : index.lastKey();
    var lastName = archive.name(FileKind.LOG, lastIndexed);
    // The index may be newer than the listing of the files, so they are listed again before a file
    // counts as missing.
    if (lastIndexed > lastNumber && !archive.files().list().containsKey(lastName)) {
      problems.add(missing(archive, FileKind.LOG, lastIndexed));
      lastNumber = lastIndexed;
    }
    var unfinished = archive.among(listing, FileKind.PART);
    for (var head : scan.heads.values()) {
      long named = head.newestBase();
      // A base that is older than the first log file is not reported as missing, because the
      // retention policy has deleted it.
      if (named >= logs.firstKey() && !bases.containsKey(named) && !unfinished.containsKey(named)) {
        problems.add(missing(archive, FileKind.BASE, named));
      }
    }
    var generations = new ArrayList<Generation>();
    for (var base : bases.entrySet()) {
      long number = base.getKey();
      if (number > scan.lastNumber || logs.floorKey(number) == null) {
        problems.add(missing(archive, FileKind.LOG, number));
      }
      try {
        var generation = generation(archive, number, base.getValue(), scan.stretches);
        if (onChecked != null) {
          Frames.check(archive, generation.baseName(), base.getValue() - Long.BYTES, onChecked);
        }
        generations.add(generation);
      } catch (DamagedFileException e) {
        problems.add(new Problem(FileKind.BASE, number, String.valueOf(e.getMessage())));
      }
    }
    var expiring = archive.among(listing, FileKind.EXPIRING);
    problems.removeIf(each -> expiring.higherKey(each.file()) != null);
    return new Catalog(
        archive, generations, scan.stretches, scan.heads, List.copyOf(problems), lastNumber);
  }

  private static Problem missing(Archive archive, FileKind kind, long number) {
    return new Problem(kind, number, archive.name(kind, number) + " is missing");
  }

  private static Generation generation(
      Archive archive, long number, long bytes, List<Stretch> stretches)
      throws IOException, DamagedFileException {
    var name = archive.name(FileKind.BASE, number);
    var base = BaseIndex.read(archive, name, bytes);
    var log =
        stretches.stream()
            .filter(each -> each.files().containsKey(number))
            .findFirst()
            .orElse(null);
    if (log != null && log.origin().cluster() != base.cluster()) {
      throw new DamagedFileException(name, "it and its log belong to different clusters");
    }
    return new Generation(archive, number, base, bytes, log);
  }

  /// Returns the [Stretch] of log files to which a backup can append, or null if the newest files
  /// are damaged or missing.
  public @Nullable Stretch open() {
    var last = stretches.isEmpty() ? null : stretches.getLast();
    return last != null && last.damage() == null && last.end().file() == lastNumber ? last : null;
  }

  /// Whether the log of a [Generation] continues without a gap up to the archive's newest log file.
  public boolean isCurrent(Generation generation) {
    var open = open();
    return open != null && open.files().containsKey(generation.number());
  }

  /// The time of the newest base that the log of the generation before it does not reach.
  public OptionalLong endOfLastGap() {
    for (int i = generations.size() - 1; i > 0; i--) {
      if (!generations.get(i - 1).reaches(generations.get(i).number())) {
        return OptionalLong.of(generations.get(i).from());
      }
    }
    return OptionalLong.empty();
  }

  /// Returns the identity of the cluster that was archived last, or null if no file reveals it.
  public LogHead.@Nullable Origin origin() {
    if (!stretches.isEmpty()) {
      return stretches.getLast().origin();
    }
    return generations.isEmpty()
        ? null
        : new LogHead.Origin(generations.getLast().base().cluster(), Bytes.EMPTY);
  }

  public List<String> problemTexts() {
    return problems.stream().map(Problem::text).toList();
  }

  /// Returns the log files during which the wall clock stepped, oldest first.
  public List<Stretch.File> steps() {
    return stretches.stream()
        .flatMap(each -> each.files().values().stream())
        .filter(Stretch.File::hasStep)
        .toList();
  }

  /// Whether a running backup has deleted a generation since this catalog was read.
  public boolean hasExpired(Generation generation) throws IOException {
    var bases = archive.among(archive.files().list(), FileKind.BASE);
    return !bases.isEmpty() && bases.firstKey() > generation.number();
  }
}
