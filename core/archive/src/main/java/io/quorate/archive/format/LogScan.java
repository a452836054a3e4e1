package io.quorate.archive.format;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Divides the log files of an archive into stretches. It reads the head of each file, and the
/// marks of the last file of each stretch.
final class LogScan {
  final List<Stretch> stretches = new ArrayList<>();

  /// The damaged and missing files.
  final List<String> problems = new ArrayList<>();

  /// The bases that the heads name.
  final NavigableSet<Long> bases = new TreeSet<>();

  /// The highest number of a file, unless that file has nothing but a torn head.
  long lastNumber;

  private final Archive archive;
  private final NavigableMap<Long, Long> sizes;

  /// The files of the present stretch, without the one of [#head].
  private NavigableMap<Long, Stretch.File> files = new TreeMap<>();

  private @Nullable LogHead head;

  /// @param sizes those of the log files, by their numbers
  LogScan(Archive archive, NavigableMap<Long, Long> sizes) throws IOException {
    this.archive = archive;
    this.sizes = sizes;
    for (long number : sizes.keySet()) {
      if (lastNumber != 0 && number != lastNumber + 1) {
        onDamage(missing(lastNumber + 1, number - 1));
      }
      add(number);
    }
    endStretch(null);
  }

  private static String missing(long first, long last) {
    return first == last
        ? FileKind.LOG.name(first) + " is missing"
        : "%s to %s are missing".formatted(FileKind.LOG.name(first), FileKind.LOG.name(last));
  }

  private long sizeOf(long number) {
    return requireNonNull(sizes.get(number));
  }

  private void add(long number) throws IOException {
    var name = FileKind.LOG.name(number);
    try (var frames = new Frames(archive, name, 0, sizeOf(number))) {
      try {
        var next = frames.next(LogHead.CODEC);
        if (next.number() != number) {
          throw new DamagedFileException(
              name, "it has the content of " + FileKind.LOG.name(next.number()));
        }
        follow(next);
      } catch (DamagedFileException e) {
        if (number == sizes.lastKey() && frames.position() == 0 && frames.isAtTornEnd()) {
          return;
        }
        onDamage(String.valueOf(e.getMessage()));
      }
    }
    lastNumber = number;
  }

  private void follow(LogHead next) throws IOException {
    var previous = head;
    if (previous != null) {
      long size = sizeOf(previous.number());
      if (next.origin().cluster() != previous.origin().cluster()) {
        onDamage(
            FileKind.LOG.name(next.number())
                + " and the file before it belong to different clusters");
      } else if (size < next.previousLength()) {
        onDamage(
            "%s is damaged: it has only %s of its %s bytes"
                .formatted(FileKind.LOG.name(previous.number()), size, next.previousLength()));
      } else if (next.chain() != previous.chain()) {
        endStretch(null);
      } else {
        files.put(previous.number(), new Stretch.File(previous.time(), next.previousLength()));
      }
    }
    head = next;
    bases.add(next.newestBase());
  }

  private void onDamage(String what) throws IOException {
    endStretch(what);
    problems.add(what);
  }

  /// @param damage why the next file cannot follow; null if none is expected
  private void endStretch(@Nullable String damage) throws IOException {
    var last = head;
    if (last == null) {
      return;
    }
    head = null;
    var why = damage;
    long until = last.time();
    try (var frames =
        new Frames(archive, FileKind.LOG.name(last.number()), 0, sizeOf(last.number()))) {
      try {
        frames.next();
        while (frames.hasNext()) {
          var mark = frames.next(Mark.CODEC);
          last.positions().add(mark);
          until = mark.time();
        }
      } catch (DamagedFileException e) {
        if (!frames.isAtTornEnd()) {
          why = e.getMessage();
          problems.add(why);
        }
      }
      files.put(last.number(), new Stretch.File(last.time(), frames.position()));
    }
    stretches.add(new Stretch(files, last, until, last.positions(), why));
    files = new TreeMap<>();
  }
}
