package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.simulation.history.KvAnswer.OfDelete;
import io.quorate.simulation.history.KvAnswer.OfPut;
import io.quorate.simulation.history.KvAnswer.OfRange;
import io.quorate.simulation.history.KvAnswer.Result;
import io.quorate.simulation.history.KvHistory.Call;
import io.quorate.simulation.history.KvRequest.Condition;
import io.quorate.simulation.history.KvRequest.Delete;
import io.quorate.simulation.history.KvRequest.Found;
import io.quorate.simulation.history.KvRequest.Keys;
import io.quorate.simulation.history.KvRequest.Put;
import io.quorate.simulation.history.KvRequest.Range;
import io.quorate.simulation.history.KvRequest.Step;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks an answered call by replaying it on the state that the store had at the call's revision.
final class CallReplay {
  private final RevisionCheck known;
  private final Call call;
  private final KvAnswer answer;
  private final long base;
  private final String invariant;

  /// The changes that the replayed call has made so far, by key.
  private final Map<String, Own> own = new TreeMap<>();

  private record Own(@Nullable String value) {}

  /// The keys that were missing before the call, according to its answer.
  private final TreeSet<String> absentKeys = new TreeSet<>();

  CallReplay(RevisionCheck known, Call call, KvAnswer answer) {
    this.known = known;
    this.call = call;
    this.answer = answer;
    this.base = answer.wrote() ? answer.revision() - 1 : answer.revision();
    this.invariant = RevisionCheck.invariantOf(call);
  }

  private void require(boolean fact, String what, @Nullable Object... details) {
    check(fact, invariant, "%s: %s", String.format(Locale.ROOT, what, details), call);
  }

  void run() {
    var steps = call.request.branch(answer.succeeded());
    require(answer.results().size() == steps.size(), "not one result per step");
    for (int i = 0; i < steps.size(); i++) {
      run(steps.get(i), answer.results().get(i));
    }
    checkConditions();
  }

  private void run(Step step, Result result) {
    switch (step) {
      case Put put -> {
        var previous = ((OfPut) result).previous();
        if (put.previous()) {
          checkValue(put.key(), previous);
        }
        own.put(put.key(), new Own(put.value()));
      }
      case Delete delete -> {
        checkDelete(delete, (OfDelete) result);
        known.keysIn(delete.keys()).forEach(key -> own.put(key, new Own(null)));
      }
      case Range range -> checkRange(range, (OfRange) result);
    }
  }

  private void checkDelete(Delete delete, OfDelete result) {
    var previous = result.previous();
    if (previous != null) {
      require(result.count() == previous.size(), "a wrong number of deleted keys");
      var left = inOrder(previous, delete.keys());
      known.keysIn(delete.keys()).forEach(key -> checkValue(key, left.remove(key)));
      require(left.isEmpty(), "deleted keys outside the range");
      return;
    }
    if (delete.keys().isOne() && result.count() == 0) {
      checkValue(delete.keys().from(), null);
      return;
    }
    long expected = 0;
    for (var key : known.keysIn(delete.keys())) {
      expected += isPresent(key) ? 1 : 0;
    }
    require(
        result.count() == expected || unknownWriteExplains(known.keysIn(delete.keys()), base),
        "deleted %d keys, not %d",
        result.count(),
        expected);
  }

  private boolean isPresent(String key) {
    var mine = own.get(key);
    return mine != null ? mine.value != null : known.versionAt(key, base) != null;
  }

  /// Whether a write of unknown outcome may have changed one of these keys.
  private boolean unknownWriteExplains(Iterable<String> some, long state) {
    for (var key : some) {
      var of = known.versions.get(key);
      var last = of == null ? null : of.floorKey(state);
      if (known.unknownWriteExplains(key, last == null ? 0 : last, state)) {
        return true;
      }
    }
    return false;
  }

