package io.quorate.store.etcd.query;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Request.SortOrder;
import io.quorate.store.etcd.request.Request.SortTarget;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Keys.Found;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.spans.SpannedKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Answers a range request. Its memory use is bounded by the budget of the response.
public final class RangeQuery {
  /// Estimated heap use of a key to be sorted in addition to its bytes, rounded up.
  private static final int HELD_OVERHEAD = 150;

  /// The slack for a sorted read with a limit, which needs only the keys that sort first. The other
  /// keys are dropped in batches, once more than `2 * (limit + SURPLUS)` keys are held, so that the
  /// cost per key stays low.
  private static final int SURPLUS = 1000;

  private final Request.Range request;
  private final Keys keys;
  private final ResponseBudget budget;
  private final ResponseRecords records;

  /// Maximum number of keys in the response.
  private final long limit;

  private final List<Found> toSort = new ArrayList<>();
  private long held;
  private long count;
  private boolean more;

  private RangeQuery(Request.Range request, Keys keys, ResponseBudget budget) {
    this.request = request;
    this.keys = keys;
    this.budget = budget;
    this.records = ResponseRecords.of(request, keys, budget);
    this.limit = request.limit() > 0 ? request.limit() : Long.MAX_VALUE;
  }

  /// Encodes the response without its header.
  ///
  /// @param revision to read at; the revision of the request is ignored
  /// @return null if the response exceeds its budget
  public static @Nullable Bytes body(
      Request.Range request, Keys keys, long revision, ResponseBudget budget) {
    var query = new RangeQuery(request, keys, budget);
    return query.collect(revision) && query.addSorted()
        ? Responses.range(query.records, query.more, query.count)
        : null;
  }

  /// The failure of a read at an explicit revision; null if it is possible.
  public static @Nullable Failure check(long revision, Meta.Revisions now) {
    if (revision > now.newest()) {
      return Failure.FUTURE_REVISION;
    }
    return revision < now.compacted() || now.gap().contains(revision) ? Failure.COMPACTED : null;
  }

