package io.quorate.cli.compare;

import java.util.List;

/// Repeated measurements of the same quantity.
///
/// @param sorted the measurements in ascending order; at least one
/// @param exact whether the value was counted, so that it has no variance
public record Samples(List<Double> sorted, boolean exact) {
  /// 95 % of a normal distribution lie within this many standard deviations.
  private static final double NINETY_FIVE = 1.96;

  /// The minimum number of samples for a confidence interval. With fewer samples, no two of them
  /// enclose the true median with 95 % confidence.
  private static final int FEW = 6;

  /// The minimum number of samples for a comparison. If two sets of four come from the same
  /// distribution, they are completely separated by chance in 3 % of cases; sets of three in 10 %.
  static final int ENOUGH = 4;

  public Samples {
    if (sorted.isEmpty()) {
      throw new IllegalArgumentException("no samples");
    }
    sorted = sorted.stream().sorted().toList();
  }

  public static Samples of(List<Double> figures) {
    return new Samples(figures, false);
  }

  public static Samples exactly(double figure) {
    return new Samples(List.of(figure), true);
  }

  public int count() {
    return sorted.size();
  }

  public double least() {
    return sorted.getFirst();
  }

  public double most() {
    return sorted.getLast();
  }

  public double median() {
    int middle = count() / 2;
    return count() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  /// The lower bound of the 95 % confidence interval of the median, by order statistics. With fewer
  /// than six samples, the minimum.
  public double low() {
    return count() < FEW
        ? least()
        : sorted.get(Math.max(0, (int) Math.floor(middle() - margin()) - 1));
  }

  /// The upper bound of the confidence interval; see [#low()].
  public double high() {
    return count() < FEW
        ? most()
        : sorted.get(Math.min(count() - 1, (int) Math.ceil(middle() + margin())));
  }

  private double middle() {
    return count() / 2.0;
  }

  /// Half the width of the confidence interval in ranks: the median's rank is binomially
  /// distributed.
  private double margin() {
    return NINETY_FIVE * Math.sqrt(count()) / 2;
  }

  /// Whether there are enough samples for a comparison.
  public boolean isEnough() {
    return exact || count() >= ENOUGH;
  }

  /// Whether both this set and `other` have enough samples for a comparison.
  public boolean isEnoughBeside(Samples other) {
    return isEnough() && other.isEnough();
  }

  /// Whether the medians of this set and `other` differ by at most 5 %.
  public boolean isClose(Samples other) {
    double greater = Math.max(Math.abs(median()), Math.abs(other.median()));
    return Math.abs(median() - other.median()) <= greater / 20;
  }

  /// Whether this set of samples shows no clear difference from `other`: there are too few samples,
  /// the confidence intervals overlap, or the medians are close.
  public boolean isLike(Samples other) {
    return !isEnoughBeside(other) || !isApartFrom(other);
  }

  /// Whether the confidence intervals of this set and `other` are disjoint and their medians are
  /// not close, however few the samples are.
  public boolean isApartFrom(Samples other) {
    return (low() > other.high() || other.low() > high()) && !isClose(other);
  }
}
