package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.services.rpc.Consistency;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.history.KvHistory.Call;
import io.quorate.simulation.history.KvRequest.Delete;
import io.quorate.simulation.history.KvRequest.Found;
import io.quorate.simulation.history.KvRequest.Keys;
import io.quorate.simulation.history.KvRequest.Put;
import io.quorate.simulation.history.KvRequest.Range;
import io.quorate.simulation.history.WatchHistory.KeyEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Verifies a history by its revisions in about linear time.
///
/// The order of revisions must be a linearization, so no search is needed. The result is exact for
/// histories without unknown outcomes. If the value of a write with an unknown outcome was read,
/// the whole write took effect at that value's revision. If not, the write may explain one deletion
/// or overwrite per key, after its call and at a revision without a known write.
public final class RevisionCheck {

  /// The origin of a value: the call that put it, the branch of that call's transaction, and the
  /// key.
  private record Origin(Call call, boolean branch, String key) {}

  private final List<Call> calls;
  private final NavigableMap<Long, List<KeyEvent>> watched;
  private final Coverage coverage;
  private final Map<String, Origin> origins = new LinkedHashMap<>();
  private final TreeSet<String> keys = new TreeSet<>();
  final Map<String, TreeMap<Long, KeyVersion>> versions = new TreeMap<>();
  private final TreeMap<Long, Call> writes = new TreeMap<>();

  /// The revisions of calls of unknown outcome that took effect, by call number.
  private final Map<Integer, Long> resolved = new TreeMap<>();

  private final KvHistory history;
  private final List<Call> unseen = new ArrayList<>();
  private final RevisionTimes times;

  private RevisionCheck(
      KvHistory history, NavigableMap<Long, List<KeyEvent>> watched, Coverage coverage) {
    this.calls = history.calls();
    this.history = history;
    this.watched = watched;
    this.coverage = coverage;
    this.times = new RevisionTimes(calls);
  }

  /// Throws a [ViolationException] if the history is not valid.
  public static void verify(KvHistory history, Coverage coverage) {
    verify(history, new WatchHistory(), coverage);
  }

  /// Verifies the history, and also checks it against the events of watchers that observe all keys.
  public static void verify(KvHistory history, WatchHistory watched, Coverage coverage) {
    new RevisionCheck(history, watched.changes(), coverage).verify();
  }

  private void verify() {
    findOrigins();
    for (var call : calls) {
      var answer = call.answer();
      if (answer != null && answer.wrote()) {
        effect(call, answer.succeeded(), answer.revision());
      }
    }
    for (var call : calls) {
      var answer = call.answer();
      if (answer != null) {
        answer.found().forEach(found -> seen(found, call));
        if (answer.succeeded()) {
          for (var condition : call.request.conditions()) {
            var expected = condition.expected();
            if (expected != null) {
              seen(expected, call);
            }
          }
        }
      }
    }
    checkEvents();
    for (var call : calls) {
      if (call.isUnknownWrite() && !resolved.containsKey(call.number)) {
        unseen.add(call);
      }
    }
    checkRealTime();
    checkLevels();
    checkRuns();
    for (var call : calls) {
      var answer = call.answer();
      if (answer != null) {
        new CallReplay(this, call, answer).run();
      }
    }
    checkAbsences();
    checkHoles();
  }

  /// Checks that the watch events match the puts, and that the events at the revision of an
  /// answered put show its value.
  private void checkEvents() {
    watched.values().stream()
        .flatMap(List::stream)
        .forEach(change -> {
          var value = change.value();
          if (value != null && !history.isWrittenByOthers(change.key())) {
            seen(new Found(change.key(), value, change.revision()), "a watch");
          }
        });
    writes.forEach((revision, call) -> {
      var changes = watched.get(revision);
      var answer = call.answer();
      if (changes == null || answer == null) {
        return;
      }
      for (var step : call.request.branch(answer.succeeded())) {
        check(
            !(step instanceof Put put)
                || changes.stream()
                    .anyMatch(change ->
                        change.key().equals(put.key()) && put.value().equals(change.value())),
            "W5",
            "a watch received %s instead of %s",
            changes,
            call);
      }
    });
  }

