package io.quorate.bench.machines;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Starts the systems in turn, several times, and prints their rates and ratios.
@Command(
    name = "bench/machines/run",
    description =
        "Measures a replicated counter on Quorate, SOFAJRaft and Ratis: three processes each, with"
            + " real fsync.",
    showDefaultValues = true,
    mixinStandardHelpOptions = true)
public final class Main implements Callable<Integer> {
  private static final List<Integer> IN_FLIGHT = List.of(1, 64, 1_024);
  private static final Path DATA = Path.of("target", "bench", "machines").toAbsolutePath();

  @Option(names = "--systems", split = ",", description = "The systems to measure.")
  List<Product> systems = List.of(Product.values());

  @Option(names = "--protocol", description = "The protocol of Quorate's group.")
  String protocol = "raft";

  @Option(names = "--rounds", description = "How often each system starts.")
  int rounds = 3;

  @Option(names = "--warm-up", description = "Seconds of load before the rows of a round.")
  int warmUp = 45;

  @Option(names = "--seconds", description = "The duration of a row.")
  int seconds = 5;

  @Option(names = "--port", description = "The first of six free ports.")
  int port = 17_400;

  private record Row(Product product, int inFlight) {}

  /// The commands per second that each round has measured, by row of the results.
  private final Map<Row, List<Double>> rates = new HashMap<>();

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    for (int round = 1; round <= rounds; round++) {
      // The order of the systems alternates between rounds, because the speed of a machine drifts.
      for (var product : round % 2 == 1 ? systems : systems.reversed()) {
        System.err.printf("round %s of %s: %s%n", round, rounds, product.label);
        measure(product);
      }
    }
    print();
    return 0;
  }

  private void measure(Product product) throws IOException, InterruptedException {
    try (var cluster = new Cluster(product, protocol, port, DATA)) {
      for (int second = 0; second < warmUp; second++) {
        cluster.rate(IN_FLIGHT.get(second % IN_FLIGHT.size()), Duration.ofSeconds(1));
      }
      for (int inFlight : IN_FLIGHT) {
        double rate = cluster.rate(inFlight, Duration.ofSeconds(seconds));
        System.err.printf(Locale.ROOT, "  %,5d in flight: %,10.0f/s%n", inFlight, rate);
        rates.computeIfAbsent(new Row(product, inFlight), _ -> new ArrayList<>()).add(rate);
      }
      cluster.verify();
    }
  }

  private List<Double> rates(Product product, int inFlight) {
    return rates.getOrDefault(new Row(product, inFlight), List.of());
  }

  private List<Double> ratios(Product peer, int inFlight) {
    var own = rates(Product.QUORATE, inFlight);
    return IntStream.range(0, own.size())
        .mapToObj(round -> own.get(round) / rates(peer, inFlight).get(round))
        .toList();
  }

  private void print() {
    printRow(
        "commands per second", inFlight -> String.format(Locale.ROOT, "%,d in flight", inFlight));
    printRow("---", _ -> "---:");
    for (var product : systems) {
      printRow(
          product.label,
          inFlight ->
              cell(rates(product, inFlight), value -> String.format(Locale.ROOT, "%,.0f", value)));
    }
    for (var peer : systems) {
      if (peer != Product.QUORATE && systems.contains(Product.QUORATE)) {
        printRow(
            "Quorate / " + peer.label,
            inFlight ->
                cell(ratios(peer, inFlight), value -> String.format(Locale.ROOT, "%.2f", value)));
      }
    }
  }

  private static void printRow(String label, Function<Integer, String> cells) {
    System.out.println(
        "| " + label + " | " + String.join(" | ", IN_FLIGHT.stream().map(cells).toList()) + " |");
  }

  /// Formats a table cell with the median and the range of the rounds' results.
  private static String cell(List<Double> values, Function<Double, String> format) {
    var sorted = values.stream().sorted().toList();
    double median = (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    return "%s (%s-%s)"
        .formatted(
            format.apply(median), format.apply(sorted.getFirst()), format.apply(sorted.getLast()));
  }
}
