package io.quorate.server.metrics;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.quorate.node.Node;
import io.quorate.server.config.CacheSizes;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.Version;
import io.quorate.server.disk.FlushTimes;
import io.quorate.server.http.HealthCounts;
import io.quorate.server.net.NettyNetwork;
import io.quorate.server.rocksdb.StorageTimes;
import io.quorate.server.rpc.RpcCounters;
import io.quorate.server.tls.Tls;
import io.quorate.services.ServiceWiring;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/// The metrics of a server at `/metrics`, under etcd's names where they mean the same (etcd-P1 to
/// P7).
public final class ServerMetrics {
  /// The parts of a node that the metrics read.
  ///
  /// @param groups empty if the node is out of service
  /// @param storageCache the bytes in the cache of the storage
  /// @param clients the number of gRPC connections
  public record Sources(
      Node<Outcome> node,
      Optional<ServiceWiring> groups,
      Measurements measurements,
      FlushTimes journal,
      StorageTimes storage,
      LongSupplier storageCache,
      NettyNetwork network,
      RpcCounters calls,
      HealthCounts probes,
      IntSupplier clients,
      Tls tls) {}

  private final Sources sources;
  private final NodeMetrics metrics = new NodeMetrics();

  public ServerMetrics(Sources sources, ServerConfig config) {
    this.sources = sources;
    identity();
    node();
    reads();
    StoreMetrics.addTo(metrics, sources, config.storage().quotaBackendBytes());
    DiskMetrics.addTo(metrics, sources.journal, sources.storage);
    LinkMetrics.addTo(metrics, sources.network, sources.node);
    RpcMetrics.addTo(metrics, sources.calls, config.monitoring().extensiveMetrics());
    HealthMetrics.addTo(metrics, sources.probes);
    certificates();
    caches(config.storage().memory().caches());
    process();
  }

  public List<NodeMetrics.Declaration> declarations() {
    return metrics.declarations();
  }

  /// All metrics in the Prometheus format. Called on the node's loop.
  public String text() {
    return metrics.text();
  }

  private void node() {
    metrics
        .gauge(
            "etcd_server_has_leader",
            "Whether the node knows a leader (1 or 0).",
            () -> inService(node -> node.group().leadership().leader() == null ? 0 : 1))
        .gauge(
            "etcd_server_is_leader",
            "Whether this node is the leader (1 or 0).",
            () -> inService(node -> node.group().isLeader() ? 1 : 0))
        .gauge(
            "etcd_server_is_learner",
            "Whether this node is a learner (1 or 0).",
            () -> inService(node -> node.group().replica().isLearner(node.id()) ? 1 : 0))
        .counter(
            "etcd_server_leader_changes_seen_total",
            "Number of leader changes seen.",
            () -> inService(node -> node.group().leaderChanges()))
        .gauge(
            "etcd_server_proposals_committed_total",
            "Index of the last committed entry.",
            () -> inService(node -> node.group().replica().decided()))
        .gauge(
            "etcd_server_proposals_applied_total",
            "Index of the last applied entry.",
            () -> inService(node -> node.group().replica().applied()))
        .gauge(
            "etcd_server_proposals_pending",
            "Number of proposals that wait for their result.",
            () -> inService(node -> node.group().pendingProposals()))
        .counter(
            "etcd_server_proposals_failed_total",
            "Number of failed proposals.",
            () -> inService(node -> node.group().failedProposals()))
        .gauge(
            "quorate_term",
            "Current term of the group default.",
            () -> inService(node -> node.group().leadership().term()))
        .counter(
            "quorate_damaged_frames_total",
            "Number of unreadable frames from other nodes.",
            () -> inService(node -> node.damagedFrames()))
        .counter(
            "quorate_slow_calls_total",
            "Number of slow calls, including those that were not logged. A forwarded call "
                + "can count at both nodes.",
            () -> sources.groups.map(groups -> groups.slowCalls().count()).orElse(0L))
        .gauge(
            "quorate_client_connections", "Number of gRPC connections.", sources.clients::getAsInt)
        .gauge(
            "quorate_out_of_service",
            "Whether the node stays out of the cluster, for example because of a damaged "
                + "file (1 or 0).",
            () -> sources.groups.isPresent() ? 0 : 1);
  }

  private void reads() {
    metrics
        .counter(
            "etcd_server_slow_read_indexes_total",
            "Number of repeated read index requests.",
            () -> inService(node -> node.group().slowBarriers()))
        .counter(
            "etcd_server_read_indexes_failed_total",
            "Number of failed read index requests.",
            () -> inService(node -> node.group().failedBarriers()))
        .gauge(
            "etcd_server_snapshot_apply_in_progress_total",
            "Whether a snapshot of another node is being installed (1 or 0).",
            () -> inService(node -> node.group().replica().isInstalling() ? 1 : 0))
        .counter(
            "etcd_server_heartbeat_send_failures_total",
            "How often this node sent heartbeats late while it was the leader.",
            sources.measurements::lateHeartbeats);
  }

  private double inService(ToDoubleFunction<Node<Outcome>> value) {
    return sources.groups.isPresent() ? value.applyAsDouble(sources.node) : 0;
  }

  private void identity() {
    var version = Version.ETCD_API;
    metrics
        .fact(
            "etcd_server_id",
            "Id of this node.",
            "server_id",
            () -> Long.toHexString(sources.node.id()))
        .fact(
            "etcd_server_version",
            "Version of etcd whose API is implemented.",
            "server_version",
            () -> version)
        .fact(
            "etcd_cluster_version",
            "Version of etcd that the cluster reports.",
            "cluster_version",
            () -> version.substring(0, version.lastIndexOf('.')));
  }

  private void certificates() {
    metrics.gauges(
        "quorate_certificate_expiry_timestamp_seconds",
        "When the first certificate in the file of a flag expires, in seconds since 1970.",
        List.of("flag"),
        values ->
            sources
                .tls
                .expiries()
                .forEach(
                    each -> values.add((double) each.end().getEpochSecond(), each.file().flag())));
  }

  private void caches(CacheSizes sizes) {
    metrics.gauges(
        "quorate_cache_limit_bytes",
        "The part of --cache-size that a cache may use, in bytes. The cache storage is "
            + "RocksDB's, pointers locates large values, versions and values serve the large "
            + "groups, and other_groups serves the small ones.",
        List.of("cache"),
        limits -> {
          limits.add((double) sizes.storage(), "storage");
          limits.add((double) sizes.pointers(), "pointers");
          limits.add((double) sizes.versions(), "versions");
          limits.add((double) sizes.values(), "values");
          limits.add((double) sizes.otherGroups(), "other_groups");
        });
    metrics.gauge(
        "quorate_storage_cache_used_bytes",
        "Memory used by the cache of the storage, in bytes.",
        () -> (double) sources.storageCache.getAsLong());
  }

  private void process() {
    ProcessFacts.addTo(metrics);
    metrics.gauge(
        "quorate_netty_direct_bytes",
        "Direct memory used by network buffers, in bytes.",
        () ->
            ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider allocator
                ? (double) allocator.metric().usedDirectMemory()
                : 0);
  }
}
