package io.quorate.node;

import io.quorate.base.MalformedException;
import io.quorate.journal.Disk;
import io.quorate.node.peers.KnownGroups;
import io.quorate.node.peers.SmallFile;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Removes what is left of deleted groups from the files of a node: their records in the journal,
/// and their dead entries in the storage that groups share.
///
/// Each node does that for each deleted group, because it may have had a replica earlier. The file
/// [#FILE] lists the groups that are erased, so the node repeats an interrupted erasure after a
/// restart.
public final class Eraser {
  public static final SmallFile FILE = new SmallFile("erased");

  private static final long SECOND = 1_000_000_000;

  /// The minimum time that an erasure of deleted groups waits before it releases old journal
  /// segments. These segments also hold the entries of all other groups, and the wait lets healthy
  /// followers read them.
  private static final long SHORT_GRACE = 3 * SECOND;

  /// If another node is down, an erasure waits this long after that node's return, so that the node
  /// can catch up from the journal.
  private static final long RETURN_GRACE = 15 * SECOND;

  /// The longest time that an erasure waits before it releases old segments. Within that limit, it
  /// also waits this long after a continuous backup has read the journal. The time is enough for a
  /// restart of a node or of that backup.
  private static final long LONG_GRACE = 180 * SECOND;

  /// The pause between two erasures, so that one covers many deletions.
  private static final long REST = 60 * SECOND;

  private final Node<?> node;
  private final Disk disk;
  private KnownGroups erased = KnownGroups.NONE;
  private Consumer<String> info = _ -> {};
  private boolean isBusy;
  private long backupGraceEnd = Long.MIN_VALUE;
  private long graceEnd;

  Eraser(Node<?> node, Disk disk) {
    this.node = node;
    this.disk = disk;
  }

  void open() {
    try {
      var stored = FILE.read(disk);
      erased = stored == null ? KnownGroups.NONE : KnownGroups.CODEC.decode(stored);
    } catch (MalformedException e) {
      node.log(
          "the file %s is damaged, so all deleted groups are erased again".formatted(FILE.name()));
    }
  }

  /// Sets the logger that reports the end of an erasure.
  public void logTo(Consumer<String> log) {
    info = log;
  }

  /// Notes that a continuous backup has read this node's journal, which makes an erasure wait
  /// before it releases old segments.
  public void onBackupRead() {
    backupGraceEnd = node.now() + LONG_GRACE;
  }

  /// Begins an erasure if a group was deleted since the last one.
  public void check() {
    var known = erased.with(node.table().known());
    if (!isBusy && known.deletions() > erased.deletions()) {
      isBusy = true;
      // The erasure waits for free space, because its new files need room before the old ones are
      // deleted.
      when(() -> !node.table().hasDeletedReplica(known) && hasRoom(), () -> erase(known));
    }
  }

  private boolean hasRoom() {
    return node.diskStates().space().hasReserveLeft();
  }

  private List<Integer> notErased(KnownGroups known) {
    return IntStream.rangeClosed(1, known.lastNumber())
        .filter(number -> known.isDeleted(number) && !erased.isDeleted(number))
        .boxed()
        .toList();
  }

  private void erase(KnownGroups known) {
    var numbers = notErased(known);
    var ranges = rangesOf(numbers);
    eraseJournal(() ->
        when(
            () -> hasRoom() && ranges.stream().allMatch(Range::advance),
            () -> finish(known, numbers)));
  }

  private void eraseJournal(Runnable then) {
    var journal = node.journal();
    journal.beginErasure();
    when(
        () -> {
          // An empty journal frame is requested, because a new segment begins only when a frame is
          // written.
          journal.probe();
          return journal.hasCleanSegment();
        },
        () -> {
          long latest = node.now() + LONG_GRACE;
          graceEnd = node.now() + SHORT_GRACE;
          when(() -> isGraceOver() || node.now() >= latest, () -> when(this::releaseJournal, then));
        });
  }

  private boolean isGraceOver() {
    if (!node.members().nodes().keySet().stream().allMatch(node::isReachable)) {
      graceEnd = node.now() + RETURN_GRACE;
    }
    return node.now() >= Math.max(graceEnd, backupGraceEnd);
  }

  private boolean releaseJournal() {
    node.journal().endRetention();
    node.groups().forEach(each -> each.replica().trimLogOrFlush());
    node.table().formerLogs().trim();
    return node.journal().isErased();
  }

  private void finish(KnownGroups known, List<Integer> numbers) {
    var journal = node.journal();
    disk.inBackground(
        () -> {
          journal.forceDeletions();
          FILE.write(disk, KnownGroups.CODEC.encode(known));
        },
        () -> {
          erased = known;
          var later = notErased(erased.with(node.table().known()));
          info.accept(
              later.isEmpty()
                  ? "the deleted groups %s are erased from the files of this node"
                      .formatted(numbers)
                  : "the groups %s are gone, but this node has yet to erase the groups %s, which were deleted later"
                      .formatted(numbers, later));
          node.after(
              REST,
              () -> {
                isBusy = false;
                check();
              });
        });
  }

  private void when(BooleanSupplier isSo, Runnable then) {
    if (isSo.getAsBoolean()) {
      then.run();
    } else {
      node.after(SECOND / 2, () -> when(isSo, then));
    }
  }

  private List<Range> rangesOf(List<Integer> numbers) {
    var ranges = new ArrayList<Range>();
    for (int number : numbers) {
      if (ranges.isEmpty() || ranges.getLast().to != number) {
        ranges.add(new Range(number));
      }
      ranges.getLast().to = number + 1;
    }
    return ranges;
  }

  /// A range of deleted groups with consecutive numbers, whose entries are adjacent in the storage.
  private final class Range {
    private final int from;
    private int to;

    // The two fields below are volatile because the storage's threads write them.
    private volatile boolean isDone;
    private volatile long nextAttempt = Long.MIN_VALUE;

    Range(int from) {
      this.from = from;
    }

    /// Starts an attempt to erase this range of groups from the storage if one is due, and returns
    /// whether an attempt has succeeded.
    boolean advance() {
      long now = node.now();
      if (now >= nextAttempt) {
        nextAttempt = Long.MAX_VALUE;
        node.table()
            .erase(
                from,
                to,
                hasSucceeded -> {
                  isDone = hasSucceeded;
                  nextAttempt = hasSucceeded ? Long.MAX_VALUE : now + REST;
                });
      }
      return isDone;
    }
  }
}
