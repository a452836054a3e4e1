package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Trees;
import io.quorate.server.local.LocalMember;
import io.quorate.server.local.NodeProcess;
import io.quorate.server.net.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/// A cluster of server processes on loopback with data below `target/`. Nodes are numbered from 1.
/// Closing it ends all processes.
public final class Cluster implements AutoCloseable {
  public static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final class Machine {
    final NodeProcess launcher;
    LocalMember member;
    List<String> runner = List.of();
    List<String> program = server();
    Path data;
    int logged;

    Machine(LocalMember member, Path directory) {
      this.member = member;
      data = directory.resolve(member.name());
      launcher = new NodeProcess(directory.resolve(member.name() + ".log"));
    }
  }

  private final List<Machine> machines = new CopyOnWriteArrayList<>();
  private final Path directory;
  private final int founders;
  private final List<String> flags;

  private Cluster(Path directory, int size, List<String> flags) throws IOException {
    this.directory = directory;
    this.founders = size;
    this.flags = flags;
    Trees.delete(directory);
    Files.createDirectories(directory);
    for (var member : LocalMember.onFreePorts(size)) {
      machines.add(new Machine(member, directory));
    }
  }

  /// Prepares a cluster without starting it.
  ///
  /// @param name the name of its directory below `target/`
  public static Cluster of(int size, String name, String... flags) throws IOException {
    return new Cluster(Path.of("target", "it", name).toAbsolutePath(), size, List.of(flags));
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

  /// A command that receives SIGINT. A test run in the background ignores that signal, and its
  /// children would inherit this.
  public static List<String> interruptible(List<String> command) {
    var all = new ArrayList<>(List.of("env", "--default-signal=INT"));
    all.addAll(command);
    return all;
  }

  /// Most nodes of tests end before the optimizing compiler pays off.
  private static List<String> server() {
    var command = quorate("server");
    if (!Suite.isFull()) {
      command.add(1, "QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1");
    }
    return command;
  }

  /// The command line without the launcher, which sets a locale and chooses flags of the JVM.
  public static List<String> withoutLauncher() {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--sun-misc-unsafe-memory-access=allow",
        "-jar",
        Built.jar("cli/target/lib", "cli").toString());
  }

  private Machine machine(int node) {
    return machines.get(node - 1);
  }

  public int size() {
    return machines.size();
  }

  public String endpoint(int node) {
    return machine(node).member.endpoint();
  }

  public String endpoints() {
    return IntStream.rangeClosed(1, size())
        .mapToObj(this::endpoint)
        .collect(Collectors.joining(","));
  }

  public int clientPort(int node) {
    return machine(node).member.clientPort();
  }

  public int peerPort(int node) {
    return machine(node).member.peerPort();
  }

  public String peerUrl(int node) {
    return machine(node).member.peerUrl();
  }

  /// Prepares one more node, whose flags let it join. It is neither a member nor started yet.
  ///
  /// @return its number
  public int extend() throws IOException {
    var member = LocalMember.onLoopback(size() + 1, FreePorts.next(), FreePorts.next());
    machines.add(new Machine(member, directory));
    return size();
  }

  /// Chooses the build that a node runs from its next start. The node writes no class archive when
  /// it ends, because the JVM can crash while it does so.
  ///
  /// @param checkout the root of a built checkout
  public void useBuild(int node, Path checkout) {
    machine(node).program =
        List.of(
            "env",
            "QUORATE_LIB=" + checkout.resolve("cli/target/lib"),
            "QUORATE_JAVA_OPTS=-XX:-AutoCreateSharedArchive",
            checkout.resolve("packaging/bin/quorate").toString(),
            "server");
  }

  /// Chooses the command line, without flags, that runs a node from its next start.
  public void useProgram(int node, List<String> program) {
    machine(node).program = program;
  }

  /// Kills a node, and deletes its data.
  public void wipe(int node) throws IOException {
    kill(node);
    Trees.delete(data(node));
  }

