package io.quorate.archive.replay;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.LogPoint;
import io.quorate.archive.format.MarkReader;
import io.quorate.archive.format.MomentId;
import io.quorate.archive.format.Stretch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Finds the id of a restorable moment in an archive, or explains why no moment, or more than one,
/// matches the request.
public final class Moments {
  /// A moment that matches the requested time.
  ///
  /// @param time when its mark was written
  /// @param next when the following mark was written
  private record Found(MomentId id, long time, long next) {}

  private final Catalog catalog;

  public Moments(Catalog catalog) {
    this.catalog = catalog;
  }

  /// All generations, oldest first.
  ///
  /// @throws ArchiveException if there is none
  public List<Generation> all() {
    if (catalog.generations().isEmpty()) {
      throw new ArchiveException(
          catalog.problems().isEmpty()
              ? "the archive has no complete base yet: see the log of quorate backup run"
              : "no moment can be restored, because the archive has no intact base: " + problems());
    }
    return catalog.generations();
  }

  private String problems() {
    return String.join("; ", catalog.problemTexts());
  }

  /// Returns the generations from which all moments can be reached: the oldest generation of each
  /// [Stretch] of log files, and each generation without a log.
  List<Generation> beginnings() {
    var beginnings = new ArrayList<Generation>();
    for (var each : all()) {
      if (beginnings.isEmpty() || !beginnings.getLast().reaches(each.number())) {
        beginnings.add(each);
      }
    }
    return beginnings;
  }

  /// Returns the id of the newest moment, which is the archive's last restore point. If the newest
  /// files are damaged, this method throws, and the operator has to name an earlier moment
  /// explicitly, because restoring that moment loses writes which another copy of the files may
  /// still have.
  public MomentId latest() {
    var newest = all().getLast();
    // Version 0.7.0 uses the same file names for every cluster, so a copied directory may mix the
    // files of several clusters.
    if (all().stream().anyMatch(each -> each.base().cluster() != newest.base().cluster())) {
      throw ArchiveException.ofChoice(
          "the files belong to several clusters",
          beginnings().stream()
              .map(each -> choice(each.last(), "the last moment, at " + Archive.time(each.until())))
              .toList());
    } else if (!catalog.isCurrent(newest) && !catalog.problems().isEmpty()) {
      throw endingAt(problems(), newest.last(), newest.until());
    }
    return newest.last();
  }

  static String choice(MomentId id, String description) {
    return "--moment %s  %s".formatted(id, description);
  }

  /// Returns the id of the last restore point at or before a time.
  ///
  /// @throws ArchiveException if there is none, or if the clock has passed that time repeatedly
  public MomentId at(long time) throws IOException {
    var found = new ArrayList<Found>();
    for (var generation : beginnings()) {
      find(generation, time, found);
    }
    if (found.size() > 1) {
      throw ArchiveException.ofChoice(
          "the clock of the backup's host has stepped, and has passed %s more than once"
              .formatted(Archive.time(time)),
          found.stream()
              .map(each ->
                  choice(
                      each.id,
                      "restore point at %s, followed by one at %s"
                          .formatted(Archive.time(each.time), Archive.time(each.next))))
              .toList());
    }
    return found.stream().findFirst().orElseThrow(() -> lacking(time)).id;
  }

  private void find(Generation generation, long time, List<Found> found) throws IOException {
    int earlier = found.size();
    // A base backup may contain writes that are newer than the first restore points of its log, so
    // those restore points cannot be restored from it.
    boolean isBeforeBase = time < generation.from();
    for (var file : generation.files().values()) {
      if (file.mayOverlap(time, time)) {
        isBeforeBase = findInFile(generation, file, time, isBeforeBase, found);
      }
      isBeforeBase &= file.until() >= file.head().time();
    }
    if (found.size() == earlier && time == generation.from()) {
      found.add(new Found(generation.first(), time, time));
    }
  }

