package io.quorate.cli.compare;

import io.quorate.simulation.world.Regions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that describe a [Demand].
final class DemandOptions {
  /// The limit for a round trip: half of the simulated election timeout.
  private static final int MAX_ROUND_TRIP_MILLIS = 500;

  private static final int MAX_WRITES_PER_SECOND = 1_000;

  /// Matches `A:B=MS`.
  private static final Pattern NAMED_PAIR = Pattern.compile("([^:=]+):([^:=]+)=(.*)");

  /// The name of a region. It becomes a zone in the printed command, where it must need no quotes.
  private static final Pattern NAME =
      Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{M}\\p{N}_.-]{0,62}");

  @Option(
      names = "--round-trips",
      paramLabel = "A:B=MS",
      split = ",",
      description =
          "Recommend a whole configuration for your regions. Give the round trip of each pair in"
              + " milliseconds, such as eu:us=80,eu:asia=160,us:asia=120. Without names, the"
              + " regions are a, b, c and so on, and the order is a:b,a:c,b:c,a:d,b:d,c:d.")
  @Nullable List<String> roundTrips;

  @Option(
      names = "--clients",
      paramLabel = "REGION[=WEIGHT]",
      split = ",",
      description = "Where the calls come from, such as eu=70,us=30 (default: all regions alike).")
  @Nullable List<String> clients;

  @Option(
      names = "--writes",
      paramLabel = "PERCENT",
      description = "The share of writes. The other calls are linearizable reads (default: 10).")
  @Nullable String writes;

  @Option(
      names = "--writes-per-second",
      paramLabel = "N",
      description =
          "The group's rate of writes, 1 to 1000. Frequent writes make reads wait (default: 1).")
  @Nullable Integer writesPerSecond;

  /// Returns the [Demand] that the options describe, or null if the user has given no regions.
  @Nullable Demand parse() {
    if (roundTrips == null) {
      require(
          clients == null && writes == null && writesPerSecond == null,
          "--clients, --writes and --writes-per-second need --round-trips");
      return null;
    }
    var names = new ArrayList<String>();
    Regions regions;
    if (roundTrips.stream().anyMatch(each -> each.contains("="))) {
      regions = named(roundTrips, names);
    } else {
      regions = new Regions(roundTrips.stream().map(DemandOptions::nanosOf).toList());
      IntStream.range(0, regions.count()).mapToObj(regions::nameOf).forEach(names::add);
    }
    double percent =
        writes == null ? 10 : number(writes, "%", 100, "--writes must be a percentage");
    int rate = writesPerSecond == null ? 1 : writesPerSecond;
    require(
        rate >= 1 && rate <= MAX_WRITES_PER_SECOND,
        "--writes-per-second must be from 1 to %s, not %s".formatted(MAX_WRITES_PER_SECOND, rate));
    return new Demand(names, regions, shares(names), percent / 100, rate).sorted();
  }

  /// Parses round-trip times of the form `A:B=MS`.
  ///
  /// @param names receives the names of the regions
  private static Regions named(List<String> pairs, List<String> names) {
    var byPair = new HashMap<Set<String>, Long>();
    var all = new TreeSet<String>();
    for (var text : pairs) {
      var pair = NAMED_PAIR.matcher(text.strip());
      require(
          pair.matches() && !pair.group(1).equals(pair.group(2)),
          "--round-trips must name two regions each, such as eu:us-east=80, and not \"%s\""
              .formatted(text));
      for (var name : List.of(pair.group(1), pair.group(2))) {
        require(
            NAME.matcher(name).matches(),
            "the name of a region must be a letter or digit and up to 62 letters, digits, dots, hyphens or underscores, and not \"%s\""
                .formatted(name));
      }
      var ends = Set.of(pair.group(1), pair.group(2));
      require(
          byPair.put(ends, nanosOf(pair.group(3))) == null,
          "--round-trips contains %s:%s twice".formatted(pair.group(1), pair.group(2)));
      all.addAll(ends);
    }
    var nanos = new ArrayList<Long>();
    for (var name : all) {
      for (var earlier : names) {
        var ends = Set.of(earlier, name);
        require(byPair.containsKey(ends), "--round-trips lacks %s:%s".formatted(earlier, name));
        nanos.add(byPair.get(ends));
      }
      names.add(name);
    }
    return new Regions(nanos);
  }

  private List<Double> shares(List<String> names) {
    var weights = new HashMap<String, Double>();
    for (var text : clients == null ? names : clients) {
      var parts = text.strip().split("=", 2);
      require(
          names.contains(parts[0]),
          "--clients names \"%s\", but the regions are %s"
              .formatted(parts[0], ResultFormatter.list(names)));
      double weight =
          parts.length == 1 ? 1 : number(parts[1], "%", 1_000_000, "--clients must have weights");
      require(weights.put(parts[0], weight) == null, "--clients contains " + parts[0] + " twice");
    }
    double sum = weights.values().stream().mapToDouble(each -> each).sorted().sum();
    require(sum > 0, "--clients needs a region with a weight above 0");
    return names.stream().map(name -> weights.getOrDefault(name, 0.0) / sum).toList();
  }

  private static long nanosOf(String text) {
    var rule = "--round-trips must be milliseconds";
    return Math.round(number(text, "ms", MAX_ROUND_TRIP_MILLIS, rule) * 1e6);
  }

  private static double number(String text, String optionalUnit, int most, String rule) {
    var number = text.replaceFirst(optionalUnit + "\\s*$", "").strip();
    require(
        number.matches("\\d+(\\.\\d+)?") && Double.parseDouble(number) <= most,
        "%s from 0 to %s, and not \"%s\"".formatted(rule, most, text));
    return Double.parseDouble(number);
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