  /// Finds and counts the keys of the range at a revision, and collects those that the response
  /// needs.
  ///
  /// @return false if the budget is exceeded
  private boolean collect(long revision) {
    var range = request.keys();
    if (request.countOnly()) {
      count = keys.count(range, revision);
      return true;
    } else if (keys instanceof SpannedKeys spanned && !range.isSingle() && canSearch()) {
      count = keys.count(range, revision);
      return search(spanned, revision);
    } else if (keys instanceof SpannedKeys spanned && !range.isSingle() && !request.isFiltered()) {
      spanned.expectKeys(range, revision, limit, !request.keysOnly());
    }
    try (var walk = keys.walk(range, revision)) {
      while (walk.next()) {
        if (isEnough()) {
          count += keys.count(new KeyRange(walk.key(), range.to(), false), revision);
          break;
        }
        count++;
        if (passes(walk.version())) {
          var found = walk.found();
          if (isSorted() ? !hold(found) : !add(found)) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private boolean canSearch() {
    return isSorted() ? !cutsByKey() && RangeSearch.findsBest(request) : request.isFiltered();
  }

  /// Collects the same keys as a scan would, but skips parts of the range with the help of the
  /// *spans*, which are in-memory summaries of key ranges. The memory that the search holds depends
  /// on this node's spans, and counts towards the budget. So commands must not use the search,
  /// because the response to a command must exceed the budget on all replicas or on none.
  ///
  /// @return false if the budget is exceeded
  private boolean search(SpannedKeys spanned, long revision) {
    var search = new RangeSearch(request, directed(byNumber()));
    try (var walk = spanned.search(request.keys(), revision, search)) {
      while (!more && walk.next()) {
        if (passes(walk.version())) {
          var found = walk.found();
          if (isSorted() ? !hold(found, search) : !add(found)) {
            return false;
          }
        }
      }
    }
    toSort.addAll(search.best());
    return true;
  }

  /// Whether the response has enough keys, so that further keys only have to be counted.
  private boolean isEnough() {
    return more || (cutsByKey() && toSort.size() > limit);
  }

  /// Whether the requested order differs from the order of the keys.
  private boolean isSorted() {
    return request.target() != SortTarget.KEY || request.order() == SortOrder.DESCEND;
  }

  /// Whether the limit applies in key order. It does if the request has neither a sort order nor a
  /// filter, even if the response is sorted by another target (etcd-40).
  private boolean cutsByKey() {
    return request.order() == SortOrder.NONE && !request.isFiltered();
  }

  private boolean passes(Version version) {
    return isWithin(version.mod(), request.minMod(), request.maxMod())
        && isWithin(version.create(), request.minCreate(), request.maxCreate());
  }

  private static boolean isWithin(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  private boolean add(Found found) {
    if (records.count() == limit) {
      more = true;
      return true;
    }
    return records.add(found);
  }

  private boolean hold(Found found) {
    toSort.add(found);
    held += held(found);
    if (request.target() != SortTarget.VALUE && toSort.size() / 2 - SURPLUS > limit) {
      toSort.sort(directed(byNumber()));
      toSort.subList((int) limit + 1, toSort.size()).clear();
      held = 0;
      toSort.forEach(each -> held += held(each));
    }
    return canHold();
  }

  private boolean hold(Found found, RangeSearch search) {
    var dropped = search.offer(found);
    held += held(found) - (dropped == null ? 0 : held(dropped));
    return canHold();
  }

  private boolean canHold() {
    budget.noteHeld(held);
    return held <= budget.bytesLeft();
  }

  private long held(Found found) {
    int value = request.target() == SortTarget.VALUE ? found.version().size() : 0;
    return (long) HELD_OVERHEAD + found.key().length() + value;
  }

  /// Sorts the collected keys, and adds them to the response up to the limit.
  ///
  /// @return false if the budget is exceeded
  private boolean addSorted() {
    more = more || toSort.size() > limit;
    for (var each : sorted()) {
      if (records.count() == limit) {
        break;
      } else if (!records.add(each)) {
        return false;
      }
    }
    return true;
  }

  private List<Found> sorted() {
    if (request.target() == SortTarget.VALUE) {
      return sortedByValue();
    }
    toSort.sort(directed(byNumber()));
    return toSort;
  }

  private Comparator<Found> byNumber() {
    return switch (request.target()) {
      case VERSION -> Comparator.comparingLong(each -> each.version().version());
      case CREATE -> Comparator.comparingLong(each -> each.version().create());
      case MOD -> Comparator.comparingLong(each -> each.version().mod());
      case KEY, VALUE, UNKNOWN -> Comparator.comparing(Found::key);
    };
  }

  /// Returns the given comparator, reversed if the request asks for descending order. Sorting is
  /// stable: equal elements stay in key order, also in descending order (etcd-43).
  private <T> Comparator<T> directed(Comparator<T> ascending) {
    return request.order() == SortOrder.DESCEND ? ascending.reversed() : ascending;
  }

  private record Valued(Found found, Bytes value) {}

  private List<Found> sortedByValue() {
    var keyValues = keys.keyValues(toSort);
    var order = directed(Comparator.comparing(Valued::value));
    var valued = new ArrayList<Valued>();
    Valued worstNeeded = null;
    for (int i = 0; i < toSort.size(); i++) {
      var next = new Valued(toSort.get(i), KeyValues.value(keyValues.get(i)));
      if (worstNeeded == null || order.compare(next, worstNeeded) < 0) {
        valued.add(next);
      }
      if (valued.size() / 2 > limit) {
        valued.sort(order);
        valued.subList((int) limit, valued.size()).clear();
        worstNeeded = valued.getLast();
      }
    }
    valued.sort(order);
    return valued.stream().map(Valued::found).toList();
  }
}
