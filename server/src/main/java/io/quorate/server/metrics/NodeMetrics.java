package io.quorate.server.metrics;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.quorate.node.DurationHistogram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/// The metrics of one node. Values are read at each scrape.
///
/// A metric that means the same as one of etcd's has etcd's name, so that dashboards for etcd work.
/// Other names begin with `quorate_`. Prometheus's library appends `_total` to the names of
/// counters, so counters that have another name in etcd are registered as gauges.
public final class NodeMetrics {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final List<Declaration> declarations = new ArrayList<>();

  /// A metric as the reference describes it.
  ///
  /// @param type `gauge`, `counter` or `histogram`
  public record Declaration(String name, String type, List<String> labels, String help) {}

  /// Receives the values of one metric.
  public interface Values {
    /// Adds the value of one series of the metric.
    ///
    /// @param labels label values in the order of the label names
    void add(double value, String... labels);
  }

  /// Receives the histograms of one metric.
  public interface Histograms {
    /// Adds the histogram of one series of the metric.
    ///
    /// @param labels label values in the order of the label names
    void add(DurationHistogram times, String... labels);
  }

  public NodeMetrics gauge(String name, String help, DoubleSupplier value) {
    return gauges(name, help, List.of(), values -> values.add(value.getAsDouble()));
  }

  /// Adds a gauge with the constant value 1, whose label holds the information.
  public NodeMetrics fact(String name, String help, String label, Supplier<String> value) {
    return gauges(name, help, List.of(label), values -> values.add(1, value.get()));
  }

  /// Registers a gauge that has one series for each combination of label values.
  ///
  /// @param labels label names
  public NodeMetrics gauges(String name, String help, List<String> labels, Consumer<Values> read) {
    declarations.add(new Declaration(name, "gauge", labels, help));
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels.toArray(String[]::new))
        .callback(take -> read.accept(take::call))
        .register(registry);
    return this;
  }

  public NodeMetrics counter(String name, String help, DoubleSupplier value) {
    return counters(name, help, List.of(), values -> values.add(value.getAsDouble()));
  }

  /// Registers a counter that has one series for each combination of label values.
  ///
  /// @param labels label names
  public NodeMetrics counters(
      String name, String help, List<String> labels, Consumer<Values> read) {
    declarations.add(new Declaration(name, "counter", labels, help));
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels.toArray(String[]::new))
        .callback(take -> read.accept(take::call))
        .register(registry);
    return this;
  }

  public NodeMetrics histogram(String name, String help, Supplier<DurationHistogram> times) {
    return histograms(name, help, List.of(), histograms -> histograms.add(times.get()));
  }

  /// Registers a histogram that has one series for each combination of label values.
  ///
  /// @param labels label names
  public NodeMetrics histograms(
      String name, String help, List<String> labels, Consumer<Histograms> read) {
    declarations.add(new Declaration(name, "histogram", labels, help));
    registry.register(new TimesCollector(name, help, labels, read));
    return this;
  }

  /// All registered metrics, including those that have no series at present.
  List<Declaration> declarations() {
    return List.copyOf(declarations);
  }

  /// All metrics in Prometheus's text format.
  public String text() {
    var out = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(out, registry.scrape());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toString(StandardCharsets.UTF_8);
  }
}
