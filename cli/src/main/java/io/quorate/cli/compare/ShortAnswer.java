package io.quorate.cli.compare;

import io.quorate.cli.compare.Measure.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A short verdict on one protocol: where it is clearly better than all others, and where it is
/// clearly worse. [Advice] has the details.
///
/// @param strengths the protocol's strengths, with the greatest first
/// @param weaknesses the protocol's weaknesses, with the greatest first
/// @param hasFewSamples whether some comparisons could not show a difference
public record ShortAnswer(
    String protocol, List<Reason> strengths, List<Reason> weaknesses, boolean hasFewSamples) {
  /// The maximum number of strengths, and also of weaknesses, in a verdict. The limit keeps the
  /// answer short.
  private static final int MAX_REASONS = 5;

  /// How much shorter a protocol's pause in writes must be than those of the others, before it
  /// counts as a strength.
  private static final double NOTABLE_PAUSE_MILLIS = 100;

  /// One strength or weakness of a protocol.
  ///
  /// @param sentence what the protocol does better or worse than the next one
  /// @param ratio the ratio of the two protocols' figures, at least 1; infinite for writes that do
  ///   not resume
  public record Reason(String sentence, double ratio) {}

  /// One paragraph of a verdict: a lead sentence, and the reasons for it.
  ///
  /// @param reasons sentences that follow the lead; may be empty
  public record Paragraph(String lead, List<String> reasons) {}

  /// The verdict in words.
  public List<Paragraph> paragraphs() {
    if (strengths.isEmpty() && weaknesses.isEmpty()) {
      var lead =
          hasFewSamples
              ? "This run has too few samples to tell whether %s is ahead or behind."
              : "In this run, %s was neither clearly ahead nor clearly behind.";
      return List.of(new Paragraph(lead.replace("%s", protocol), List.of()));
    }
    return Stream.of(paragraph("Take", strengths), paragraph("Avoid", weaknesses))
        .filter(each -> !each.reasons.isEmpty())
        .toList();
  }

  private Paragraph paragraph(String verb, List<Reason> reasons) {
    var subject = reasons.size() == 1 ? "this" : "one of these";
    return new Paragraph(
        "%s %s if %s matters to you:".formatted(verb, protocol, subject),
        reasons.stream().map(Reason::sentence).toList());
  }

  /// The verdicts on all protocols.
  public static List<ShortAnswer> of(Figures figures) {
    return figures.protocols().stream()
        .map(protocol ->
            new ShortAnswer(
                protocol,
                reasons(figures, protocol, true),
                reasons(figures, protocol, false),
                !withFewSamples(figures).isEmpty()))
        .toList();
  }

  /// Returns the general remarks that are printed after the verdicts on the protocols.
  public static List<String> remarks(Figures figures) {
    var remarks = new ArrayList<String>();
    var few = withFewSamples(figures).stream().map(part -> "“" + part.title() + "”").toList();
    if (!few.isEmpty()) {
      remarks.add(
          "There are too few samples to show a difference in %s. A run without --quick, and with at least four seeds, has enough."
              .formatted(ResultFormatter.list(few)));
    }
    if (figures.recommendation() == null) {
      remarks.add("If none of this matters to you, take raft, the default.");
      remarks.add(
          "For the voters, the leader and the read option in your regions, add --round-trips.");
    } else {
      remarks.add(
          "These points compare the protocols without a read option. For your reads and writes,"
              + " take the recommended configuration.");
    }
    return remarks;
  }

  private static List<Part> withFewSamples(Figures figures) {
    return figures.metrics().stream()
        .filter(metric -> !metric.of().values().stream().allMatch(Samples::isEnough))
        .map(metric -> metric.measure().part())
        .distinct()
        .toList();
  }

  /// Returns the strengths or the weaknesses of a protocol. A difference counts only if every
  /// cluster size shows it. The size of the code does not count. If the user has given round-trip
  /// times, latencies that were measured at other distances do not count either.
  private static List<Reason> reasons(Figures figures, String protocol, boolean isStrength) {
    var reasons = new ArrayList<Reason>();
    boolean hasRegions =
        figures.metrics().stream().anyMatch(each -> each.measure().part() == Part.REGIONS);
    var ignored =
        hasRegions ? List.of(Part.CODE, Part.READS, Part.TAKEOVER, Part.REAL) : List.of(Part.CODE);
    for (var measure : Measure.values()) {
      var metrics = figures.of(measure);
      if (!ignored.contains(measure.part())
          && !metrics.isEmpty()
          && metrics.stream()
              .allMatch(
                  each -> (isStrength ? each.best() : each.worst()).equals(List.of(protocol)))) {
        reasons.add(reason(metrics, isStrength));
      }
    }
    partitions(figures, protocol, isStrength).ifPresent(reasons::add);
    if (isStrength) {
      shortestPauses(figures, protocol).ifPresent(reasons::add);
    }
    reasons.sort(Comparator.comparingDouble(Reason::ratio).reversed());
    return List.copyOf(reasons.subList(0, Math.min(reasons.size(), MAX_REASONS)));
  }

  /// Compares the protocols by the number of network partitions in which writes resumed in every
  /// run. A single run is enough to report a strength or weakness, because a failure to resume is
  /// not measurement noise. But one run does not show how often that happens, so such a finding is
  /// marked as having too few samples.
  private static Optional<Reason> partitions(Figures figures, String protocol, boolean isStrength) {
    var possible =
        figures.partitions().stream()
            .filter(each -> each.partition().leavesQuorum(each.nodes()) && each.runs() > 0)
            .toList();
    long tried = possible.stream().filter(each -> each.protocol().equals(protocol)).count();
    long own = missed(possible, protocol);
    long others =
        figures.protocols().stream()
            .filter(each -> !each.equals(protocol))
            .mapToLong(each -> missed(possible, each))
            .min()
            .orElse(own);
    if (isStrength ? own >= others : own <= others) {
      return Optional.empty();
    }
    String sentence;
    if (!isStrength) {
      sentence = "It stopped writing in %s of %s partial partitions".formatted(own, tried);
    } else if (own == 0) {
      sentence = "It alone kept writing in all %s partial partitions".formatted(tried);
    } else {
      sentence =
          "It kept writing in the most partial partitions, %s of %s".formatted(tried - own, tried);
    }
    var sizes = possible.stream().map(PartitionFigure::nodes).distinct().toList();
    int runs = possible.stream().mapToInt(PartitionFigure::runs).min().orElse(0);
    var few = runs < Samples.ENOUGH ? "; too few samples: %s of each".formatted(runs) : "";
    return Optional.of(
        new Reason(
            "%s (%s%s).".formatted(sentence, ResultFormatter.nodes(sizes), few),
            Double.POSITIVE_INFINITY));
  }

  /// Returns a strength of the protocol if, in some network partition, its writes pause for clearly
  /// less time, by more than [#NOTABLE_PAUSE_MILLIS], than those of the other protocols. Only
  /// protocols that always recover in time are compared. It names the partition in which the
  /// protocol saves the most time.
  private static Optional<Reason> shortestPauses(Figures figures, String protocol) {
    Reason found = null;
    double most = NOTABLE_PAUSE_MILLIS;
    for (var own : figures.partitions()) {
      if (!own.protocol().equals(protocol) || !own.isAlwaysInTime()) {
        continue;
      }
      var others =
          figures.partitions().stream()
              .filter(each -> each.partition() == own.partition() && each.nodes() == own.nodes())
              .filter(each -> !each.equals(own) && each.isAlwaysInTime())
              .sorted(Comparator.comparingDouble(each -> each.gap().median()))
              .toList();
      double saved = others.isEmpty() ? 0 : others.getFirst().gap().median() - own.gap().median();
      if (saved > most && own.gap().isApartFrom(others.getFirst().gap())) {
        most = saved;
        var pauses = others.stream().map(each -> pause(each) + " with " + each.protocol()).toList();
        var sentence =
            "It pauses for %s in the partition “%s” of %s nodes, against %s%s."
                .formatted(
                    pause(own),
                    own.partition().label(),
                    own.nodes(),
                    ResultFormatter.list(pauses),
                    ResultFormatter.ifFew(own.gap()));
        found = new Reason(sentence, Double.MAX_VALUE);
      }
    }
    return Optional.ofNullable(found);
  }

  private static String pause(PartitionFigure figure) {
    return ResultFormatter.seconds(figure.gap().median());
  }

  private static long missed(List<PartitionFigure> partitions, String protocol) {
    return partitions.stream()
        .filter(each -> each.protocol().equals(protocol) && !each.isAlwaysInTime())
        .count();
  }

  /// Puts one strength or weakness into words. The sentence gives the figure for the first cluster
  /// size, followed by the figures for the other sizes.
  private static Reason reason(List<Metric> metrics, boolean isStrength) {
    var metric = metrics.getFirst();
    var ranking = ranking(metric, isStrength);
    var sizes =
        new StringBuilder(
            "compared with %s, at %s nodes".formatted(ranking.get(1).getKey(), metric.nodes()));
    for (var other : metrics.subList(1, metrics.size())) {
      sizes.append(
          "; with %s nodes, %s than %s"
              .formatted(
                  other.nodes(),
                  isStrength ? other.lead() : other.lag(),
                  ranking(other, isStrength).get(1).getKey()));
    }
    double one = ranking.get(0).getValue().median();
    double next = ranking.get(1).getValue().median();
    return new Reason(
        "%s (%s)."
            .formatted(
                sentence(metric.measure(), isStrength ? metric.lead() : metric.lag()), sizes),
        Math.max(one, next) / Math.min(one, next));
  }

  /// Ranks the protocols from the best to the worst when a strength is sought, and from the worst
  /// to the best for a weakness.
  private static List<Map.Entry<String, Samples>> ranking(Metric metric, boolean isStrength) {
    return isStrength ? metric.ranking() : metric.ranking().reversed();
  }

  /// Returns the sentence that states how a protocol differs from another in one measure.
  ///
  /// @param difference the difference in words, such as `23 ms sooner`
  private static String sentence(Measure measure, String difference) {
    var template =
        switch (measure) {
          case DELAYS_AT_LEADER -> "It answers a write at the leader %s";
          case DELAYS_AT_FOLLOWER -> "It answers a write at a follower %s";
          case MESSAGES_ALONE, BYTES_ALONE -> "It sends %s per write with one client";
          case MESSAGES_BUSY, BYTES_BUSY -> "It sends %s per write under load";
          case WRITES_PER_FLUSH_ALONE -> "It fits %s into an fsync with one client";
          case WRITES_PER_FLUSH_BUSY -> "It fits %s into an fsync under load";
          case READ_AT_LEADER -> "It answers a linearizable read at the leader %s";
          case READ_AT_FOLLOWER -> "It answers a linearizable read at a follower %s";
          case BOUNDED_READ -> "It answers a bounded read %s";
          case SEQUENTIAL_READ -> "It answers a sequential read %s";
          case EVENTUAL_READ -> "It answers an eventual read %s";
          case TAKEOVER_PROCESS -> "It resumes writes %s after the leader's process ends";
          case TAKEOVER_HOST -> "It resumes writes %s after the leader's host is cut off";
          case TAKEOVER_APART -> "It replaces a leader %s if round trips take 100 ms";
          case TAKEOVER_FAR -> "It replaces a leader %s if round trips take 500 ms";
          case ELECTION_DELAYS -> "It ends an election %s";
          case REGION_TAKEOVER_PROCESS ->
              "In your regions and without a read option, it resumes writes %s after the leader's"
                  + " process ends";
          case REGION_TAKEOVER_HOST ->
              "In your regions and without a read option, it resumes writes %s after the leader's"
                  + " host is cut off";
          case PUTS_ALONE -> "It serves %s to one client";
          case PUT_P50_ALONE -> "It answers the typical put of one client %s";
          case PUT_P99_ALONE -> "It answers the slowest puts of one client %s";
          case PUTS_BUSY -> "It serves %s under load";
          case PUT_P50_BUSY -> "It answers the typical put %s under load";
          case PUT_P99_BUSY -> "It answers the slowest puts %s under load";
          case GETS -> "It serves %s for linearizable reads";
          case SERIALIZABLE_GETS -> "It serves %s for serializable reads";
          case GAP_AFTER_KILL -> "It resumes writes %s after a real leader is killed";
          case MESSAGE_KINDS, PROMISES, RECORD_KINDS, CODE_SIZE ->
              throw new IllegalArgumentException("no reason to choose a protocol: " + measure);
        };
    return template.replace("%s", difference);
  }
}
