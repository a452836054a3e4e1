package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.StatusResponse;
import io.quorate.bench.network.Hosts;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.LocalMember;
import io.quorate.server.local.ProcessCluster;
import io.quorate.server.local.ProcessCluster.Host;
import io.quorate.server.net.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/// A cluster of server processes on loopback with data below `target/`. Nodes are numbered from 1.
/// Closing it ends all processes.
public final class Cluster implements AutoCloseable {

  /// How long a JVM may need until its first line. An overloaded host takes half a minute.
  private static final Duration START_TIME = PATIENCE.multipliedBy(3);

  private static final String ELECTION_TIMEOUT = "--election-timeout=";

  private static final String CLIENT_LOOPS = "--client-loops=";

  /// A flag for a longer election timeout. A cold node on a busy host can be silent for longer than
  /// the product's default of one second.
  private static final String PATIENT_ELECTIONS = ELECTION_TIMEOUT + 2_000;

  /// How a node starts.
  private static final class Launch {
    List<String> runner = List.of();

    /// The command line that runs the node, or null for the server of this build.
    @Nullable List<String> program;

    final List<String> flags = new ArrayList<>();

    /// The length of the log before the last start.
    int logged;
  }

  private final ProcessCluster nodes;
  private final Map<Integer, Launch> launches = new ConcurrentHashMap<>();
  private final List<String> flags;
  private boolean isUnderLoad;

  private Cluster(Path directory, int size, List<String> flags) throws IOException {
    this.nodes =
        new ProcessCluster(
            LocalMember.onFreePorts(size), Directories.recreate(directory), "integration-test");
    this.flags = flags;
  }

  /// Prepares a cluster without starting it. Several nodes get an election timeout of two seconds,
  /// unless the flags have another one. A lease then lasts at least three seconds.
  ///
  /// @param name the name of its directory below `target/`
  public static Cluster of(int size, String name, String... flags) throws IOException {
    var all = new ArrayList<>(List.of(flags));
    if (size > 1 && all.stream().noneMatch(flag -> flag.startsWith(ELECTION_TIMEOUT))) {
      all.add(PATIENT_ELECTIONS);
    }
    return new Cluster(Path.of("target", "it", name).toAbsolutePath(), size, all);
  }

  /// The command line of `quorate` with the launcher script, as users run it.
  public static List<String> quorate(String... arguments) {
    var command =
        new ArrayList<>(
            List.of(
                "env",
                "QUORATE_LIB=" + Built.LIB,
                Path.of("..", "packaging", "bin", "quorate").toString()));
    command.addAll(List.of(arguments));
    return command;
  }

  /// Wraps a command so that it receives SIGINT. A test run in the background ignores that signal,
  /// and its children would inherit this.
  public static List<String> interruptible(List<String> command) {
    var all = new ArrayList<>(List.of("env", "--default-signal=INT"));
    all.addAll(command);
    return all;
  }

  /// Returns the command line of a node. It usually disables the optimizing compiler, because most
  /// nodes of tests end before that compiler pays off.
  private List<String> server() {
    var command = quorate("server");
    if (!(isUnderLoad && Suite.isFull())) {
      command.add(1, "QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1");
    }
    return command;
  }

  /// Marks the cluster as one that a full run keeps busy for minutes. In a full run, its nodes then
  /// use the optimizing compiler from their next start, as in production.
  public Cluster underLoad() {
    isUnderLoad = true;
    return this;
  }

