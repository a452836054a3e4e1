package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.simulation.history.KvRequest.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Records and verifies the events of watchers. Each watcher must get every change of its keys
/// once, in the order of revisions, with whole revisions, and none at or below a revision of an
/// earlier progress notification (etcd-143, 152).
///
/// Some watchers observe everything. Their common events are the reference for all others.
public final class WatchHistory {
  /// One change of a key, as a watcher receives it.
  ///
  /// @param value null: the key was deleted
  /// @param previous the previous value; null if there was none or it was not requested
  public record KeyEvent(
      long revision, String key, @Nullable String value, @Nullable String previous) {
    private KeyEvent alone() {
      return new KeyEvent(revision, key, value, null);
    }
  }

  /// The filter of a watch.
  ///
  /// @param keys the watched keys; null for all keys
  /// @param previous whether events include previous values
  public record Filter(@Nullable Keys keys, boolean puts, boolean deletes, boolean previous) {
    public static final Filter EVERYTHING = new Filter(null, true, true, true);

    private boolean includes(KeyEvent change) {
      return (keys == null || keys.contains(change.key)) && (change.value == null ? deletes : puts);
    }
  }

  /// One watch, which may have moved between nodes.
  public final class Watcher {
    private final Filter subject;
    private final List<KeyEvent> shown = new ArrayList<>();
    private long from;

    /// The revision up to which the watcher has received all its events, as a progress notification
    /// or a later event has shown.
    private long complete;

    private Watcher(Filter subject, long from) {
      this.subject = subject;
      start(from);
    }

    private void start(long first) {
      from = first;
      complete = first - 1;
    }

    /// Returns the revision at which the watch starts if it is opened again.
    public long next() {
      return complete + 1;
    }

    /// Records events of whole revisions.
    ///
    /// @param header the revision in the response header
    public void onEvents(List<KeyEvent> changes, long header) {
      long last = complete;
      for (var change : changes) {
        check(
            change.revision > complete,
            "W1",
            "%s was received after progress up to revision %d",
            change,
            complete);
        check(change.revision >= last, "W1", "%s was received after revision %d", change, last);
        check(subject.includes(change), "W2", "%s does not match the watch %s", change, subject);
        last = change.revision;
        shown.add(change);
      }
      check(header >= last, "W3", "header revision %d with an event of revision %d", header, last);
      complete = last;
    }

    /// Records a progress notification.
    public void onProgress(long revision) {
      check(
          revision >= complete,
          "W3",
          "events up to %d were received, but the notified progress is %d",
          complete,
          revision);
      complete = revision;
    }

    /// Records that the watch was cancelled because of a compaction.
    ///
    /// @param revision the compacted revision
    public void onCompacted(long revision) {
      check(
          revision > complete + 1,
          "W4",
          "cancelled at revision %d because of a compaction at %d",
          complete,
          revision);
      verifyLater();
      watchers.add(this);
      shown.clear();
      start(revision);
    }

    private void verifyLater() {
      spans.add(new Span(subject, from, complete, List.copyOf(shown)));
    }
  }

  /// The events of a watcher between two revisions.
  private record Span(Filter subject, long from, long to, List<KeyEvent> shown) {}

  private final List<Watcher> watchers = new ArrayList<>();
  private final List<Span> spans = new ArrayList<>();

  /// The events of the watchers that observe everything, by revision. They are the reference for
  /// all other watchers.
  private final TreeMap<Long, List<KeyEvent>> truth = new TreeMap<>();

  /// The revisions at which the store may have been compacted. Previous values from before such a
  /// revision may be missing.
  private final TreeSet<Long> compactions = new TreeSet<>();

  private boolean isAnyCompactionPossible;

  public Watcher watch(Filter subject, long from) {
    var watcher = new Watcher(subject, from);
    watchers.add(watcher);
    return watcher;
  }

  /// Records a compaction request.
  public void onCompaction(long revision) {
    compactions.add(revision);
  }

  /// Tells the check that the nodes compact by themselves, at revisions that no client knows.
  public void allowAnyCompaction() {
    isAnyCompactionPossible = true;
  }

