package io.quorate.node.requests;

import io.quorate.base.Bytes;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.messages.LeaseState;
import io.quorate.replica.ports.SharedBudget;
import java.util.ArrayList;
import java.util.PriorityQueue;
import java.util.TreeMap;

/// The requests about leases that this node's callers make to one group's lessor: the leader, once
/// it has taken over the tracking of leases. A request is repeated under the same number until it
/// is answered or times out. Repeating it is harmless.
public final class LessorRequests {
  /// A request without an answer is repeated after this time.
  private static final long RETRY_NANOS = 500_000_000;

  private static final long BACKOFF_NANOS = 20_000_000;

  /// Sends a request to the leader.
  public interface Route {
    void ask(ReplicaId leader, long number, boolean renew, long lease, Bytes authority);
  }

  private static final class Request {
    final long lease;
    final boolean renew;
    final Bytes authority;
    final Callback<LeaseState> call;
    final long start;
    long retryAt;

    Request(long lease, boolean renew, Bytes authority, Callback<LeaseState> call, long start) {
      this.lease = lease;
      this.renew = renew;
      this.authority = authority;
      this.call = call;
      this.start = start;
    }
  }

  /// The time at which the request `number` is to be repeated. The entry is stale once the request
  /// has a different [Request#retryAt].
  private record Retry(long time, long number) implements Comparable<Retry> {
    @Override
    public int compareTo(Retry other) {
      int byTime = Long.compare(time, other.time);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final long timeoutNanos;
  private final LeaderTracker leader;
  private final Route route;

  /// The memory budget for the requests. If it is used up, new ones are refused.
  private final SharedBudget.Part room;

  /// The unanswered requests by number, which also orders them by age.
  private final TreeMap<Long, Request> requests = new TreeMap<>();

  private final PriorityQueue<Retry> retries = new PriorityQueue<>();

  private long lastNumber;

  /// Creates the tracker of this node's requests to one group's lessor.
  ///
  /// @param incarnation the node's incarnation, so that answers to requests from before a restart
  ///   are not mistaken for answers to new ones
  /// @param timeoutNanos after this time a call without an answer fails
  public LessorRequests(
      long incarnation,
      long timeoutNanos,
      LeaderTracker leader,
      SharedBudget.Part room,
      Route route) {
    this.lastNumber = incarnation << 32;
    this.timeoutNanos = timeoutNanos;
    this.leader = leader;
    this.room = room;
    this.route = route;
  }

  public void ask(long now, boolean renew, long lease, Bytes authority, Callback<LeaseState> call) {
    if (!room.fits(Proposals.REQUEST_BYTES)) {
      call.onFailure(CallFailure.TOO_MANY_REQUESTS);
      return;
    }
    room.add(Proposals.REQUEST_BYTES);
    var asked = new Request(lease, renew, authority, call, now);
    requests.put(++lastNumber, asked);
    retryAt(lastNumber, asked, now);
  }

  private void retryAt(long ofNumber, Request asked, long time) {
    asked.retryAt = time;
    retries.add(new Retry(time, ofNumber));
  }

  boolean isIdle() {
    return requests.isEmpty();
  }

  public boolean wantsTurn(long now) {
    return now >= nextDeadline();
  }

  public void turn(long now) {
    expire(now);
    for (var due = retries.peek(); due != null && due.time <= now; due = retries.peek()) {
      var asked = requests.get(due.number);
      if (asked == null || asked.retryAt != due.time) {
        retries.remove();
        continue;
      }
      var to = leader.leadership().leader();
      if (to == null) {
        return;
      }
      retries.remove();
      retryAt(due.number, asked, now + RETRY_NANOS);
      route.ask(to, due.number, asked.renew, asked.lease, asked.authority);
    }
  }

  private void expire(long now) {
    while (!requests.isEmpty() && now - requests.firstEntry().getValue().start >= timeoutNanos) {
      var late = requests.pollFirstEntry().getValue();
      room.add(-Proposals.REQUEST_BYTES);
      late.call.onFailure(leader.isKnown() ? CallFailure.UNKNOWN : CallFailure.NO_LEADER_IN_TIME);
    }
  }

  public void onLeaderChange(long now) {
    retries.clear();
    requests.forEach((asked, question) -> retryAt(asked, question, now));
  }

  void onAnswer(long answered, LeaseState state) {
    var asked = requests.remove(answered);
    if (asked != null) {
      room.add(-Proposals.REQUEST_BYTES);
      asked.call.onResult(state);
    }
  }

  /// Handles the answer that the node that was asked is not the lessor, or not yet. The request is
  /// repeated after a short backoff.
  void onNoLessor(long now, long answered) {
    var asked = requests.get(answered);
    if (asked != null && asked.retryAt > now + BACKOFF_NANOS) {
      retryAt(answered, asked, now + BACKOFF_NANOS);
    }
  }

  public long nextDeadline() {
    if (requests.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long deadline = requests.firstEntry().getValue().start + timeoutNanos;
    var due = retries.peek();
    return due == null || !leader.isKnown() ? deadline : Math.min(deadline, due.time);
  }

  /// Fails all waiting calls, because the node is stopping.
  public void stop() {
    var all = new ArrayList<>(requests.values());
    requests.clear();
    room.releaseAll();
    all.forEach(asked -> asked.call.onFailure(CallFailure.STOPPED));
  }
}
