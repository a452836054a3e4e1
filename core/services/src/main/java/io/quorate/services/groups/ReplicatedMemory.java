package io.quorate.services.groups;

import io.quorate.api.errors.WriteLimits;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Prices;
import io.quorate.node.GroupTasks;
import io.quorate.replica.ports.SharedBudget;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.session.Sessions;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The memory of the replicated state that clients create on this node. No eviction can free this
/// memory, so it is limited to half of the accounts' limit, which the groups share by the rule of
/// [SharedBudget].
///
/// A node refuses growth before it proposes it. Applying a command never checks this limit, so
/// replicas cannot diverge. Other replicas may have a smaller heap or more groups, so they report
/// when they are short of memory.
public final class ReplicatedMemory {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  /// The kinds of replicated state that a request may add.
  public enum Kind {
    /// The leases that have no session.
    LEASES,
    /// The sessions with their leases. As a kind of their own, they have room that other leases
    /// cannot take.
    SESSIONS,
    STORED_ANSWERS,
    TRANSACTIONS;

    long bytesIn(KvStore store) {
      var sessions = store.subject(Sessions.class);
      return switch (this) {
        case LEASES -> Prices.LEASE_BYTES * (store.leases().ttls().size() - sessions.leaseCount());
        case SESSIONS -> Prices.LEASE_BYTES * (sessions.leaseCount() + sessions.count());
        case STORED_ANSWERS -> sessions.answerBytes();
        case TRANSACTIONS -> store.transactions().heapBytes();
      };
    }
  }

  private final AccountTree accounts;
  private final Map<Integer, SharedBudget.Part> parts = new TreeMap<>();
  private SharedBudget budget;

  public ReplicatedMemory(AccountTree accounts) {
    this.accounts = accounts;
    this.budget = new SharedBudget(accounts.limit() / 2);
  }

  /// Measures all groups periodically, to account for the state that other nodes add and remove.
  ///
  /// @param tasks the tasks of the group `default`
  public void addTo(GroupTasks tasks, Supplier<Collection<ServedGroup>> groups) {
    tasks.every(
        INTERVAL_NANOS,
        () -> true,
        () -> {
          budget = new SharedBudget(accounts.limit() / 2);
          parts.clear();
          accounts.setReplicatedBytes(groups.get().stream().mapToLong(this::measure).sum());
          groups.get().forEach(this::reportIfShort);
        });
  }

  private void reportIfShort(ServedGroup group) {
    if (!partOf(group).fits(0)) {
      group.group().reportLackOfMemory();
    }
  }

  /// Whether a group may add replicated state of the given kind. A kind that takes little memory
  /// may always grow, so that too many leases do not stop the writes that would revoke them.
  boolean allows(ServedGroup group, Kind kind) {
    long ofKind = kind.bytesIn(group.store());
    if (ofKind < accounts.limit() / 2 / WriteLimits.MAX_GROUPS) {
      return true; // each group may always hold this much, so most writes need no further check
    }
    return ofKind < measure(group) / 8
        || (partOf(group).fits(0) && !group.group().memberLacksMemory());
  }

  private long measure(ServedGroup group) {
    long bytes = 0;
    for (var kind : Kind.values()) {
      bytes += kind.bytesIn(group.store());
    }
    partOf(group).set(bytes);
    return bytes;
  }

  private SharedBudget.Part partOf(ServedGroup group) {
    return parts.computeIfAbsent(group.number(), _ -> budget.part());
  }
}
