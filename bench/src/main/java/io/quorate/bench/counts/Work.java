package io.quorate.bench.counts;

/// The kinds of work that are counted. Each count is the sum over all nodes.
enum Work {
  ALLOCATED("allocated bytes", 0.05, 500),
  HAND_OVERS("hand-overs", 0.3, 1),
  SYSTEM_CALLS("system calls", 0.2, 2),
  MESSAGES("messages", 0.15, 0.3),
  FLUSHES("flushes", 0.05, 0.1);

  final String title;
  private final double relativeNoise;
  private final double absoluteNoise;

  Work(String title, double relativeNoise, double absoluteNoise) {
    this.title = title;
    this.relativeNoise = relativeNoise;
    this.absoluteNoise = absoluteNoise;
  }

  /// Whether a count has risen by more than it differs between runs. NaN stands for no count.
  boolean hasRisen(double before, double now) {
    return now - before > Math.max(before * relativeNoise, absoluteNoise);
  }
}