  private boolean mayBeCompactedAt(long revision) {
    return isAnyCompactionPossible || compactions.contains(revision);
  }

  /// Returns the events of the watchers that observe everything, by revision. They are available
  /// after [#verify].
  public NavigableMap<Long, List<KeyEvent>> changes() {
    return truth;
  }

  /// Throws if the events that the watchers have received are not valid.
  public void verify() {
    watchers.stream().distinct().forEach(Watcher::verifyLater);
    watchers.clear();
    spans.stream()
        .filter(span -> span.subject.equals(Filter.EVERYTHING))
        .forEach(this::checkAgreement);
    checkPreviousValues();
    spans.forEach(this::verify);
  }

  /// Checks that all watchers that observe everything have received the same events.
  private void checkAgreement(Span span) {
    var seen = new TreeMap<Long, List<KeyEvent>>();
    for (var change : span.shown) {
      seen.computeIfAbsent(change.revision, revision -> new ArrayList<>()).add(change);
    }
    for (long revision = Math.max(span.from, 2); revision <= span.to; revision++) {
      var changes = seen.getOrDefault(revision, List.of());
      check(
          !changes.isEmpty(), "W5", "revision %d is missing for a watcher of everything", revision);
      var others = truth.putIfAbsent(revision, changes);
      check(
          others == null || isSameEvent(others, changes),
          "W5",
          "at revision %d, one watcher received %s and another %s",
          revision,
          changes,
          others);
    }
  }

  /// Whether two lists of events are equal, except for previous values that a compaction removed.
  private boolean isSameEvent(List<KeyEvent> some, List<KeyEvent> others) {
    if (some.size() != others.size()) {
      return false;
    }
    for (int i = 0; i < some.size(); i++) {
      if (!isSameEvent(some.get(i), others.get(i))) {
        return false;
      }
    }
    return true;
  }

  private boolean isSameEvent(KeyEvent one, KeyEvent other) {
    return one.equals(other)
        || (mayBeCompactedAt(one.revision) && one.alone().equals(other.alone()));
  }

  /// Checks that the previous value in each event is the key's last value before that event, where
  /// that value is known.
  private void checkPreviousValues() {
    var values = new TreeMap<String, @Nullable String>();
    boolean whole = true;
    long last = 1;
    for (var entry : truth.entrySet()) {
      if (entry.getKey() != last + 1) {
        values.clear();
        whole = false;
      }
      last = entry.getKey();
      var before = new TreeMap<>(values);
      for (var change : entry.getValue()) {
        boolean isKnown = whole || before.containsKey(change.key);
        var had = before.get(change.key);
        check(
            !isKnown || Objects.equals(had, change.previous) || mayBeCompactedAt(last),
            "W6",
            "%s has a wrong previous value: %s",
            change,
            had);
        values.put(change.key, change.value);
      }
    }
  }

  private void verify(Span span) {
    var expected = new ArrayList<KeyEvent>();
    var shown = new ArrayList<KeyEvent>();
    var known = truth.subMap(span.from, true, Math.max(span.from, span.to + 1), false);
    for (var changes : known.values()) {
      for (var change : changes) {
        if (span.subject.includes(change)) {
          expected.add(span.subject.previous ? change : change.alone());
        }
      }
    }
    for (var change : span.shown) {
      if (known.containsKey(change.revision)) {
        shown.add(change);
      }
    }
    check(
        isSameEvent(expected, shown),
        "W5",
        "the watch %s received wrong events from revision %d to %d: %s",
        span.subject,
        span.from,
        span.to,
        difference(expected, shown));
  }

  private String difference(List<KeyEvent> expected, List<KeyEvent> shown) {
    int same = 0;
    while (same < Math.min(expected.size(), shown.size())
        && isSameEvent(expected.get(same), shown.get(same))) {
      same++;
    }
    return "%s instead of %s"
        .formatted(
            same < shown.size() ? shown.get(same) : "nothing",
            same < expected.size() ? expected.get(same) : "nothing");
  }
}
