package io.quorate.bench.report;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The state of the servers during a measurement.
public enum Column {
  /// On a new cluster.
  FIRST("first minutes"),
  /// After a warm-up of the servers.
  WARM("warm"),
  /// For scenes that do not tell the two apart.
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
