package io.quorate.cli.admin.backup;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.quorate.archive.write.Archiver;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/// Serves the metrics of `quorate backup run` at `/metrics`, and its readiness at `/readyz`.
final class BackupMetrics {
  private static final double MILLIS = 1_000;
  private static final long MAX_AGE_MILLIS = 60_000;

  private final HttpServer server;

  /// @throws UsageException if the URL cannot be used
  BackupMetrics(String flag, String url) {
    var endpoint = Endpoint.parse(flag, url.strip());
    if (endpoint.isTls()
        || endpoint.socketFile().isPresent()
        || endpoint.dialAddress().isUnresolved()) {
      throw UsageException.mustBe(
          flag, "a URL with http:// and an IP address, such as http://0.0.0.0:2382", url);
    }
    try {
      server = HttpServer.create(endpoint.dialAddress(), 0);
    } catch (IOException e) {
      throw new UsageException(
          "cannot listen at %s: %s. See --%s".formatted(url, e.getMessage(), flag));
    }
    // A client that is slow must not keep Prometheus waiting.
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
  }

  void serve(Supplier<Archiver.Status> status) {
    server.createContext("/metrics", exchange -> answer(exchange, status.get()));
    long startedAt = System.currentTimeMillis();
    server.createContext("/readyz", exchange -> answerReady(exchange, status.get(), startedAt));
    server.start();
  }

  /// The marks of an earlier run do not count, because they may be from another cluster.
  private static void answerReady(HttpExchange exchange, Archiver.Status status, long startedAt)
      throws IOException {
    long oldest = Math.max(startedAt, System.currentTimeMillis() - MAX_AGE_MILLIS);
    boolean isReady = status.markTime() >= oldest;
    var text = isReady ? "ok\n" : "the archive has no recent moment: see the log\n";
    try (exchange) {
      exchange.sendResponseHeaders(isReady ? 200 : 503, text.length());
      exchange.getResponseBody().write(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private static void answer(HttpExchange exchange, Archiver.Status status) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", PrometheusTextFormatWriter.CONTENT_TYPE);
      exchange.sendResponseHeaders(200, 0);
      PrometheusTextFormatWriter.create().write(exchange.getResponseBody(), snapshots(status));
    }
  }

  private static MetricSnapshots snapshots(Archiver.Status status) {
    return MetricSnapshots.of(
        gauge(
            "quorate_backup_mark_timestamp_seconds",
            "The newest moment at which all groups can be restored; 0 if there is none.",
            status.markTime() / MILLIS),
        gauge(
            "quorate_backup_base_timestamp_seconds",
            "The time of the newest base; 0 if there is none.",
            status.baseTime() / MILLIS),
        gauge(
            "quorate_backup_size_bytes",
            "The size of the archive, measured once a minute.",
            (double) status.bytes()),
        counter(
            "quorate_backup_gaps",
            "Gaps that the command has found since its start.",
            status.gaps()),
        counter(
            "quorate_backup_failures",
            "Calls, writes and bases that have failed.",
            status.failures()));
  }

  private static GaugeSnapshot gauge(String name, String help, double value) {
    var point = GaugeSnapshot.GaugeDataPointSnapshot.builder().value(value).build();
    return GaugeSnapshot.builder().name(name).help(help).dataPoint(point).build();
  }

  private static CounterSnapshot counter(String name, String help, long value) {
    var point = CounterSnapshot.CounterDataPointSnapshot.builder().value((double) value).build();
    return CounterSnapshot.builder().name(name).help(help).dataPoint(point).build();
  }
}
