package io.quorate.archive.format;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What can be restored from an archive, as far as the beginnings and ends of its files tell. Only
/// a replay finds damage in between.
///
/// @param generations oldest first
/// @param stretches oldest first
/// @param problems a sentence for each damaged or missing file
/// @param lastNumber the highest number of a log file or a base; 0 if there is none
public record Catalog(
    List<Generation> generations, List<Stretch> stretches, List<String> problems, long lastNumber) {
  public static Catalog read(Archive archive) throws IOException {
    var files = archive.files().list();
    var logs = FileKind.LOG.among(files);
    var bases = FileKind.BASE.among(files);
    var scan = new LogScan(archive, logs);
    var problems = new ArrayList<>(scan.problems);
    for (long named : scan.bases) {
      // The retention has deleted the bases before the first log file.
      if (named >= logs.firstKey() && !bases.containsKey(named)) {
        problems.add(FileKind.BASE.name(named) + " is missing");
      }
    }
    var generations = new ArrayList<Generation>();
    for (var base : bases.entrySet()) {
      long number = base.getKey();
      if (number > scan.lastNumber || logs.floorKey(number) == null) {
        problems.add(FileKind.LOG.name(number) + " is missing");
      }
      try {
        generations.add(generation(archive, number, base.getValue(), scan.stretches));
      } catch (DamagedFileException e) {
        problems.add(e.getMessage());
      }
    }
    return new Catalog(
        generations,
        scan.stretches,
        problems,
        Math.max(scan.lastNumber, bases.isEmpty() ? 0 : bases.lastKey()));
  }

  private static Generation generation(
      Archive archive, long number, long bytes, List<Stretch> stretches)
      throws IOException, DamagedFileException {
    var name = FileKind.BASE.name(number);
    var base = BaseIndex.read(archive, name, bytes);
    var log =
        stretches.stream()
            .filter(each -> each.files().containsKey(number))
            .findFirst()
            .orElse(null);
    if (log != null && log.lastHead().origin().cluster() != base.cluster()) {
      throw new DamagedFileException(name, "it belongs to another cluster than its log");
    }
    return new Generation(number, base, bytes, log);
  }

  /// The stretch that a command can continue; null if the newest files are damaged or missing.
  public @Nullable Stretch open() {
    var last = stretches.isEmpty() ? null : stretches.getLast();
    return last != null && last.damage() == null && last.lastHead().number() == lastNumber
        ? last
        : null;
  }

  /// Whether a generation reaches the end of the archive.
  public boolean isCurrent(Generation generation) {
    var open = open();
    return open != null && open.files().containsKey(generation.number());
  }

  /// The cluster that was archived last; null if no file tells.
  public LogHead.@Nullable Origin origin() {
    if (!stretches.isEmpty()) {
      return stretches.getLast().lastHead().origin();
    }
    return generations.isEmpty()
        ? null
        : new LogHead.Origin(generations.getLast().base().cluster(), Bytes.EMPTY);
  }
}
