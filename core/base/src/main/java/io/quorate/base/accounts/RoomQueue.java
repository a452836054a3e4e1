package io.quorate.base.accounts;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The calls that wait for memory.
///
/// The account that holds least is served first, and the calls of one connection keep their order.
/// The first call that does not fit keeps the room that it needs from all later ones but the
/// smallest, so that a stream of medium calls cannot starve a large one.
///
/// The queue turns a call away in two cases: the waiting calls have filled their part of the limit
/// and its account has more than its share of them, or no room will come because the memory has
/// stopped moving.
final class RoomQueue {
  private static final long SECOND = 1_000_000_000;

  /// If no call has got room for this long, the memory is held by something that does not end, such
  /// as leaked streams. It is longer than a write may take.
  private static final long STALL_NANOS = 10 * SECOND;

  /// After this time without progress, a waiting call of a small account evicts the largest one.
  private static final long EVICT_NANOS = SECOND;

  /// A shortage is over when no call has lacked room for this long.
  private static final long CALM_NANOS = 2 * SECOND;

  /// A call that waits.
  static final class Waiter {
    private final Charge charge;
    private final Lane lane;
    private final Consumer<Boolean> then;
    private long more;

    private Waiter(Charge charge, Lane lane, Consumer<Boolean> then) {
      this.charge = charge;
      this.lane = lane;
      this.then = then;
    }
  }

  private record Lane(Need need, Account account) {}

  private static final Comparator<Lane> ORDER =
      Comparator.comparing(Lane::need).thenComparing(Lane::account, Account::compareWorking);

  private final AccountTree tree;
  private final Evictions evictions;
  private final long limit;
  private final Map<Lane, SequencedSet<Waiter>> lanes = new LinkedHashMap<>();
  private int size;

  /// The room that is kept for the first call that did not fit.
  private long promisedBytes;

  /// When a call last got room or received bytes for it, and when a client last read a response.
  private long progressAt;

  private long readAt;
  private long calmAt = Long.MIN_VALUE;

  /// @param limit the memory that all waiting calls together may hold
  RoomQueue(AccountTree tree, Evictions evictions, long limit) {
    this.tree = tree;
    this.evictions = evictions;
    this.limit = limit;
  }

  int size() {
    return size;
  }

  int laneCount() {
    return lanes.size();
  }

  long promisedBytes() {
    return lanes.isEmpty() ? 0 : promisedBytes;
  }

  void onProgress() {
    progressAt = tree.ports().now();
  }

  void onResponseRead() {
    if (size > 0) {
      readAt = tree.ports().now();
    }
  }

  /// Queues a call, or changes the amounts of a call that waits already.
  void add(Charge charge, Need need, long more, long heldBytes, Consumer<Boolean> then) {
    long now = tree.ports().now();
    if (now >= calmAt && lanes.isEmpty()) {
      progressAt = now;
      readAt = now;
    }
    calmAt = now + CALM_NANOS;
    var waiter = charge.waiter();
    if (waiter == null) {
      waiter = new Waiter(charge, new Lane(need, charge.account()), then);
      lanes.computeIfAbsent(waiter.lane, _ -> new LinkedHashSet<>()).add(waiter);
      size++;
    }
    waiter.more = more;
    charge.setWaiter(waiter, heldBytes);
    if (isHopeless(waiter)) {
      turnAway(waiter);
    }
    while (tree.root().waitingBytes() > limit) {
      turnAway(victimFor(waiter));
    }
  }

  /// Chooses the call that leaves a full queue: the newcomer, unless its account has less than its
  /// share of the queue. Then it is the newest call of the account that has most.
  private Waiter victimFor(Waiter newcomer) {
    if (newcomer.charge.waiter() != null && !isWithinShare(newcomer.charge.account())) {
      return newcomer;
    }
    var largest = evictions.largest(Account::waitingBytes);
    for (var need : List.of(Need.values()).reversed()) {
      var lane = lanes.get(new Lane(need, largest));
      if (lane != null) {
        return lane.getLast();
      }
    }
    // The calls of that account were queued before their caller was known.
    return lanes.values().iterator().next().getLast();
  }

  private boolean isWithinShare(Account leaf) {
    for (var each = leaf; each != null && each.level() > 0; each = each.parent()) {
      if (each.waitingBytes() <= each.partOf(limit)) {
        return true;
      }
    }
    return false;
  }

  /// Unread responses leave hope as long as some are being read.
  private boolean isHopeless(Waiter waiter) {
    long stalledSince = tree.ports().now() - STALL_NANOS;
    return progressAt <= stalledSince
        && !tree.mayEvictFor(waiter.charge, waiter.lane.need, growthOf(waiter))
        && (readAt <= stalledSince
            || !tree.fitsWithoutUnread(waiter.charge, waiter.lane.need, growthOf(waiter)));
  }

  /// How much the working memory grows if a call leaves the queue with its room.
  private static long growthOf(Waiter waiter) {
    return waiter.more + waiter.charge.waitingBytes();
  }

  private void turnAway(Waiter waiter) {
    remove(waiter);
    evictions.onRefusal();
    waiter.then.accept(false);
  }

  void remove(Waiter waiter) {
    var lane = requireNonNull(lanes.get(waiter.lane));
    lane.remove(waiter);
    if (lane.isEmpty()) {
      lanes.remove(waiter.lane);
    }
    size--;
    waiter.charge.setWaiter(null, 0);
  }

  /// Gives room to the calls that fit. Each pass serves one call of each connection.
  void serve() {
    promisedBytes = 0;
    var open = new ArrayList<>(lanes.keySet());
    while (!open.isEmpty()) {
      open.sort(ORDER);
      var served = new ArrayList<Lane>();
      for (var lane : open) {
        var first = firstOf(lane);
        if (first != null && admit(first)) {
          served.add(lane);
        }
      }
      open = served;
    }
  }

  private @Nullable Waiter firstOf(Lane lane) {
    var waiters = lanes.get(lane);
    return waiters == null ? null : waiters.getFirst();
  }

  private boolean admit(Waiter waiter) {
    if (!tree.fits(waiter.charge, waiter.lane.need, growthOf(waiter))) {
      promisedBytes = promisedBytes == 0 ? growthOf(waiter) : promisedBytes;
      return false;
    }
    remove(waiter);
    onProgress();
    waiter.charge.grant(waiter.lane.need, waiter.more);
    waiter.then.accept(true);
    return true;
  }

  /// Ends the waits that no longer make progress. Called each second while memory is short.
  void checkProgress() {
    long now = tree.ports().now();
    if (lanes.isEmpty() || now - progressAt < EVICT_NANOS) {
      return;
    }
    calmAt = now + CALM_NANOS;
    for (var waiter : lanes.values().stream().flatMap(SequencedSet::stream).toList()) {
      // The end of an earlier call may have ended this one.
      if (!waiter.equals(waiter.charge.waiter())) {
        continue;
      }
      if (tree.mayEvictFor(waiter.charge, waiter.lane.need, growthOf(waiter))) {
        evictions.evictLargest();
      } else if (isHopeless(waiter)) {
        turnAway(waiter);
      }
    }
  }
}
