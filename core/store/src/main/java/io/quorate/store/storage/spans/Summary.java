package io.quorate.store.storage.spans;

import io.quorate.store.storage.mvcc.Version;
import org.jspecify.annotations.Nullable;

/// What is known about the keys of a span.
///
/// @param live the number of live keys
/// @param weight an upper bound for the number of keys that a scan passes, including deleted ones.
///   For several spans, the largest of their weights
/// @param stableSince the revision after which no key was created or deleted
/// @param create bounds of the revisions that created the live keys
/// @param mod bounds of the revisions that last changed them
/// @param isLoose whether the bounds may be wider than necessary, because the key that set a bound
///   may have changed since
record Summary(
    long live, long weight, long stableSince, Interval create, Interval mod, boolean isLoose) {
  static final Summary EMPTY = new Summary(0, 0, 0, Interval.NONE, Interval.NONE, false);

  /// The summary of a span that was never scanned. It is not exact at any revision.
  static final Summary UNKNOWN =
      new Summary(0, Long.MAX_VALUE, Long.MAX_VALUE, Interval.ALL, Interval.ALL, false);

  /// The summary of one key.
  ///
  /// @param last the key's last change
  static Summary of(Version last) {
    return last.isDelete()
        ? new Summary(0, 1, last.mod(), Interval.NONE, Interval.NONE, false)
        : new Summary(
            1, 1, last.create(), Interval.of(last.create()), Interval.of(last.mod()), false);
  }

  boolean isKnown() {
    return stableSince != Long.MAX_VALUE;
  }

  /// Whether the keys that were live at a revision are exactly those that this summary counts.
  boolean isExactAt(long revision) {
    return stableSince <= revision;
  }

  /// The summary of the span that results from merging two spans.
  Summary plus(Summary other) {
    return joined(other, weight + other.weight);
  }

  /// The summary of a subtree that consists of two spans or subtrees.
  Summary beside(Summary other) {
    return joined(other, Math.max(weight, other.weight));
  }

  private Summary joined(Summary other, long newWeight) {
    return new Summary(
        live + other.live,
        newWeight,
        Math.max(stableSince, other.stableSince),
        create.with(other.create),
        mod.with(other.mod),
        isLoose || other.isLoose);
  }

  /// Returns the summary of what remains of this span after some of its keys have moved to other
  /// spans.
  Summary without(long liveKeys, long allKeys) {
    return isKnown()
        ? new Summary(live - liveKeys, weight - allKeys, stableSince, create, mod, true)
        : this;
  }

  Summary withWeight(long newWeight) {
    return new Summary(live, newWeight, stableSince, create, mod, isLoose);
  }

  /// The summary after a key of the span has changed.
  ///
  /// @param before the key's live version; null if it did not exist
  Summary after(@Nullable Version before, Version now) {
    if (!isKnown()) {
      return this;
    }
    var added = of(now);
    long newLive = live + added.live - (before == null ? 0 : 1);
    long newWeight = weight + (before == null ? 1 : 0);
    long newStable = Math.max(stableSince, added.stableSince);
    if (newLive == 0) {
      return new Summary(0, newWeight, newStable, Interval.NONE, Interval.NONE, false);
    }
    return new Summary(
        newLive,
        newWeight,
        newStable,
        create.with(added.create),
        mod.with(added.mod),
        isLoose || (before != null && losesBound(before, now)));
  }

  private boolean losesBound(Version before, Version now) {
    return before.create() == now.create()
        ? before.mod() == mod.min()
        : create.endsAt(before.create()) || mod.endsAt(before.mod());
  }

  Interval createAt(long revision) {
    return isExactAt(revision) ? create : Interval.ALL;
  }

  Interval modAt(long revision) {
    if (!isExactAt(revision)) {
      return Interval.ALL;
    }
    return mod.max() <= revision ? mod : new Interval(create.min(), revision);
  }
}
