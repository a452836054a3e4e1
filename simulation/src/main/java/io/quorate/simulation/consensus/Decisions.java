package io.quorate.simulation.consensus;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.simulation.checks.Coverage;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks decided entries and applied states. Replicas apply the same entries in order (C1, C2). A
/// quorum holds each decided entry durably, and so does some member of each electing quorum (C3,
/// C4). An installed snapshot never replaces a newer state (C11), and a member restarts at a
/// decided entry (C12).
///
/// @param <F> the state that follows from a member's records
public final class Decisions<F extends Fold<F>> {
  /// A decided entry, together with the term of the member that first decided it.
  public record Decision(long term, Fold.Held entry) {}

  private static final class Applied {
    long upTo;

    /// Whether the replica's state comes from an installed snapshot, and has not been compared with
    /// the state of another replica yet.
    boolean isImage;
  }

  private final Members<F> members;
  private final Reads<F> reads;
  private final Coverage coverage;
  private final Map<Long, Applied> applied = new TreeMap<>();
  private final TreeMap<Long, Decision> decisions = new TreeMap<>();
  private final Map<Long, Long> digests = new LinkedHashMap<>();
  private final Set<BatchId> batches = new LinkedHashSet<>();

  Decisions(Members<F> members, Reads<F> reads, Coverage coverage) {
    this.members = members;
    this.reads = reads;
    this.coverage = coverage;
  }

  private Applied of(Member<F> member) {
    return applied.computeIfAbsent(member.node, node -> new Applied());
  }

  /// The highest decided index so far.
  public long upTo() {
    return decisions.isEmpty() ? 0 : decisions.lastKey();
  }

  /// Checks that a member starts at a decided entry (C12).
  void onStart(Member<F> member, Point at) {
    var decision = decisions.get(at.index());
    check(
        at.equals(new Point(members.era().base(), 0))
            || (decision != null && decision.entry.term() == at.term()),
        "C12",
        "node %x starts at %s, but %s was decided there",
        member.node,
        at,
        decision);
    member.decided = at.index();
  }

  void onCatchUp(Member<F> member, Point point) {
    member.decided = Math.max(member.decided, point.index());
  }

  /// Checks the entries that a member has just decided.
  ///
  /// @param term the member's current term
  void onDecided(Member<F> member, List<Entry> entries, long term) {
    if (!members.isVoter(member)) {
      coverage.record("a learner follows");
    }
    for (var entry : entries) {
      check(
          entry.index() == member.decided + 1,
          "C2",
          "node %x decides entry %d after entry %d",
          member.node,
          entry.index(),
          member.decided);
      member.decided = entry.index();
      onDecided(member, entry, term);
    }
  }

  private void onDecided(Member<F> member, Entry entry, long term) {
    var held = Fold.Held.of(entry);
    var before = decisions.putIfAbsent(entry.index(), new Decision(term, held));
    check(
        before == null || before.entry.hash() == held.hash(),
        "C1",
        "entry %d was decided with two different values",
        entry.index());
    if (before == null) {
      reads.onDecided(member, entry.index());
      if (entry.payload() instanceof Payload.Batch(var id, var commands) && !batches.add(id)) {
        coverage.record("batch decided twice");
      }
      check(
          members.quorum().decides(id -> members.of(id).durable.holds(entry.index(), held)),
          "C3",
          "entry %d is decided at node %x, but not durable at a quorum",
          entry.index(),
          member.node);
    }
  }

  /// The decided entries after an index.
  public SortedMap<Long, Decision> after(long index) {
    return Collections.unmodifiableSortedMap(decisions.tailMap(index, false));
  }

  /// Checks that every quorum that can elect a leader still holds all decided entries (C4). This is
  /// called after a member has changed its entries from index `from` on.
  public void checkRecoverable(long from) {
    decisions
        .tailMap(from, true)
        .forEach((index, decision) -> {
          var lacking = new TreeSet<Long>();
          for (var each : members.all()) {
            if (!each.isLost && !each.durable.holds(index, decision.entry)) {
              lacking.add(each.node);
            }
          }
          check(
              !members.quorum().elects(id -> lacking.contains(id.node())),
              "C4",
              "entry %d is decided, but %s could elect a leader without it",
              index,
              lacking);
        });
  }

  /// Checks that a snapshot that a member installs does not replace a newer state (C11).
  void onInstall(Member<F> member, Point at) {
    check(
        at.index() >= member.durable.decidedPoint().index(),
        "C11",
        "node %x installs an image of %s, but %s was durable",
        member.node,
        at,
        member.durable.decidedPoint());
    of(member).isImage = true;
  }

  /// Checks a state machine that has applied all entries up to an index. Its state must equal that
  /// of the other replicas at this index (C1), also after it has installed a snapshot (C11), and
  /// the index must not go back (C2).
  void onApplied(Member<F> member, long index, long digest) {
    var ofMember = of(member);
    check(
        index >= ofMember.upTo,
        "C2",
        "node %x applied %d after %d",
        member.node,
        index,
        ofMember.upTo);
    check(index <= upTo(), "C2", "node %x applied %d, decided %d", member.node, index, upTo());
    ofMember.upTo = index;
    var before = digests.putIfAbsent(index, digest);
    check(
        before == null || before == digest,
        ofMember.isImage ? "C11" : "C1",
        "at entry %d, the state of node %x differs from that of other nodes",
        index,
        member.node);
    if (before != null && ofMember.isImage) {
      coverage.record("image compared");
      ofMember.isImage = false;
    }
  }

  void onCrash(Member<F> member) {
    of(member).upTo = 0;
  }
}
