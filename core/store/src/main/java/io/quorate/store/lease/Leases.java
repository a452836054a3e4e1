package io.quorate.store.lease;

import io.quorate.store.command.Lessorship;
import io.quorate.store.engine.EngineView;
import io.quorate.store.memtable.Memtable;
import io.quorate.store.mvcc.Meta;
import io.quorate.store.mvcc.StoredLeases;
import io.quorate.store.request.Failure;
import io.quorate.store.request.Request;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The current leases and lessor. The keys attached to a lease are stored with the keys.
public final class Leases {
  private final TreeMap<Long, Long> ttls = new TreeMap<>();
  private Lessorship lessorship;
  private @Nullable LeaseObserver observer;

  /// Loads the leases from an engine.
  public Leases(EngineView stored) {
    try (var leases = new StoredLeases(stored)) {
      while (leases.next()) {
        ttls.put(leases.id(), leases.ttlSeconds());
      }
    }
    lessorship = Meta.lessorship(stored);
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
    ttls.put(grant.id(), grant.ttlSeconds());
    memtable.putLease(grant.id(), grant.ttlSeconds());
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
      ttls.put(id, ttlSeconds);
      memtable.putLease(id, ttlSeconds);
    }
  }

  /// Deletes a lease, but not its keys.
  public void remove(long id, boolean expired, Memtable memtable) {
    ttls.remove(id);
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