  /// Searches one log file for the moments that match a time, and adds them to `found`.
  ///
  /// @return whether the restore points that follow must still be skipped, because they are older
  ///   than the base backup
  private boolean findInFile(
      Generation generation, Stretch.File file, long time, boolean wasBeforeBase, List<Found> found)
      throws IOException {
    long number = file.head().number();
    var previous = new Found(generation.at(new LogPoint(number, 0)), file.head().time(), 0);
    boolean isBeforeBase = wasBeforeBase;
    var wholeFile = new LogPoint(number, Integer.MAX_VALUE);
    try (var marks = new MarkReader(catalog.archive(), generation.files(), number, wholeFile)) {
      for (var mark = marks.next(); mark != null; mark = marks.next()) {
        if (!isBeforeBase && previous.time <= time && time < mark.time()) {
          found.add(new Found(previous.id, previous.time, mark.time()));
        }
        isBeforeBase &= mark.time() >= previous.time;
        previous = new Found(generation.at(marks.point()), mark.time(), 0);
      }
    } catch (DamagedFileException e) {
      if (time < previous.time || time > file.until()) {
        return isBeforeBase;
      }
      throw endingAt(String.valueOf(e.getMessage()), previous.id, previous.time);
    }
    if (!isBeforeBase && previous.time == time && previous.id.equals(generation.last())) {
      found.add(new Found(previous.id, time, time));
    }
    return isBeforeBase;
  }

  private ArchiveException lacking(long time) {
    var what =
        "the archive does not have "
            + Archive.time(time)
            + (catalog.problems().isEmpty() ? "" : " (%s)".formatted(problems()));
    for (var step : catalog.steps().reversed()) {
      if (step.head().time() <= time && time < step.until()) {
        return new ArchiveException(
            "%s, because the clock of the backup's host has stepped from %s to %s. Find the id of the moment with quorate backup changes or quorate backup list"
                .formatted(what, Archive.time(step.head().time()), Archive.time(step.until())));
      }
    }
    var before = all().reversed().stream().filter(each -> each.until() <= time).findFirst();
    var after = all().stream().filter(each -> each.from() > time).findFirst();
    if (before.isEmpty()) {
      return new ArchiveException(
          "%s. It begins at %s".formatted(what, Archive.time(all().getFirst().from())));
    }
    return endingAt(
        after
            .map(next ->
                "%s, which is in a gap that ends at %s".formatted(what, Archive.time(next.from())))
            .orElse(what),
        before.get().last(),
        before.get().until());
  }

  /// Returns the generations from whose base backups a replay may reach the given moment, newest
  /// first.
  ///
  /// @throws ArchiveException if there is none
  List<Generation> leadingTo(MomentId id) {
    var leading =
        all().reversed().stream()
            .filter(each -> each.base().cluster() == id.archive().cluster())
            .filter(each ->
                each.reaches(id.point().file()) && !each.last().point().isBefore(id.point()))
            .toList();
    if (leading.isEmpty()) {
      throw before(id.point(), lacks(id));
    }
    return leading;
  }

  String lacks(MomentId id) {
    return "the archive does not have the moment %s%s"
        .formatted(id, catalog.problems().isEmpty() ? "" : " (%s)".formatted(problems()));
  }

  /// Builds an error that tells the user up to which time the archive can still be restored. It
  /// suggests the end of the newest [Generation] (a base backup with its log) that ends before the
  /// log position `point`.
  ArchiveException before(LogPoint point, String why) {
    return all().reversed().stream()
        .filter(each -> each.last().point().isBefore(point))
        .findFirst()
        .map(each -> endingAt(why, each.last(), each.until()))
        .orElseGet(() ->
            new ArchiveException(
                why
                    + ". The archive has no earlier moment: see quorate backup list, or use another"
                    + " copy"));
  }

  static ArchiveException endingAt(String why, MomentId last, long time) {
    return new ArchiveException(
        "%s. The last moment before that which can be restored is --at %s, or exactly --moment %s"
            .formatted(why, Archive.time(time), last));
  }
}
