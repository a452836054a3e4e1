package io.quorate.cli.admin.backup;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.quorate.archive.write.Loop;
import io.quorate.archive.write.Status;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the metrics of `quorate backup run` at `/metrics`, and its readiness at `/readyz`.
final class BackupMetrics {
  private static final String OK = "ok\n";
  private static final double MILLIS = 1_000;
  private static final long MAX_AGE_SECONDS = 60;

  private final Loop loop;
  private final Supplier<Status> status;
  private final @Nullable Uploader uploader;

  BackupMetrics(Loop loop, Supplier<Status> status, @Nullable Uploader uploader) {
    this.loop = loop;
    this.status = status;
    this.uploader = uploader;
  }

  /// Starts the HTTP server for the metrics at the given URL.
  ///
  /// @throws UsageException if the URL cannot be used
  void serve(String flag, String url) {
    var endpoint = Endpoint.parse(flag, url.strip());
    if (endpoint.isTls()
        || endpoint.socketFile().isPresent()
        || endpoint.dialAddress().isUnresolved()) {
      throw UsageException.mustBe(
          flag, "a URL with http:// and an IP address, such as http://0.0.0.0:2382", url);
    }
    HttpServer server;
    try {
      server = HttpServer.create(endpoint.dialAddress(), 0);
    } catch (IOException e) {
      throw new UsageException(
          "cannot listen at %s: %s. See --%s".formatted(url, e.getMessage(), flag));
    }
    // Each request gets its own thread, so that a slow client does not keep Prometheus waiting.
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/metrics", this::answer);
    server.createContext("/readyz", this::answerReady);
    server.start();
  }

  /// Returns the age of a restore point in seconds, by the monotonic clock. The age is infinite if
  /// this run of the command has no restore point yet, because those of an earlier run do not
  /// count.
  private double ageSeconds(Status.@Nullable End end) {
    return end == null ? Double.POSITIVE_INFINITY : (loop.elapsed() - end.elapsed()) / MILLIS;
  }

  private void answerReady(HttpExchange exchange) throws IOException {
    var text = OK;
    if (ageSeconds(status.get().end()) > MAX_AGE_SECONDS) {
      text = "the archive has no recent moment: see the log\n";
    } else if (uploader != null && ageSeconds(uploader.uploaded()) > MAX_AGE_SECONDS) {
      text = "the bucket has no recent moment: see the log\n";
    }
    try (exchange) {
      exchange.sendResponseHeaders(text.equals(OK) ? 200 : 503, text.length());
      exchange.getResponseBody().write(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private void answer(HttpExchange exchange) throws IOException {
    var all = new ArrayList<>(ofArchive(status.get()));
    if (uploader != null) {
      all.add(
          gauge(
              "quorate_backup_upload_age_seconds",
              "The age of the newest moment that can be restored from the bucket.",
              ageSeconds(uploader.uploaded())));
      all.add(
          counter(
              "quorate_backup_upload_failures", "Uploads that have failed.", uploader.failures()));
    }
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", PrometheusTextFormatWriter.CONTENT_TYPE);
      exchange.sendResponseHeaders(200, 0);
      PrometheusTextFormatWriter.create()
          .write(exchange.getResponseBody(), new MetricSnapshots(all));
    }
  }

  private List<MetricSnapshot> ofArchive(Status now) {
    return List.of(
        gauge(
            "quorate_backup_mark_age_seconds",
            "The age of the newest moment at which all groups can be restored.",
            ageSeconds(now.end())),
        gauge(
            "quorate_backup_mark_timestamp_seconds",
            "The newest moment at which all groups can be restored; 0 if there is none.",
            now.markTime() / MILLIS),
        gauge(
            "quorate_backup_base_timestamp_seconds",
            "The time of the newest base; 0 if there is none.",
            now.baseTime() / MILLIS),
        gauge(
            "quorate_backup_size_bytes",
            "The size of the archive, measured every ten seconds.",
            (double) now.bytes()),
        gauge(
            "quorate_backup_unverified_seconds",
            "How much of the archive has been written since the last verified moment.",
            now.unverifiedMillis() / MILLIS),
        gauge(
            "quorate_backup_verification_failed",
            "1 if the last verification has failed, otherwise 0.",
            now.hasFailedVerification() ? 1 : 0),
        gauge(
            "quorate_backup_gap_age_seconds",
            "The age of the newest gap, damage or loss of the archive; +Inf if there is none.",
            now.gapAt() == Status.NO_GAP
                ? Double.POSITIVE_INFINITY
                : (loop.elapsed() - now.gapAt()) / MILLIS),
        counter(
            "quorate_backup_gaps", "Gaps that the command has found since its start.", now.gaps()),
        counter("quorate_backup_clock_steps", "Steps of the wall clock.", now.clockSteps()),
        counter(
            "quorate_backup_failures",
            "Calls, writes and bases that have failed, and damaged files.",
            now.failures()));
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
