package io.quorate.simulation.era;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import io.quorate.simulation.consensus.ConsensusChecker;
import io.quorate.simulation.consensus.Fold;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// One era of a group, with the checks of its protocol.
final class CheckedEra {
  /// One run of a node's process, from a start to the next crash or stop.
  private record Life(long node, int number) {}

  final Era era;
  final ConsensusChecker<?> checker;

  /// The eras that stop-signs in any member's records have named. Each may still be decided.
  final Set<Era> proposed = new LinkedHashSet<>();

  /// The decided entries of this era, from its base index up to its first stop-sign.
  private final List<Fold.Held> entries = new ArrayList<>();

  private final Map<Long, Life> leaders = new TreeMap<>();
  private boolean hasEnded;

  CheckedEra(Era era, ConsensusChecker<?> checker) {
    this.era = era;
    this.checker = checker;
  }

  /// Returns the index of the era's last decided entry, not counting the void entries behind its
  /// stop-sign.
  long last() {
    return era.base() + entries.size();
  }

  boolean hasDecided() {
    return !entries.isEmpty();
  }

  boolean hasEnded() {
    return hasEnded;
  }

  Fold.Held entry(long index) {
    return entries.get((int) (index - era.base() - 1));
  }

  boolean names(long node) {
    return names(era.members(), node);
  }

  static boolean names(List<ReplicaId> ids, long node) {
    return ids.stream().anyMatch(id -> id.node() == node);
  }

  /// Appends the era's next decided entry.
  void add(Entry entry) {
    entries.add(Fold.Held.of(entry));
    hasEnded = entry.payload() instanceof Payload.StopSign;
  }

  /// Checks that a term is led by only one run of one node, so not again after a restart (E6). An
  /// era's first term has no election that would ensure this.
  void onLeading(long node, int life, long term) {
    var now = new Life(node, life);
    var before = leaders.putIfAbsent(term, now);
    check(
        before == null || before.equals(now),
        "E6",
        "node %x leads term %d of era %d, which %s has led",
        node,
        term,
        era.number(),
        before);
  }
}
