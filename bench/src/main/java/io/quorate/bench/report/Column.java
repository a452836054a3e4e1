package io.quorate.bench.report;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The state of the servers during a measurement.
public enum Column {
  /// The measurement was taken on a new cluster.
  FIRST("first minutes"),
  /// The measurement was taken after a warm-up of the servers.
  WARM("warm"),
  /// The measurement belongs to a scene that does not distinguish new from warm clusters.
  NONE("-");

  static final List<Column> BOTH = List.of(FIRST, WARM);

  public final String label;

  Column(String label) {
    this.label = label;
  }

  static Optional<Column> withLabel(String label) {
    return Arrays.stream(values()).filter(each -> each.label.equals(label)).findAny();
  }
}
