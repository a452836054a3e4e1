package io.quorate.cli.compare;

import static io.quorate.cli.compare.ResultFormatter.millis;

import io.quorate.cli.compare.Choice.Times;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The ranked configurations of a group for the user's [Demand], and the text that explains the
/// best one.
///
/// @param choices the configurations, with the best first
/// @param commits the times of transactions with the best configuration; empty until they are
///   measured
public record Recommendation(Demand demand, List<Choice> choices, List<Commits> commits) {
  /// The milliseconds in which the clients in a region commit a transaction that writes two groups.
  ///
  /// @param early with the early answer
  public record Commits(String region, double usual, double early) {}

  static final String RULE =
      "A choice must survive the loss of as many regions as possible. Then the shortest mean call"
          + " wins. Within 5 % and a millisecond of it, the simpler read option wins, then fewer"
          + " voters, then a clearly shorter fail-over, and then raft. For each number of voters"
          + " and read option, only the places with the shortest round trips were simulated.";

  /// Ranks the choices by [#RULE]. Equal ones keep their order.
  static Recommendation of(Demand demand, List<Choice> choices) {
    var left = new ArrayList<>(choices);
    var ranked = new ArrayList<Choice>();
    while (!left.isEmpty()) {
      var safest = least(left, each -> Choice.vital(each.voters()).size());
      double limit = call(demand, least(safest, each -> call(demand, each)).getFirst()) * 1.05 + 1;
      var fast = safest.stream().filter(each -> call(demand, each) <= limit).toList();
      var simplest = least(least(fast, each -> rank(each)), each -> each.voters().size());
      var shortest = least(simplest, each -> each.processEnds().median()).getFirst().processEnds();
      ranked.add(least(simplest, each -> each.processEnds().isLike(shortest) ? 0 : 1).getFirst());
      left.remove(ranked.getLast());
    }
    return new Recommendation(demand, ranked, List.of());
  }

  Recommendation withCommits(List<Commits> measured) {
    return new Recommendation(demand, choices, measured);
  }

  // The read options are declared with the simplest first, so their ordinal is their rank.
  @SuppressWarnings("EnumOrdinal")
  private static int rank(Choice choice) {
    return choice.reads().ordinal();
  }

  private static List<Choice> least(List<Choice> choices, ToDoubleFunction<Choice> figure) {
    double least = choices.stream().mapToDouble(figure).min().orElseThrow();
    return choices.stream().filter(each -> figure.applyAsDouble(each) == least).toList();
  }

  private static double call(Demand demand, Choice choice) {
    return Choice.mean(choice.times(), each -> each.call(demand));
  }

  Choice best() {
    return choices.getFirst();
  }

  String lead() {
    return "Take %s.".formatted(best().name());
  }

  /// Returns a table of the read and write latencies in each region, for the best configuration.
  Sheet times() {
    var rows =
        best().times().stream()
            .sorted(Comparator.comparing(Times::region))
            .map(each ->
                List.of(
                    each.region() + (each.via().equals(each.region()) ? "" : " via " + each.via()),
                    Math.round(each.share() * 100) + " %",
                    millis(each.read()),
                    millis(each.write())))
            .toList();
    return new Sheet(
        "Simulated times of this group, for %s %% writes (%s per second)"
            .formatted(ResultFormatter.number(demand.writes() * 100), demand.writesPerSecond()),
        List.of("FROM", "CALLS", "READ", "WRITE"),
        rows);
  }

  /// Returns further notes that the user must know about the best configuration.
  List<String> notes() {
    var best = best();
    var notes = new ArrayList<String>();
    notes.add(
        "In this group, the mean call takes %s: a read %s, and a write %s. Disks and processing add a few milliseconds."
            .formatted(
                millis(call(demand, best)),
                millis(Choice.mean(best.times(), Times::read)),
                millis(Choice.mean(best.times(), Times::write))));
    if (!commits.isEmpty()) {
      notes.add(
          "A transaction that writes two such groups takes %s. With the early answer, it takes %s."
              .formatted(inRegions(Commits::usual), inRegions(Commits::early)));
    }
    notes.add(
        switch (best.reads()) {
          case LOCAL -> "Reads are linearizable if all clocks run within 1 % of true time.";
          case LEASE ->
              "Reads are linearizable, unless a host is suspended or a clock drifts by more than"
                  + " --clock-drift. The leader lease can make them stale then.";
          case NONE, LEADERLESS -> "Reads are linearizable.";
        });
    notes.add(
        "A fail-over stops this group's writes for %s if the leader's process ends, and for %s if its host is cut off%s."
            .formatted(
                millis(best.processEnds().median()),
                millis(best.hostIsCutOff().median()),
                ResultFormatter.ifFew(best.processEnds())));
    var vital = Choice.vital(best.voters());
    notes.add(
        vital.isEmpty()
            ? "The group survives the loss of any one region."
            : "The group stops if it loses %s.".formatted(String.join(" or ", vital)));
    notes.add("Start the nodes with --zone REGION: %s.".formatted(best.places()));
    long timeout = 5 * Collections.max(demand.regions().roundTrips()) / 1_000_000;
    if (timeout > 1_000) {
      notes.add(
          "Set --election-timeout to at least %s (milliseconds). The fail-overs were simulated with 1000 ms."
              .formatted(timeout));
    }
    return notes;
  }

  private String inRegions(ToDoubleFunction<Commits> time) {
    return ResultFormatter.list(
        commits.stream()
            .sorted(Comparator.comparing(Commits::region))
            .map(each -> millis(time.applyAsDouble(each)) + " from " + each.region())
            .toList());
  }

  /// Describes what would change with the next best configuration, and then with each other read
  /// option and number of voters.
  List<String> alternatives() {
    var best = best();
    var options = new LinkedHashSet<>(List.of(best.reads()));
    var sizes = new LinkedHashSet<>(List.of(best.voters().size()));
    var sentences = new ArrayList<String>();
    for (var each : choices.subList(1, choices.size())) {
      boolean isNewOption = options.add(each.reads());
      boolean isNewSize = sizes.add(each.voters().size());
      if (sentences.isEmpty() || isNewOption || isNewSize) {
        sentences.add(
            "%s %s: the mean read takes %s, and the mean write %s. After the leader's process ends, writes stop for %s%s."
                .formatted(
                    sentences.isEmpty() ? "Next best is" : "Or",
                    each.name(),
                    change(each, one -> Choice.mean(one.times(), Times::read)),
                    change(each, one -> Choice.mean(one.times(), Times::write)),
                    change(each, one -> one.processEnds().median()),
                    ResultFormatter.ifFew(each.processEnds())));
      }
    }
    return sentences;
  }

  private String change(Choice other, ToDoubleFunction<Choice> time) {
    var before = millis(time.applyAsDouble(best()));
    var after = millis(time.applyAsDouble(other));
    return after.equals(before) ? after + " as before" : after + " instead of " + before;
  }

  /// Returns a table of all configurations, with the best first.
  Sheet ranking() {
    var rows =
        choices.stream()
            .map(each ->
                List.of(
                    each.protocol(),
                    each.places(),
                    each.voters().getFirst(),
                    each.option(),
                    millis(call(demand, each)),
                    ResultFormatter.spread(each.processEnds()),
                    ResultFormatter.spread(each.hostIsCutOff())))
            .toList();
    return new Sheet(
        "Configurations for your regions, simulated, the best first; fail-overs in ms",
        List.of(
            "PROTOCOL", "VOTERS", "LEADER", "READS", "MEAN CALL", "PROCESS ENDS", "HOST CUT OFF"),
        rows);
  }
}
