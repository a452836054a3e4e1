package io.quorate.server.metrics;

import io.quorate.services.ServiceWiring;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.lease.LeaseCounters;
import io.quorate.services.placement.PlacerTask;
import io.quorate.services.placement.Reason;
import io.quorate.services.watch.WatchHub;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.alarm.Alarm;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongBiFunction;

/// The metrics of store, watches, leases and locks (etcd-P2 to P5). The metrics with etcd's names
/// describe only the group `default`, except for those that count calls.
final class StoreMetrics {
  private final NodeMetrics metrics;
  private final ServerMetrics.Sources sources;
  private final Measurements measured;

  private StoreMetrics(NodeMetrics metrics, ServerMetrics.Sources sources) {
    this.metrics = metrics;
    this.sources = sources;
    this.measured = sources.measurements();
  }

  /// Registers the metrics of store, watches, leases and locks.
  ///
  /// @param quota storage size in bytes from which writes are refused; negative for no limit
  static void addTo(NodeMetrics metrics, ServerMetrics.Sources sources, long quota) {
    var store = new StoreMetrics(metrics, sources);
    store.size(quota);
    store.alarms();
    store.commands();
    store.reads();
    store.watches();
    store.leases();
    store.locks();
    store.transactions();
    store.groups();
  }

  private void size(long quota) {
    metrics
        .gauge(
            "etcd_server_quota_backend_bytes",
            "Storage size in bytes at which writes are rejected; +Inf if there is no quota.",
            () ->
                GroupMetrics.quota(
                    sources
                        .groups()
                        .map(groups -> groups.ofDefault().services().quota().limitBytes())
                        .orElse(quota)))
        .gauge(
            "etcd_mvcc_db_total_size_in_bytes",
            "Storage size on disk in bytes.",
            () -> ofStore(each -> each.disk().bytesOnDisk()))
        .gauge(
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "Estimated size of the live data in bytes.",
            () -> ofStore(each -> each.disk().bytesInUse()))
        .gauge(
            "etcd_debugging_mvcc_current_revision",
            "Current revision.",
            () -> ofStore(KvStore::revision))
        .gauge(
            "etcd_debugging_mvcc_compact_revision",
            "Revision of the last compaction.",
            () -> ofStore(KvStore::compacted))
        .gauge(
            "etcd_debugging_auth_revision",
            "Revision of users and roles.",
            () -> ofStore(store -> store.policy().revision()));
  }

  private void alarms() {
    metrics.gauges(
        "etcd_debugging_server_alarms",
        "Active alarms by name, or by number if the type is unknown.",
        List.of("server_id", "alarm_type"),
        values ->
            sources.groups().stream()
                .flatMap(groups -> groups.ofDefault().store().alarms().raised().stream())
                .forEach(alarm -> values.add(1, Long.toHexString(alarm.node()), typeOf(alarm))));
  }

  /// The alarm's name or, as in etcd, the number of an unknown type. The number keeps the labels of
  /// a node's alarms distinct.
  private static String typeOf(Alarm alarm) {
    return alarm.type() == Alarm.NO_SPACE || alarm.type() == Alarm.CORRUPT
        ? alarm.name()
        : Long.toString(alarm.type());
  }

  private void commands() {
    metrics
        .counter("etcd_mvcc_put_total", "Number of puts.", () -> ofStore(s -> s.counts().puts()))
        .counter(
            "etcd_mvcc_delete_total",
            "Number of deleted keys.",
            () -> ofStore(s -> s.counts().deletes()))
        .counter(
            "etcd_mvcc_txn_total",
            "Number of transactions that changed more than one key.",
            () -> ofCommands(CommandCounts::transactions))
        .gauge(
            "etcd_debugging_mvcc_total_put_size_in_bytes",
            "Total stored size of all puts in bytes.",
            () -> ofStore(s -> s.counts().bytes()))
        .counter(
            "etcd_debugging_mvcc_db_compaction_keys_total",
            "Number of key versions removed by compactions.",
            () -> ofStore(KvStore::purgedVersions))
        .counter(
            "etcd_server_slow_apply_total",
            "Number of commands that took longer than --warning-apply-duration, without "
                + "their waits for storage. Reads do not count.",
            () -> ofCommands(CommandCounts::slow))
        .histograms(
            "etcd_server_apply_duration_seconds",
            "Time to apply a command, in seconds.",
            List.of("version", "op", "success"),
            this::applied);
  }

