package io.quorate.bench;

import static java.util.Objects.requireNonNull;

import io.quorate.bench.features.Features;
import io.quorate.bench.network.DistantLinks;
import io.quorate.bench.network.Hosts;
import io.quorate.bench.report.CompileTime;
import io.quorate.bench.report.Plots;
import io.quorate.bench.report.PublishedPage;
import io.quorate.bench.report.Report;
import io.quorate.bench.report.Sample;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Starts the systems in turn, several times, puts the same load on each, and prints the results
/// and their ratio.
@Command(
    name = "bench/run",
    description =
        "Measures Quorate beside etcd and ZooKeeper: three processes each, with real fsync.",
    mixinStandardHelpOptions = true)
public final class Main implements Callable<Integer> {
  @Mixin Options options = new Options();

  @Spec @Nullable CommandSpec spec;

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (options.writesTables) {
      return writeTables();
    } else if (options.draw != null) {
      draw(options.draw);
    } else {
      options.check();
      if (options.needsHosts() && !Hosts.exist()) {
        return runOnPrivateNetwork();
      }
      measure();
    }
    return 0;
  }

  /// Starts this program again on a private network, with the same arguments.
  private int runOnPrivateNetwork() throws IOException, InterruptedException {
    var command = new ArrayList<String>();
    command.add(ProcessHandle.current().info().command().orElseThrow());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(requireNonNull(spec).commandLine().getParseResult().originalArgs());
    var process = new ProcessBuilder(Hosts.beside(command)).inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return process.waitFor();
  }

  private void measure() throws Exception {
    var links = options.needsHosts() ? DistantLinks.open() : null;
    var systems = options.systems();
    var table = new Table();
    var compileTime = new CompileTime();
    int elections = 0;
    GeneratorWarmUp.run(options);
    for (var scene : List.of(Scene.OBJECTS, Scene.CLIENTS, Scene.TREES)) {
      try {
        if (options.scenes.contains(scene)) {
          new TwoColumns(options, scene, table, compileTime).run();
        }
      } finally {
        Sample.write(table.samples(), options.dataFile);
      }
    }
    for (int round = 1; round <= options.lastRound(); round++) {
      for (var system : inOrderOf(round, systems)) {
        System.err.printf("round %s of %s: %s%n", round, options.lastRound(), system.label);
        var turn = new Turn(options, round, system, table);
        try {
          turn.run();
          if (links != null) {
            turn.regions(links);
            turn.sickLeaders(links);
            turn.calmClusters(links);
          }
        } finally {
          Sample.write(table.samples(), options.dataFile); // keeps the samples after a failure too
        }
        elections += turn.elections();
      }
    }
    var ranking = options.scenes.contains(Scene.FEATURES) ? features(table) : "";
    var report = new Report(table.filter(each -> !each.row().startsWith(Features.ROW)));
    var summary = ranking + compileTime.summary();
    System.out.print(report + summary);
    if (options.scenes.contains(Scene.LOAD)) {
      System.out.printf("%nelections during the load, all rounds: Quorate %s%n", elections);
    }
    Files.createDirectories(options.markdown.toAbsolutePath().getParent());
    Files.writeString(options.markdown, report.markdown() + summary);
  }

  /// Runs the scene `features`, and returns its ranking. With `--baseline`, Quorate is compared
  /// with that build instead of etcd, and ZooKeeper's protocol is left out.
  private String features(Table table) throws Exception {
    var scene = new Features(table, options.rows, options.warmUp());
    var peer = options.baseline == null ? Product.ETCD : Product.BASELINE;
    var commands =
        List.of(
            options.program(Product.QUORATE).getFirst(),
            peer.isEtcd() ? "etcdctl" : options.program(peer).getFirst());
    try {
      if (options.systems().contains(peer)) {
        scene.measureKeys(
            new Contender(Product.QUORATE, options.withoutQuota(Product.QUORATE), Options.DATA),
            new Contender(peer, options.withoutQuota(peer), Options.DATA),
            commands,
            options.featureKeys());
      }
      if (options.systems().contains(Product.ZOOKEEPER)) {
        scene.measureTrees(
            options.newEnsemble(Product.QUORATE),
            options.newEnsemble(Product.ZOOKEEPER),
            options.featureKeys() / 10);
      }
    } finally {
      Sample.write(table.samples(), options.dataFile);
    }
    return scene.ranking().markdown();
  }

  /// Returns the systems in the order for a round. The order alternates between rounds, because the
  /// speed of a machine drifts.
  static <T> List<T> inOrderOf(int round, List<T> systems) {
    return round % 2 == 1 ? systems : systems.reversed();
  }

  private static int writeTables() {
    try {
      new PublishedPage(Path.of("docs")).update();
      return 0;
    } catch (IOException | IllegalArgumentException e) {
      System.err.println("bench/run: cannot write the tables: " + e.getMessage());
      return 1;
    }
  }

  private void draw(Path file) {
    try {
      var table = Table.of(Sample.read(file));
      for (var plot : Plots.of(table).entrySet()) {
        Files.writeString(file.resolveSibling(plot.getKey()), plot.getValue().toString());
      }
      System.out.print(new Report(table).markdown());
    } catch (IOException | IllegalArgumentException e) {
      throw new ParameterException(
          requireNonNull(spec).commandLine(), "cannot draw the plots: " + e.getMessage(), e);
    }
  }
}
