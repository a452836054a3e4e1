package io.quorate.bench;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.bench.Contender.Product;
import io.quorate.bench.LargeNode.Size;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Starts the systems in turn, several times, puts the same load on each, and prints the results
/// and their ratio.
@Command(
    name = "bench/run",
    description = "Measures Quorate and etcd side by side: three processes each, with real fsync.",
    mixinStandardHelpOptions = true)
public final class Main implements Callable<Integer> {
  /// The measurements, in the order in which they run.
  enum Scene {
    /// Creations, updates, counts, lists and watches of objects of some kilobytes.
    OBJECTS,
    /// Three rows of [#LOAD], in less time.
    SMALL,
    /// Every kind of request, through leader and follower.
    LOAD,
    /// Reads at each consistency level. Only Quorate has all of them.
    LEVELS,
    /// Puts of the Java client with and without a session.
    SESSIONS,
    /// The Java client beside that of the baseline.
    CLIENT,
    /// Transactions across groups. Only Quorate has them.
    TRANSACTIONS,
    /// Puts to several groups at the same time.
    GROUPS,
    /// Puts beside many watchers and leases.
    CROWD,
    /// The time without writes after the leader is killed.
    KILL,
    /// Writes during a switch of protocol, and during the replacement of a node.
    MEMBERS,
    /// Puts and gets with mutual TLS and a user, beside the same without.
    SECURITY,
    /// The first minute of a new cluster.
    START,
    /// The memory of a new cluster with a million keys.
    MEMORY,
    /// One node with many gigabytes.
    LARGE,
    /// Locks, also of ZooKeeper.
    LOCKS
  }

  private static final int OBJECT_KEYS = 50_000;
  private static final int LARGE_KEYS = 10_000_000;
  private static final int WARM_UP_KEYS = 10_000;

  @Option(names = "--quick", description = "One short round.")
  boolean quick;

  @Option(
      names = "--scenes",
      paramLabel = "SCENE",
      split = ",",
      description =
          "Comma-separated scenes, of ${COMPLETION-CANDIDATES} (default: all but small and large).")
  Set<Scene> scenes = EnumSet.complementOf(EnumSet.of(Scene.SMALL, Scene.LARGE));

