package io.quorate.simulation.raft;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Point;
import io.quorate.consensus.raft.RaftRecord;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.consensus.Fold;
import io.quorate.simulation.consensus.Member;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks the logs of members: log matching (R4), that a leader never overwrites its own entries
/// (R5), that a decided entry is never replaced (R9), and which entries remain after a catch-up
/// (R15).
final class RaftLogs {
  private final Coverage coverage;
  private final Map<Point, Point> entryBefore = new LinkedHashMap<>();
  private final Map<Point, Long> contentOf = new LinkedHashMap<>();

  RaftLogs(Coverage coverage) {
    this.coverage = coverage;
  }

  void onJournal(Member<RaftFold> member, RaftRecord.Log record) {
    long from = record.from();
    var entries = record.entries();
    long last = member.memory().lastIndex();
    check(
        from > member.decided(),
        "R9",
        "node %x replaces entry %d, but has decided up to %d",
        member.node(),
        from,
        member.decided());
    check(
        !entries.isEmpty() || from > last,
        "R15",
        "node %x drops entries %d to %d, which follow its catch-up point",
        member.node(),
        from,
        last);
    if (from <= last) {
      coverage.record("undecided entries replaced");
    }
    check(
        !member.leads() || from > last,
        "R5",
        "leader %x replaces its own entry %d",
        member.node(),
        from);
    checkLogMatching(before(member, from), entries);
  }

  private static @Nullable Point before(Member<RaftFold> member, long from) {
    var decided = member.memory().decidedPoint();
    if (from - 1 == decided.index()) {
      return decided;
    }
    var held = member.memory().log.get(from - 1);
    return held != null && from - 1 > decided.index() ? new Point(from - 1, held.term()) : null;
  }

  /// Checks Raft's log matching property: entries with the same index and term have the same
  /// payload and the same predecessor (R4).
  private void checkLogMatching(@Nullable Point first, List<Entry> entries) {
    var before = first;
    for (var entry : entries) {
      var point = entry.point();
      var content = Fold.hash(entry.payload());
      var other = contentOf.putIfAbsent(point, content);
      check(other == null || other == content, "R4", "two different entries at %s", point);
      if (before != null) {
        var otherBefore = entryBefore.putIfAbsent(point, before);
        check(
            otherBefore == null || otherBefore.equals(before),
            "R4",
            "%s follows both %s and %s",
            point,
            otherBefore,
            before);
      }
      before = point;
    }
  }

  void onCatchUp(Member<RaftFold> member, Point point) {
    if (member.memory().lastIndex() > point.index()) {
      var held = member.memory().log.get(point.index());
      coverage.record(
          held == null || held.term() != point.term()
              ? "catch-up drops a tail"
              : "catch-up keeps a tail");
    }
  }
}