  /// The command line without the launcher, which sets a locale and chooses flags of the JVM.
  public static List<String> withoutLauncher() {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--sun-misc-unsafe-memory-access=allow",
        "-jar",
        Built.jar("cli/target/lib", "cli").toString());
  }

  private Host host(int node) {
    return nodes.host(node - 1);
  }

  private Launch launch(int node) {
    return launches.computeIfAbsent(node, _ -> new Launch());
  }

  public int size() {
    return nodes.hosts().size();
  }

  public String endpoint(int node) {
    return host(node).member().endpoint();
  }

  public String endpoints() {
    return String.join(",", nodes.addresses());
  }

  public int clientPort(int node) {
    return host(node).member().clientPort();
  }

  public int peerPort(int node) {
    return host(node).member().peerPort();
  }

  public String peerUrl(int node) {
    return host(node).member().peerUrl();
  }

  /// Prepares one more node, whose flags let it join. It is neither a member nor started yet.
  ///
  /// @return its number
  public int extend() throws IOException {
    nodes.add(LocalMember.onLoopback(size() + 1, FreePorts.next(), FreePorts.next()));
    return size();
  }

  /// Chooses the build that a node runs from its next start. The node writes no class archive when
  /// it ends, because the JVM can crash while it does so.
  ///
  /// @param checkout the root of a built checkout
  public void useBuild(int node, Path checkout) {
    launch(node).program =
        List.of(
            "env",
            "QUORATE_LIB=" + checkout.resolve("cli/target/lib"),
            "QUORATE_JAVA_OPTS=-XX:-AutoCreateSharedArchive",
            checkout.resolve("packaging/bin/quorate").toString(),
            "server");
  }

  /// Chooses the command line, without flags, that runs a node from its next start.
  public void useProgram(int node, List<String> program) {
    launch(node).program = program;
  }

  /// Kills a node, and deletes its data.
  public void wipe(int node) throws IOException {
    nodes.wipe(node - 1);
  }

  /// Runs `quorate` with the endpoints of all nodes that are up.
  public Ran command(String... arguments) throws IOException, InterruptedException {
    return run(commandLine(arguments));
  }

  /// Repeats a command until it succeeds, and returns its output. `status` needs this after a
  /// change, because it fails while the leadership of a group moves.
  public String awaitSuccess(String... arguments) {
    return Awaitility.await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .until(() -> command(arguments), ran -> ran.exit() == 0)
        .out();
  }

  /// Restores the data directory of a node that is not running.
  public Ran restore(int node, Path file, String... more) throws IOException, InterruptedException {
    var command = quorate("snapshot", "restore", file.toString());
    flags(node).stream().filter(flag -> !flag.contains("-client-")).forEach(command::add);
    command.removeIf(flag -> flag.matches("--(listen-|warm-up|election-timeout).*"));
    command.addAll(List.of(more));
    return run(command);
  }

  /// The command line for [#command].
  public List<String> commandLine(String... arguments) {
    var command = quorate(arguments);
    command.add("--endpoints=" + String.join(",", runningEndpoints()));
    if (command.stream().noneMatch(word -> word.startsWith("--timeout"))) {
      command.add("--timeout=" + PATIENCE_SECONDS);
    }
    return command;
  }

  public List<String> runningEndpoints() {
    return IntStream.rangeClosed(1, size()).filter(this::isUp).mapToObj(this::endpoint).toList();
  }

  /// A client of the nodes that are up, which repeats calls while the cluster is unavailable.
  public QuorateClient connect() {
    return QuorateClient.builder()
        .endpoints(runningEndpoints())
        .timeout(PATIENCE)
        .retryFor(PATIENCE)
        .build();
  }

  /// Waits until no change is under way, and the members have these names.
  public void awaitMembers(String... names) {
    try (var client = connect()) {
      Awaitility.await()
          .atMost(PATIENCE.multipliedBy(2))
          .untilAsserted(() -> {
            var changes = client.membership().changes();
            assertThat(changes.isSettled()).as("%s", changes).isTrue();
            assertThat(changes.nodes())
                .extracting(each -> each.member().name())
                .containsExactlyInAnyOrder(names);
          });
    }
  }

  public Path data(int node) {
    return host(node).data();
  }

  /// The files with large values, of all groups.
  public List<Path> valueFiles(int node) throws IOException {
    return filesBelow(data(node)).stream()
        .filter(file -> file.toString().endsWith(".values"))
        .sorted()
        .toList();
  }

  /// Unlike [Files#walk], this tolerates files that a running node deletes meanwhile.
  private static List<Path> filesBelow(Path path) {
    var children = path.toFile().listFiles();
    return children == null
        ? List.of(path)
        : Stream.of(children).flatMap(child -> filesBelow(child.toPath()).stream()).toList();
  }

  /// Changes the data directory of a node before its first start.
  public void data(int node, Path elsewhere) {
    nodes.move(node - 1, host(node).member(), elsewhere);
  }

  /// Runs each node on a host of its own from its next start, instead of on loopback.
  public Cluster onPrivateNetwork() {
    for (int node = 1; node <= size(); node++) {
      var member =
          new LocalMember("n" + node, Hosts.address(node), clientPort(node), peerPort(node));
      nodes.move(node - 1, member, data(node));
      launch(node).runner = Hosts.on(node);
    }
    return this;
  }

  /// The flags of a node.
  public List<String> flags(int node) {
    var all = nodes.flags(node - 1);
    all.add("--warm-up=0s");
    all.addAll(flags);
    all.addAll(launch(node).flags);
    return all;
  }

  /// Gives one node a flag for all its later starts.
  public void addFlag(int node, String flag) {
    launch(node).flags.add(flag);
  }

  /// The flags that [#addFlag] has given to a node.
  public List<String> addedFlags(int node) {
    return List.copyOf(launch(node).flags);
  }

  /// @param more additional flags for this start
  public void start(int node, String... more) throws IOException {
    var all = flags(node);
    all.addAll(List.of(more));
    if (getsClientLoops(node) && all.stream().noneMatch(flag -> flag.startsWith(CLIENT_LOOPS))) {
      all.add(Suite.CLIENT_LOOPS);
    }
    startWith(node, all.toArray(String[]::new));
  }

  /// Small hosts have no client loops by default. So in a full run, the odd nodes get them unless
  /// their test decides. A node with another program keeps its default.
  private boolean getsClientLoops(int node) {
    return Suite.isFull() && node % 2 == 1 && launch(node).program == null;
  }

  /// @param flags all flags
  public void startWith(int node, String... flags) throws IOException {
    var launch = launch(node);
    var command = new ArrayList<>(launch.runner);
    command.addAll(launch.program == null ? server() : launch.program);
    launch.logged = log(node).length();
    host(node).process().start(command, List.of(flags));
  }

  public Cluster startAll() throws IOException {
    for (int node = 1; node <= size(); node++) {
      start(node);
    }
    try {
      for (int node = 1; node <= size(); node++) {
        awaitReady(node);
      }
    } catch (AssertionError e) {
      close(); // the caller never gets the cluster to close it
      throw e;
    }
    return this;
  }

  /// Waits until the node logs that it serves.
  public void awaitReady(int node) {
    awaitLog(node, "ready to serve client requests");
  }

  /// Waits until the node has logged a text since its last start. The patience begins with its
  /// first line, because the time before that depends only on the load of the host.
  public void awaitLog(int node, String text) {
    var launch = launch(node);
    try {
      Awaitility.await()
          .atMost(START_TIME)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(20))
          .until(() -> !isUp(node) || log(node).length() > launch.logged);
      Awaitility.await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(20))
          .until(() -> log(node).indexOf(text, launch.logged) >= 0);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "%s did not log \"%s\", but:%n%s"
              .formatted(host(node).member().name(), text, log(node).substring(launch.logged)),
          e);
    }
  }

  public String log(int node) {
    return host(node).process().log();
  }

  public boolean isUp(int node) {
    return nodes.isAlive(node - 1);
  }

  /// Kills the node with SIGKILL.
  public void kill(int node) {
    nodes.kill(node - 1);
  }

  /// The id of the node's last process.
  public long pid(int node) {
    return host(node).process().process().pid();
  }

  /// @param name such as `STOP` or `CONT`
  public void signal(int node, String name) throws IOException, InterruptedException {
    signalProcess(pid(node), name);
  }

  public static void signalProcess(long pid, String name) throws IOException, InterruptedException {
    run(List.of("sh", "-c", "kill -%s %s".formatted(name, pid))).success();
  }

  /// Sends SIGTERM to the node, and waits for its end.
  ///
  /// @return the exit code
  public int terminate(int node) throws InterruptedException {
    var process = host(node).process().process();
    process.destroy();
    return process.waitFor();
  }

  /// Waits for the end of the process.
  ///
  /// @return the exit code
  public int awaitExit(int node) throws InterruptedException {
    var process = host(node).process().process();
    assertThat(process.waitFor(PATIENCE)).as("n%s ends:%n%s", node, log(node)).isTrue();
    return process.exitValue();
  }

  /// The number of the node that considers itself the leader; 0 if there is none.
  public int leader() {
    return nodes.leader(this::status).orElse(-1) + 1;
  }

  /// @param index from 0
  private StatusResponse status(int index) {
    try (var client = Node.at(endpoint(index + 1))) {
      return client.probe();
    }
  }

  public int awaitLeader() {
    return Awaitility.await("a leader").atMost(PATIENCE).until(this::leader, node -> node != 0);
  }

  public int aFollower() {
    int leader = awaitLeader();
    return leader % size() + 1;
  }

  @Override
  public void close() {
    nodes.close();
    nodes.hosts().forEach(each -> Leftovers.add(nodes.directory().resolve(each.member().name())));
  }

  /// The result of a finished command.
  public record Ran(int exit, String out, String err) {
    /// The output of a command that must have succeeded.
    public String success() {
      assertThat(exit).as("%s%n%s", out, err).isZero();
      return out;
    }
  }

  public static Ran run(List<String> command) throws IOException, InterruptedException {
    return run(new ProcessBuilder(command));
  }

  public static Ran run(ProcessBuilder builder) throws IOException, InterruptedException {
    return run(builder, PATIENCE.multipliedBy(2));
  }

  public static Ran run(ProcessBuilder builder, Duration atMost)
      throws IOException, InterruptedException {
    var out = File.createTempFile("out", null, Path.of("target").toFile());
    var err = File.createTempFile("err", null, Path.of("target").toFile());
    try {
      if (builder.redirectInput().equals(ProcessBuilder.Redirect.PIPE)) {
        builder.redirectInput(new File("/dev/null"));
      }
      var process = builder.redirectOutput(out).redirectError(err).start();
      if (!process.waitFor(atMost)) {
        process.destroyForcibly().waitFor();
        throw new AssertionError(
            "did not end within %s: %s%n%s%n%s"
                .formatted(
                    atMost,
                    builder.command(),
                    Files.readString(out.toPath()),
                    Files.readString(err.toPath())));
      }
      return new Ran(
          process.exitValue(),
          Files.readString(out.toPath()).strip(),
          Files.readString(err.toPath()).strip());
    } finally {
      Files.delete(out.toPath());
      Files.delete(err.toPath());
    }
  }
}
