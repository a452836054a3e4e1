package io.quorate.cli.local;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import io.quorate.server.disk.Trees;
import io.quorate.server.local.LocalMember;
import io.quorate.server.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Three nodes as separate processes on loopback, with a temporary directory. Closing the cluster,
/// or a signal that ends this process, kills the nodes and deletes the directory.
public final class LocalCluster implements AutoCloseable {
  public static final int NODES = 3;

  private static final int SECONDS = 60;
  private static final int POLL_MILLIS = 100;

  private record Machine(String name, NodeProcess process, ManagedChannel channel) {}

  private final List<LocalMember> members = LocalMember.onFreePorts(NODES);
  private final List<String> program;
  private final String protocol;
  private final Path directory;
  private final List<Machine> machines = new ArrayList<>();
  private boolean ended;
  private final Thread atEnd = new Thread(this::end, "quorate-end");

  /// Starts three nodes on an empty directory below `parent`, and returns once one of them leads.
  ///
  /// @param program the command line of `quorate server`, without flags
  public LocalCluster(List<String> program, String protocol, Path parent)
      throws IOException, InterruptedException {
    this.program = program;
    this.protocol = protocol;
    this.directory = Files.createTempDirectory(parent, "quorate-");
    try {
      Runtime.getRuntime().addShutdownHook(atEnd);
      for (var member : members) {
        var process = new NodeProcess(directory.resolve(member.name() + ".log"));
        var channel =
            ManagedChannelBuilder.forAddress(member.host(), member.clientPort())
                .usePlaintext()
                .build();
        machines.add(new Machine(member.name(), process, channel));
      }
      for (int node = 0; node < NODES; node++) {
        start(node);
      }
      awaitSync();
    } catch (IOException | InterruptedException | RuntimeException e) {
      close(); // the caller receives no object to close
      throw e;
    }
  }

  /// The command that runs a node of this build, without flags. The launcher gives the node the
  /// same JVM options and class archive as any other.
  public static List<String> ofThisBuild() {
    var launcher = System.getProperty("quorate.launcher");
    if (launcher != null) {
      var jar = Path.of(System.getProperty("java.class.path")).toAbsolutePath();
      return List.of("/usr/bin/env", "QUORATE_LIB=" + jar.getParent(), launcher, "server");
    }
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:+UseSerialGC",
        "-XX:+UseCompactObjectHeaders",
        "-Xmx256m",
        "--sun-misc-unsafe-memory-access=allow",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        System.getProperty("java.class.path"),
        "io.quorate.cli.Main",
        "server");
  }

  /// The client addresses of all nodes.
  public List<String> addresses() {
    return members.stream().map(LocalMember::endpoint).toList();
  }

  public ManagedChannel channel(int node) {
    return machines.get(node).channel;
  }

  /// Starts or restarts a node.
  public synchronized void start(int node) throws IOException {
    if (ended) {
      throw new IOException("the cluster is closed");
    }
    var machine = machines.get(node);
    var flags = members.get(node).flags(members, "local", directory.resolve(machine.name));
    flags.add("--protocol=" + protocol);
    flags.add("--warm-up=0s"); // the load generator warms up the nodes
    machine.process.start(program, flags);
  }

  private StatusResponse status(int node) {
    return MaintenanceGrpc.newBlockingStub(channel(node))
        .withDeadlineAfter(2, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance());
  }

  /// Waits for a leader, and returns it.
  public int awaitLeader() throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    while (System.nanoTime() < end) {
      for (int node = 0; node < NODES; node++) {
        if (leads(node)) {
          return node;
        }
      }
      pause("it has no leader");
    }
    throw new IOException(report("it has no leader"));
  }

  private boolean leads(int node) {
    try {
      var status = status(node);
      return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId();
    } catch (StatusRuntimeException e) {
      return false; // starting or stopping
    }
  }

  /// Waits until all nodes know a leader and have applied the same index.
  public void awaitSync() throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    while (System.nanoTime() < end) {
      if (isWhole()) {
        return;
      }
      pause("it does not come up");
    }
    throw new IOException(report("it does not come up within %s s".formatted(SECONDS)));
  }

  private boolean isWhole() {
    try {
      long least = Long.MAX_VALUE;
      long most = 0;
      for (int node = 0; node < NODES; node++) {
        var status = status(node);
        long applied = status.getLeader() == 0 ? 0 : status.getRaftAppliedIndex();
        least = Math.min(least, applied);
        most = Math.max(most, applied);
      }
      return least == most && least > 0;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private void pause(String what) throws IOException, InterruptedException {
    for (var machine : machines) {
      if (!machine.process.isAlive()) {
        throw new IOException(report("%s, and %s has ended".formatted(what, machine.name)));
      }
      // Otherwise gRPC waits a second or more after each attempt to reach a node that starts.
      machine.channel.resetConnectBackoff();
    }
    Thread.sleep(POLL_MILLIS);
  }

  /// The error message for a cluster that does not work, with the last line of each node's log.
  private String report(String what) {
    var text = new StringBuilder("the %s cluster failed: %s".formatted(protocol, what));
    for (var machine : machines) {
      var lines = machine.process.log().lines().toList();
      text.append(
          "%n  %s: %s".formatted(machine.name, lines.isEmpty() ? "no log" : lines.getLast()));
    }
    return text.toString();
  }

  /// SIGKILL.
  public void kill(int node) {
    machines.get(node).process.kill();
  }

  @Override
  public void close() {
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(atEnd);
    } catch (IllegalStateException e) {
      // The process is already stopping, and runs the hook.
    }
    machines.forEach(machine -> machine.channel.shutdownNow());
  }

  private synchronized void end() {
    ended = true;
    machines.forEach(machine -> machine.process.kill());
    try {
      Trees.delete(directory);
    } catch (IOException e) {
      // The rest stays in the temporary directory.
    }
  }
}
