package io.quorate.bench;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import io.quorate.server.disk.Trees;
import io.quorate.server.local.LocalMember;
import io.quorate.server.local.NodeProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One of the compared systems: its processes on loopback.
final class Contender implements AutoCloseable {
  /// The compared systems.
  enum Product {
    QUORATE("quorate"),
    ETCD("etcd"),
    /// Another build of Quorate.
    BASELINE("baseline"),
    /// Only for locks: [ZooKeeper] starts it.
    ZOOKEEPER("zookeeper");

    final String label;

    Product(String label) {
      this.label = label;
    }

    static Optional<Product> withLabel(String label) {
      return Arrays.stream(values()).filter(each -> each.label.equals(label)).findAny();
    }
  }

  static final int NODES = 3;
  private static final int SECONDS = 30;

  final Product system;
  final Path directory;
  private final List<String> program;
  private final @Nullable Security security;
  private final List<LocalMember> members;
  private final List<NodeProcess> processes = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  /// Starts three nodes on an empty directory.
  Contender(Product system, List<String> program, Path parent) throws IOException {
    this(system, program, parent, NODES, false);
  }

  /// @param hasTls whether clients and peers use mutual TLS
  Contender(Product system, List<String> program, Path parent, int nodes, boolean hasTls)
      throws IOException {
    this.system = system;
    this.program = program;
    this.directory = parent.resolve(system.label);
    Trees.delete(directory);
    Files.createDirectories(directory);
    security = hasTls ? new Security(directory.resolve("certificates")) : null;
    var credentials =
        security == null ? InsecureChannelCredentials.create() : security.credentials();
    members = LocalMember.onFreePorts(nodes);
    for (var member : members) {
      processes.add(new NodeProcess(directory.resolve(member.name() + ".log")));
    }
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    for (int node = 0; node < nodes; node++) {
      channels.add(Grpc.newChannelBuilderForAddress("127.0.0.1", port(node), credentials).build());
      start(node);
    }
  }

  int port(int node) {
    return members.get(node).clientPort();
  }

  List<String> addresses() {
    return members.stream().map(LocalMember::endpoint).toList();
  }

  ManagedChannel channel(int node) {
    return channels.get(node);
  }

  void start(int node) throws IOException {
    var member = members.get(node);
    var flags = member.flags(members, "bench", directory.resolve(member.name()));
    processes.get(node).start(program, security == null ? flags : security.flags(flags));
  }

  String peerUrl(int node) {
    return members.get(node).peerUrl();
  }

  /// Kills a node, and deletes its data.
  void wipe(int node) throws IOException {
    kill(node);
    Trees.delete(directory.resolve(members.get(node).name()));
  }

  /// Starts an empty node that joins the others.
  void join(int node) throws IOException {
    var member = members.get(node);
    processes
        .get(node)
        .start(program, member.joinFlags(members, "bench", directory.resolve(member.name())));
  }

  boolean isAlive(int node) {
    return processes.get(node).isAlive();
  }

  /// The size of all files of the nodes.
  long diskBytes() {
    return bytes(directory.toFile());
  }

  /// A file that a node has just deleted counts as empty.
  private static long bytes(File file) {
    var children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(Contender::bytes).sum();
  }

  long[] pids() {
    return processes.stream().mapToLong(each -> each.process().pid()).toArray();
  }

  StatusResponse status(int node) {
    return MaintenanceGrpc.newBlockingStub(channel(node))
        .withWaitForReady()
        .withDeadlineAfter(2, TimeUnit.SECONDS)
        .status(StatusRequest.getDefaultInstance());
  }

  /// Waits until a node leads, and returns its number.
  int awaitLeader() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    StatusRuntimeException failure = null;
    while (System.nanoTime() < end) {
      for (int node = 0; node < members.size(); node++) {
        try {
          if (isAlive(node) && leads(node)) {
            return node;
          }
        } catch (StatusRuntimeException e) {
          failure = e;
          channel(node).resetConnectBackoff(); // it grows while a node starts
        }
      }
      Thread.sleep(20);
    }
    throw new IllegalStateException(
        "%s has no leader; see %s".formatted(system.label, directory), failure);
  }

  private boolean leads(int node) {
    var status = status(node);
    return status.getLeader() == status.getHeader().getMemberId();
  }

  /// Kills a node with SIGKILL.
  void kill(int node) {
    processes.get(node).kill();
  }

  @Override
  public void close() {
    processes.forEach(NodeProcess::kill);
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
