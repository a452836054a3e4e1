package io.quorate.services.traffic;

import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.FairQueue;
import io.quorate.node.Node;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Limits an amount per second. Callers that have to wait take turns. An idle throttle saves up at
/// most the credit of one second. Work passes whenever there is no debt, so no request is too large
/// for a rate.
final class Throttle {
  private static final double SECOND = 1e9;

  /// The credit is checked at least this often, because the rate may have been raised.
  private static final long LONGEST_SLEEP_NANOS = 100_000_000;

  /// One call that waits, perhaps at one throttle after another. The wait ends exactly once.
  static final class Wait {
    final Charge charge;
    private @Nullable Runnable admitted;
    private @Nullable Runnable refused;
    private @Nullable Throttle at;

    /// Creates the wait of one call.
    ///
    /// @param refused runs if the wait takes too long; null if the call waits as long as it takes
    Wait(Charge charge, Runnable admitted, @Nullable Runnable refused) {
      this.charge = charge;
      this.admitted = admitted;
      this.refused = refused;
    }

    /// Ends the wait. It drops its references to the request, because a throttle may keep this
    /// object for a while.
    void end(boolean isAdmitted) {
      var then = isAdmitted ? admitted : refused;
      admitted = null;
      refused = null;

      if (at != null) {
        at.live--;
        at = null;
      }
      if (then != null) {
        then.run();
      }
    }
  }

  private record Waiting(Wait call, long amount, Runnable next) {}

  private final Node<?> node;
  private final Runnable refresh;
  private final FairQueue<Waiting> queue = new FairQueue<>();

  /// The number of entries in the queue whose calls are still waiting, and have not been refused.
  private int live;

  private long perSecond;
  private double credit;
  private long creditedAt;
  private boolean isPlanned;

  /// Creates a throttle that has no limit until a rate is set.
  ///
  /// @param refresh updates the throttle to the newest configured rate
  Throttle(Node<?> node, Runnable refresh) {
    this.refresh = refresh;
    this.node = node;
  }

  /// Returns the rate limit, as the amount that may pass per second; 0 if there is no limit.
  long rate() {
    return perSecond;
  }

  /// Sets the rate. A new rate cancels the debt that was run up under the old one.
  void setRate(long rate) {
    if (rate != perSecond) {
      perSecond = rate;
      credit = (double) rate;
      creditedAt = node.now();
    }
  }

  /// Returns whether an amount may pass the throttle now, and if so, deducts it from the credit.
  boolean passes(long amount) {
    if (perSecond == 0 || amount == 0) {
      return true;
    }
    boolean passes = live == 0 && hasCredit();
    credit -= passes ? (double) amount : 0;
    return passes;
  }

  private boolean hasCredit() {
    long now = node.now();
    credit =
        Math.min((double) perSecond, credit + (double) (now - creditedAt) / SECOND * perSecond);
    creditedAt = now;
    return perSecond == 0 || credit >= 1;
  }

  /// Queues a call, and runs `next` when its amount has been deducted from the credit, unless the
  /// call has ended before.
  void await(Wait call, long amount, Runnable next) {
    if (queue.size() > 2 * live + 16) {
      dropEnded();
    }
    call.at = this;
    live++;
    queue.add(call.charge, amount, new Waiting(call, amount, next));
    plan();
  }

  private void dropEnded() {
    var all = new ArrayList<Waiting>();
    while (!queue.isEmpty()) {
      all.add(queue.take().work());
    }
    all.removeIf(each -> each.call.at == null);
    all.forEach(each -> queue.add(each.call.charge, each.amount, each));
  }

  private void plan() {
    if (!isPlanned && !queue.isEmpty()) {
      isPlanned = true;
      long nanos = (long) ((1 - credit) * SECOND / (double) Math.max(1, perSecond));
      node.after(Math.clamp(nanos, 1_000_000, LONGEST_SLEEP_NANOS), this::serve);
    }
  }

  private void serve() {
    refresh.run();

    while (!queue.isEmpty() && (live == 0 || hasCredit())) {
      var turn = queue.take();
      var call = turn.work().call;

      if (call.at == null) {
        continue;
      }
      if (!call.charge.isOpen() || (turn.isLate() && call.refused != null)) {
        call.end(false);
      } else {
        call.at = null;
        live--;
        credit -= (double) turn.work().amount;
        turn.work().next.run();
      }
    }
    isPlanned = false;
    plan();
  }
}