  /// Checks the previous value in an answer.
  private void checkValue(String key, @Nullable Found found) {
    require(found == null || found.key().equals(key), "%s instead of %s", found, key);
    var mine = own.get(key);
    if (mine == null) {
      if (found == null) {
        absentKeys.add(key);
      }
      checkValue(key, found, base);
    } else if (found == null) {
      require(mine.value == null, "%s absent after its own put", key);
    } else {
      require(
          found.value().equals(mine.value) && found.revision() == answer.revision(),
          "found %s after its own change",
          found);
    }
  }

  private void checkValue(String key, @Nullable Found found, long state) {
    var expected = known.versionAt(key, state);
    if (found == null) {
      if (expected != null) {
        if (state < expected.absentAt) {
          expected.absentAt = state;
          expected.absence = call;
        }
      }
      return;
    }
    if (expected == null || expected.revision != found.revision()) {
      require(
          false,
          "found %s, but the value at revision %d is %s",
          found,
          state,
          expected == null ? "nothing" : expected.value + " of " + expected.revision);
      return;
    }
    expected.presentAt = Math.max(expected.presentAt, state);
  }

  /// Checks that the result of a range read has each key once, in order and within the range, and
  /// returns it by key.
  private NavigableMap<String, Found> inOrder(List<Found> result, Keys range) {
    var all = new TreeMap<String, Found>();
    for (var found : result) {
      require(
          range.contains(found.key())
              && (all.isEmpty() || all.lastKey().compareTo(found.key()) < 0),
          "%s out of place",
          found);
      all.put(found.key(), found);
    }
    return all;
  }

  private void checkRange(Range range, OfRange result) {
    long state = range.at() > 0 ? range.at() : base;
    require(state <= answer.revision(), "a revision from the future");
    var left = inOrder(result.kvs(), range.keys());
    var last = left.isEmpty() ? null : left.lastKey();
    int size = result.kvs().size();
    require(range.limit() == 0 || size <= range.limit(), "the limit");
    boolean cut = result.count() > size;
    require(result.more() == cut && (!cut || size == range.limit()), "a wrong value of more");
    long beyond = 0;
    for (var key : known.keysIn(range.keys())) {
      if (cut && (last == null || key.compareTo(last) > 0)) {
        beyond += isPresent(key, range, state) ? 1 : 0;
      } else if (range.at() > 0) {
        checkValue(key, left.remove(key), state);
      } else {
        checkValue(key, left.remove(key));
      }
    }
    require(left.isEmpty(), "found unknown values");
    require(
        result.count() - size == beyond || unknownWriteExplains(known.keysIn(range.keys()), state),
        "%d keys beyond the limit, not %d",
        result.count() - size,
        beyond);
  }

  private boolean isPresent(String key, Range range, long state) {
    return range.at() > 0 ? known.versionAt(key, state) != null : isPresent(key);
  }

  /// Checks the outcome of the call's conditions, which are evaluated on the state before the call.
  private void checkConditions() {
    boolean all = true;
    own.clear();
    for (var condition : call.request.conditions()) {
      boolean held = held(condition);
      all &= held;
      if (answer.succeeded()) {
        var expected = condition.expected();
        var now = known.versionAt(condition.key(), base);
        if (expected == null) {
          checkValue(condition.key(), null, base);
        } else {
          require(
              held, "%s did not hold: there is %s", condition, now == null ? "nothing" : now.value);
          if (now != null) {
            now.presentAt = Math.max(now.presentAt, base);
          }
        }
      }
    }
    require(
        answer.succeeded()
            || !all
            || unknownWriteExplains(
                call.request.conditions().stream().map(Condition::key).toList(), base),
        "all conditions held");
  }

  private boolean held(Condition condition) {
    var expected = condition.expected();
    var now = absentKeys.contains(condition.key()) ? null : known.versionAt(condition.key(), base);
    if (expected == null || now == null) {
      return expected == null && now == null;
    }
    return switch (condition.target()) {
      case REVISION -> expected.revision() == now.revision;
      case VALUE -> expected.value().equals(now.value);
    };
  }
}
