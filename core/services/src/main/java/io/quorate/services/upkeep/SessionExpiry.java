package io.quorate.services.upkeep;

import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.session.SessionCommands;
import io.quorate.store.etcd.session.Sessions;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

/// Ends the admin sessions of a group when their TTL is over, so that a change cannot take effect
/// long after its client has gone. As with leases, the leader keeps the time, and a new leader
/// gives each session its whole TTL again.
public final class SessionExpiry {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long INTERVAL_NANOS = 5 * NANOS_PER_SECOND;

  private final ServedGroup served;

  /// When this leader first saw each session.
  private final Map<Long, Long> since = new TreeMap<>();

  public SessionExpiry(ServedGroup served) {
    this.served = served;
  }

  public void addTo(GroupTasks tasks) {
    tasks.every(INTERVAL_NANOS, () -> served.group().isLeader() && !ttls().isEmpty(), this::check);
  }

  private Map<Long, Long> ttls() {
    return served.store().subject(Sessions.class).adminTtls();
  }

  private void check() {
    var open = served.group().isLeader() ? ttls() : Map.<Long, Long>of();
    since.keySet().retainAll(open.keySet());
    long now = served.node().now();
    var expired = new ArrayList<Long>();
    open.forEach((id, ttl) -> {
      if ((now - since.computeIfAbsent(id, _ -> now)) / NANOS_PER_SECOND >= ttl) {
        expired.add(id);
      }
    });
    if (!expired.isEmpty()) {
      var request = SessionCommands.Expiry.CODEC.encode(new SessionCommands.Expiry(expired));
      served
          .group()
          .propose(Command.of(SessionCommands.EXPIRE, request).encode(), Callback.ignored());
    }
  }
}
