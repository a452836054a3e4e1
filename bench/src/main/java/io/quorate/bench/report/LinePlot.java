package io.quorate.bench.report;

import io.quorate.bench.report.Svg.Anchor;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.function.DoubleUnaryOperator;

/// A panel of a plot, with a line for each series. A dot shows the median of the measurements at
/// one x position, and a bar shows their spread.
///
/// @param y maps a value to its vertical position
record LinePlot(Svg svg, double left, double right, double bottom, DoubleUnaryOperator y) {
  void gridLine(double value, String label) {
    double at = y.applyAsDouble(value);
    svg.line(left, at, right, at, Svg.GRID, 1);
    svg.label(left - 10, at + 4, Anchor.END, Svg.MUTED, label);
  }

  void place(double x, String label) {
    svg.label(x, bottom + 22, Anchor.MIDDLE, Svg.INK, label);
  }

  /// Draws one series as a line with dots and bars.
  ///
  /// @param measured the measurements by their x position
  void series(SortedMap<Double, List<Double>> measured, String colour) {
    measured.forEach((x, values) -> {
      var before = measured.headMap(x).lastEntry();
      if (before != null) {
        svg.line(before.getKey(), middle(before.getValue()), x, middle(values), colour, 2);
      }
      svg.line(
          x,
          y.applyAsDouble(Collections.min(values)),
          x,
          y.applyAsDouble(Collections.max(values)),
          colour,
          1);
      svg.dot(x, middle(values), 4, colour);
    });
  }

  private double middle(List<Double> values) {
    return y.applyAsDouble(Table.median(values));
  }
}
