package io.quorate.services.traffic;

import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.FairQueue;
import io.quorate.node.Node;
import io.quorate.services.rpc.Verdict;
import java.util.ArrayList;
import java.util.function.Supplier;

/// Limits an amount per second. Callers that have to wait take turns. An idle throttle saves up at
/// most the credit of one second. Work passes whenever there is no debt, so no request is too large
/// for a rate.
final class Throttle {
  private static final double SECOND = 1e9;

  /// The credit is checked at least this often, because the rate may have been raised.
  private static final long LONGEST_SLEEP_NANOS = 100_000_000;

  /// @param next gives the call's verdict once its amount is deducted
  private record Waiting(Verdict.Waiter call, Charge charge, long amount, Supplier<Verdict> next) {}

  private final Node<?> node;
  private final Runnable refresh;
  private final FairQueue<Waiting> queue = new FairQueue<>();

  /// The size of the queue at which the calls that have given up are removed from it.
  private int sweepSize;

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
    boolean passes = queue.isEmpty() && hasCredit();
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

  /// Queues a call until its amount has been deducted from the credit.
  void await(Verdict.Waiter call, Charge charge, long amount, Supplier<Verdict> next) {
    if (queue.size() > sweepSize) {
      dropEnded();
    }
    queue.add(charge, amount, new Waiting(call, charge, amount, next));
    plan();
  }

  private void dropEnded() {
    var all = new ArrayList<Waiting>();
    while (!queue.isEmpty()) {
      all.add(queue.take().work());
    }
    all.removeIf(each -> !each.call.isWaiting());
    all.forEach(each -> queue.add(each.charge, each.amount, each));
    sweepSize = 2 * all.size() + 16;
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
    while (!queue.isEmpty() && hasCredit()) {
      var first = queue.take().work();
      if (first.call.isWaiting()) {
        credit -= (double) first.amount;
        first.call.resume(first.next.get());
      }
    }
    isPlanned = false;
    plan();
  }
}
