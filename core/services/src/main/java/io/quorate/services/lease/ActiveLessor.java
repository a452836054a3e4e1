package io.quorate.services.lease;

import io.quorate.api.errors.Failure;
import io.quorate.consensus.Self;
import io.quorate.node.Group;
import io.quorate.node.Scheduler;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.contention.LockWaits;
import io.quorate.store.LeaseView;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.LeaseExpiry;
import io.quorate.store.etcd.lease.LeaseTime;
import io.quorate.store.etcd.lease.Lessorship;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One lessorship of this node, which is a period in which it measures the time of leases. A lease
/// expires one TTL after its grant, its last renewal, or the start of the lessorship, whichever is
/// latest. A long lease begins a lessorship with the time that it has left, see [LeaseTime].
///
/// A renewal is answered only after a read barrier that began when the renewal arrived. So this
/// node was still the lessor after the client had sent the renewal, and the next lessor starts its
/// timers later. Once the expiry of a lease is proposed, requests for that lease wait for the
/// outcome, because an expired lease must never be renewed (L7).
final class ActiveLessor {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private static final int MAX_EXPIRIES_IN_FLIGHT = 2_000;

  /// The maximum interval between two checks for expired leases. Every TTL is longer, so one timer
  /// is enough for all leases.
  private static final long MAX_SLEEP_NANOS = 500_000_000;

  /// A lease whose renewal waits for its barrier is checked again after this time.
  private static final long RETRY_NANOS = 10_000_000;

  private static final long REFUSED_RETRY_NANOS = 1_000_000_000;

  private static final class Lease {
    final long id;

    /// The granted TTL in seconds, raised to the minimum TTL if it is shorter.
    final long ttlSeconds;

    /// A sequence number that orders leases with equal deadlines by age.
    final long order;

    /// The time at which the lease expires.
    long deadline;

    /// The time at which the lease is next checked for expiry.
    long due;

    /// The number of renewals of this lease that wait for a read barrier.
    int renewals;

    boolean isExpiring;

    /// Requests that wait for the outcome of the expiry.
    final List<Consumer<@Nullable LeaseState>> waiting = new ArrayList<>();

    Lease(long id, long ttlSeconds, long order) {
      this.id = id;
      this.ttlSeconds = ttlSeconds;
      this.order = order;
    }
  }

  private static final Comparator<Lease> BY_DUE =
      Comparator.<Lease>comparingLong(lease -> lease.due).thenComparingLong(lease -> lease.order);

  private final Scheduler node;
  private final Group<Outcome> group;
  private final LeaseView store;
  private final LockWaits locks;
  private final Lessorship lessorship;
  private final LeaseCounters counters;
  private final TreeMap<Long, Lease> leases = new TreeMap<>();

  /// The leases whose expiry has not been proposed, ordered by the time of their next check.
  private final TreeSet<Lease> byDue = new TreeSet<>(BY_DUE);

  private long nextOrder;
  private int expiriesInFlight;
  private boolean isConfirming;
  private boolean isSleeping;
  private boolean isTicking;
  private boolean hasEnded;

