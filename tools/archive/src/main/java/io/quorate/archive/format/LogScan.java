package io.quorate.archive.format;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Divides the log files of an archive into [Stretch]es, which are runs of consecutive files. It
/// reads the [LogHead] of each file, and the [Mark]s of the last file of each stretch.
final class LogScan {
  final List<Stretch> stretches = new ArrayList<>();
  final NavigableMap<Long, FileHead> heads = new TreeMap<>();
  final Set<Problem> problems = new LinkedHashSet<>();

  /// The highest number of a log file. The last file does not count if it contains nothing but an
  /// incompletely written first frame.
  long lastNumber;

  private final Archive archive;
  private final NavigableMap<Long, Long> sizes;
  private final @Nullable LongConsumer onChecked;

  /// The files of the [Stretch] that is being scanned, except for the file that [#head] belongs to.
  private NavigableMap<Long, Stretch.File> files = new TreeMap<>();

  private @Nullable FileHead head;

  /// The log positions of the groups in the most recent [LogHead] that the scan has read from a log
  /// file. The [FileHead]s in the archive's index file have no positions.
  private Positions groups = new Positions(0);

  /// The highest revision that any deleted group has reached, as in [Positions#endedRevision].
  private long endedRevision;

  /// Scans the log files of an archive.
  ///
  /// @param sizes the sizes of the log files, by their numbers
  /// @param indexed the [FileHead]s that the archive's index file lists, which need not be read
  ///   from their log files
  /// @param onChecked see [Catalog#check]; null to skip the checksums within the files
  LogScan(
      Archive archive,
      NavigableMap<Long, Long> sizes,
      Map<Long, FileHead> indexed,
      @Nullable LongConsumer onChecked)
      throws IOException {
    this.archive = archive;
    this.sizes = sizes;
    this.onChecked = onChecked;
    for (long number : sizes.keySet()) {
      if (lastNumber != 0 && number != lastNumber + 1) {
        onDamage(lastNumber + 1, missing(lastNumber + 1, number - 1));
      }
      var known = indexed.get(number);
      if (known == null) {
        add(number);
      } else {
        follow(known);
        lastNumber = number;
      }
    }
    endStretch(null);
  }

  private String name(long number) {
    return archive.name(FileKind.LOG, number);
  }

  private String missing(long first, long last) {
    return first == last
        ? name(first) + " is missing"
        : "%s to %s are missing".formatted(name(first), name(last));
  }

  private long sizeOf(long number) {
    return requireNonNull(sizes.get(number));
  }

  private void add(long number) throws IOException {
    try (var frames = new Frames(archive, name(number), 0, sizeOf(number))) {
      try {
        var next = frames.next(LogHead.CODEC);
        if (next.number() != number) {
          throw new DamagedFileException(
              name(number), "it has the content of " + name(next.number()));
        }
        findEndedGroups(next.positions());
        follow(FileHead.of(next, frames.position()));
      } catch (DamagedFileException e) {
        if (number == sizes.lastKey() && frames.position() == 0 && frames.isAtTornEnd()) {
          return;
        }
        onDamage(number, String.valueOf(e.getMessage()));
      }
    }
    lastNumber = number;
  }

  /// Reads the [Mark]s of the previous log file if they record the end of a deleted group. A
  /// [LogHead] that version 0.7.0 wrote omits such a group, so only the marks have its last
  /// revision.
  private void findEndedGroups(Positions next) throws IOException {
    int created = next.lastGroup() - groups.lastGroup();
    if (head != null
        && !next.knowsEndedGroups()
        && next.groups().size() < groups.groups().size() + created) {
      var _ = readMarks(head);
    }
    groups = next;
  }

  private void follow(FileHead next) throws IOException {
    var previous = head;
    if (previous != null) {
      long number = previous.number();
      if (next.cluster() != previous.cluster()) {
        onDamage(
            next.number(),
            name(next.number()) + " and the file before it belong to different clusters");
      } else if (sizeOf(number) < next.previousLength()) {
        onDamage(
            number,
            "%s is damaged: it has only %s of its %s bytes"
                .formatted(name(number), sizeOf(number), next.previousLength()));
      } else if (next.chain() != previous.chain()) {
        endStretch(null);
      } else {
        append(new Stretch.File(previous, next.time(), next.previousLength()));
      }
    }
    head = next;
    heads.put(next.number(), next);
  }

  private void append(Stretch.File file) throws IOException {
    long number = file.head().number();
    try {
      if (onChecked != null) {
        Frames.check(archive, name(number), file.length(), onChecked);
      }
      files.put(number, file);
    } catch (DamagedFileException e) {
      onDamage(number, String.valueOf(e.getMessage()));
    }
  }

  private void onDamage(long number, String what) throws IOException {
    endStretch(what);
    problems.add(new Problem(FileKind.LOG, number, what));
  }

  /// Ends the current [Stretch], and reads the [Mark]s of its last file to find out where it ends.
  ///
  /// @param damage why the next file cannot continue the stretch; null if no next file is expected
  private void endStretch(@Nullable String damage) throws IOException {
    var why = damage;
    while (head != null) {
      var marks = readMarks(head);
      if (marks.damage != null) {
        why = marks.damage;
        problems.add(new Problem(FileKind.LOG, head.number(), why));
      }
      if (marks.head == null) {
        head = files.isEmpty() ? null : files.pollLastEntry().getValue().head();
      } else {
        var positions = marks.head.positions();
        positions.raiseEndedRevision(endedRevision);
        files.put(head.number(), new Stretch.File(head, marks.until, marks.length));
        var end = new LogPoint(head.number(), marks.count);
        stretches.add(new Stretch(files, marks.head.origin(), end, positions, why));
        files = new TreeMap<>();
        head = null;
      }
    }
  }

  /// A summary of the valid part of a log file.
  ///
  /// @param head the file's first frame, with its log positions advanced past the file's [Mark]s;
  ///   null if that frame is damaged
  /// @param damage a description of the damage; null if the file is intact, or only its end is torn
  private record Marks(
      @Nullable LogHead head, int count, long until, long length, @Nullable String damage) {}

  private Marks readMarks(FileHead file) throws IOException {
    try (var frames = new Frames(archive, name(file.number()), 0, sizeOf(file.number()))) {
      LogHead whole = null;
      int count = 0;
      long until = file.time();
      long length = 0;
      String damage = null;
      try {
        whole = frames.next(LogHead.CODEC);
        for (length = frames.position(); frames.hasNext(); length = frames.position()) {
          var mark = frames.next(Mark.CODEC);
          whole.positions().addChecked(mark, name(file.number()), count + 1);
          count++;
          endedRevision = Math.max(endedRevision, whole.positions().endedRevision());
          until = mark.time();
        }
      } catch (DamagedFileException e) {
        // A frame with valid checksums was written completely. So if such a frame is rejected, the
        // file is damaged, and not merely torn.
        boolean isTorn = whole != null && frames.position() == length && frames.isAtTornEnd();
        damage = isTorn ? null : e.getMessage();
      }
      return new Marks(whole, count, until, length, damage);
    }
  }
}
