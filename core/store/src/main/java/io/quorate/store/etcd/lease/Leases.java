package io.quorate.store.etcd.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.store.etcd.command.LeaseTime;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.Lessorship;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.StoredLeases;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The current leases and lessor. The keys attached to a lease are stored with the keys.
public final class Leases {
  private final TreeMap<Long, Long> ttls = new TreeMap<>();

  /// The count of ticks at the grant or last renewal of each long lease, see [LeaseTime].
  private final TreeMap<Long, Long> starts = new TreeMap<>();

  private long ticks;
  private Lessorship lessorship;
  private @Nullable LeaseObserver observer;

  /// Loads the leases from an engine.
  public Leases(EngineView stored) {
    try (var leases = new StoredLeases(stored)) {
      while (leases.next()) {
        put(leases.id(), leases.lease());
      }
    }
    lessorship = Meta.lessorship(stored);
    ticks = Meta.leaseTicks(stored);
  }

  private void put(long id, Meta.Lease lease) {
    ttls.put(id, lease.ttlSeconds());
    if (lease.ttlSeconds() >= LeaseTime.LONG_SECONDS) {
      starts.put(id, lease.start());
    }
  }

  private void begin(long id, long ttlSeconds, Memtable memtable) {
    var lease = new Meta.Lease(ttlSeconds, ttlSeconds >= LeaseTime.LONG_SECONDS ? ticks : 0);
    put(id, lease);
    memtable.putLease(id, lease);
  }

  public long ticks() {
    return ticks;
  }

  /// The count of ticks at the start of each long lease, by id.
  public SortedMap<Long, Long> starts() {
    return Collections.unmodifiableSortedMap(starts);
  }

  /// The seconds that have certainly passed since the grant or last renewal of a lease. The first
  /// tick may have followed at once.
  public long usedSeconds(long id) {
    return Math.max(0, ticks - starts.getOrDefault(id, ticks) - 1) * LeaseTime.TICK_SECONDS;
  }

  /// Whether a renewal must be a command, because a tick has passed since the lease began.
  public boolean isOlderThanTick(long id) {
    return starts.getOrDefault(id, ticks) < ticks;
  }

  public void apply(LeaseTime request, Memtable memtable) {
    switch (request) {
      case LeaseTime.Tick(long number) when number == ticks + 1 -> {
        ticks = number;
        memtable.putLeaseTicks(number);
      }
      case LeaseTime.Renewal(long lessor, long id)
          when lessor == lessorship.number() && contains(id) ->
          begin(id, requireNonNull(ttls.get(id)), memtable);
      case LeaseTime.Tick _, LeaseTime.Renewal _ -> {}
    }
  }

  public void observe(LeaseObserver by) {
    observer = by;
  }

  public boolean contains(long id) {
    return ttls.containsKey(id);
  }

  /// The TTL of each lease in seconds, by id.
  public SortedMap<Long, Long> ttls() {
    return Collections.unmodifiableSortedMap(ttls);
  }

  public Lessorship lessorship() {
    return lessorship;
  }

  /// @return the failure; null if the lease was granted
  public @Nullable Failure grant(Request.LeaseGrant grant, Memtable memtable) {
    if (grant.ttlSeconds() > Request.LeaseGrant.MAX_TTL) {
      return Failure.LEASE_TTL_TOO_LARGE;
    } else if (grant.id() == 0 || grant.ttlSeconds() <= 0) {
      return Failure.MALFORMED_REQUEST; // nodes replace these values before they propose a command
    } else if (contains(grant.id())) {
      return Failure.LEASE_EXISTS;
    }
    begin(grant.id(), grant.ttlSeconds(), memtable);
    if (observer != null) {
      observer.onGrant(grant.id(), grant.ttlSeconds());
    }
    return null;
  }

  /// Sets a lease of a snapshot. A store has no observer while it is loaded.
  ///
  /// @param ttlSeconds 0 deletes the lease
  public void load(long id, long ttlSeconds, Memtable memtable) {
    if (ttlSeconds == 0) {
      remove(id, false, memtable);
    } else {
      begin(id, ttlSeconds, memtable);
    }
  }

  /// Deletes a lease, but not its keys.
  public void remove(long id, boolean expired, Memtable memtable) {
    ttls.remove(id);
    starts.remove(id);
    memtable.putLease(id, null);
    if (observer == null) {
      return;
    }
    if (expired) {
      observer.onExpire(id);
    } else {
      observer.onRevoke(id);
    }
  }

  /// Changes the lessor if the number is the next one. So of two concurrent proposals only one
  /// takes effect.
  public void become(Lessorship next, Memtable memtable) {
    if (next.number() == lessorship.number() + 1) {
      lessorship = next;
      memtable.putLessorship(next);
    }
  }
}
