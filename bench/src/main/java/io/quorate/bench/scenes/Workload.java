package io.quorate.bench.scenes;

import io.quorate.bench.report.Rows;
import java.time.Duration;
import java.util.Map;

/// A scene that measures the same rows on a new cluster, and again after a warm-up.
public interface Workload extends AutoCloseable {

  /// Writes the data and measures the rows, on a new cluster.
  void measureNew(Rows rows) throws Exception;

  /// Writes the data quickly and without measuring. It is called instead of [#measureNew].
  void fill() throws Exception;

  /// Runs one lap of the [WarmUp], which sends every kind of request that the rows use, for about
  /// the given time.
  ///
  /// @return some rates measured in that lap, by name
  Map<String, Double> lap(Duration duration) throws Exception;

  /// Measures the rows after a [WarmUp]. It may be repeated.
  void measureWarm(Rows rows) throws Exception;

  @Override
  void close();
}
