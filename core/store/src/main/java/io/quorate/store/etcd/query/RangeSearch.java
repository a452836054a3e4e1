package io.quorate.store.etcd.query;

import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Request.SortOrder;
import io.quorate.store.etcd.request.Request.SortTarget;
import io.quorate.store.storage.mvcc.Keys.Found;
import io.quorate.store.storage.spans.Bounds;
import io.quorate.store.storage.spans.Interval;
import io.quorate.store.storage.spans.SpannedKeys;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Finds the keys of a filtered or sorted read without scanning its whole range.
final class RangeSearch implements SpannedKeys.Search {
  /// The largest limit for which a sorted read uses this search. With a larger limit, the read
  /// scans its whole range.
  private static final int MAX_BEST = 10_000;

  private final Request.Range request;
  private final boolean isDescending;
  private final Comparator<Found> bestFirst;

  /// The keys that sort first among those seen so far. The head of the queue is the one that sorts
  /// last. One key more than the limit is kept, to tell whether the range has more keys than the
  /// limit.
  private final PriorityQueue<Found> best;

  /// Creates the search for one range request.
  ///
  /// @param order the order of the response. Keys that are equal in it stay in key order
  RangeSearch(Request.Range request, Comparator<Found> order) {
    this.request = request;
    this.isDescending = request.order() == SortOrder.DESCEND;
    this.bestFirst = order.thenComparing(Found::key);
    this.best = new PriorityQueue<>(bestFirst.reversed());
  }

  /// Whether the first keys of a sorted read can be found without a full scan, from the bounds on
  /// keys and revisions that the store keeps for each span of the key space.
  static boolean findsBest(Request.Range request) {
    return request.limit() > 0
        && request.limit() <= MAX_BEST
        && switch (request.target()) {
          case KEY, CREATE, MOD -> true;
          case VERSION, VALUE, UNKNOWN -> false;
        };
  }

  /// Keeps a key if it is among those that sort first so far.
  ///
  /// @return the key that is no longer kept; null if there is none
  @Nullable Found offer(Found found) {
    best.add(found);
    return best.size() - 1 > request.limit() ? best.remove() : null;
  }

  /// Returns the kept keys in the order of the response.
  List<Found> best() {
    return best.stream().sorted(bestFirst).toList();
  }

  @Override
  public Comparator<Bounds> order() {
    Comparator<Bounds> byKey = Comparator.comparing(part -> part.keys().from());
    if (request.target() == SortTarget.KEY) {
      return isDescending ? byKey.reversed() : byKey;
    }
    return Comparator.<Bounds>comparingLong(this::rank).thenComparing(byKey);
  }

  @Override
  public boolean mayNeed(Bounds part) {
    return mayPass(part.create(), request.minCreate(), request.maxCreate())
        && mayPass(part.mod(), request.minMod(), request.maxMod())
        && (best.isEmpty() || best.size() <= request.limit() || mayBeat(part, best.element()));
  }

  @Override
  public boolean usesBounds() {
    return request.target() != SortTarget.KEY || request.isFiltered();
  }

  private static boolean mayPass(Interval revisions, long min, long max) {
    return (min == 0 || revisions.max() >= min) && (max == 0 || revisions.min() <= max);
  }

  private boolean mayBeat(Bounds part, Found worst) {
    boolean hasLowerKeys = part.keys().from().compareTo(worst.key()) < 0;
    if (request.target() == SortTarget.KEY) {
      return hasLowerKeys != isDescending || part.keys().contains(worst.key());
    }
    var version = worst.version();
    long revision = request.target() == SortTarget.CREATE ? version.create() : version.mod();
    int order = Long.compare(rank(part), isDescending ? -revision : revision);
    return order < 0 || (order == 0 && hasLowerKeys);
  }

  /// Returns the rank of a part of the range, which is the best revision that any of its keys can
  /// have in the requested order. For descending order the revision is negated, so that a lower
  /// rank always sorts earlier.
  private long rank(Bounds part) {
    var revisions = request.target() == SortTarget.CREATE ? part.create() : part.mod();
    return isDescending ? -revisions.max() : revisions.min();
  }
}
