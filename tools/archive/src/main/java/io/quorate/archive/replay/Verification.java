package io.quorate.archive.replay;

import static java.util.Objects.requireNonNull;

import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.LogPoint;
import io.quorate.archive.format.MomentId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Verifies an archive: replays the log of each generation on its base backup, and compares the
/// result with the next base backup.
public final class Verification {
  /// The range of restore points that were replayed on one base backup, and whose revisions matched
  /// those of the cluster.
  ///
  /// @param lagMillis the lag of the last mark
  /// @param compared the number of groups whose whole state has matched that in the next base
  public record Interval(
      long generation, long from, long until, MomentId last, long lagMillis, int compared) {}

  /// The result of a verification.
  ///
  /// @param intervals what can be restored, oldest first
  /// @param problems a sentence for each damaged or missing file
  public record Result(List<Interval> intervals, List<String> problems) {}

  /// The applied index and the state hash that a group has in a base backup.
  private record Recorded(long applied, long hash) {}

  private final ArchiveReplay.Ports ports;
  private final Catalog catalog;
  private final List<Interval> intervals = new ArrayList<>();
  private final Set<String> problems = new LinkedHashSet<>();

  /// The generation with the oldest intact base that has been verified so far, or null if there is
  /// none. The replay of an older generation is compared with that base.
  private @Nullable Generation next;

  /// The state of each group in the base of [#next], by the group's number.
  private Map<Integer, Recorded> recorded = new TreeMap<>();

  private Verification(ArchiveReplay.Ports ports, Catalog catalog) {
    this.ports = ports;
    this.catalog = catalog;
  }

  /// Verifies the wanted generations, the newest first. In that order, the replay of an older
  /// generation can also cover the log of a damaged base.
  ///
  /// @param isWanted tells from the number of a generation whether to verify it
  public static Result of(ArchiveReplay.Ports ports, Catalog catalog, LongPredicate isWanted)
      throws IOException {
    var verification = new Verification(ports, catalog);
    var all = new Moments(catalog).all();
    for (var problem : catalog.problems()) {
      var owner = all.reversed().stream().filter(each -> each.number() <= problem.file());
      if (isWanted.test(owner.findFirst().map(Generation::number).orElse(problem.file()))) {
        verification.problems.add(problem.text());
      }
    }
    for (int i = all.size() - 1; i >= 0; i--) {
      var own = all.get(i);
      if (isWanted.test(own.number())) {
        verification.verify(own, true);
      } else if (i > 0 && isWanted.test(all.get(i - 1).number())) {
        verification.verify(own, false);
      }
    }
    return new Result(verification.intervals, List.copyOf(verification.problems));
  }

  /// Loads the base of a generation, replays its log, and compares the result with the next base.
  ///
  /// @param replaysLog false if only the base is needed, as the state with which the previous
  ///   generation is compared
  private void verify(Generation generation, boolean replaysLog) throws IOException {
    var successor = next != null && generation.reaches(next.number()) ? next : null;
    var comparison = new Comparison(successor, successor == null ? new TreeMap<>() : recorded);
    try (var replay = new ArchiveReplay(ports, generation, Selection.ALL, comparison)) {
      replay.installBase();
      next = generation;
      recorded = comparison.ofOwnBase;
      comparison.isInBase = false;
      if (replaysLog) {
        var end = successor == null ? LogPoint.END : successor.first().point();
        try {
          // The next base backup was taken a few restore points after its first log file began. So
          // the replay continues into that file until each group has reached its state in the next
          // base.
          replay.advance(
              LogPoint.END, () -> !replay.point().isBefore(end) && comparison.expected.isEmpty());
        } finally {
          intervals.addFirst(
              new Interval(
                  generation.number(),
                  generation.from(),
                  replay.time(),
                  replay.id(),
                  replay.lagMillis(),
                  comparison.matches));
        }
      }
    } catch (DamagedFileException e) {
      if (ports.warnIfExpired(catalog, generation)) {
        intervals.removeIf(each -> each.generation() == generation.number());
      } else {
        problems.add(e.getMessage());
      }
    }
  }

  private final class Comparison implements ArchiveReplay.Observer {
    private final @Nullable Generation successor;

    /// The groups' states in the next base backup that the replay has not reached yet, by group
    /// number.
    private final Map<Integer, Recorded> expected;

    private final Map<Integer, Recorded> ofOwnBase = new TreeMap<>();
    private boolean isInBase = true;
    private int matches;

    Comparison(@Nullable Generation successor, Map<Integer, Recorded> expected) {
      this.successor = successor;
      this.expected = new TreeMap<>(expected);
    }

    @Override
    public void onOpened(ReplayedGroup group) {
      // A snapshot that was taken in the middle of an entry's commands cannot be compared, because
      // a replay cannot stop there.
      if (isInBase && group.store().durableState().appliedCommands() == 0) {
        ofOwnBase.put(group.number(), new Recorded(group.applied(), group.hash()));
      }
      compare(group);
    }

    @Override
    public void afterEntry(ReplayedGroup group, ArchiveReplay.Arrival arrival) {
      compare(group);
    }

    @Override
    public void onDeleted(ReplayedGroup group, ArchiveReplay.Arrival arrival) {
      expected.remove(group.number());
    }

    private void compare(ReplayedGroup group) {
      var state = expected.get(group.number());
      if (state == null || group.applied() < state.applied) {
        return;
      }
      expected.remove(group.number());
      if (group.applied() > state.applied || (isInBase && !ofOwnBase.containsKey(group.number()))) {
        return; // The next base came from a lagging replica, so it cannot be compared.
      } else if (group.hash() == state.hash) {
        matches++;
      } else {
        problems.add(
            "the replay of group %s reaches a state after entry %s that differs from the cluster's state in %s"
                .formatted(group.name(), state.applied, requireNonNull(successor).baseName()));
      }
    }
  }
}