  ActiveLessor(
      Scheduler node,
      Group<Outcome> group,
      LeaseView store,
      LockWaits locks,
      Lessorship lessorship,
      LeaseCounters counters) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.locks = locks;
    this.lessorship = lessorship;
    this.counters = counters;
    store.leases().ttls().forEach(this::onGranted);
  }

  /// Schedules the next tick command, with which the log counts the time that long leases have
  /// used. Ticks continue as long as there are long leases.
  private void planTick() {
    if (isTicking || hasEnded || store.leases().starts().isEmpty()) {
      return;
    }
    isTicking = true;
    var next = new LeaseTime.Tick(store.leases().ticks() + 1);
    Runnable again =
        () -> {
          isTicking = false;
          planTick();
        };
    node.after(
        group,
        LeaseTime.TICK_SECONDS * NANOS_PER_SECOND,
        () -> {
          if (!hasEnded) {
            group.propose(next.command(), Callback.of(_ -> again.run(), _ -> again.run()));
          } else {
            again.run();
          }
        });
  }

  /// The minimum TTL, which is at least one and a half election timeouts (etcd-155).
  static long minTtlSeconds(Self.Timing timing) {
    return Math.max(1, Math.ceilDiv(3 * timing.electionNanos(), 2 * NANOS_PER_SECOND));
  }

  /// Whether this is still the current lessorship, as far as this node knows.
  boolean isCurrent() {
    return !hasEnded && lessorship.equals(store.leases().lessorship());
  }

  /// Ends the lessorship. Waiting requests have to go to the next lessor.
  void end() {
    hasEnded = true;
    for (var lease : leases.values()) {
      answer(lease, null);
    }
  }

  /// All leases, ordered by remaining time.
  List<Long> byRemainingTime() {
    var order = new ArrayList<Long>(leases.size());
    for (var lease : leases.values()) {
      if (lease.isExpiring) {
        order.add(lease.id);
      }
    }
    byDue.forEach(lease -> order.add(lease.id));
    return order;
  }

  /// Whether a lease is expiring, or has less than half of its TTL left. Clients renew after a
  /// third of the TTL, so the holder of such a lease is probably gone. A long lease does not count,
  /// because it keeps its remaining time under the next lessor.
  boolean hasLeaseRunningOut() {
    long now = node.now();
    return expiriesInFlight > 0
        || byDue.stream()
            .filter(
                lease -> lease.ttlSeconds < LeaseTime.LONG_SECONDS || store.leases().ticks() == 0)
            .anyMatch(lease -> lease.deadline - now < lease.ttlSeconds * (NANOS_PER_SECOND / 2));
  }

  // The methods below react when a lease is granted or ends.

  void onGranted(long id, long ttlSeconds) {
    var lease = new Lease(id, Math.max(ttlSeconds, minTtlSeconds(node.timing())), nextOrder++);
    leases.put(id, lease);
    // However much of its TTL a long lease has used, it gets at least one tick of the lease clock.
    // Its holder may have been waiting for a new lessor, and needs some time to renew.
    long left = Math.max(lease.ttlSeconds - store.leases().usedSeconds(id), LeaseTime.TICK_SECONDS);
    expireIn(lease, Math.min(left, lease.ttlSeconds));
    sleep();
    planTick();
  }

  private void expireIn(Lease lease, long seconds) {
    long now = node.now();
    long ttlNanos = seconds * NANOS_PER_SECOND;
    lease.deadline = now > Long.MAX_VALUE - ttlNanos ? Long.MAX_VALUE : now + ttlNanos;
    schedule(lease, lease.deadline);
  }

  private void schedule(Lease lease, long due) {
    byDue.remove(lease);
    lease.due = due;
    byDue.add(lease);
  }

  void onGone(long id) {
    var lease = leases.remove(id);
    if (lease != null) {
      byDue.remove(lease);
      answer(lease, LeaseState.GONE);
    }
  }

  private static void answer(Lease lease, @Nullable LeaseState state) {
    var asking = List.copyOf(lease.waiting);
    lease.waiting.clear();
    asking.forEach(each -> each.accept(state));
  }

  // The methods below answer renewals, and requests for the remaining time of a lease.

  void onRequest(
      boolean renew, long id, Authority authority, Consumer<@Nullable LeaseState> answer) {
    // A pending renewal delays the lease's expiry. So it is counted only if the caller may renew
    // the lease.
    var known =
        renew && store.authorizer().refusalToRenew(id, authority) == null ? leases.get(id) : null;
    if (known != null) {
      known.renewals++;
    }
    group.barrier(
        new Callback<>() {
          @Override
          public void onResult(Long index) {
            confirmed();
            var refusal = renew ? store.authorizer().refusalToRenew(id, authority) : null;
            if (refusal == null) {
              reply(renew, id, answer);
            } else {
              answer.accept(
                  refusal == Failure.POLICY_CHANGED ? LeaseState.OUTDATED : LeaseState.DENIED);
            }
          }

          @Override
          public void onFailure(CallFailure why) {
            confirmed();
            answer.accept(null);
          }

          private void confirmed() {
            if (known != null) {
              known.renewals--;
            }
          }
        });
  }

  private void reply(boolean renew, long id, Consumer<@Nullable LeaseState> answer) {
    if (!isCurrent()) {
      answer.accept(null);
      return;
    }
    var lease = leases.get(id);
    if (lease == null) {
      answer.accept(LeaseState.GONE);
    } else if (!renew) {
      answer.accept(new LeaseState(lease.ttlSeconds, lease.deadline - node.now()));
    } else if (lease.isExpiring) {
      lease.waiting.add(answer);
    } else if (store.leases().isOlderThanTick(id)) {
      recordRenewal(lease, answer);
    } else {
      renew(lease, answer);
    }
  }

  /// Records the renewal of a long lease in the log, because the next lessor must not count the
  /// time before this renewal as used.
  private void recordRenewal(Lease lease, Consumer<@Nullable LeaseState> answer) {
    lease.renewals++;
    Consumer<Boolean> then =
        isApplied -> {
          lease.renewals--;
          if (isApplied && isCurrent() && isPresent(lease)) {
            renew(lease, answer);
          } else {
            answer.accept(null);
          }
        };
    group.propose(
        new LeaseTime.Renewal(lessorship.number(), lease.id).command(),
        Callback.of(
            outcome -> then.accept(outcome instanceof Outcome.Done), _ -> then.accept(false)));
  }

  private void renew(Lease lease, Consumer<@Nullable LeaseState> answer) {
    expireIn(lease, lease.ttlSeconds);
    counters.countRenewed();
    answer.accept(new LeaseState(lease.ttlSeconds, lease.ttlSeconds * NANOS_PER_SECOND));
  }

  // The methods below expire the leases that are due.

  /// Schedules a check for the next due lease.
  private void sleep() {
    if (!isSleeping && !hasEnded && !byDue.isEmpty()) {
      isSleeping = true;
      node.after(
          Math.clamp(byDue.first().due - node.now(), 0, MAX_SLEEP_NANOS),
          () -> {
            isSleeping = false;
            expireDue();
          });
    }
  }

  private void expireDueAfter(long pause) {
    node.after(pause, this::expireDue);
  }

  private void expireDue() {
    if (hasEnded) {
      return;
    }
    if (!isDue()) {
      sleep();
    } else if (!isConfirming && expiriesInFlight < MAX_EXPIRIES_IN_FLIGHT) {
      confirm();
    }
  }

  private boolean isDue() {
    return !byDue.isEmpty() && byDue.first().due <= node.now();
  }

  /// Runs a read barrier before expiring leases, because after a pause or a partition, this node
  /// may have missed renewals or a new lessor.
  private void confirm() {
    isConfirming = true;
    group.barrier(
        Callback.of(
            _ -> {
              isConfirming = false;
              expire();
              expireDue();
            },
            _ -> {
              isConfirming = false;
              expireDueAfter(RETRY_NANOS);
            }));
  }

  private void expire() {
    while (isCurrent() && isDue() && expiriesInFlight < MAX_EXPIRIES_IN_FLIGHT) {
      var lease = byDue.first();
      if (lease.renewals > 0) {
        schedule(lease, node.now() + RETRY_NANOS);
      } else {
        byDue.remove(lease);
        lease.isExpiring = true;
        propose(lease);
      }
    }
  }

  /// Proposes the expiry of a lease. Each lease gets a command of its own. If one command expired
  /// several leases, and a transaction had locked one of them, the effect on the others would
  /// depend on what each replica has in memory.
  private void propose(Lease lease) {
    expiriesInFlight++;
    var expiry = LeaseExpiry.CODEC.encode(new LeaseExpiry(lessorship.number(), List.of(lease.id)));
    locks.propose(
        Command.of(LeaseCommands.EXPIRE, expiry).encode(),
        () -> isCurrent() && isPresent(lease),
        Callback.of(
            outcome -> onExpiryEnd(lease, REFUSED_RETRY_NANOS),
            why -> onExpiryEnd(lease, RETRY_NANOS)));
  }

  private boolean isPresent(Lease lease) {
    return leases.get(lease.id) == lease;
  }

  /// Handles the end of an expiry command. The lease is still present if an alarm or a lock has
  /// stopped the command, or if its outcome is unknown. The command may still take effect, so the
  /// lease is not renewed, and its expiry is proposed again.
  private void onExpiryEnd(Lease lease, long pause) {
    expiriesInFlight--;
    if (isPresent(lease)) {
      schedule(lease, node.now() + pause);
      answer(lease, null);
      expireDueAfter(pause);
    } else {
      expireDue();
    }
  }
}
