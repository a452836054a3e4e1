package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Records and verifies what clients learn about the writes of their sessions (C6). Each session
/// has a key of its own, and each write puts its own value. So every version of a key shows which
/// write took effect.
public final class SessionHistory {
  /// The revision of each write that took effect, by the value that it has put.
  private final Map<String, Long> effects = new TreeMap<>();

  private final Map<String, String> answers = new TreeMap<>();

  /// The values of writes that never take effect, because they were cancelled.
  private final Set<String> cancelled = new TreeSet<>();

  /// The keys of ended sessions, each with the revision of a read after the end.
  private final Map<String, Long> ended = new TreeMap<>();

  /// Records that a write took effect at a revision, as a read of its value or its answer has
  /// shown.
  public void onEffect(String key, String value, long revision) {
    check(!cancelled.contains(value), "C6", "write %s took effect after it was cancelled", value);
    long end = ended.getOrDefault(key, Long.MAX_VALUE);
    check(revision <= end, "C6", "write %s took effect after its session had ended", value);
    var other = effects.putIfAbsent(value, revision);
    check(
        other == null || other == revision,
        "C6",
        "write %s took effect at revision %d and at revision %d",
        value,
        other,
        revision);
  }

  /// Records the final answer to a write, and checks that it equals any earlier answer to the same
  /// write.
  ///
  /// @param answer everything in the answer that must not change when the write is repeated
  public void onAnswer(String value, String answer) {
    var other = answers.putIfAbsent(value, answer);
    check(
        other == null || other.equals(answer),
        "C6",
        "write %s was answered with %s and with %s",
        value,
        other,
        answer);
  }

  /// Records that a write was cancelled, and checks that it had not taken effect.
  public void onCancelled(String value) {
    check(!effects.containsKey(value), "C6", "write %s took effect, but was cancelled", value);
    cancelled.add(value);
  }

  /// Records that a session has ended.
  ///
  /// @param revision the revision of a linearizable read that began after the client knew of the
  ///   end
  public void onEnd(String key, long revision) {
    ended.merge(key, revision, Math::min);
  }
}
