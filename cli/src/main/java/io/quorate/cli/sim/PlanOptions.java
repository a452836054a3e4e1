package io.quorate.cli.sim;

import io.quorate.cli.options.ProtocolNames;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Plan.Part;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that, with a seed, determine a run of the simulator.
public final class PlanOptions {
  @Option(
      names = "--protocol",
      paramLabel = "NAME",
      description =
          "First protocol of the group at whose leader faults aim: ${COMPLETION-CANDIDATES}"
              + " (default: drawn by each seed; raft in a scene of quorate lab).",
      completionCandidates = ProtocolNames.class)
  public @Nullable String protocol;

  @Option(
      names = "--faults",
      paramLabel = "PROFILE",
      description = {
        "calm: no faults;",
        "swarm: each seed draws its own mix of faults (default: ${DEFAULT-VALUE})."
      },
      defaultValue = "swarm")
  String faults = "swarm";

  @Option(
      names = "--keep",
      paramLabel = "NUMBER",
      split = ",",
      description =
          "Inject only these of the seed's numbered faults, or none. Faults that aim at a change of"
              + " members or protocols have no number, and remain.")
  @Nullable List<String> keep;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes at the start, 1 to 9 (default: drawn by each seed).")
  int nodes;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "Virtual minutes with faults in each run, such as 0.5 (default: 13 seconds).")
  double minutes;

  @Option(
      names = "--changes",
      description = "Change members, protocols and options in each run (default: in some).")
  boolean changes;

  @Option(
      names = "--transactions",
      description = "Commit transactions across groups in each run (default: in some).")
  boolean transactions;

  @Option(
      names = "--users",
      description = "Give users rights and take them away in each run (default: in some).")
  boolean users;

  @Option(
      names = "--machines",
      description = "Replicate a state machine in each run (default: in some).")
  boolean machines;

  @Option(
      names = "--trees",
      description = "Serve clients of ZooKeeper in each run (default: in some).")
  boolean trees;

  @Option(
      names = "--placement",
      description = "Place groups on some of the nodes, in zones, in each run. Includes --changes.")
  boolean placement;

  @Option(
      names = "--regions",
      description =
          "Spread the nodes of each run over regions at different distances (default: in some).")
  boolean regions;

  @Option(
      names = "--local-reads",
      description = "Give the groups of each run local reads, with clocks that drift by up to 1%%.")
  boolean localReads;

  @Option(
      names = "--archive",
      description = "Run a continuous backup in each run, and restore 100 of its moments.")
  boolean archive;

  public void check() {
    if (protocol != null && !Protocols.names().contains(protocol)) {
      throw new IllegalArgumentException(
          "--protocol must be one of %s, not \"%s\""
              .formatted(String.join(", ", Protocols.names()), protocol));
    }
    if (nodes < 0 || nodes > 9) {
      throw new IllegalArgumentException("--nodes must be from 1 to 9, not " + nodes);
    }
    if (Double.isNaN(minutes) || minutes < 0 || minutes > 600) {
      throw new IllegalArgumentException("--minutes must be from 0 to 600, not " + minutes);
    }
    profile();
    kept();
  }

  private List<Part> required() {
    return Stream.of(Part.values())
        .filter(part ->
            switch (part) {
              case CHANGES -> changes;
              case TRANSACTIONS -> transactions;
              case USERS -> users;
              case MACHINES -> machines;
              case TREES -> trees;
              case REGIONS -> regions;
              case LOCAL_READS -> localReads;
              case ARCHIVE -> archive;
              case PLACEMENT -> placement;
            })
        .toList();
  }

  private Profile profile() {
    return switch (faults) {
      case "calm" -> Profile.CALM;
      case "swarm" -> Profile.SWARM;
      default ->
          throw new IllegalArgumentException("--faults must be calm or swarm, not " + faults);
    };
  }

  private IntPredicate kept() {
    var numbers = keep;
    if (numbers == null) {
      return number -> true;
    }
    if (numbers.equals(List.of("none"))) {
      return number -> false;
    }
    try {
      var kept = numbers.stream().map(Integer::parseUnsignedInt).toList();
      return kept::contains;
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("--keep must be a list of numbers such as 3,17, or none");
    }
  }

  public Plan plan(long number) {
    var first = protocol == null ? Plan.protocolOf(number) : Protocols.named(protocol);
    long length = minutes == 0 ? Plan.USUAL_FAULTS : (long) (minutes * 60e9);
    return new Plan(number, first, nodes, profile(), length, kept(), required());
  }

  /// Returns the command-line options that reproduce a plan of the simulator.
  ///
  /// @param left the faults to keep; null for the faults of `--keep`
  public String describe(Plan plan, @Nullable List<Integer> left) {
    var text =
        new StringBuilder(
            "--seed %s --protocol %s --faults %s"
                .formatted(plan.seed(), plan.protocol().name(), faults));
    plan.required().forEach(part -> text.append(' ').append(part.option()));
    if (nodes != 0) {
      text.append(" --nodes ").append(nodes);
    }
    if (minutes != 0) {
      text.append(" --minutes ").append(minutes);
    }
    if (left != null) {
      var numbers = left.stream().map(String::valueOf).toList();
      text.append(" --keep ").append(numbers.isEmpty() ? "none" : String.join(",", numbers));
    } else if (keep != null) {
      text.append(" --keep ").append(String.join(",", keep));
    }
    return text.toString();
  }
}
