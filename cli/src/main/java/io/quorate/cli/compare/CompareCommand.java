package io.quorate.cli.compare;

import io.quorate.cli.local.LocalCluster;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Terminal;
import io.quorate.cli.output.TextFiles;
import io.quorate.node.settings.Protocols;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate compare`: runs the protocols with the same workload, in the simulator and as real
/// processes, and recommends a protocol for each purpose.
@Command(
    name = "compare",
    description = {
      "Compares all protocols with the same workload, and recommends one for each purpose.",
      "With --round-trips, it recommends a whole configuration for your regions: protocol, voters,"
          + " leader and read option, with the command that creates such a group.",
      "The simulator counts the messages, bytes, fsyncs and delays of a write and the delays of a"
          + " read at each consistency level, and plays failovers and partitions. Three real"
          + " processes per protocol run on this machine: puts, gets and SIGKILL of the"
          + " leader.",
      "Prints tables, and writes a self-contained HTML page."
    },
    exitCodeList = {"0:done", "1:a cluster failed", "2:wrong usage"})
public final class CompareCommand extends BaseCommand {
  private static final int DEFAULT_SEEDS = 20;
  private static final int QUICK_SEEDS = 4;
  private static final List<Integer> DEFAULT_NODES = List.of(3, 5, 7);
  private static final List<Integer> QUICK_NODES = List.of(3, 5);
  private static final int WIDTH = 100;

  /// The time after which a quick run starts only the simulations that a recommendation needs. This
  /// keeps a quick run at about a minute, even on a busy machine.
  private static final Duration QUICK_LIMIT = Duration.ofSeconds(45);

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description = "The HTML file to write (default: ${DEFAULT-VALUE}).",
      defaultValue = "compare.html")
  Path output = Path.of("compare.html");

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Also write the figures to this file. The page contains them, too.")
  @Nullable Path json;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "Simulated runs of each kind (default: 20, with --quick 4).")
  int seeds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "The first seed. Equal seeds give equal simulated figures (default: 1).",
      defaultValue = "1")
  long seed = 1;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      split = ",",
      description = "Sizes of simulated clusters, 3 to 9 (default: 3,5,7, with --quick 3,5).")
  @Nullable List<Integer> nodes;

  @Mixin DemandOptions demand = new DemandOptions();

  @Option(
      names = "--quick",
      description = "Fewer and shorter runs, in about a minute, or two with --round-trips.")
  boolean quick;

  @Option(names = "--simulated-only", description = "Start no real processes.")
  boolean simulatedOnly;

  @Option(names = "--real-only", description = "Simulate nothing.")
  boolean realOnly;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = {
        "Parent of the temporary data directories of the real nodes",
        "(default: the system's temporary directory)."
      })
  Path dataDir = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws InterruptedException {
    check();
    long start = System.nanoTime();
    Figures figures;
    try {
      figures = measure();
      clearLine();
      TextFiles.write(output, Page.of(figures));
      if (json != null) {
        TextFiles.write(json, Page.json(figures));
      }
    } catch (IOException | IllegalStateException e) {
      clearLine();
      spec.commandLine().getErr().println("quorate: " + e.getMessage());
      return 1;
    }
    print(figures, (System.nanoTime() - start) / 1e9);
    return 0;
  }

  // The methods below check and interpret the options.

  private void check() {
    if (simulatedOnly && realOnly) {
      throw new IllegalArgumentException(
          "--simulated-only and --real-only exclude each other: use one of them");
    }
    if (seeds < 0 || seeds > 10_000 || (seeds == 0 && isGiven("--seeds"))) {
      throw new IllegalArgumentException("--seeds must be from 1 to 10000, not " + seeds);
    }
    for (int each : sizes()) {
      if (each < 3 || each > 9) {
        throw new IllegalArgumentException("--nodes must be from 3 to 9, not " + each);
      }
    }
    if (sizes().stream().distinct().count() < sizes().size()) {
      throw new IllegalArgumentException("--nodes contains a size twice");
    }
    if (demand.parse() != null && realOnly) {
      throw new IllegalArgumentException("--round-trips are simulated, so leave out --real-only");
    }
    requireWritable("--output", output);
    if (json != null) {
      requireWritable("--json", json);
      if (json.toAbsolutePath().normalize().equals(output.toAbsolutePath().normalize())) {
        throw new IllegalArgumentException("--json and --output are the same file");
      }
    }
    if (!simulatedOnly && !(Files.isDirectory(dataDir) && Files.isWritable(dataDir))) {
      throw new IllegalArgumentException(
          "--data-dir %s is not a writable directory".formatted(dataDir));
    }
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  /// Checks that an output file can be written. This runs before the measurements, so that minutes
  /// of work are not lost.
  private static void requireWritable(String option, Path file) {
    boolean existed = Files.exists(file);
    try (var _ =
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      // Nothing is written: opening the output file is enough to show that it is writable.
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "%s %s cannot be written: %s".formatted(option, file, FileErrors.reason(file, e)), e);
    }
    if (!existed) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        // If the deletion fails, the empty file stays, and is overwritten at the end of the run.
      }
    }
  }

  private List<Integer> sizes() {
    return nodes != null ? nodes : quick ? QUICK_NODES : DEFAULT_NODES;
  }

  private int seeds() {
    return seeds > 0 ? seeds : quick ? QUICK_SEEDS : DEFAULT_SEEDS;
  }

  // The methods below run the measurements.

  private Figures measure() throws IOException, InterruptedException {
    long start = System.nanoTime();
    var metrics = new ArrayList<Metric>();
    // The real processes are measured first, because only the simulations can adapt to the time
    // that is left.
    var effort = quick ? RealPart.Workload.QUICK : RealPart.Workload.USUAL;
    if (!simulatedOnly) {
      var real = new RealPart(LocalCluster.ofThisBuild(), dataDir, effort, progress());
      real.run();
      metrics.addAll(real.metrics());
    }
    var partitions = new ArrayList<PartitionFigure>();
    Recommendation recommendation = null;
    boolean isShortened = false;
    if (!realOnly) {
      var limit =
          quick && seeds == 0
              ? QUICK_LIMIT.minusNanos(System.nanoTime() - start)
              : Duration.ofDays(1);
      var simulated = new SimulatedPart(sizes(), demand.parse(), seed, seeds(), limit, progress());
      simulated.run(Runtime.getRuntime().availableProcessors());
      metrics.addAll(0, simulated.metrics());
      partitions.addAll(simulated.partitions());
      recommendation = simulated.recommendation();
      isShortened = simulated.isShortened();
    }
    metrics.addAll(CodePart.metrics());
    var setting =
        new Figures.Setting(
            commandLine(),
            realOnly ? List.of() : sizes(),
            realOnly ? 0 : seeds(),
            seed,
            simulatedOnly ? 0 : effort.rounds(),
            machine(isShortened));
    return new Figures(setting, Protocols.names(), metrics, partitions, recommendation);
  }

  private String commandLine() {
    var text = new StringBuilder("quorate compare");
    spec.commandLine().getParseResult().expandedArgs().stream()
        .filter(argument -> !argument.equals(spec.name()))
        .forEach(argument -> text.append(' ').append(argument));
    return text.toString();
  }

  private String machine(boolean isShortened) throws IOException {
    var simulated =
        realOnly
            ? "nothing simulated"
            : "seeds %s to %s simulated%s"
                .formatted(
                    seed,
                    seed + seeds() - 1,
                    isShortened ? ", some runs without the last ones to save time" : "");
    var real =
        simulatedOnly
            ? "no real processes"
            : "real nodes' data on %s".formatted(Files.getFileStore(dataDir).type());
    return "%s cores, Java %s, %s; %s; %s"
        .formatted(
            Runtime.getRuntime().availableProcessors(),
            Runtime.version().feature(),
            System.getProperty("os.arch"),
            simulated,
            real);
  }

  // The methods below print the progress and the results.

  /// Returns the receiver that prints the progress. On a terminal it updates one line, and
  /// otherwise it prints a line for each step.
  private Progress progress() {
    var err = spec.commandLine().getErr();
    boolean isInteractive = Terminal.isInteractive();
    var last = new StringBuilder();
    return (what, done, all) -> {
      synchronized (last) {
        if (isInteractive) {
          err.print("\r\u001b[2K%s: %s of %s".formatted(what, done, all));
          err.flush();
        } else if (!what.contentEquals(last)) {
          err.println(what);
          err.flush();
        }
        last.setLength(0);
        last.append(what);
      }
    };
  }

  private void clearLine() {
    if (Terminal.isInteractive()) {
      spec.commandLine().getErr().print("\r\u001b[2K");
      spec.commandLine().getErr().flush();
    }
  }

  private void print(Figures figures, double seconds) {
    var out = spec.commandLine().getOut();
    Sheet.of(figures).forEach(sheet -> print(out, sheet));
    out.println("Recommendations");
    for (var sentence : Advice.of(figures)) {
      printWrapped(out, "- %s: %s".formatted(sentence.concern(), sentence.because()));
    }
    out.println();
    for (var verdict : ShortAnswer.of(figures)) {
      for (var paragraph : verdict.paragraphs()) {
        out.println(paragraph.lead());
        paragraph.reasons().forEach(reason -> out.println("  " + reason));
      }
    }
    ShortAnswer.remarks(figures).forEach(remark -> printWrapped(out, remark));
    if (figures.recommendation() != null) {
      print(out, figures.recommendation());
    }
    out.printf(Locale.ROOT, "%nmeasured in %.0f s; page: %s%n", seconds, output.toAbsolutePath());
    out.flush();
  }

  private static void print(PrintWriter out, Sheet sheet) {
    out.println(sheet.title());
    var table = new Table(sheet.heads().toArray(String[]::new));
    sheet.rows().forEach(row -> table.row(row.toArray()));
    table.lines().forEach(out::println);
    out.println();
  }

  private static void print(PrintWriter out, Recommendation recommendation) {
    out.printf("%nRecommended configuration%n");
    printWrapped(out, recommendation.lead());
    out.println();
    recommendation.best().commands().forEach(command -> out.println("  " + command));
    out.println();
    print(out, recommendation.times());
    recommendation.notes().forEach(note -> printWrapped(out, "- " + note));
    out.printf("%nWhat other choices would change%n");
    recommendation.alternatives().forEach(other -> printWrapped(out, "- " + other));
  }

  private static void printWrapped(PrintWriter out, String text) {
    int column = 0;
    for (var word : text.split(" ", -1)) {
      if (column > 0 && column + 1 + word.length() > WIDTH) {
        out.println();
        out.print("  ");
        column = 2;
      } else if (column > 0) {
        out.print(" ");
        column++;
      }
      out.print(word);
      column += word.length();
    }
    out.println();
  }
}
