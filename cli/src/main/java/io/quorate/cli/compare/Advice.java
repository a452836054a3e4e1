package io.quorate.cli.compare;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// Recommends protocols for each purpose, and names the purposes for which the measured figures
/// show no difference between the protocols.
public final class Advice {
  /// A recommendation.
  ///
  /// @param concern the purpose or requirement
  /// @param chosen the best protocols; all protocols if they do not differ
  /// @param because the reason, with its figures
  public record Sentence(String concern, List<String> chosen, String because) {}

  private final Figures figures;
  private final List<Sentence> sentences = new ArrayList<>();

  private Advice(Figures figures) {
    this.figures = figures;
  }

  /// Returns the recommendations that follow from the figures. Those that distinguish between
  /// protocols come first.
  public static List<Sentence> of(Figures figures) {
    var advice = new Advice(figures);
    advice.partitions();
    for (var measure : Measure.values()) {
      advice.measure(measure);
    }
    return advice.inOrder();
  }

  private boolean isAll(List<String> protocols) {
    return protocols.size() == figures.protocols().size();
  }

  private List<Sentence> inOrder() {
    var ordered = new ArrayList<Sentence>();
    sentences.stream().filter(each -> !isAll(each.chosen)).forEach(ordered::add);
    sentences.stream().filter(each -> isAll(each.chosen)).forEach(ordered::add);
    return List.copyOf(ordered);
  }

  // The methods below derive advice from the measured quantities.

  /// Adds the advice for one measure. Cluster sizes with the same best protocols share one
  /// sentence.
  private void measure(Measure measure) {
    var alike = new LinkedHashMap<List<String>, List<Metric>>();
    for (var metric : figures.of(measure)) {
      var best = figures.protocols().stream().filter(metric.best()::contains).toList();
      alike.computeIfAbsent(best, each -> new ArrayList<>()).add(metric);
    }
    alike.forEach((best, metrics) -> sentences.add(sentence(measure, best, metrics)));
  }

  private Sentence sentence(Measure measure, List<String> best, List<Metric> metrics) {
    var shown = metrics.getFirst();
    var text = new StringBuilder();
    if (!isAll(best)) {
      text.append("choose ").append(either(best)).append(", ").append(shown.lead());
    } else {
      text.append(whyNone(shown));
    }
    text.append("; ").append(measure.titleWithUnit());
    if (shown.nodes() > 0) {
      text.append(", ").append(ResultFormatter.nodes(List.of(shown.nodes())));
    }
    text.append(": ").append(listed(shown));
    for (var other : metrics.subList(1, metrics.size())) {
      var result = isAll(best) ? whyNone(other) : other.lead();
      text.append(". With %s nodes, %s: %s".formatted(other.nodes(), result, listed(other)));
    }
    return new Sentence(measure.concern(), best, text.append('.').toString());
  }

  private static String listed(Metric metric) {
    return metric.ranking().stream()
        .map(entry -> entry.getKey() + " " + ResultFormatter.spread(entry.getValue()))
        .collect(Collectors.joining(", "));
  }

  private static String either(List<String> protocols) {
    return ResultFormatter.list(protocols).replace(" and ", " or ");
  }

  /// Explains why no protocol is ahead of the others in a metric.
  private static String whyNone(Metric metric) {
    if (!allPairs(metric, Samples::isEnoughBeside)) {
      return "too few samples";
    }
    return allPairs(metric, Samples::isClose)
        ? "equal within 5 %"
        : "no clear difference, because the ranges overlap";
  }

  private static boolean allPairs(Metric metric, BiPredicate<Samples, Samples> are) {
    var all = metric.of().values();
    return all.stream().allMatch(one -> all.stream().allMatch(other -> are.test(one, other)));
  }

  // The methods below derive advice from the simulated network partitions.

  private void partitions() {
    var sizes = figures.partitions().stream().map(PartitionFigure::nodes).distinct().toList();
    sizes.forEach(this::partitions);
  }

  private void partitions(int nodes) {
    var possible =
        figures.partitions().stream()
            .filter(each -> each.nodes() == nodes && each.partition().leavesQuorum(nodes))
            .toList();
    var missed = new LinkedHashMap<String, List<PartitionFigure>>();
    figures.protocols().forEach(protocol -> missed.put(protocol, new ArrayList<>()));
    for (var figure : possible) {
      if (!figure.isAlwaysInTime()) {
        missed.getOrDefault(figure.protocol(), new ArrayList<>()).add(figure);
      }
    }
    long kinds = possible.stream().map(PartitionFigure::partition).distinct().count();
    int fewest = missed.values().stream().mapToInt(List::size).min().orElse(0);
    var best =
        figures.protocols().stream()
            .filter(each -> missed.getOrDefault(each, List.of()).size() == fewest)
            .toList();
    var verdict = isAll(best) ? "no difference in whether writes resume" : "choose " + either(best);
    var each =
        missed.entrySet().stream()
            .map(entry -> backIn(entry, kinds))
            .collect(Collectors.joining("; "));
    sentences.add(
        new Sentence(
            "Partial network failures, with " + ResultFormatter.nodes(List.of(nodes)),
            best,
            "%s: of %s kinds of partition in which a node still reaches a majority, writes resumed within four election timeouts with %s."
                .formatted(verdict, kinds, each)));
  }

  private static String backIn(Map.Entry<String, List<PartitionFigure>> missed, long kinds) {
    var not = missed.getValue();
    if (not.isEmpty()) {
      return missed.getKey() + " in all";
    }
    var list =
        not.stream()
            .map(each ->
                "“%s” (%s of %s runs)"
                    .formatted(each.partition().label(), each.inTime(), each.runs()))
            .toList();
    return "%s in %s, not always in %s"
        .formatted(missed.getKey(), kinds - not.size(), ResultFormatter.list(list));
  }
}