  /// Runs `quorate` with the endpoints of all nodes that are up.
  public Ran command(String... arguments) throws IOException, InterruptedException {
    return run(commandLine(arguments));
  }

  /// The command line for [#command].
  public List<String> commandLine(String... arguments) {
    var command = quorate(arguments);
    command.add("--endpoints=" + String.join(",", runningEndpoints()));
    return command;
  }

  public List<String> runningEndpoints() {
    return IntStream.rangeClosed(1, size()).filter(this::isUp).mapToObj(this::endpoint).toList();
  }

  /// A client of the nodes that are up, which repeats calls while the cluster is unavailable.
  public QuorateClient connect() {
    return QuorateClient.builder().endpoints(runningEndpoints()).retryFor(PATIENCE).build();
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
    return machine(node).data;
  }

  /// Changes the data directory of a node before its first start.
  public void data(int node, Path elsewhere) {
    machine(node).data = elsewhere;
  }

  /// Runs each node on a host of its own from its next start, instead of on loopback.
  public Cluster onPrivateNetwork() {
    for (int node = 1; node <= size(); node++) {
      machine(node).member =
          new LocalMember(
              "n" + node, PrivateNetwork.address(node), clientPort(node), peerPort(node));
      machine(node).runner = PrivateNetwork.on(node);
    }
    return this;
  }

  /// The flags of a node.
  public List<String> flags(int node) {
    var machine = machine(node);
    var members =
        machines.stream().limit(Math.max(founders, node)).map(each -> each.member).toList();
    var all =
        node <= founders
            ? machine.member.flags(members, "integration-test", machine.data)
            : machine.member.joinFlags(members, "integration-test", machine.data);
    all.add("--warm-up=0s");
    all.addAll(flags);
    return all;
  }

  /// @param more additional flags for this start
  public void start(int node, String... more) throws IOException {
    var all = flags(node);
    all.addAll(List.of(more));
    startWith(node, all.toArray(String[]::new));
  }

  /// @param flags all flags
  public void startWith(int node, String... flags) throws IOException {
    var machine = machine(node);
    var command = new ArrayList<>(machine.runner);
    command.addAll(machine.program);
    machine.logged = log(node).length();
    machine.launcher.start(command, List.of(flags));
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

  /// Waits until the node has logged a text since its last start.
  public void awaitLog(int node, String text) {
    var machine = machine(node);
    try {
      Awaitility.await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(20))
          .until(() -> log(node).indexOf(text, machine.logged) >= 0);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "%s did not log \"%s\", but:%n%s"
              .formatted(machine.member.name(), text, log(node).substring(machine.logged)),
          e);
    }
  }

  public String log(int node) {
    return machine(node).launcher.log();
  }

  public boolean isUp(int node) {
    return machine(node).launcher.isAlive();
  }

  /// Kills the node with SIGKILL.
  public void kill(int node) {
    machine(node).launcher.kill();
  }

  /// SIGTERM.
  ///
  /// @return the exit code
  public int terminate(int node) throws InterruptedException {
    var process = machine(node).launcher.process();
    process.destroy();
    return process.waitFor();
  }

  /// Waits for the end of the process.
  ///
  /// @return the exit code
  public int awaitExit(int node) throws InterruptedException {
    var process = machine(node).launcher.process();
    assertThat(process.waitFor(PATIENCE)).as("n%s ends:%n%s", node, log(node)).isTrue();
    return process.exitValue();
  }

  /// The number of the node that considers itself the leader; 0 if there is none.
  public int leader() {
    for (int node = 1; node <= size(); node++) {
      if (isUp(node)) {
        try (var client = Node.at(endpoint(node))) {
          var status = client.status();
          if (status.getLeader() == status.getHeader().getMemberId()) {
            return node;
          }
        } catch (io.grpc.StatusRuntimeException e) {
          // The node is starting or stopping.
        }
      }
    }
    return 0;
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
    machines.forEach(machine -> machine.launcher.kill());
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
    return run(builder, Duration.ofMinutes(1));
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
