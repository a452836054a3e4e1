package io.quorate.bench.scenes;

import io.quorate.bench.report.Table;
import io.quorate.bench.report.WarmUpPlot;
import io.quorate.bench.systems.Contender.Product;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// Warms up a cluster and its clients with repeated periods of load, called laps, and records the
/// rates of each lap. Each lap has all kinds of requests, because a new kind makes a JVM discard
/// compiled code.
///
/// @param least the minimum duration of the warm-up
/// @param most the maximum duration. Between the two limits, the warm-up ends when the rates have
///   levelled off
public record WarmUp(Duration least, Duration most) {
  public static final Duration LONGEST = Duration.ofMinutes(10);

  private static final Duration LAP = Duration.ofSeconds(10);
  private static final int MIN_LAPS = 3;

  /// The number of laps that are compared with as many earlier laps. The rates have levelled off if
  /// they are hardly higher in the later laps.
  private static final int WINDOW = 6;

  private static final double RISE = 1.03;

  public static WarmUp lasting(Duration time) {
    return new WarmUp(time, time);
  }

  /// Runs the warm-up with a workload.
  ///
  /// @param table receives the rates of each lap
  public void run(Workload workload, Product system, Table table) throws Exception {
    var lap = Collections.min(List.of(LAP, most.dividedBy(MIN_LAPS)));
    long start = System.nanoTime();
    var means = new ArrayList<Double>();
    var elapsed = Duration.ZERO;
    do {
      var rates = workload.lap(lap);
      elapsed = Duration.ofNanos(System.nanoTime() - start);
      long seconds = elapsed.toSeconds();
      rates.forEach((name, rate) -> table.add(WarmUpPlot.row(name, seconds), system, rate));
      means.add(geometricMean(rates.values()));
      if (means.size() % WINDOW == 0) {
        System.err.printf(
            Locale.ROOT,
            "  after %s s, the mean rate is %.0f per second%n",
            seconds,
            means.getLast());
      }
    } while (elapsed.compareTo(most) < 0 && (elapsed.compareTo(least) < 0 || !isLevel(means)));
  }

  /// Returns whether the rates have stopped rising.
  ///
  /// @param means the mean rate of each lap so far
  static boolean isLevel(List<Double> means) {
    int end = means.size();
    return end >= 2 * WINDOW
        && Table.median(means.subList(end - WINDOW, end))
            <= RISE * Table.median(means.subList(end - 2 * WINDOW, end - WINDOW));
  }

  private static double geometricMean(Collection<Double> rates) {
    return Math.exp(rates.stream().mapToDouble(Math::log).average().orElseThrow());
  }
}
