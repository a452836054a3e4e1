package io.quorate.node.requests;

import io.quorate.consensus.ReplicaId;
import io.quorate.node.distance.Distances;
import io.quorate.replica.ports.SharedBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The linearizable reads that wait on this node for one group. The reads that have accumulated
/// share one barrier: a request for the read index. A barrier always begins after the arrival of
/// the reads that it serves, because an earlier confirmation of the leader proves nothing for them
/// (R11). A read may proceed once this node has applied its read index.
///
/// Usually one barrier is under way, and reads that arrive meanwhile wait for the next one. Over a
/// long round trip, barriers do not wait for each other.
public final class Barriers {
  /// A request for the read index that gets no answer within this time plus a round trip is
  /// repeated under a new number.
  private static final long RETRY_NANOS = 500_000_000;

  private static final long BACKOFF_NANOS = 20_000_000;

  /// The way by which a barrier asks for its read index.
  public interface Route {
    /// Sends a request for the read index.
    ///
    /// @param leader null only if the route does not [need][#needsLeader] one
    /// @param isOverdue whether an earlier request has got no answer in time
    void ask(long now, @Nullable ReplicaId leader, long number, boolean isOverdue);

    default boolean needsLeader() {
      return true;
    }

    /// Returns an estimate of how long the answer to a request for the read index takes.
    default long roundTripNanos(@Nullable ReplicaId leader) {
      return 0;
    }
  }

  private record Read(Callback<Long> call, long start) {}

  private static final class Barrier {
    final Moment begun;
    final List<Read> reads;

    /// The number of the barrier's first request for a read index. An answer to that request or any
    /// later one is valid, because all the barrier's reads began before that request was sent. If
    /// only the latest request counted, the answers of a distant leader could always arrive too
    /// late.
    long firstNumber;

    long overdueAt;
    long index;

    Barrier(Moment begun, List<Read> reads) {
      this.begun = begun;
      this.reads = reads;
    }
  }

  private final long timeoutNanos;
  private final LeaderTracker leader;
  private final Supplier<Moment> clocks;
  private final Route route;

  /// The memory budget for waiting reads. If it is used up, new reads are refused.
  private final SharedBudget.Part room;

  private List<Read> collecting = new ArrayList<>();

  /// The barriers that wait for their read index (`asking`), and those that wait until this node
  /// has applied that index (`indexed`).
  private final ArrayDeque<Barrier> asking = new ArrayDeque<>();

  private final ArrayDeque<Barrier> indexed = new ArrayDeque<>();

  private @Nullable Moment current;
  private Runnable currentListener = () -> {};
  private long number;
  private long lastBegunAt;

  /// When to ask for the read index again, because a request was lost or the leader has changed.
  private long repeatAt = Long.MAX_VALUE;

  private long retries;
  private long failures;

  /// Creates the tracker of one group's read barriers.
  ///
  /// @param incarnation the node's incarnation. It keeps the request numbers from before a restart
  ///   from being used again. The leader may still answer those old requests, so the id of a read
  ///   must never be reused (R11)
  public Barriers(
      long incarnation,
      long timeoutNanos,
      LeaderTracker leader,
      Supplier<Moment> clocks,
      SharedBudget.Part room,
      Route route) {
    this.clocks = clocks;
    this.number = incarnation << 32;
    this.timeoutNanos = timeoutNanos;
    this.leader = leader;
    this.room = room;
    this.route = route;
  }

  /// Calls back with the read index when this node has applied everything that was completed before
  /// this call.
  public void await(long now, Callback<Long> call) {
    if (!room.fits(Proposals.REQUEST_BYTES)) {
      call.onFailure(CallFailure.TOO_MANY_REQUESTS);
      return;
    }
    room.add(Proposals.REQUEST_BYTES);
    collecting.add(new Read(call, now));
  }

  /// Begins a barrier for which no read waits, so that [#current] advances. Does nothing if reads
  /// are already waiting for the next barrier.
  void renew(long now) {
    if (collecting.isEmpty()) {
      await(now, Callback.ignored());
    }
  }

  /// Sets the listener that runs when [#current] has advanced.
  void onCurrent(Runnable listener) {
    currentListener = listener;
  }

  /// Whether no read waits.
  boolean isIdle() {
    return room.isEmpty();
  }

  public boolean wantsTurn(long now) {
    return now >= nextDeadline() || mayBegin(now);
  }

  private boolean canAsk() {
    return leader.isKnown() || !route.needsLeader();
  }

  private boolean mayBegin(long now) {
    return !collecting.isEmpty() && canAsk() && (asking.isEmpty() || now >= followsAt());
  }

  /// Returns the earliest time at which a new barrier may begin while earlier barriers are still
  /// unanswered.
  private long followsAt() {
    return Distances.followsAt(lastBegunAt, roundTrip());
  }

  private long roundTrip() {
    return route.roundTripNanos(leader.leadership().leader());
  }

  private long retryAt() {
    return asking.isEmpty() ? Long.MAX_VALUE : Math.min(repeatAt, asking.getFirst().overdueAt);
  }

