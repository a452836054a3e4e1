package io.quorate.simulation.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Searches for a linearization of the operations on one register. It ignores revisions, so it is
/// independent of [RevisionCheck].
///
/// The algorithm is by Wing and Gong ("Testing and verifying concurrent objects", 1993) with Lowe's
/// memoization ("Testing for linearizability", 2017): each combination of completed operations and
/// register value is explored once. Keys can be checked separately, because linearizability is
/// local (Herlihy and Wing, 1990).
///
/// Each value is written only once, which allows these shortcuts in the search. An operation that
/// only reads the current value is always placed next. A value is not replaced before every
/// operation that read it has been placed. An operation of unknown outcome took effect if its value
/// was read. Otherwise it may have happened at any time after its call or never, and it is omitted
/// unless the next operation shows what the register held.
public final class RegisterSearch {
  public enum Finding {
    /// A linearization exists.
    POSSIBLE,
    /// No linearization exists.
    IMPOSSIBLE,
    /// The search was given up after too many steps.
    UNDECIDED
  }

  /// A state of the search: the operations that are placed already, the register's value, and
  /// whether the next operation must show that value.
  private record State(BitSet done, String value, boolean mustTell) {}

  /// A choice point of the search.
  private static final class Choice {
    final String value;

    /// The operations that may be placed next, in the order in which they are tried.
    final List<Integer> candidates;

    int next;

    /// The operation that is currently being tried at this choice point.
    int taken = -1;

    Choice(String value, List<Integer> candidates) {
      this.value = value;
      this.candidates = candidates;
    }
  }

  private final List<RegisterOp> ops;
  private final int steps;
  private final BitSet done = new BitSet();

  /// The operations that certainly took effect, sorted by the time of their call.
  private final List<Integer> byCall = new ArrayList<>();

  /// The operations that certainly took effect, sorted by the time of their end.
  private final List<Integer> byEnd;

  /// The operations of unknown outcome, sorted by call.
  private final List<Integer> optional = new ArrayList<>();

  /// The values that any operation read or may have read.
  private final Set<String> seen = new TreeSet<>();

  /// For each value, the number of operations that read it and are not placed yet.
  private final Map<String, Integer> toSee = new LinkedHashMap<>();

  private RegisterSearch(List<RegisterOp> ops, int steps) {
    this.ops = ops;
    this.steps = steps;
    for (int i = 0; i < ops.size(); i++) {
      (ops.get(i).isOptional() ? optional : byCall).add(i);
    }
    byEnd = new ArrayList<>(byCall);
    byEnd.sort(Comparator.comparingLong(i -> ops.get(i).end()));
    byCall.forEach(number -> count(number, 1));
    for (var op : ops) {
      if (op.sees() != null) {
        seen.add(op.sees());
      }
    }
  }

  /// Searches for a linearization of the operations on one register.
  ///
  /// @param ops the operations in the order of their calls
  /// @param most maximum number of operations to check; later ones are ignored
  /// @param steps maximum number of choices
  public static Finding search(List<RegisterOp> ops, int most, int steps) {
    return new RegisterSearch(seenOnes(firstOf(ops, most)), steps).search();
  }

  /// Cuts a history off after `most` operations, which is sound because a prefix of a linearizable
  /// history is linearizable. Writes that had not ended by then become operations of unknown
  /// outcome.
  private static List<RegisterOp> firstOf(List<RegisterOp> ops, int most) {
    if (ops.size() <= most) {
      return ops;
    }
    long cut = ops.get(most).call();
    var first = new ArrayList<RegisterOp>();
    for (var op : ops.subList(0, most)) {
      if (op.end() < cut) {
        first.add(op);
      } else if (op.writes() != null) {
        first.add(op.endingAt(KvHistory.NEVER));
      }
    }
    return first;
  }

