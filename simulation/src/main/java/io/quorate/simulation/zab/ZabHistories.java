package io.quorate.simulation.zab;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Point;
import io.quorate.consensus.zab.ZabMessage;
import io.quorate.consensus.zab.ZabMessage.Said;
import io.quorate.consensus.zab.ZabRecord;
import io.quorate.simulation.consensus.Fold;
import io.quorate.simulation.consensus.Member;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Checks the histories of members. Zxids increase and determine their entries (Z6, Z17), and
/// decided entries are never truncated (Z10). A leader sends only its own history, and proposes
/// only after it has delivered earlier epochs (Z8, Z15). A follower holds its leader's history, and
/// acknowledges only what it holds (Z12, Z14).
final class ZabHistories {
  private final ZabEpochs epochs;
  private final Map<Point, Point> entryBefore = new LinkedHashMap<>();
  private final Map<Point, Long> contentOf = new LinkedHashMap<>();

  ZabHistories(ZabEpochs epochs) {
    this.epochs = epochs;
  }

  /// Z10: decided entries and a leader's history are never truncated. Z15: a history has no gaps.
  void onJournal(Member<ZabFold> member, ZabRecord record) {
    long last = member.memory().lastIndex();
    switch (record) {
      case ZabRecord.Promised promised -> {}
      case ZabRecord.Truncated(long to) ->
          check(
              to >= member.decided() && !member.leads(),
              "Z10",
              "node %x truncates its history to %d, but leads or has decided up to %d",
              member.node(),
              to,
              member.decided());
      case ZabRecord.History(long from, var entries) -> {
        check(
            from == last + 1 && from > member.decided(),
            "Z15",
            "node %x appends entry %d after entry %d, with entries up to %d decided",
            member.node(),
            from,
            last,
            member.decided());
        checkOrder(member, entries);
      }
    }
  }

  /// Z17: zxids increase. Z6: entries with the same zxid have the same payload and the same
  /// predecessor.
  private void checkOrder(Member<ZabFold> member, List<Entry> entries) {
    var before = member.memory().last();
    for (var entry : entries) {
      var point = entry.point();
      check(
          point.term() >= before.term() && point.term() <= member.memory().accepted,
          "Z17",
          "node %x appends %s after %s in accepted epoch %d",
          member.node(),
          point,
          before,
          member.memory().accepted);
      if (point.term() > before.term() && member.leads()) {
        checkDelivered(member, before);
      }
      long content = Fold.hash(entry.payload());
      var other = contentOf.putIfAbsent(point, content);
      check(other == null || other == content, "Z6", "two different entries at %s", point);
      var otherBefore = entryBefore.putIfAbsent(point, before);
      check(
          otherBefore == null || otherBefore.equals(before),
          "Z6",
          "%s follows both %s and %s",
          point,
          otherBefore,
          before);
      before = point;
    }
  }

  /// Z8: a leader proposes entries only after it has delivered all entries of earlier epochs.
  private static void checkDelivered(Member<ZabFold> member, Point before) {
    check(
        before.index() <= member.decided(),
        "Z8",
        "node %x proposes an entry after %s, but has decided only up to %d",
        member.node(),
        before,
        member.decided());
  }

  void onSend(Member<ZabFold> member, ZabMessage message) {
    var says = member.memory();
    switch (message) {
      case ZabMessage.AckLeader answer -> checkPrefix(member, answer.epoch());
      case ZabMessage.Ack answer -> {
        checkPrefix(member, answer.epoch());
        check(
            answer.upTo() <= says.lastIndex(),
            "Z14",
            "node %x acknowledges entries up to %d, but has only %d",
            member.node(),
            answer.upTo(),
            says.lastIndex());
      }
      case ZabMessage.FromLeader said -> {
        switch (said.said()) {
          case Said.Trunc(var to) ->
              check(
                  says.holds(to),
                  "Z15",
                  "leader %x sends TRUNC to %s, which it does not have",
                  member.node(),
                  to);
          case Said.Diff(var entries) -> checkHeldByLeader(member, entries);
          case Said.Propose(var entries, long committed) -> checkHeldByLeader(member, entries);
          default -> {}
        }
      }
      default -> {}
    }
  }

  /// Z12: a synchronised member has the epoch's initial history, followed only by proposals of the
  /// epoch's leader.
  private void checkPrefix(Member<ZabFold> member, long epoch) {
    var initialEnd = epochs.initialEnd(epoch);
    var inMemory = member.memory();
    check(
        initialEnd != null
            && inMemory.holds(initialEnd)
            && (inMemory.lastIndex() == initialEnd.index() || inMemory.last().term() == epoch),
        "Z12",
        "node %x follows epoch %d, whose initial history ends at %s, but its own history ends at"
            + " %s",
        member.node(),
        epoch,
        initialEnd,
        inMemory.last());
  }

  /// Z15: a leader sends only entries of its own history.
  private static void checkHeldByLeader(Member<ZabFold> member, List<Entry> entries) {
    for (var entry : entries) {
      check(
          member.memory().holds(entry.index(), Fold.Held.of(entry)),
          "Z15",
          "leader %x sends %s, which it does not have",
          member.node(),
          entry.point());
    }
  }
}