  public void turn(long now) {
    expire(now);
    if (now >= retryAt() && canAsk()) {
      boolean isOverdue = now < repeatAt;
      retries++;
      repeatAt = Long.MAX_VALUE;
      asking.forEach(each -> each.overdueAt = now + RETRY_NANOS + roundTrip());
      route.ask(now, leader.leadership().leader(), ++number, isOverdue);
    }
    if (mayBegin(now)) {
      begin(now);
    }
  }

  /// Begins a barrier for the reads that arrived before the current turn of the node loop began.
  /// Later reads wait for the next barrier, because the leader's answer may reflect only the time
  /// at which the turn began. For the same reason, that time counts as the barrier's start, even if
  /// the process has paused since.
  private void begin(long now) {
    int taken = collecting.size();
    while (taken > 0 && collecting.get(taken - 1).start > now) {
      taken--;
    }
    if (taken == 0) {
      return;
    }
    var late = new ArrayList<>(collecting.subList(taken, collecting.size()));
    collecting.subList(taken, collecting.size()).clear();
    var barrier = new Barrier(clocks.get().notAfter(now), collecting);
    collecting = late;
    barrier.firstNumber = ++number;
    barrier.overdueAt = now + RETRY_NANOS + roundTrip();
    asking.addLast(barrier);
    lastBegunAt = now;
    repeatAt = Long.MAX_VALUE; // the new barrier's request serves the earlier barriers too
    route.ask(now, leader.leadership().leader(), number, false);
  }

  /// Asks the new leader again for all barriers whose index is not known to be decided. A read
  /// index may name an undecided entry that the next leader lacks, and the log might then never
  /// reach that index.
  ///
  /// @param decided the index that is known here to be decided
  public void onLeaderChange(long now, long decided) {
    for (var older = indexed.descendingIterator(); older.hasNext(); ) {
      var barrier = older.next();
      if (barrier.index > decided) {
        older.remove();
        asking.addFirst(barrier);
      }
    }
    asking.forEach(each -> each.firstNumber = number + 1);
    repeatAt = now;
  }

  /// Handles the answer to the request `answered`. All barriers for which that answer is valid get
  /// `index` as their read index.
  void onReady(long answered, long index) {
    while (answered <= number && !asking.isEmpty() && asking.getFirst().firstNumber <= answered) {
      var barrier = asking.removeFirst();
      barrier.index = index;
      indexed.addLast(barrier);
    }
  }

  void onLost(long now, long answered) {
    if (answered == number) {
      repeatAt = Math.min(repeatAt, now + BACKOFF_NANOS);
    }
  }

  /// Completes the reads whose index is applied.
  public void onApplied(long index) {
    while (!indexed.isEmpty() && indexed.getFirst().index <= index) {
      var next = indexed.removeFirst();
      current = next.begun;
      room.add(-Proposals.REQUEST_BYTES * next.reads.size());
      next.reads.forEach(read -> read.call.onResult(next.index));
      currentListener.run();
    }
  }

  private void expire(long now) {
    expire(now, indexed);
    expire(now, asking);
    expire(now, collecting);
  }

  private void expire(long now, ArrayDeque<Barrier> barriers) {
    while (!barriers.isEmpty()) {
      var oldest = barriers.getFirst();
      expire(now, oldest.reads);
      if (!oldest.reads.isEmpty()) {
        return;
      }
      barriers.remove(oldest);
    }
  }

  private void expire(long now, List<Read> reads) {
    int late = 0;
    while (late < reads.size() && now - reads.get(late).start >= timeoutNanos) {
      late++;
    }
    if (late > 0) {
      var gone = List.copyOf(reads.subList(0, late));
      reads.subList(0, late).clear();
      room.add(-Proposals.REQUEST_BYTES * late);
      failures += late;
      gone.forEach(read -> read.call.onFailure(CallFailure.UNKNOWN));
    }
  }

  public long nextDeadline() {
    long deadline = earliest(collecting);
    if (!indexed.isEmpty()) {
      deadline = Math.min(deadline, earliest(indexed.getFirst().reads));
    }
    if (!asking.isEmpty()) {
      deadline = Math.min(deadline, earliest(asking.getFirst().reads));
      if (canAsk()) {
        deadline = Math.min(deadline, retryAt());
        deadline = Math.min(deadline, collecting.isEmpty() ? Long.MAX_VALUE : followsAt());
      }
    }
    return deadline;
  }

  private long earliest(List<Read> reads) {
    return reads.isEmpty() ? Long.MAX_VALUE : reads.getFirst().start + timeoutNanos;
  }

  /// Returns the start time of the last completed barrier; null if none has completed. This node's
  /// state includes every write that was completed before that time.
  public @Nullable Moment current() {
    return current;
  }

  /// Returns how often a request for the read index had to be repeated.
  public long retries() {
    return retries;
  }

  /// Returns the number of reads that have timed out.
  public long failures() {
    return failures;
  }

  /// Fails all waiting reads, because the node is stopping.
  public void stop() {
    var all = new ArrayList<Read>(collecting);
    asking.forEach(each -> all.addAll(each.reads));
    indexed.forEach(each -> all.addAll(each.reads));
    collecting.clear();
    asking.clear();
    indexed.clear();
    room.releaseAll();
    all.forEach(read -> read.call.onFailure(CallFailure.STOPPED));
  }
}
