package io.quorate.bench.systems;

import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.api.MaintenanceGrpc.MaintenanceBlockingStub;
import io.quorate.bench.network.Hosts;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.ConnectedCluster;
import io.quorate.server.local.LocalMember;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A running cluster of one of the compared systems. Its processes run on loopback, or on hosts of
/// their own.
public final class Contender extends ConnectedCluster {
  /// The compared systems.
  public enum Product {
    QUORATE("quorate", "Quorate"),
    ETCD("etcd", "etcd"),
    /// etcd with `--memory-mlock`, whose mapped file the kernel cannot evict.
    ETCD_MLOCK("etcd-mlock", "etcd with mlock"),
    /// Another build of Quorate.
    BASELINE("baseline", "baseline"),
    /// ZooKeeper, which takes part in only some of the scenes. The class [ZooKeeper] starts its
    /// servers.
    ZOOKEEPER("zookeeper", "ZooKeeper");

    /// The name in options and data files.
    public final String label;

    /// The name in tables and plots.
    public final String title;

    Product(String label, String title) {
      this.label = label;
      this.title = title;
    }

    public boolean isEtcd() {
      return this == ETCD || this == ETCD_MLOCK;
    }

    public static Optional<Product> withLabel(String label) {
      return Arrays.stream(values()).filter(each -> each.label.equals(label)).findAny();
    }
  }

  public static final int NODES = 3;

  public final Product system;
  private final @Nullable Security security;

  /// Starts three nodes on an empty directory.
  public Contender(Product system, List<String> program, Path parent) throws IOException {
    this(system, program, parent, NODES, false);
  }

  /// Starts the given number of nodes on an empty directory.
  ///
  /// @param hasTls whether clients and peers use mutual TLS
  public Contender(Product system, List<String> program, Path parent, int nodes, boolean hasTls)
      throws IOException {
    this(system, program, parent, LocalMember.onFreePorts(nodes), hasTls);
  }

  /// Starts three nodes on the first three [Hosts].
  public static Contender onHosts(Product system, List<String> program, Path parent)
      throws IOException {
    var members =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(host -> new LocalMember("n" + host, Hosts.address(host), 2379, 2380));
    return new Contender(system, program, parent, members.toList(), false);
  }

  private Contender(
      Product system, List<String> program, Path parent, List<LocalMember> members, boolean hasTls)
      throws IOException {
    super(system.label, program, members, Directories.recreate(parent.resolve(system.label)));
    this.system = system;
    security = hasTls ? new Security(directory().resolve("certificates")) : null;
    startAll(security == null ? InsecureChannelCredentials.create() : security.credentials());
  }

  @Override
  protected List<String> commandOf(int node, List<String> program) {
    return Hosts.at(host(node).member().host(), program);
  }

  @Override
  public List<String> flags(int node) {
    return security == null ? super.flags(node) : security.flags(super.flags(node));
  }

  @Override
  protected MaintenanceBlockingStub maintenance(int node) {
    return super.maintenance(node).withWaitForReady();
  }

  public int port(int node) {
    return host(node).member().clientPort();
  }

  public String peerUrl(int node) {
    return host(node).member().peerUrl();
  }

  /// Starts an empty node that joins the others.
  public void join(int node) throws IOException {
    start(node, "--initial-cluster-state=existing");
  }

  public long[] pids() {
    return hosts().stream().mapToLong(each -> each.process().process().pid()).toArray();
  }

  public List<String> logs() {
    return hosts().stream().map(each -> each.process().log()).toList();
  }

  /// Reads all data files once. A virtual machine may evict the cached pages of an idle cluster,
  /// and its next rows would then measure the disk.
  public void cacheFiles() throws IOException {
    try (var all = Files.walk(directory())) {
      for (var file : all.filter(Files::isRegularFile).toList()) {
        try (var in = Files.newInputStream(file)) {
          in.transferTo(OutputStream.nullOutputStream());
        } catch (NoSuchFileException e) {
          // The node has just deleted this file, so it is skipped.
        }
      }
    }
  }

  /// Waits until there is a leader, and returns a channel to it.
  public ManagedChannel leaderChannel() throws IOException, InterruptedException {
    return channel(awaitLeader());
  }
}
