package io.quorate.bench;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.bench.report.Column;
import io.quorate.bench.scenes.Application;
import io.quorate.bench.scenes.SmallRequests;
import io.quorate.bench.scenes.WarmUp;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Ensemble;
import io.quorate.bench.systems.TreeNodes;
import io.quorate.bench.systems.ZooKeeper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of the command line, and the sizes and programs that follow from them.
final class Options {
  /// The directory that holds the data of the nodes.
  static final Path DATA = Path.of("target", "bench").toAbsolutePath();

  private static final int OBJECT_KEYS = 50_000;
  private static final int BULK_KEYS = 10_000_000;

  @Option(names = "--quick", description = "One short round.")
  boolean quick;

  @Option(
      names = "--scenes",
      paramLabel = "SCENE",
      split = ",",
      description =
          "Comma-separated scenes, of ${COMPLETION-CANDIDATES} (default: all but light, small,"
              + " neighbours, overload, features, owners, bulk, size, backup, move, znodes,"
              + " regions, sick and calm).")
  Set<Scene> scenes =
      EnumSet.complementOf(
          EnumSet.of(
              Scene.LIGHT,
              Scene.SMALL,
              Scene.NEIGHBOURS,
              Scene.OVERLOAD,
              Scene.FEATURES,
              Scene.OWNERS,
              Scene.BULK,
              Scene.SIZE,
              Scene.BACKUP,
              Scene.MOVE,
              Scene.ZNODES,
              Scene.REGIONS,
              Scene.SICK,
              Scene.CALM));

  @Option(
      names = "--once",
      paramLabel = "SCENE",
      split = ",",
      description = "Those of the scenes that run only in the last round, such as bulk,members.")
  Set<Scene> once = EnumSet.noneOf(Scene.class);

