package io.quorate.cli.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// The figures of all protocols for one measure and cluster size.
///
/// @param nodes the cluster size, or 0 if the measure does not depend on it
/// @param of the figures by protocol, in display order
public record Metric(Measure measure, int nodes, SequencedMap<String, Samples> of) {
  /// The best protocols: the one with the best median, and transitively all that do not differ
  /// clearly from it. So each protocol in the result differs clearly from each protocol outside it.
  public List<String> best() {
    return first(ranking());
  }

  /// Returns the worst protocols: the one with the worst median, and transitively all that do not
  /// differ clearly from it.
  public List<String> worst() {
    return first(ranking().reversed());
  }

  private static List<String> first(List<Map.Entry<String, Samples>> ranking) {
    var first = new ArrayList<Map.Entry<String, Samples>>();
    first.add(ranking.getFirst());
    for (int i = 0; i < first.size(); i++) {
      var one = first.get(i).getValue();
      for (var other : ranking) {
        if (!first.contains(other) && other.getValue().isLike(one)) {
          first.add(other);
        }
      }
    }
    return first.stream().map(Map.Entry::getKey).toList();
  }

  /// Whether there is a clear difference between some of the protocols.
  public boolean hasDifference() {
    return best().size() < of.size();
  }

  /// Describes the lead of the best protocols, such as `23 ms sooner`. It compares the last of them
  /// with the next protocol in the ranking.
  public String lead() {
    int place = best().size();
    return measure.difference(median(place - 1), median(place));
  }

  /// Describes the lag of the worst protocols, such as `23 ms later`. It compares the first of them
  /// with the preceding protocol in the ranking.
  public String lag() {
    int place = of.size() - worst().size();
    return measure.difference(median(place), median(place - 1));
  }

  private double median(int place) {
    return ranking().get(place).getValue().median();
  }

  /// The protocols sorted by median, the best first.
  public List<Map.Entry<String, Samples>> ranking() {
    var entries = new ArrayList<>(of.entrySet());
    entries.sort((one, other) -> {
      int byMedian = Double.compare(one.getValue().median(), other.getValue().median());
      return measure.better() == Measure.Better.LESS ? byMedian : -byMedian;
    });
    return entries;
  }
}