  /// Gives an end to each write of unknown outcome whose value was read, because such a write took
  /// effect before that read.
  private static List<RegisterOp> seenOnes(List<RegisterOp> ops) {
    var all = new ArrayList<>(ops);
    var seenBy = new LinkedHashMap<String, Long>();
    for (boolean more = true; more; ) {
      more = false;
      for (var op : all) {
        if (op.sees() != null && !op.isOptional()) {
          seenBy.merge(op.sees(), op.end(), Math::min);
        }
      }
      for (int i = 0; i < all.size(); i++) {
        var op = all.get(i);
        if (op.isOptional()
            && !RegisterOp.NOTHING.equals(op.writes())
            && seenBy.containsKey(op.writes())) {
          all.set(i, op.endingAt(seenBy.get(op.writes())));
          more = true;
        }
      }
    }
    return all;
  }

  private Finding search() {
    Set<State> been = new LinkedHashSet<>();
    var path = new ArrayList<Choice>();
    path.add(choice(RegisterOp.NOTHING, false));
    int tried = 0;
    while (!path.isEmpty()) {
      if (firstOpenEnd() == KvHistory.NEVER) {
        return Finding.POSSIBLE;
      }
      var here = path.getLast();
      if (here.next == here.candidates.size()) {
        path.removeLast();
        if (!path.isEmpty()) {
          undo(path.getLast().taken);
        }
        continue;
      }
      if (++tried > steps) {
        return Finding.UNDECIDED;
      }
      int number = here.candidates.get(here.next++);
      var op = ops.get(number);
      done.set(number);
      count(number, -1);
      String value = op.writes() == null ? here.value : op.writes();
      if (been.add(new State((BitSet) done.clone(), value, op.isOptional()))) {
        here.taken = number;
        path.add(choice(value, op.isOptional()));
      } else {
        undo(number);
      }
    }
    return Finding.IMPOSSIBLE;
  }

  private void undo(int number) {
    done.clear(number);
    count(number, 1);
  }

  private void count(int number, int more) {
    var op = ops.get(number);
    if (!op.isOptional() && op.sees() != null) {
      toSee.merge(op.sees(), more, Integer::sum);
    }
  }

  /// The earliest end among the answered operations that the search has not placed yet.
  private long firstOpenEnd() {
    for (int number : byEnd) {
      if (!done.get(number)) {
        return ops.get(number).end();
      }
    }
    return KvHistory.NEVER;
  }

  private Choice choice(String value, boolean mustTell) {
    long before = firstOpenEnd();
    var candidates = new ArrayList<Integer>();
    for (int number : byCall) {
      var op = ops.get(number);
      if (op.call() > before) {
        break;
      }
      if (mayCome(number, value, mustTell)) {
        if (op.writes() == null) {
          return new Choice(value, List.of(number));
        }
        candidates.add(number);
      }
    }
    // Puts whose values nobody has read are interchangeable, and so are deletions, unless they
    // observe the register. So only one of each kind is tried.
    boolean anyPut = false;
    boolean anyDeletion = false;
    for (int number : optional) {
      var op = ops.get(number);
      if (op.call() > before) {
        break;
      }
      if (mayCome(number, value, mustTell)) {
        boolean deletes = RegisterOp.NOTHING.equals(op.writes());
        boolean alike = !op.observes() && (deletes || !seen.contains(op.writes()));
        if (!alike || !(deletes ? anyDeletion : anyPut)) {
          candidates.add(number);
        }
        anyDeletion |= alike && deletes;
        anyPut |= alike && !deletes;
      }
    }
    return new Choice(value, candidates);
  }

  private boolean mayCome(int number, String value, boolean mustTell) {
    var op = ops.get(number);
    if (done.get(number) || !op.fits(value) || (mustTell && !op.observes())) {
      return false;
    }
    if (op.writes() == null || value.equals(RegisterOp.NOTHING)) {
      return true;
    }
    boolean itself = !op.isOptional() && value.equals(op.sees());
    return toSee.getOrDefault(value, 0) == (itself ? 1 : 0);
  }
}