  @Option(
      names = "--column",
      paramLabel = "COLUMN",
      description =
          "Measure only this column of the scenes objects, clients and trees: first or warm.")
  @Nullable Column column;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description =
          "Seconds of load before the warm rows (default: until the rates are level in the scenes"
              + " objects and clients; otherwise 60, with --quick 30).")
  @Nullable Integer warmUpSeconds;

  @Option(
      names = "--curve",
      description =
          "Warm Quorate and ZooKeeper for ten minutes in the scene clients, for its plot.")
  boolean curve;

  @Option(
      names = "--rows",
      paramLabel = "REGEX",
      description =
          "Measure only the rows whose names match, such as 'random keys', in the scenes objects,"
              + " clients, small, load, members, bulk, size, backup, move, regions, sick, calm and"
              + " neighbours, and in features.")
  Pattern rows = Pattern.compile("");

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds. Each starts all systems (default: 3, with --quick 1).")
  int rounds;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of each row (default: 4, with --quick 2).")
  int seconds;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description =
          "Number of keys in the scenes objects (default: 50000), features (default: 200000), bulk"
              + " and znodes (default: 10000000). The deletes of bulk have a tenth of them, and the"
              + " small keys of members half.")
  @Nullable Integer keys;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description =
          "Data of the node that the scene members replaces (default: 1000, with --quick 100), and"
              + " of the scenes size and backup (default: 10000, with --quick 1000).")
  int megabytes;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes in the scene size: 1 or 3 (default: 1).")
  int nodes = 1;

  @Option(
      names = "--group",
      description = "In the scene size, Quorate has the data in another group than default.")
  boolean hasGroup;

  @Option(
      names = "--etcds",
      paramLabel = "N",
      description =
          "Clusters of etcd in the scene owners. Each needs 400 MB of disk (default: 30).")
  int etcds = 30;

  @Option(
      names = "--only",
      paramLabel = "SYSTEM",
      split = ",",
      description =
          "Measure only these systems, of quorate, etcd, etcd-mlock, zookeeper and baseline.")
  List<String> only = List.of();

  @Option(
      names = "--baseline",
      paramLabel = "PROGRAM",
      description =
          "Compare with another build of Quorate instead of etcd: the path of its bin/quorate.")
  @Nullable Path baseline;

  @Option(
      names = "--markdown",
      paramLabel = "FILE",
      description = "The file for the table (default: ${DEFAULT-VALUE}).")
  Path markdown = Path.of("target", "bench", "table.md");

  @Option(
      names = "--data",
      paramLabel = "FILE",
      description = "The file for the single measurements (default: ${DEFAULT-VALUE}).")
  Path dataFile = Path.of("target", "bench", "rows.tsv");

  @Option(
      names = "--draw",
      paramLabel = "FILE",
      description =
          "Measure nothing. Print the table of a data file, and draw its plots beside it.")
  @Nullable Path draw;

  @Option(
      names = "--tables",
      description =
          "Measure nothing. Write the tables of docs/BENCHMARKS.md from the data files in"
              + " docs/benchmarks.")
  boolean writesTables;

  @Spec(Spec.Target.MIXEE)
  @Nullable CommandSpec spec;

  void check() {
    require(
        only.stream().allMatch(label -> Product.withLabel(label).isPresent()),
        "--only must be quorate, etcd, etcd-mlock, baseline or zookeeper");
    require(
        keys == null || keys >= Application.MIN_KEYS,
        "--keys must be at least " + Application.MIN_KEYS);
    require(
        !systems().isEmpty(),
        "these options do not measure " + String.join(" or ", only) + ": change --only");
    require(scenes.containsAll(once), "--once may only name scenes of --scenes");
    require(nodes == 1 || nodes == Contender.NODES, "--nodes must be 1 or 3");
    require(etcds > 0, "--etcds must be at least 1");
    require(column != Column.NONE, "--column must be first or warm");
    require(warmUp().isPositive(), "--warm-up must be at least 1");
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(requireNonNull(spec).commandLine(), message);
    }
  }

  int objectKeys() {
    return requireNonNullElse(keys, OBJECT_KEYS);
  }

  int featureKeys() {
    return requireNonNullElse(keys, 200_000);
  }

  int bulkKeys() {
    return requireNonNullElse(keys, BULK_KEYS);
  }

  int storeMegabytes() {
    return megabytes > 0 ? megabytes : quick ? 1_000 : 10_000;
  }

  int secondsOr(int fallback) {
    return seconds > 0 ? seconds : fallback;
  }

  int lastRound() {
    return rounds > 0 ? rounds : quick ? 1 : 3;
  }

  /// Returns the scenes that run in a round. The scenes named by `--once` run only in the last
  /// round, so that a failure in one of them does not cost the other rounds.
  Set<Scene> scenesOf(int round) {
    var result = EnumSet.copyOf(scenes);
    if (round < lastRound()) {
      result.removeAll(once);
    }
    return result;
  }

  /// The systems to measure, Quorate first.
  List<Product> systems() {
    var systems = new ArrayList<>(List.of(Product.QUORATE));
    systems.addAll(
        baseline == null ? List.of(Product.ETCD, Product.ETCD_MLOCK) : List.of(Product.BASELINE));
    if (baseline == null
        && Stream.of(
                Scene.CLIENTS,
                Scene.TREES,
                Scene.FEATURES,
                Scene.ZNODES,
                Scene.LOCKS,
                Scene.REGIONS,
                Scene.SICK)
            .anyMatch(scenes::contains)) {
      systems.add(Product.ZOOKEEPER);
    }
    return systems.stream().filter(each -> only.isEmpty() || only.contains(each.label)).toList();
  }

  /// Starts the servers of the scene `trees`.
  Ensemble newEnsemble(Product system) throws IOException, InterruptedException {
    return system == Product.ZOOKEEPER
        ? new ZooKeeper(DATA)
        : new TreeNodes(withoutQuota(system), DATA, Contender.NODES);
  }

  /// Returns whether any selected scene needs hosts with network links of their own.
  boolean needsHosts() {
    return Stream.of(Scene.REGIONS, Scene.SICK, Scene.CALM).anyMatch(scenes::contains);
  }

  boolean hasColumn(Column wanted) {
    return column == null || column == wanted;
  }

  boolean selectsAny(List<String> names) {
    return names.stream().anyMatch(rows.asPredicate());
  }

  Duration warmUp() {
    return Duration.ofSeconds(requireNonNullElse(warmUpSeconds, quick ? 30 : 60));
  }

  /// The warm-up for a scene and a system. etcd has no JIT compiler, so it needs no long warm-up
  /// for the plot of `--curve`.
  WarmUp warmUpOf(Scene scene, Product system) {
    if (curve && scene == Scene.CLIENTS && !system.isEtcd()) {
      return WarmUp.lasting(WarmUp.LONGEST);
    }
    return warmUpSeconds == null
        ? new WarmUp(Duration.ZERO, WarmUp.LONGEST)
        : WarmUp.lasting(warmUp());
  }

  SmallRequests.Sizes sizes() {
    return quick
        ? new SmallRequests.Sizes(secondsOr(2), 2, 20)
        : new SmallRequests.Sizes(secondsOr(4), 3, 30);
  }

  List<String> withoutQuota(Product product, String... flags) {
    var program = new ArrayList<>(program(product));
    program.add("--quota-backend-bytes=-1");
    program.addAll(List.of(flags));
    return program;
  }

  List<String> program(Product product) {
    return switch (product) {
      case QUORATE -> List.of(Path.of("quorate").toAbsolutePath().toString(), "server");
      case ETCD -> List.of("etcd", "--logger=zap", "--log-level=error");
      case ETCD_MLOCK -> List.of("etcd", "--logger=zap", "--log-level=error", "--memory-mlock");
      case BASELINE -> List.of(requireNonNull(baseline).toAbsolutePath().toString(), "server");
      case ZOOKEEPER -> throw new IllegalArgumentException("ZooKeeper has its own class");
    };
  }
}