  private void applied(NodeMetrics.Histograms histograms) {
    CommandCounts.Visitor add =
        (type, success, times) -> {
          // Most kinds of command never occur, and each histogram has over twenty series.
          if (times.count() > 0) {
            histograms.add(times, "v3", type.label(), Boolean.toString(success));
          }
        };
    measured.commands().ifPresent(commands -> commands.forEachKind(add));
  }

  private void reads() {
    var times = measured.reads();
    metrics
        .counter(
            "etcd_mvcc_range_total",
            "Number of ranges and read-only transactions.",
            () -> times.ranges(true).count() + times.ranges(false).count())
        .histograms(
            "etcd_server_range_duration_seconds",
            "Time to read a range, in seconds.",
            List.of("success"),
            histograms -> {
              histograms.add(times.ranges(true), "true");
              histograms.add(times.ranges(false), "false");
            })
        .histogram(
            "etcd_mvcc_hash_rev_duration_seconds",
            "Time to compute the hash at a revision, in seconds.",
            times::hashes)
        .histogram(
            "etcd_disk_backend_snapshot_duration_seconds",
            "Duration of the snapshots that clients save, in seconds. Those that other "
                + "nodes fetch do not count.",
            times::snapshots);
  }

  private void watches() {
    metrics
        .gauge(
            "etcd_debugging_mvcc_watcher_total",
            "Number of watchers.",
            () -> ofWatches(WatchHub::watchers))
        .gauge(
            "etcd_debugging_mvcc_watch_stream_total",
            "Number of watch streams.",
            () -> sources.calls().open("Watch"))
        .gauge(
            "etcd_debugging_mvcc_slow_watcher_total",
            "Number of watchers that lag behind.",
            () -> ofWatches(WatchHub::unsyncedWatchers))
        .counter(
            "etcd_debugging_mvcc_events_total",
            "Number of events sent to watchers.",
            () -> ofWatches(WatchHub::sentEvents));
  }

  private void leases() {
    metrics
        .counter(
            "etcd_debugging_lease_granted_total",
            "Number of granted leases.",
            () -> ofLeases(LeaseCounters::granted))
        .counter(
            "etcd_debugging_lease_revoked_total",
            "Number of revoked or expired leases.",
            () -> ofLeases(leases -> leases.revoked() + leases.expired()))
        .counter(
            "etcd_debugging_lease_renewed_total",
            "Number of lease renewals by this node.",
            () -> ofLeases(LeaseCounters::renewed))
        .counter(
            "etcd_debugging_server_lease_expired_total",
            "Number of expired leases.",
            () -> ofLeases(LeaseCounters::expired));
  }

  private void locks() {
    metrics
        .gauge(
            "quorate_locks_held",
            "Number of held locks below quorate/lock/. A read lock with several holders "
                + "counts once.",
            measured.locks()::held)
        .gauge(
            "quorate_lock_waiters",
            "Number of keys that wait for a lock.",
            measured.locks()::waiters)
        .counter(
            "quorate_locks_lost_total",
            "Number of locks that ended because the lease of their holder expired.",
            measured.locks()::lost);
  }

  private void transactions() {
    metrics
        .gauge(
            "quorate_transactions_unfinished",
            "Number of transactions across groups that have locked keys, counted in each group.",
            () -> ofGroups(GroupRegistry::unfinishedTransactions))
        .histograms(
            "quorate_transaction_duration_seconds",
            "Time to commit a transaction across groups at this node, in seconds. Conflicts"
                + " have committed=false.",
            List.of("committed"),
            histograms -> {
              histograms.add(measured.transactions().of(true), "true");
              histograms.add(measured.transactions().of(false), "false");
            });
  }

