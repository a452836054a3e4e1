package io.quorate.archive.replay;

import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// The result of a replay of all generations of an archive.
///
/// @param intervals what can be restored, oldest first
/// @param problems a sentence for each damaged or missing file
public record Verification(List<Interval> intervals, List<String> problems) {
  /// The marks that were applied to one base, with the revisions that the cluster had there.
  public record Interval(long generation, long from, long until) {}

  /// It begins with the newest generation. So an older one can also cover the log of a damaged
  /// base.
  public static Verification of(Replay.Ports ports, Catalog catalog) throws IOException {
    var intervals = new ArrayList<Interval>();
    var problems = new LinkedHashSet<>(catalog.problems());
    long until = Extraction.LATEST;
    for (var generation : new Moments(catalog).all().reversed()) {
      try (var replay = new Replay(ports, generation, null, Replay.Observer.NONE)) {
        replay.installBase();
        try {
          replay.advance(until);
        } finally {
          intervals.addFirst(new Interval(generation.number(), generation.from(), replay.time()));
          until = generation.from();
        }
      } catch (DamagedFileException e) {
        problems.add(e.getMessage());
      }
    }
    return new Verification(intervals, List.copyOf(problems));
  }
}
