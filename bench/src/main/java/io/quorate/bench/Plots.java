package io.quorate.bench;

import java.util.LinkedHashMap;
import java.util.Map;

/// Chooses the plots for the measurements of a run.
final class Plots {
  private Plots() {}

  /// The plots that the table has rows for, by the names of their files.
  static Map<String, Svg> of(Table table) {
    var plots = new LinkedHashMap<String, Svg>();
    var objects = Report.objects(table);
    addRatios(plots, "ratios.svg", objects);
    addRatios(plots, "clients.svg", Report.clients(table));
    if (plots.isEmpty()) {
      throw new IllegalArgumentException(
          "no row has results of Quorate and a peer: measure the scene objects or clients with"
              + " both");
    }
    var counts = objects.filter(sample -> sample.row().startsWith(Application.COUNT_OF_RANGE));
    if (counts.peers().contains(Contender.Product.ETCD)) {
      plots.put("counts.svg", CountPlot.draw(counts, counts.columns().getLast()));
    }
    return plots;
  }

  private static void addRatios(Map<String, Svg> plots, String file, Table table) {
    var bars = RatioPlot.bars(table);
    if (!bars.isEmpty()) {
      plots.put(file, RatioPlot.draw(bars));
    }
  }
}