  @Option(
      names = "--rows",
      paramLabel = "REGEX",
      description =
          "Measure only the rows whose names match, such as 'random keys', in the scenes objects,"
              + " small, load and levels.")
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
          "Number of keys in the scenes objects (default: 50000) and large (default: 10000000).")
  @Nullable Integer keys;

  @Option(
      names = "--gigabytes",
      paramLabel = "N",
      description = "Size of all values in the scene large, such as 0.5 (default: 20).")
  double gigabytes = 20;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description =
          "Data of the node that the scene members replaces (default: 1000, with --quick 100).")
  int megabytes;

  @Option(
      names = "--only",
      paramLabel = "SYSTEM",
      description = "Measure only this system: quorate, etcd or baseline.")
  String only = "";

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
          "Measure nothing. Print the table of a data file, and draw two plots beside it.")
  @Nullable Path draw;

  @Spec @Nullable CommandSpec spec;

  private int elections;

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (draw != null) {
      draw(draw);
      return 0;
    }
    var data = Path.of("target", "bench").toAbsolutePath();
    checkOptions(data);
    var load = new Load(data);
    var peer = baseline == null ? Product.ETCD : Product.BASELINE;
    boolean hasZooKeeper = scenes.contains(Scene.LOCKS) && baseline == null;
    var peers = hasZooKeeper ? List.of(peer, Product.ZOOKEEPER) : List.of(peer);
    var table = new Table(peers);
    int last = rounds > 0 ? rounds : quick ? 1 : 3;
    if (scenes.contains(Scene.OBJECTS) && only.isEmpty()) {
      System.err.println("warm-up of the load generator, which does not count");
      objects(peer, data, new Table(peers), WARM_UP_KEYS, Duration.ofSeconds(1));
    }
    for (int round = 1; round <= last; round++) {
      table.startRound(round);
      // The order alternates, because the speed of a machine drifts.
      var systems = new ArrayList<>(peers);
      systems.add(0, Product.QUORATE);
      for (var system : round % 2 == 1 ? systems : systems.reversed()) {
        if (only.isEmpty() || only.equals(system.label)) {
          System.err.printf("round %s of %s: %s%n", round, last, system.label);
          if (system != Product.ZOOKEEPER) {
            play(system, data, load, table);
          }
          if (scenes.contains(Scene.LOCKS)) {
            locks(system, data, load, table);
          }
          Sample.write(table.samples(), dataFile); // a later failure does not lose them
        }
      }
    }
    System.out.println(table);
    System.out.printf("elections during the load, all rounds: Quorate %s%n", elections);
    Files.createDirectories(markdown.toAbsolutePath().getParent());
    try (var out = new PrintWriter(markdown.toFile(), StandardCharsets.UTF_8)) {
      out.print(table.markdown());
    }
    return 0;
  }

  private void draw(Path file) {
    try {
      var table = Table.of(Sample.read(file));
      var ratios = RatioPlot.draw(table);
      var counts = CountPlot.draw(table);
      Files.writeString(file.resolveSibling("ratios.svg"), ratios.toString());
      Files.writeString(file.resolveSibling("counts.svg"), counts.toString());
      System.out.print(table.markdown());
    } catch (IOException | IllegalArgumentException e) {
      throw new ParameterException(
          requireNonNull(spec).commandLine(), "cannot draw the plots: " + e.getMessage(), e);
    }
  }

  private void checkOptions(Path data) throws IOException {
    require(
        only.isEmpty() || Product.withLabel(only).isPresent(),
        "--only must be quorate, etcd, baseline or zookeeper");
    require(
        keys == null || keys >= Application.MIN_KEYS,
        "--keys must be at least " + Application.MIN_KEYS);
    if (scenes.contains(Scene.LARGE)) {
      var size = largeSize();
      require(
          size.valueBytes() >= Size.MIN_VALUE_BYTES && size.valueBytes() <= Size.MAX_VALUE_BYTES,
          "a value would have %s bytes, but needs %s to %s: change --gigabytes or --keys"
              .formatted(size.valueBytes(), Size.MIN_VALUE_BYTES, Size.MAX_VALUE_BYTES));
      long free = Files.getFileStore(Files.createDirectories(data)).getUsableSpace();
      require(
          free >= 2 * size.bytes(),
          "the scene large needs %s MB in %s, but %s MB are free: lower --gigabytes"
              .formatted(2 * size.bytes() / 1_000_000, data, free / 1_000_000));
    }
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(requireNonNull(spec).commandLine(), message);
    }
  }

  private Size largeSize() {
    int count = requireNonNullElse(keys, LARGE_KEYS);
    return new Size(count, (int) Math.rint(gigabytes * 1e9 / count));
  }

  private void play(Product system, Path data, Load load, Table table) throws Exception {
    if (scenes.contains(Scene.OBJECTS)) {
      var time = Duration.ofSeconds(sizes().seconds());
      objects(system, data, table, requireNonNullElse(keys, OBJECT_KEYS), time);
    }
    if (scenes.contains(Scene.SMALL)) {
      try (var contender = new Contender(system, program(system), data)) {
        new Scenes(contender, load, table, rows, sizes()).small();
      }
    }
    if (scenes.stream()
        .anyMatch(Set.of(Scene.LOAD, Scene.LEVELS, Scene.CROWD, Scene.KILL)::contains)) {
      try (var contender = new Contender(system, program(system), data)) {
        var on = new Scenes(contender, load, table, rows, sizes());
        on.warmUp();
        if (scenes.contains(Scene.LOAD)) {
          long risen = on.load();
          elections += system == Product.QUORATE ? (int) risen : 0;
        }
        if (scenes.contains(Scene.LEVELS) && system != Product.ETCD) {
          on.levels();
        }
        if (scenes.contains(Scene.CROWD)) {
          on.crowd();
        }
        if (scenes.contains(Scene.KILL)) {
          on.failOver(4);
        }
      }
    }
    if (scenes.contains(Scene.SESSIONS) && system != Product.ETCD) {
      try (var contender = new Contender(system, program(system), data)) {
        new SessionCost(contender, table, quick ? 15 : 30, seconds > 0 ? seconds : quick ? 5 : 20)
            .measure();
      }
    }
    if (scenes.contains(Scene.CLIENT) && system == Product.QUORATE && baseline != null) {
      try (var contender = new Contender(system, program(system), data)) {
        new ClientVersions(contender, table).measure(baseline);
      }
    }
    if (scenes.contains(Scene.TRANSACTIONS) && system != Product.ETCD) {
      try (var contender = new Contender(system, program(system), data)) {
        new TransactionLoad(contender, table, quick ? 10 : 20, seconds > 0 ? seconds : 5).measure();
      }
    }
    if (scenes.contains(Scene.GROUPS) && system != Product.ETCD) {
      try (var contender = new Contender(system, program(system), data)) {
        new GroupLoad(contender, table, quick ? 10 : 20, seconds > 0 ? seconds : 5).measure();
      }
    }
    if (scenes.contains(Scene.MEMBERS)) {
      members(system, data, table);
    }
    if (scenes.contains(Scene.SECURITY) && system != Product.BASELINE) {
      security(system, data, load, table);
    }
    if (scenes.contains(Scene.START)) {
      ClientWarmUp.run();
      long start = System.nanoTime();
      try (var contender = new Contender(system, program(system), data)) {
        var on = new Scenes(contender, load, table, rows, sizes());
        new FirstMinute(contender, on, load, table).measure(start);
      }
    }
    if (scenes.contains(Scene.MEMORY)) {
      try (var contender = new Contender(system, program(system), data)) {
        new Scenes(contender, load, table, rows, sizes()).memory();
      }
    }
    if (scenes.contains(Scene.LARGE)) {
      try (var contender = new Contender(system, withoutQuota(system), data, 1, false)) {
        new LargeNode(contender, table, largeSize()).measure();
        contender.wipe(0); // leaves room for the next system
      }
    }
  }

  private void objects(Product system, Path data, Table table, int count, Duration time)
      throws Exception {
    try (var contender = new Contender(system, withoutQuota(system), data)) {
      contender.awaitLeader();
      try (var client = new RoundRobin(contender.addresses())) {
        new Application(contender, client, table, rows, count, time).measure();
      }
    }
  }

  private void security(Product system, Path data, Load load, Table table) throws Exception {
    Map<String, Double> plain;
    try (var contender = new Contender(system, program(system), data)) {
      var leader = contender.channel(contender.awaitLeader());
      plain = new Scenes(contender, load, table, rows, sizes()).putsAndGets(leader, "plain");
    }
    try (var contender = new Contender(system, program(system), data, Contender.NODES, true)) {
      var leader = Security.logIn(contender.channel(contender.awaitLeader()));
      var how = "mutual TLS and a user";
      var secure = new Scenes(contender, load, table, rows, sizes()).putsAndGets(leader, how);
      plain.forEach((name, rate) ->
          table.add(
              "%s, %s: rate relative to plain".formatted(name, how),
              system,
              requireNonNull(secure.get(name)) / rate));
    }
  }

  /// Each part has a cluster of its own, so that all systems replace the same amount of data.
  private void members(Product system, Path data, Table table) throws Exception {
    int warmUp = quick ? 10 : 30;
    int rowSeconds = seconds > 0 ? seconds : quick ? 5 : 15;
    var program = new ArrayList<>(program(system));
    program.add(MemberChanges.QUOTA_FLAG);
    if (system != Product.ETCD) {
      try (var contender = new Contender(system, program, data)) {
        new MemberChanges(contender, table, warmUp, rowSeconds).switches();
      }
    }
    try (var contender = new Contender(system, program, data)) {
      new MemberChanges(contender, table, warmUp, rowSeconds)
          .replacement(megabytes > 0 ? megabytes : quick ? 100 : 1_000);
    }
  }

  /// The servers get a load first, because locks alone would warm them up for minutes.
  private void locks(Product system, Path data, Load load, Table table) throws Exception {
    int warmUp = quick ? 20 : 40;
    int rowSeconds = seconds > 0 ? seconds : 10;
    if (system == Product.ZOOKEEPER) {
      try (var servers = new ZooKeeper(data)) {
        servers.warmUp(sizes().warmUp() * 6 + sizes().manyKeysWarmUp() * 2);
        new Locks(
                system,
                table,
                warmUp,
                rowSeconds,
                servers.leader(),
                node -> new Locker.OfCurator(servers.address(node), "bench"))
            .measure();
      }
      return;
    }
    try (var contender = new Contender(system, program(system), data)) {
      new Scenes(contender, load, table, rows, sizes()).warmUp();
      var addresses = contender.addresses();
      new Locks(
              system,
              table,
              warmUp,
              rowSeconds,
              contender.awaitLeader(),
              node ->
                  system == Product.ETCD
                      ? new Locker.OfEtcd(addresses.get(node), "bench")
                      : new Locker.OfQuorate(addresses, node, "bench"))
          .measure();
    }
  }

  private Scenes.Sizes sizes() {
    return quick
        ? new Scenes.Sizes(seconds > 0 ? seconds : 2, 2, 20, 2)
        : new Scenes.Sizes(seconds > 0 ? seconds : 4, 3, 30, 3);
  }

  private List<String> withoutQuota(Product product) {
    var program = new ArrayList<>(program(product));
    program.add("--quota-backend-bytes=-1");
    return program;
  }

  private List<String> program(Product product) {
    return switch (product) {
      case QUORATE -> List.of(Path.of("quorate").toAbsolutePath().toString(), "server");
      case ETCD -> List.of("etcd", "--logger=zap", "--log-level=error");
      case BASELINE -> List.of(requireNonNull(baseline).toAbsolutePath().toString(), "server");
      case ZOOKEEPER -> throw new IllegalArgumentException("ZooKeeper has its own class");
    };
  }
}
