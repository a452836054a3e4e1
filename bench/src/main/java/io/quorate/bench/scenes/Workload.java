package io.quorate.bench.scenes;

import io.quorate.bench.report.Rows;
import java.time.Duration;

/// A scene that measures the same rows on a new cluster, and again after a warm-up.
public interface Workload extends AutoCloseable {
  /// A warm-up goes through all kinds of requests several times, because a new kind makes a JVM
  /// discard compiled code.
  int WARM_UP_LAPS = 3;

  /// Writes the data and measures the rows, on a new cluster.
  void measureNew(Rows rows) throws Exception;

  /// Writes the data quickly, instead of [#measureNew].
  void fill() throws Exception;

  /// Sends all kinds of requests of the rows for about this time.
  void warmUp(Duration duration) throws Exception;

  /// Measures the rows after [#warmUp].
  void measureWarm(Rows rows) throws Exception;

  @Override
  void close();
}