  private void findOrigins() {
    for (var call : calls) {
      for (boolean branch : new boolean[] {true, false}) {
        for (var step : call.request.branch(branch)) {
          if (step instanceof Put put) {
            keys.add(put.key());
            var before = origins.put(put.value(), new Origin(call, branch, put.key()));
            if (before != null) {
              throw new IllegalStateException("value " + put.value() + " is put twice");
            }
          }
        }
      }
    }
  }

  Iterable<String> keysIn(Keys range) {
    var to = range.to();
    if (to == null) {
      return List.of(range.from());
    }
    return range.from().compareTo(to) < 0 ? keys.subSet(range.from(), to) : List.of();
  }

  /// Records that a call took effect with all writes of its branch. No other write may have this
  /// revision (C13).
  private void effect(Call call, boolean branch, long revision) {
    var other = writes.putIfAbsent(revision, call);
    check(other == null, "C13", "two writes at revision %d: %s, and %s", revision, call, other);
    for (var step : call.request.branch(branch)) {
      switch (step) {
        case Put put -> version(put.key(), revision, put.value());
        case Delete delete -> keysIn(delete.keys()).forEach(key -> version(key, revision, null));
        case Range range -> {}
      }
    }
  }

  private void version(String key, long revision, @Nullable String value) {
    versions
        .computeIfAbsent(key, k -> new TreeMap<>())
        .put(revision, new KeyVersion(revision, value));
  }

  /// Records that a value was read. Exactly one put must have written it (C6), in the branch that
  /// its answer names (C5).
  ///
  /// @param by the call or watch that returned it
  private void seen(Found found, Object by) {
    var origin = origins.get(found.value());
    if (origin == null || !origin.key.equals(found.key())) {
      throw new ViolationException(
          "C5", "%s was never written, but was read by %s".formatted(found, by));
    }
    var call = origin.call;
    check(!call.isRefused(), "C5", "%s took effect, as read by %s", call, by);
    var answer = call.answer();
    if (answer != null) {
      check(
          answer.succeeded() == origin.branch,
          "C5",
          "%s wrote in the other branch what %s read",
          call,
          by);
      check(
          answer.revision() == found.revision(),
          "C6",
          "%s also took effect at %d, as read by %s",
          call,
          found.revision(),
          by);
      return;
    }
    var before = resolved.putIfAbsent(call.number, found.revision());
    check(
        before == null || before == found.revision(),
        "C6",
        "%s took effect at %s and at %d, as read by %s",
        call,
        before,
        found.revision(),
        by);
    if (before == null) {
      coverage.record("unknown outcome resolved by a read");
      effect(call, origin.branch, found.revision());
    }
  }

  /// Checks that revisions respect real time. A call must not be ordered before another that ended
  /// before it began (C7), and a write must have a new revision (C13).
  private void checkRealTime() {
    for (var call : calls) {
      var answer = call.answer();
      var late = resolved.get(call.number);
      if ((answer == null && late == null) || call.request.mayBeStale()) {
        continue;
      }
      boolean wrote = answer == null || answer.wrote();
      long revision = answer != null ? answer.revision() : late != null ? late : 0;
      long known = times.knownBefore(call.call);
      check(
          wrote ? revision > known : revision >= known,
          wrote ? "C13" : "C7",
          "revision %d was returned before this call began: %s, at %d",
          known,
          call,
          revision);
    }
  }

  /// Checks that each read sees at least what its consistency level promises (C17).
  private void checkLevels() {
    for (var call : calls) {
      var answer = call.answer();
      var level = call.request.consistency();
      if (answer == null || !call.request.mayBeStale()) {
        continue;
      }
      long promised =
          level.level() == Consistency.Level.BOUNDED
              ? times.knownBefore(call.call - level.maxStalenessNanos())
              : 0;
      check(
          answer.revision() >= Math.max(promised, level.minRevision()),
          "C17",
          "the level promises revision %d or later: %s, at %d",
          Math.max(promised, level.minRevision()),
          call,
          answer.revision());
    }
  }

  /// Checks that the revisions in a node's answers never decrease while its process runs (C2).
  /// Forwarded calls are left out, because they show the revisions of other nodes.
  private void checkRuns() {
    var byLife = new TreeMap<Integer, List<Call>>();
    for (var call : calls) {
      if (call.answer() != null && !call.isForwarded()) {
        byLife.computeIfAbsent(call.run, life -> new ArrayList<>()).add(call);
      }
    }
    for (var of : byLife.values()) {
      var known = new RevisionTimes(of);
      for (var call : of) {
        var answer = call.answer();
        check(
            answer == null || answer.revision() >= known.knownBefore(call.call),
            "C2",
            "the same run had returned revision %d before: %s",
            known.knownBefore(call.call),
            call);
      }
    }
  }

