package io.quorate.simulation.history;

import io.quorate.services.rpc.Consistency;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A request: a transaction that executes the steps of `success` if all conditions hold, and
/// otherwise the steps of `failure`. Simpler requests are transactions without conditions.
///
/// @param consistency the consistency level; linearizable for requests that may write
public record KvRequest(
    List<Condition> conditions, List<Step> success, List<Step> failure, Consistency consistency) {

  /// A key and the value that it had from a revision on.
  public record Found(String key, String value, long revision) {}

  /// The field of a key that a condition compares.
  public enum Target {
    REVISION,
    VALUE
  }

  /// A condition that holds if a key is unchanged since it was read.
  ///
  /// @param expected null if the key must be absent
  public record Condition(String key, Target target, @Nullable Found expected) {}

  /// A key or a range of keys.
  ///
  /// @param to the end of the range, exclusive; null for a single key
  public record Keys(String from, @Nullable String to) {
    public static Keys one(String key) {
      return new Keys(key, null);
    }

    public boolean isOne() {
      return to == null;
    }

    boolean contains(String key) {
      return to == null ? key.equals(from) : key.compareTo(from) >= 0 && key.compareTo(to) < 0;
    }
  }

  /// An operation of a request.
  public sealed interface Step {
    Keys keys();

    default boolean writes() {
      return !(this instanceof Range);
    }
  }

  /// A step that puts one key.
  ///
  /// @param previous whether the response contains the previous value
  public record Put(String key, String value, boolean previous) implements Step {
    @Override
    public Keys keys() {
      return Keys.one(key);
    }
  }

  /// A step that deletes a key or a range.
  ///
  /// @param previous whether the response contains the previous value
  public record Delete(Keys keys, boolean previous) implements Step {}

  /// A step that reads a key or a range.
  ///
  /// @param limit maximum number of keys; 0: no limit
  /// @param at the revision to read; 0: the latest
  public record Range(Keys keys, int limit, long at) implements Step {}

  public static KvRequest of(Step step) {
    return new KvRequest(List.of(), List.of(step), List.of(), Consistency.LINEARIZABLE);
  }

  public static KvRequest read(Range range, Consistency consistency) {
    return new KvRequest(List.of(), List.of(range), List.of(), consistency);
  }

  /// Whether the response may miss writes that were completed before.
  public boolean mayBeStale() {
    return consistency.level() != Consistency.Level.LINEARIZABLE;
  }

  public Stream<Step> steps() {
    return Stream.concat(success.stream(), failure.stream());
  }

  public List<Step> branch(boolean succeeded) {
    return succeeded ? success : failure;
  }

  /// Whether either branch of the request writes this key.
  public boolean mayWrite(String key) {
    return steps().anyMatch(step -> step.writes() && step.keys().contains(key));
  }

  public boolean mayWrite() {
    return steps().anyMatch(Step::writes);
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    if (!conditions.isEmpty()) {
      text.append("if ").append(conditions).append(' ');
    }
    text.append(success);
    if (!failure.isEmpty()) {
      text.append(" else ").append(failure);
    }
    return text.append(mayBeStale() ? " " + consistency : "").toString();
  }
}
