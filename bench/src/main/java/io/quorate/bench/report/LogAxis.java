package io.quorate.bench.report;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/// A logarithmic axis. Its ticks are 1, 2 and 5 times the powers of ten.
final class LogAxis {
  private static final List<Integer> STEPS = List.of(1, 2, 5);

  private final List<BigDecimal> ticks = new ArrayList<>();
  private final double from;
  private final double to;

  /// The shortest axis that includes all values, which must be positive.
  ///
  /// @param from the position of the lowest tick
  /// @param to the position of the highest tick
  LogAxis(Collection<Double> values, double from, double to) {
    this.from = from;
    this.to = to;
    double lowest = Collections.min(values);
    double highest = Collections.max(values);
    int index = STEPS.size() * (int) Math.floor(Math.log10(lowest));
    while (tick(index + 1).doubleValue() <= lowest) {
      index++;
    }
    do {
      ticks.add(tick(index++));
    } while (ticks.size() < 2 || ticks.getLast().doubleValue() < highest);
  }

  private static BigDecimal tick(int index) {
    return BigDecimal.valueOf(STEPS.get(Math.floorMod(index, STEPS.size())))
        .scaleByPowerOfTen(Math.floorDiv(index, STEPS.size()));
  }

  List<BigDecimal> ticks() {
    return List.copyOf(ticks);
  }

  double position(double value) {
    double lowest = ticks.getFirst().doubleValue();
    double share = Math.log(value / lowest) / Math.log(ticks.getLast().doubleValue() / lowest);
    return from + share * (to - from);
  }
}
