package io.quorate.store.etcd.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.request.QuotaCost;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.MetaKey;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The current leases and lessor. The keys attached to a lease are stored with the keys.
public final class Leases {
  public static final RecordType<Lessorship> LESSORSHIP =
      RecordType.of(MetaKey.LESSORSHIP, Lessorship.CODEC);
  public static final RecordType<Long> TICKS =
      RecordType.of(MetaKey.LEASE_TICKS, Meta.NUMBER_CODEC);

  private final ApplyContext context;
  private final TreeMap<Long, Long> ttls = new TreeMap<>();

  /// The count of ticks at the grant or last renewal of each long lease, see [LeaseTime].
  private final TreeMap<Long, Long> starts = new TreeMap<>();

  private long ticks;
  private Lessorship lessorship;

  Leases(ApplyContext context) {
    this.context = context;
    var stored = context.stored();
    Lease.RECORDS.forEach(stored, (key, lease) -> put(MetaKey.numberIn(key, 0), lease));
    lessorship = LESSORSHIP.get(stored, Lessorship.NONE);
    ticks = TICKS.get(stored, 0L);
    context.storage().disk().countRecords(() -> QuotaCost.LEASE_GRANT * ttls.size());
  }

  private void put(long id, Lease lease) {
    ttls.put(id, lease.ttlSeconds());
    if (lease.ttlSeconds() >= LeaseTime.LONG_SECONDS) {
      starts.put(id, lease.start());
    }
  }

  private void begin(long id, long ttlSeconds) {
    var lease = new Lease(ttlSeconds, ttlSeconds >= LeaseTime.LONG_SECONDS ? ticks : 0);
    put(id, lease);
    Lease.put(context.memtable(), id, lease);
  }

  public long ticks() {
    return ticks;
  }

  /// For each lease with a long TTL, by id, the count of [ticks][LeaseTime] at its grant or last
  /// renewal.
  public SortedMap<Long, Long> starts() {
    return Collections.unmodifiableSortedMap(starts);
  }

  /// A lower bound for the seconds since the grant or last renewal of a lease. The first tick does
  /// not count, because it may have come immediately after the grant or renewal.
  public long usedSeconds(long id) {
    return Math.max(0, ticks - starts.getOrDefault(id, ticks) - 1) * LeaseTime.TICK_SECONDS;
  }

  /// Whether the next renewal of a lease must go through the log, because a [tick][LeaseTime] has
  /// passed since the lease's grant or last recorded renewal.
  public boolean isOlderThanTick(long id) {
    return starts.getOrDefault(id, ticks) < ticks;
  }

  void apply(LeaseTime request) {
    switch (request) {
      case LeaseTime.Tick(long number) when number == ticks + 1 -> {
        ticks = number;
        TICKS.set(context.memtable(), number);
      }
      case LeaseTime.Renewal(long lessor, long id)
          when lessor == lessorship.number() && contains(id) ->
          begin(id, requireNonNull(ttls.get(id)));
      case LeaseTime.Tick _, LeaseTime.Renewal _ -> {}
    }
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

  /// Grants a lease, and notifies the observer of leases.
  ///
  /// @return the failure; null if the lease was granted
  public @Nullable Failure grant(Request.LeaseGrant grant) {
    if (grant.ttlSeconds() > Request.LeaseGrant.MAX_TTL) {
      return Failure.LEASE_TTL_TOO_LARGE;
    } else if (grant.id() == 0 || grant.ttlSeconds() <= 0) {
      // nodes replace an id of 0 and a TTL below 1 before they propose a grant
      return Failure.MALFORMED_REQUEST;
    } else if (contains(grant.id())) {
      return Failure.LEASE_EXISTS;
    }
    begin(grant.id(), grant.ttlSeconds());
    context
        .observers()
        .tell(LeaseObserver.class, observer -> observer.onGrant(grant.id(), grant.ttlSeconds()));
    return null;
  }

  /// Adds or deletes a lease that comes from a snapshot, or from the etcd that the group follows.
  /// No lease observer is registered while a store is being loaded.
  ///
  /// @param ttlSeconds 0 deletes the lease
  public void load(long id, long ttlSeconds) {
    if (ttlSeconds == 0) {
      remove(id, false);
    } else {
      begin(id, ttlSeconds);
    }
  }

  /// Deletes a lease, but not its keys.
  void remove(long id, boolean expired) {
    ttls.remove(id);
    starts.remove(id);
    Lease.put(context.memtable(), id, null);
    context
        .observers()
        .tell(LeaseObserver.class, expired ? by -> by.onExpire(id) : by -> by.onRevoke(id));
  }

  /// Changes the lessor if the proposed lessorship has the next number. So only one of two
  /// concurrent proposals takes effect.
  void become(Lessorship next) {
    if (next.number() == lessorship.number() + 1) {
      lessorship = next;
      LESSORSHIP.set(context.memtable(), next);
    }
  }

  void write(WireWriter out) {
    Lessorship.CODEC.write(lessorship, out);
    out.varint(ticks);
    starts.values().forEach(out::varint);
  }
}
