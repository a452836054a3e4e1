package io.quorate.node;

import io.quorate.consensus.ReplicaId;
import io.quorate.replica.SharedBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The linearizable reads that wait on this node for one group. All waiting reads share one
/// barrier: a request to the leader for the read index. Reads that arrive while it is under way
/// wait for the next barrier, so a barrier always begins after the reads that it serves (R11). A
/// read may proceed once this node has applied its read index.
final class Barriers {
  /// A barrier without an answer is repeated under another number after this time.
  private static final long RETRY_NANOS = 500_000_000;

  private static final long BACKOFF_NANOS = 20_000_000;

  /// Asks the leader for a read index.
  interface Route {
    void ask(ReplicaId leader, long number);
  }

  private record Read(Callback<Long> call, long start) {}

  /// Reads that wait until their read index is applied.
  ///
  /// @param begun when their barrier began
  private record IndexedReads(long index, Moment begun, List<Read> reads) {}

  private final long timeoutNanos;
  private final LeaderTracker leader;
  private final Route route;

  /// Waiting reads. If there is no room, new ones are refused.
  private final SharedBudget.Part room;

  private final ArrayDeque<IndexedReads> indexed = new ArrayDeque<>();

  private List<Read> collecting = new ArrayList<>();
  private List<Read> asking = new ArrayList<>();
  private final Supplier<Moment> clocks;
  private Moment begun;
  private @Nullable Moment current;
  private long number;

  /// The first request for the present barrier. An answer to any request since then is valid,
  /// because all reads of the barrier began before it. Without this rule a distant leader could
  /// never answer in time.
  private long firstNumber;

  private long retryAt;
  private boolean hasAsked;
  private long retries;
  private long failures;

  /// @param incarnation the node's, so that request numbers of an earlier life are not used again:
  ///   the leader may still answer those (R11)
  Barriers(
      long incarnation,
      long timeoutNanos,
      LeaderTracker leader,
      Supplier<Moment> clocks,
      SharedBudget.Part room,
      Route route) {
    this.clocks = clocks;
    this.begun = clocks.get();
    this.number = incarnation << 32;
    this.timeoutNanos = timeoutNanos;
    this.leader = leader;
    this.room = room;
    this.route = route;
  }

  /// Calls back with the read index when this node has applied everything that was completed before
  /// this call.
  void await(long now, Callback<Long> call) {
    if (!room.fits(Group.REQUEST_BYTES)) {
      call.onFailure(CallFailure.TOO_MANY_REQUESTS);
      return;
    }
    room.add(Group.REQUEST_BYTES);
    collecting.add(new Read(call, now));
  }

  /// Whether no read waits.
  boolean isIdle() {
    return room.isEmpty();
  }

  boolean wantsTurn(long now) {
    return now >= nextDeadline() || (leader.isKnown() && asking.isEmpty() && !collecting.isEmpty());
  }

  void turn(long now) {
    expire(now);
    if (asking.isEmpty() && !collecting.isEmpty() && leader.isKnown()) {
      take(now);
      begun = clocks.get();
      hasAsked = false;
      firstNumber = number + 1;
    }
    var to = leader.leadership().leader();
    if (!asking.isEmpty() && to != null && (!hasAsked || now >= retryAt)) {
      retries += hasAsked ? 1 : 0;
      hasAsked = true;
      retryAt = now + RETRY_NANOS;
      route.ask(to, ++number);
    }
  }

  /// Begins a barrier for the reads that came before the turn began. Later ones wait for the next
  /// barrier, because the leader may answer as of the turn's time.
  private void take(long now) {
    int taken = collecting.size();
    while (taken > 0 && collecting.get(taken - 1).start > now) {
      taken--;
    }
    var late = new ArrayList<>(collecting.subList(taken, collecting.size()));
    collecting.subList(taken, collecting.size()).clear();
    asking = collecting;
    collecting = late;
  }

  void onLeaderChange(long now) {
    retryAt = now;
  }

  /// The leader answered a request with a read index.
  void onReady(long answered, long index) {
    if (answered < firstNumber || answered > number || asking.isEmpty()) {
      return; // an answer for an earlier barrier
    }
    indexed.addLast(new IndexedReads(index, begun, asking));
    asking = new ArrayList<>();
  }

  void onLost(long now, long answered) {
    if (answered == number && hasAsked) {
      retryAt = Math.min(retryAt, now + BACKOFF_NANOS);
    }
  }

  /// Completes the reads whose index is applied.
  void onApplied(long index) {
    while (!indexed.isEmpty() && indexed.getFirst().index <= index) {
      var next = indexed.removeFirst();
      current = next.begun;
      room.add(-Group.REQUEST_BYTES * next.reads.size());
      next.reads.forEach(read -> read.call.onResult(next.index));
    }
  }

  private void expire(long now) {
    expire(now, collecting);
    expire(now, asking);
    for (var each : indexed) {
      expire(now, each.reads);
    }
    while (!indexed.isEmpty() && indexed.getFirst().reads.isEmpty()) {
      indexed.removeFirst();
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
      room.add(-Group.REQUEST_BYTES * late);
      failures += late;
      gone.forEach(read -> read.call.onFailure(CallFailure.UNKNOWN));
    }
  }

  long nextDeadline() {
    long deadline = Math.min(earliest(collecting), earliest(asking));
    if (!indexed.isEmpty()) {
      deadline = Math.min(deadline, earliest(indexed.getFirst().reads));
    }
    if (!asking.isEmpty() && leader.isKnown()) {
      deadline = Math.min(deadline, retryAt);
    }
    return deadline;
  }

  private long earliest(List<Read> reads) {
    return reads.isEmpty() ? Long.MAX_VALUE : reads.getFirst().start + timeoutNanos;
  }

  /// The latest moment at which this node's state was certainly current; null if unknown.
  @Nullable Moment current() {
    return current;
  }

  /// How often the leader had to be asked again.
  long retries() {
    return retries;
  }

  /// Reads that timed out.
  long failures() {
    return failures;
  }

  /// The node stops: all waiting calls fail.
  void stop() {
    var all = new ArrayList<Read>(collecting);
    all.addAll(asking);
    indexed.forEach(each -> all.addAll(each.reads));
    collecting.clear();
    asking.clear();
    indexed.clear();
    room.releaseAll();
    all.forEach(read -> read.call.onFailure(CallFailure.STOPPED));
  }
}
