package io.quorate.cli.compare;

import io.quorate.simulation.experiment.ReadOption;
import java.util.Collections;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// A configuration of a group, with its simulated times in milliseconds.
///
/// @param voters the region of each voter; the first one leads
/// @param delayMillis the delay of local reads, or 0
/// @param processEnds the time without writes after the leader's process ends
/// @param hostIsCutOff the time without writes after the leader's host is cut off
public record Choice(
    String protocol,
    List<String> voters,
    ReadOption reads,
    int delayMillis,
    List<Times> times,
    Samples processEnds,
    Samples hostIsCutOff) {

  /// The latencies of reads and writes for the clients in one region.
  ///
  /// @param via the region of the voter that these clients call
  /// @param share this region's share of all calls
  public record Times(String region, String via, double share, double read, double write) {
    double call(Demand demand) {
      return demand.writes() * write + (1 - demand.writes()) * read;
    }
  }

  static double mean(List<Times> times, ToDoubleFunction<Times> time) {
    return times.stream().mapToDouble(each -> each.share * time.applyAsDouble(each)).sum();
  }

  /// The regions whose loss would leave the remaining voters without a majority.
  static <T> List<T> vital(List<T> voters) {
    return voters.stream()
        .distinct()
        .filter(region -> 2 * Collections.frequency(voters, region) >= voters.size())
        .toList();
  }

  private List<String> zones() {
    return voters.stream().distinct().sorted().toList();
  }

  /// Describes how many voters each region has, such as `2 in eu and 1 in us`.
  String places() {
    return ResultFormatter.list(
        zones().stream().map(zone -> Collections.frequency(voters, zone) + " in " + zone).toList());
  }

  String option() {
    return switch (reads) {
      case NONE -> "no read option";
      case LEADERLESS -> "--leaderless-reads";
      case LEASE -> "--leader-lease " + ReadOption.LEASE_MILLIS + "ms";
      case LOCAL -> "--local-reads " + delayMillis + "ms";
    };
  }

  String name() {
    return "%s with %s voters (%s), the leader in %s, and %s"
        .formatted(protocol, voters.size(), places(), voters.getFirst(), option());
  }

  /// Returns the `quorate` commands that create a group with this configuration.
  public List<String> commands() {
    var create =
        "quorate group create app --protocol %s --replicas %s --zones %s --leader-zone %s"
            .formatted(protocol, voters.size(), String.join(",", zones()), voters.getFirst());
    return switch (reads) {
      case NONE -> List.of(create);
      case LOCAL -> List.of(create + " " + option());
      case LEADERLESS, LEASE ->
          List.of(
              create, "quorate protocol switch %s --group app %s".formatted(protocol, option()));
    };
  }
}