  @Nullable KeyVersion versionAt(String key, long revision) {
    var of = versions.get(key);
    var entry = of == null ? null : of.floorEntry(revision);
    return entry == null || entry.getValue().value == null ? null : entry.getValue();
  }

  /// Whether a write of unknown outcome may have changed the key at a revision above `after`, up to
  /// and including `upTo`.
  boolean unknownWriteExplains(String key, long after, long upTo) {
    for (var call : unseen) {
      if (call.request.mayWrite(key) && couldBe(call, after, upTo)) {
        return true;
      }
    }
    return false;
  }

  /// Whether a write of unknown outcome may have taken effect at a revision above `after`, up to
  /// and including `upTo`. Its revision must be higher than those of all responses before its call.
  private boolean couldBe(Call unknown, long after, long upTo) {
    return hasHole(Math.max(after, times.knownBefore(unknown.call)), upTo);
  }

  /// Whether some revision above `after`, up to and including `upTo`, has no known write.
  private boolean hasHole(long after, long upTo) {
    long first = Math.max(after, RevisionTimes.EMPTY);
    return upTo > first && writes.subMap(first, false, upTo, true).size() < upTo - first;
  }

  /// The invariant that a wrong answer to a call violates. For a linearizable read, that is a stale
  /// read (C7). For any other call, it is a wrong result (C5).
  static String invariantOf(Call call) {
    return call.request.mayWrite() || call.request.mayBeStale() ? "C5" : "C7";
  }

  /// Checks that each key that a call found missing was deleted. Without a known deletion, a call
  /// of unknown outcome must explain the absence, and each such call deletes a key only once.
  private void checkAbsences() {
    versions.forEach((key, of) -> {
      var gaps = new ArrayList<KeyVersion>();
      for (var version : of.values()) {
        if (version.absentAt != KvHistory.NEVER) {
          gaps.add(version);
        }
      }
      var explains = new LinkedHashMap<Integer, KeyVersion>();
      for (var gap : gaps) {
        var absence = gap.absence;
        check(
            explain(key, gap, explains, new TreeSet<>()),
            absence == null ? "C5" : invariantOf(absence),
            "%s = %s of revision %d was last seen at %d and is missing for %s, but no call can have"
                + " deleted it",
            key,
            gap.value,
            gap.revision,
            gap.presentAt,
            absence);
      }
    });
  }

  /// Assigns a deletion of unknown outcome to an unexplained absence of a key, and reassigns other
  /// deletions if necessary (Kuhn's matching).
  private boolean explain(
      String key, KeyVersion gap, Map<Integer, KeyVersion> explains, Set<Integer> tried) {
    for (var call : unseen) {
      boolean fits =
          call.request
                  .steps()
                  .anyMatch(step -> step instanceof Delete delete && delete.keys().contains(key))
              && couldBe(call, gap.presentAt, gap.absentAt);
      if (fits && tried.add(call.number)) {
        var other = explains.get(call.number);
        if (other == null || explain(key, other, explains, tried)) {
          explains.put(call.number, gap);
          return true;
        }
      }
    }
    return false;
  }

  /// Checks that the revisions have no gaps: each revision without a known write must be explained
  /// by a call of unknown outcome (C13).
  private void checkHoles() {
    long greatest = Math.max(times.greatest(), writes.isEmpty() ? 0 : writes.lastKey());
    var from = new ArrayList<Long>();
    for (var call : unseen) {
      from.add(times.knownBefore(call.call) + 1);
    }
    for (long time : history.others()) {
      from.add(times.knownBefore(time) + 1);
    }
    from.sort(null);
    int usable = 0;
    int used = 0;
    for (long revision = RevisionTimes.EMPTY + 1; revision <= greatest; revision++) {
      while (usable < from.size() && from.get(usable) <= revision) {
        usable++;
      }
      if (!writes.containsKey(revision)) {
        check(++used <= usable, "C13", "no call can have written revision %d", revision);
      }
    }
  }
}
