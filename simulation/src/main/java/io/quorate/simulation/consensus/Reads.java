package io.quorate.simulation.consensus;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Input;
import io.quorate.consensus.ReadId;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.checks.Emission;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks linearizable reads. A read sees all that was decided before it began (C7), its id is
/// unique, and a leader answers by its lease only while no other leader can have decided anything
/// (R12).
///
/// @param <F> the state that follows from a member's records
public final class Reads<F extends Fold<F>> {
  private static final class Reader {
    /// The reads that are not answered yet, each with the highest index that was decided when it
    /// began.
    final Map<ReadId, Long> open = new LinkedHashMap<>();

    /// The true time and the index of the latest read answered under a lease.
    long leaseReadAt = Long.MIN_VALUE;

    long leaseReadIndex;

    /// The highest number of a read barrier that the node has sent to a leader, over all its
    /// restarts.
    long lastBarrier;
  }

  private final Members<F> members;
  private final Names names;
  private final Coverage coverage;
  private final Map<Long, Reader> readers = new TreeMap<>();

  /// Maps each true time of a decision to the highest index that was decided by then.
  private final TreeMap<Long, Long> decidedBy = new TreeMap<>();

  Reads(Members<F> members, Names names, Coverage coverage) {
    this.members = members;
    this.names = names;
    this.coverage = coverage;
  }

  private Reader of(Member<F> member) {
    return readers.computeIfAbsent(member.node, node -> new Reader());
  }

  private long decidedBy(long time) {
    var last = decidedBy.floorEntry(time);
    return last == null ? 0 : last.getValue();
  }

  void onInput(Member<F> member, Input input) {
    if (input instanceof Input.ReadBarrier(var id)) {
      var before = of(member).open.putIfAbsent(id, decidedBy(member.time));
      check(before == null, names.reads(), "read id %s is reused", id);
    }
  }

  /// Checks that a read gets at least the index that was decided when it started (C7).
  void onReadReady(Member<F> member, ReadId id, long index) {
    var decided = of(member).open.remove(id);
    check(decided != null, names.reads(), "an answer to the unknown read %s", id);
    check(
        decided == null || index >= decided,
        "C7",
        "node %x answers a read with index %d, but %d was decided before the read",
        member.node,
        index,
        decided);
  }

  void onReadLost(Member<F> member, ReadId id) {
    check(of(member).open.remove(id) != null, names.reads(), "unknown read %s is lost", id);
    coverage.record("read lost");
  }

  /// Checks the reads that a leader answers by its lease, which are those answered in the step in
  /// which they arrived (R12). No other node may have decided a higher index by the true time of
  /// that step. Steps of other nodes may be reported later: see [#onDecided].
  void checkLeaseReads(Member<F> member, List<Input> inputs, List<Emission> emissions) {
    if (!members.hasLeases()) {
      return;
    }
    for (var emission : emissions) {
      if (emission instanceof Emission.ReadReady(var id, long index)
          && inputs.contains(new Input.ReadBarrier(id))) {
        coverage.record("read answered by a lease");
        var reader = of(member);
        reader.leaseReadAt = member.time;
        reader.leaseReadIndex = index;
        long by = decidedBy(member.time);
        check(
            index >= by,
            "R12",
            "node %x answers a read with index %d under its lease, but %d was already decided",
            member.node,
            index,
            by);
      }
    }
  }

  /// Called when an entry is decided for the first time. After that moment, no other node may have
  /// answered a read under its lease without this entry (R12). This method checks the reads that
  /// were reported before the decision was.
  void onDecided(Member<F> decider, long index) {
    decidedBy.put(decider.time, index);
    decidedBy.tailMap(decider.time, false).replaceAll((time, upTo) -> index);
    readers.forEach((node, other) ->
        check(
            node == decider.node
                || other.leaseReadAt < decider.time
                || other.leaseReadIndex >= index,
            "R12",
            "node %x answered a read with index %d under its lease, but %d was already decided",
            node,
            other.leaseReadIndex,
            index));
  }

  /// Checks that a node never reuses the number of a read barrier (R11), because the leader may
  /// still answer a request from before a restart.
  void onBarrierRequest(Member<F> member, long number) {
    var reader = of(member);
    check(
        number > reader.lastBarrier,
        names.reads(),
        "node %x requests barrier %d after barrier %d",
        member.node,
        number,
        reader.lastBarrier);
    reader.lastBarrier = number;
  }

  void onCrash(Member<F> member) {
    of(member).open.clear();
  }
}
