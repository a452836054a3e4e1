package io.quorate.server.metrics;

import io.quorate.node.DurationHistogram;
import io.quorate.server.rpc.RpcCounters;
import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Metrics of client calls (etcd-P3, P4, P6).
final class RpcMetrics {
  private static final List<String> METHOD = List.of("grpc_type", "grpc_service", "grpc_method");
  private static final List<String> ENDED =
      List.of("grpc_type", "grpc_service", "grpc_method", "grpc_code");

  /// The services whose series exist before their first call, because dashboards for etcd show
  /// them.
  private static final Set<String> ALWAYS_SHOWN =
      Set.of("etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Lease");

  private RpcMetrics() {}

  /// The methods that have series. Each has twenty, and most methods are never called.
  private static Stream<RpcCounters.Method> shown(RpcCounters calls) {
    return calls.methods().stream()
        .filter(method -> method.startedCount() > 0 || ALWAYS_SHOWN.contains(method.service()));
  }

  /// Registers the metrics of client calls.
  ///
  /// @param extensive whether to add durations by method
  static void addTo(NodeMetrics metrics, RpcCounters calls, boolean extensive) {
    perMethod(
        metrics,
        calls,
        "started_total",
        "Number of started calls.",
        RpcCounters.Method::startedCount);
    perMethod(
        metrics,
        calls,
        "msg_received_total",
        "Number of received messages.",
        RpcCounters.Method::receivedCount);
    perMethod(
        metrics,
        calls,
        "msg_sent_total",
        "Number of sent messages.",
        RpcCounters.Method::sentCount);
    metrics
        .counters(
            "grpc_server_handled_total",
            "Number of finished calls by status code. A call that its client cancels close "
                + "to its grpc-timeout counts as DeadlineExceeded.",
            ENDED,
            values ->
                shown(calls)
                    .forEach(method ->
                        method.forEachCode((code, count) ->
                            values.add(
                                (double) count,
                                method.type(),
                                method.service(),
                                method.name(),
                                code))))
        .counter(
            "etcd_network_client_grpc_received_bytes_total",
            "Number of bytes received from clients.",
            () -> calls.methods().stream().mapToLong(RpcCounters.Method::receivedBytes).sum())
        .counter(
            "etcd_network_client_grpc_sent_bytes_total",
            "Number of bytes sent to clients.",
            () -> calls.methods().stream().mapToLong(RpcCounters.Method::sentBytes).sum())
        .counters(
            "etcd_server_client_requests_total",
            "Number of calls by reported client version.",
            List.of("type", "client_api_version"),
            values -> {
              calls
                  .clients(true)
                  .forEach((version, count) -> values.add((double) count, "unary", version));
              calls
                  .clients(false)
                  .forEach((version, count) -> values.add((double) count, "stream", version));
            })
        .histograms(
            "etcd_server_request_duration_seconds",
            "Duration of requests to the store, in seconds.",
            List.of("type", "success"),
            histograms -> requests(calls, histograms));
    if (extensive) {
      metrics.histograms(
          "grpc_server_handling_seconds",
          "Duration of calls, in seconds.",
          METHOD,
          histograms ->
              shown(calls)
                  .forEach(method ->
                      histograms.add(
                          together(method), method.type(), method.service(), method.name())));
    }
  }

  private static void perMethod(
      NodeMetrics metrics,
      RpcCounters calls,
      String name,
      String help,
      ToDoubleFunction<RpcCounters.Method> value) {
    metrics.counters(
        "grpc_server_" + name,
        help,
        METHOD,
        values ->
            shown(calls)
                .forEach(method ->
                    values.add(
                        value.applyAsDouble(method),
                        method.type(),
                        method.service(),
                        method.name())));
  }

  /// The methods outside etcd's service `KV` that also count as requests to the store in
  /// `etcd_server_request_duration_seconds`.
  private static final Set<String> OTHER_REQUESTS = Set.of("Alarm", "LeaseGrant", "LeaseRevoke");

  private static void requests(RpcCounters calls, NodeMetrics.Histograms histograms) {
    for (var method : calls.methods()) {
      if (OTHER_REQUESTS.contains(method.name())) {
        histograms.add(method.times(true), method.name(), "true");
        histograms.add(method.times(false), method.name(), "false");
      } else if (method.isUnary() && method.service().equals("etcdserverpb.KV")) {
        histograms.add(method.times(true), typeInEtcd(method), "true");
        histograms.add(method.times(false), typeInEtcd(method), "false");
      }
    }
  }

  private static String typeInEtcd(RpcCounters.Method method) {
    return method.name().equals("Compact") ? "Compaction" : method.name();
  }

  static DurationHistogram together(RpcCounters.Method method) {
    return method.times(true).plus(method.times(false));
  }
}
