package io.quorate.server.metrics;

import io.quorate.server.http.HealthCounts;
import java.util.List;

/// Metrics for the results of health probes (etcd-P2, P3).
final class HealthMetrics {
  private HealthMetrics() {}

  static void addTo(NodeMetrics metrics, HealthCounts probes) {
    metrics
        .gauge(
            "etcd_server_health_success", "Number of successful /health requests.", probes::healthy)
        .gauge(
            "etcd_server_health_failures", "Number of failed /health requests.", probes::unhealthy)
        .gauges(
            "etcd_server_healthcheck",
            "Last result of a health check (1: success, 0: failure).",
            List.of("type", "name"),
            values ->
                probes.forEachCheck(
                    (page, name, successes, errors, good) -> values.add(good ? 1 : 0, page, name)))
        .counters(
            "etcd_server_healthchecks_total",
            "Number of health checks by result.",
            List.of("type", "name", "status"),
            values ->
                probes.forEachCheck((page, name, successes, errors, good) -> {
                  values.add((double) successes, page, name, "success");
                  values.add((double) errors, page, name, "error");
                }));
  }
}
