package io.quorate.base.accounts;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// A queue that shares the node's work fairly among accounts. On each level of the account tree,
/// the account that has used least comes next. The work of one connection keeps its order. An
/// account builds up no credit while it is idle.
///
/// @param <T> a piece of work
public final class FairQueue<T> {
  /// A piece of work that has been taken from the queue to be run.
  ///
  /// @param isLate whether the work has waited longer than its call's [Charge#patience]. It should
  ///   then be refused, because its caller would probably cancel it before the answer
  public record Turn<T>(T work, long price, boolean isLate) {}

  private record Entry<T>(T work, long price, Charge charge, long lateAt) {}

  /// The queue's state for one account that has waiting work.
  private static final class Lane<T> {
    final @Nullable Account account;
    final PriorityQueue<Lane<T>> turns =
        new PriorityQueue<>(
            2,
            Comparator.<Lane<T>>comparingLong(lane -> lane.used)
                .thenComparingLong(lane -> lane.order));
    final ArrayDeque<Entry<T>> entries = new ArrayDeque<>(0);

    /// The virtual time of this lane, which is the queue of one account. It starts at the parent
    /// lane's `floor` when the account begins to wait, and rises by the price of each piece of the
    /// account's work.
    long used;

    /// The tie-breaker between the queues of accounts that have the same virtual time.
    long order;

    /// The virtual time (`used`) that the most recently served child account had when it was
    /// served. A child account that begins to wait starts at this time.
    long floor;

    Lane(@Nullable Account account) {
      this.account = account;
    }
  }

  private final Lane<T> root = new Lane<>(null);
  private final Map<Account, Lane<T>> lanes = new LinkedHashMap<>();

  /// The only entry while the queue has just one, which is the usual case. A single entry needs no
  /// per-account lanes.
  private @Nullable Entry<T> only;

  private long orders;
  private int size;

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /// Queues a piece of work for the account of `charge`.
  ///
  /// @param price the estimated cost of the work, at least 1; see [Prices]
  public void add(Charge charge, long price, T work) {
    var entry = new Entry<>(work, price, charge, charge.endOfPatience());

    if (size++ == 0) {
      only = entry;
      return;
    } else if (only != null) {
      enqueue(only);
      only = null;
    }
    enqueue(entry);
  }

  private void enqueue(Entry<T> entry) {
    laneOf(entry.charge.account(), entry.price).entries.addLast(entry);
  }

  private Lane<T> laneOf(@Nullable Account account, long price) {
    if (account == null) {
      return root;
    }
    var lane = lanes.get(account);

    if (lane == null) {
      var parent = laneOf(account.parent(), price);
      lane = new Lane<>(account);
      lanes.put(account, lane);
      lineUp(lane, parent, parent.floor + price);
    }
    return lane;
  }

  private void lineUp(Lane<T> lane, Lane<T> parent, long used) {
    lane.used = used;
    lane.order = ++orders;
    parent.turns.add(lane);
  }

  /// Adds to the price of work that was taken, once its real cost is known. That delays the waiting
  /// work of the same accounts.
  public void surcharge(Charge charge, long price) {
    for (var account = charge.account(); account != null; account = account.parent()) {
      var lane = lanes.get(account);
      if (lane != null) {
        var parent = laneOf(account.parent(), 0);
        parent.turns.remove(lane);
        lineUp(lane, parent, lane.used + price);
      }
    }
  }

  /// Removes and returns the work that should run next. The queue must not be empty.
  public Turn<T> take() {
    var entry = only != null ? only : takeFrom(root);
    only = null;
    size--;
    return new Turn<>(entry.work, entry.price, entry.charge.isPast(entry.lateAt));
  }

  private Entry<T> takeFrom(Lane<T> lane) {
    if (lane.turns.isEmpty()) {
      return lane.entries.removeFirst();
    }
    var next = lane.turns.remove();
    lane.floor = next.used;
    var entry = takeFrom(next);

    if (next.turns.isEmpty() && next.entries.isEmpty()) {
      lanes.remove(next.account);
    } else {
      lineUp(next, lane, next.used + entry.price);
    }
    return entry;
  }
}
