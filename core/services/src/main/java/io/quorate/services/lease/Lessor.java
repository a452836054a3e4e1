package io.quorate.services.lease;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.consensus.Leadership;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.LeaseHandler;
import io.quorate.services.contention.LockWaits;
import io.quorate.store.LeaseView;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.lease.LeaseCommands;
import io.quorate.store.etcd.lease.LeaseObserver;
import io.quorate.store.etcd.lease.Lessorship;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This node's part in expiring leases. The leader takes the lessorship with a command that gives
/// it the next number, and starts the timers when the command has taken effect here.
///
/// Entries contain no times. A new lessor gives each lease its full TTL, minus the time that a long
/// lease has certainly used. So a change of leader never shortens a lease. A lessor that was
/// replaced without knowing it does no harm: it answers only after a barrier, and its expiry
/// commands have an outdated number. So only the current lessor expires a lease (L6).
public final class Lessor implements LeaseHandler, LeaseObserver {
  /// The delay after which a failed attempt to become the lessor is repeated.
  private static final long RETRY_NANOS = 100_000_000;

  private final Node<Outcome> node;
  private final Group<Outcome> group;
  private final LeaseView store;
  private final LockWaits locks;
  private final LeaseCounters counters = new LeaseCounters();

  /// This node's leadership; null if it does not lead.
  private @Nullable Leadership ownLeadership;

  /// The lessorship that this node has proposed during its current leadership.
  private @Nullable Lessorship proposed;

  /// The current lessorship; null while this node is not the lessor.
  private @Nullable ActiveLessor active;

  private boolean isAcquiring;
  private long attempts;

  public Lessor(Node<Outcome> node, Group<Outcome> group, LeaseView store, LockWaits locks) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.locks = locks;
    store.observeLeases(this);
    group.handleLeases(this);
    group.onLeadership(this::onLeadership);
    group.onProgress(this::check);
    onLeadership(group.leadership());
  }

  public LeaseCounters counters() {
    return counters;
  }

  /// The minimum TTL in seconds. A lease must outlast the election of a new leader (etcd-155).
  public long minTtlSeconds() {
    return ActiveLessor.minTtlSeconds(node.timing());
  }

  /// All leases that this node knows: ordered by remaining time at the lessor, by id elsewhere
  /// (etcd-168).
  public List<Long> leases() {
    return active == null ? List.copyOf(store.leases().ttls().keySet()) : active.byRemainingTime();
  }

  // The methods below acquire and end this node's lessorship.

  private void onLeadership(Leadership now) {
    if (ownLeadership != null
        && now.isLedBy(group.replica().id())
        && group.replica().era().number() > 1) {
      ownLeadership = now; // a leader that also leads the next era keeps its timers
    } else if (!now.equals(ownLeadership)) {
      end();
      ownLeadership = now.isLedBy(group.replica().id()) ? now : null;
      check();
    }
  }

  private void end() {
    proposed = null;
    isAcquiring = false;
    attempts++;
    if (active != null) {
      active.end();
      active = null;
    }
  }

  private void check() {
    if (ownLeadership == null) {
      return;
    } else if (store.following().phase().isClosed()) {
      // While the group follows a running etcd during a migration, that etcd expires the leases.
      // Each lease gets its full TTL when the group opens for clients.
      end();
      return;
    } else if (active != null && active.isCurrent()) {
      return;
    }
    var present = store.leases().lessorship();
    if (present.equals(proposed)) {
      begin(present);
    } else if (active != null) {
      end();
      confirm();
    } else if (!isAcquiring) {
      confirm();
    }
  }

  private void begin(Lessorship present) {
    proposed = null;
    isAcquiring = false;
    attempts++;
    active = new ActiveLessor(node, group, store, locks, present, counters);
  }

  /// Runs a read barrier, and then proposes this node as the lessor. The barrier comes first
  /// because the next lessor's number depends on all earlier entries.
  private void confirm() {
    isAcquiring = true;
    long attempt = ++attempts;
    group.barrier(
        Callback.of(
            _ -> {
              if (attempt == attempts) {
                propose();
              }
            },
            _ -> retry(attempt)));
  }

  private void propose() {
    long attempt = ++attempts;
    var next = store.leases().lessorship().next(node.id(), node.incarnation());
    proposed = next;
    var command = Command.of(LeaseCommands.BECOME_LESSOR, Lessorship.CODEC.encode(next));
    group.propose(
        command.encode(),
        Callback.of(
            _ -> {
              if (attempt == attempts) {
                isAcquiring = false;
                check();
              }
            },
            _ -> retry(attempt)));
  }

  private void retry(long attempt) {
    if (attempt == attempts) {
      node.after(
          RETRY_NANOS,
          () -> {
            if (attempt == attempts) {
              isAcquiring = false;
              check();
            }
          });
    }
  }

  // The methods below handle renewals, and requests for the remaining time of a lease.

  /// Encodes an authority for [Group#askLessor]. The anonymous authority is encoded as empty bytes,
  /// because versions without users know only that encoding.
  public static Bytes encoded(Authority authority) {
    return authority.equals(Authority.ANONYMOUS) ? Bytes.EMPTY : Authority.CODEC.encode(authority);
  }

  /// Decodes an authority that [#encoded] has encoded. Returns null if the bytes are malformed.
  private static @Nullable Authority decoded(Bytes authority) {
    try {
      return authority.length() == 0
          ? Authority.ANONYMOUS
          : Authority.CODEC.read(new WireReader(authority));
    } catch (MalformedException e) {
      return null;
    }
  }

  @Override
  public void onRequest(
      boolean renew, long lease, Bytes encoded, Consumer<@Nullable LeaseState> answer) {
    var authority = decoded(encoded);
    if (authority == null) {
      answer.accept(LeaseState.DENIED);
    } else if (active == null) {
      answer.accept(null);
    } else {
      active.onRequest(renew, lease, authority, answer);
    }
  }

  @Override
  public boolean hasLeaseRunningOut() {
    return active != null && active.hasLeaseRunningOut();
  }

  // The methods below react to the store's reports about granted and ended leases.

  @Override
  public void onGrant(long lease, long ttlSeconds) {
    counters.countGranted();
    if (active != null) {
      active.onGranted(lease, ttlSeconds);
    }
  }

  @Override
  public void onRevoke(long lease) {
    counters.countRevoked();
    if (active != null) {
      active.onGone(lease);
    }
  }

  @Override
  public void onExpire(long lease) {
    counters.countExpired();
    if (active != null) {
      active.onGone(lease);
    }
  }

  @Override
  public void onReplace() {
    end();
    check();
  }
}