  /// Adds the totals over all groups. [GroupMetrics] has the series of single groups.
  private void groups() {
    metrics
        .gauge(
            "quorate_groups",
            "Number of groups, including default.",
            () -> ofGroups(GroupRegistry::count))
        .gauge(
            "quorate_scan_cache_used_bytes",
            "Memory used by the cache for lists, in bytes.",
            () ->
                ofGroups(groups ->
                    groups.all().stream().mapToLong(each -> each.store().cachedSpanBytes()).sum()))
        .gauge(
            "quorate_groups_with_alarm",
            "Number of groups in which an alarm is raised. See quorate alarm list.",
            () -> ofGroups(GroupRegistry::withAlarm))
        .gauge(
            "quorate_groups_without_leader",
            "Number of groups whose leader this node does not know. See quorate status.",
            () -> ofGroups(GroupRegistry::withoutLeader))
        .gauge(
            "quorate_groups_without_quorum",
            "Number of groups, on any node, in which this node cannot reach a quorum.",
            () -> ofServed(served -> (double) served.members().groupsWithoutQuorum()))
        .gauge(
            "quorate_groups_lacking_voter",
            "Number of groups, on any node, in which a voter is unreachable from this node, "
                + "has stopped following because its disk is full, or is being replaced.",
            () -> ofServed(served -> (double) served.members().groupsLackingVoter()))
        .gauge(
            "quorate_replicas_unfit",
            "Number of replicas on this node that refuse calls.",
            () -> ofGroups(groups -> groups.unfit().size()))
        .counters(
            "quorate_placement_moves_total",
            "Number of moves that this node has planned, by reason. The reason load moves a"
                + " leader.",
            List.of("reason"),
            values -> {
              addByReason(values, true, PlacerTask::moves);
              values.add((double) sources.node().loadHandOvers(), "load");
            })
        .gauges(
            "quorate_placement_waiting_groups",
            "Number of groups whose move cannot begin, by reason. Only the leader of default counts"
                + " them.",
            List.of("reason"),
            values -> addByReason(values, false, PlacerTask::waiting))
        .gauge(
            "quorate_disk_free_bytes",
            "Free space on the disk of the data directory in bytes.",
            () -> (double) sources.node().diskStates().space().freeBytes())
        .gauge(
            "quorate_disk_reserve_bytes",
            "Free space in bytes below which the disk counts as full.",
            () -> (double) sources.node().diskStates().space().reserveBytes())
        .gauge(
            "quorate_unread_response_bytes",
            "Size of the responses that clients have not read, in bytes.",
            () -> ofServed(served -> (double) served.accounts().unreadBytes()))
        .gauge(
            "quorate_calls_waiting_for_memory",
            "Number of calls that wait until their caller has room.",
            () -> ofServed(served -> (double) served.accounts().waitingCalls()))
        .gauge(
            "quorate_client_memory_bytes",
            "Memory that clients make this node hold, in bytes.",
            () -> ofServed(served -> (double) served.accounts().bytes()))
        .gauge(
            "quorate_client_memory_limit_bytes",
            "Limit for the memory that clients make this node hold, in bytes.",
            () -> ofServed(served -> (double) served.accounts().limit()))
        .counter(
            "quorate_client_evictions_total",
            "Number of connections and forwarded calls that this node has ended to make room.",
            () -> ofServed(served -> (double) served.accounts().evicted()))
        .counter(
            "quorate_failed_logins_total",
            "Number of logins with a wrong password or an unknown name.",
            () -> ofServed(served -> (double) served.authorizer().failedLogins()))
        .counter(
            "quorate_forwarded_calls_total",
            "Number of calls and streams that this node has forwarded to a node with a "
                + "replica, including the steps of transactions, lists and backups.",
            () -> ofServed(served -> (double) served.forwarder().forwarded()));
  }

  private void addByReason(
      NodeMetrics.Values values, boolean moves, ToLongBiFunction<PlacerTask, Reason.Kind> count) {
    for (var kind : Reason.Kind.values()) {
      if (kind.moves() == moves) {
        values.add(
            ofServed(served -> (double) count.applyAsLong(served.members().placer(), kind)),
            kind.label());
      }
    }
  }

  private double ofServed(ToDoubleFunction<ServiceWiring> value) {
    return sources.groups().map(value::applyAsDouble).orElse(0.0);
  }

  private double ofGroups(ToDoubleFunction<GroupRegistry> value) {
    return ofServed(groups -> value.applyAsDouble(groups.registry()));
  }

  private double ofLeases(ToDoubleFunction<LeaseCounters> value) {
    return ofServed(groups -> value.applyAsDouble(groups.ofDefault().lessor().counters()));
  }

  private double ofStore(ToDoubleFunction<KvStore> value) {
    return ofServed(groups -> value.applyAsDouble(groups.ofDefault().store()));
  }

  private double ofWatches(ToDoubleFunction<WatchHub> value) {
    return ofServed(groups -> value.applyAsDouble(groups.ofDefault().watches()));
  }

  private double ofCommands(ToDoubleFunction<CommandCounts> value) {
    return measured.commands().map(value::applyAsDouble).orElse(0.0);
  }
}
