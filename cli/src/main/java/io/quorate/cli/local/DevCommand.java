package io.quorate.cli.local;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.options.ProtocolNames;
import io.quorate.cli.output.Terminal;
import io.quorate.cli.output.Text;
import io.quorate.cli.process.FirstFailure;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.journal.DiskException;
import io.quorate.node.ForeignDiskException;
import io.quorate.server.Server;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.LocalMember;
import io.quorate.store.zookeeper.wire.ConnectRequest;
import io.quorate.store.zookeeper.wire.Frames;
import io.quorate.store.zookeeper.wire.OpCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate dev`: a cluster in one process, with real sockets and files.
@Command(
    name = "dev",
    description = {
      "Runs a cluster on this machine until Ctrl-C. The data are kept for the next start.",
      "QUORATE_JAVA_OPTS sets JVM options. QUORATE_COMPILER=quick saves CPU time in a new cluster"
          + " with a light load."
    },
    exitCodeList = {"0:ended by Ctrl-C", "1:failed", "2:wrong usage"})
public final class DevCommand extends BaseCommand {
  private static final Logger LOG = LoggerFactory.getLogger(DevCommand.class);
  private static final int PORTS_PER_NODE = 2;
  private static final String TREE = "zookeeper";
  private static final int ZOOKEEPER_PORT = 2181;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes, 1 to 9 (default: ${DEFAULT-VALUE}).")
  int nodes;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      defaultValue = "./quorate-data",
      description = "Directory of the data (default: ${DEFAULT-VALUE}).")
  Path dataDir = Path.of("quorate-data");

  @Option(
      names = "--client-port",
      paramLabel = "PORT",
      defaultValue = "2379",
      description = {
        "Client port of the first node (default: ${DEFAULT-VALUE}). Each node takes two"
            + " successive ports, for clients and for other nodes."
      })
  int clientPort;

  @Option(
      names = "--protocol",
      paramLabel = "NAME",
      description =
          "Consensus protocol of a new cluster: ${COMPLETION-CANDIDATES} (default: raft).",
      completionCandidates = ProtocolNames.class)
  @Nullable String protocol;

  @Option(
      names = "--zookeeper",
      description = "Also serve the clients of ZooKeeper, in a group with that name.")
  boolean zooKeeper;

  @Option(
      names = "--zookeeper-port",
      paramLabel = "PORT",
      description =
          "Like --zookeeper, with this port for the first node (default: 2181). The other nodes"
              + " take the next ports.")
  @Nullable Integer zooKeeperPort;

  @Parameters(
      paramLabel = "FLAG",
      description = "After --: flags of quorate server, for every node.")
  List<String> serverFlags = List.of();

  @Option(names = "--fresh", description = "Delete the data first, after asking.")
  boolean fresh;

  @Override
  public Integer call() throws Exception {
    if (nodes < 1 || nodes > 9) {
      throw new UsageException("--nodes must be from 1 to 9, not " + nodes);
    }
    if (clientPort < 1 || clientPort + PORTS_PER_NODE * nodes > 65_536) {
      throw new UsageException(
          "--client-port %s is too high for %s nodes, which need two ports each"
              .formatted(clientPort, nodes));
    }
    requireValidZooKeeperPorts();
    if (fresh && !deleteData()) {
      return 0;
    }
    requireSameNodeCount();
    requireFreePorts();
    return run();
  }

  private boolean deleteData() throws IOException {
    if (!Files.exists(dataDir)) {
      return true;
    }
    if (!Terminal.isInteractive()) {
      throw new UsageException(
          "--fresh needs a terminal to confirm that %s may be deleted: delete it yourself"
              .formatted(dataDir));
    }
    if (!Terminal.confirm("Delete everything in %s?".formatted(dataDir))) {
      return false;
    }
    Directories.delete(dataDir);
    return true;
  }

  private List<String> names() {
    return IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
  }

  /// Fails if the data directory holds a cluster with another number of nodes. Node IDs are derived
  /// from the addresses of all nodes, so the number of nodes cannot change.
  private void requireSameNodeCount() throws IOException {
    if (!Files.isDirectory(dataDir)) {
      return;
    }
    try (var directories = Files.list(dataDir)) {
      long found =
          directories.filter(path -> path.getFileName().toString().matches("n[0-9]+")).count();
      if (found != 0 && found != nodes) {
        throw new UsageException(
            "%s holds a cluster of %s nodes: start it with --nodes %s, choose another --data-dir, or"
                    .formatted(dataDir, found, found)
                + " delete the data with --fresh");
      }
    }
  }

  private int clientPortOf(int node) {
    return clientPort + PORTS_PER_NODE * node;
  }

  /// The port of each node for ZooKeeper's clients; empty if they are not served.
  private List<Integer> zooKeeperPorts() {
    int first = Objects.requireNonNullElse(zooKeeperPort, ZOOKEEPER_PORT);
    return zooKeeper || zooKeeperPort != null
        ? IntStream.range(0, nodes).mapToObj(node -> first + node).toList()
        : List.of();
  }

  private void requireValidZooKeeperPorts() {
    for (int port : zooKeeperPorts()) {
      if (port < 1 || port > 65_535) {
        throw new UsageException(
            "--zookeeper-port must be from 1 to %s for %s nodes".formatted(65_536 - nodes, nodes));
      } else if (port >= clientPort && port < clientPortOf(nodes)) {
        throw new UsageException(
            "port %s would serve two purposes: choose another --zookeeper-port or --client-port"
                .formatted(port));
      }
    }
  }

  private void requireFreePorts() {
    requireFree(IntStream.range(clientPort, clientPortOf(nodes)).boxed().toList(), "--client-port");
    requireFree(zooKeeperPorts(), "--zookeeper-port");
  }

  private static void requireFree(List<Integer> ports, String option) {
    for (int port : ports) {
      try (var probe = new ServerSocket()) {
        probe.setReuseAddress(true);
        probe.bind(new java.net.InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      } catch (IOException e) {
        throw new UsageException(
            "port %s is in use: stop the process that listens there, or choose another %s"
                .formatted(port, option));
      }
    }
  }

  private ServerConfig config(int node) {
    var members =
        IntStream.range(0, nodes)
            .mapToObj(i -> LocalMember.onLoopback(i + 1, clientPortOf(i), clientPortOf(i) + 1))
            .toList();
    var flags = members.get(node).flags(members, "quorate-dev", dataDir.resolve(names().get(node)));
    if (protocol != null) {
      flags.add("--protocol=" + protocol);
    }
    if (!zooKeeperPorts().isEmpty()) {
      flags.add(
          "--listen-zookeeper-urls=tcp://127.0.0.1:%s/%s"
              .formatted(zooKeeperPorts().get(node), TREE));
    }
    flags.addAll(serverFlags);
    return ServerConfig.parse(flags, Map.of(), nodes);
  }

  private int run() throws InterruptedException {
    var out = spec.commandLine().getOut();
    var end = new CountDownLatch(1);
    var failure = new FirstFailure(end);
    var cluster = new DevCluster(failure);
    config(0).warnings().forEach(LOG::warn);
    var starting = ShutdownHook.installForStart();
    try {
      for (int i = 0; i < nodes; i++) {
        launch(cluster, config(i));
      }
    } finally {
      starting.remove();
    }
    var table =
        new LiveTable(
            IntStream.range(0, nodes)
                .<LiveTable.Source>mapToObj(i -> () -> cluster.summary(i))
                .toList(),
            out);
    ShutdownHook.install(
        () -> {
          table.end();
          cluster.end();
        },
        () -> cluster.servers().stream().allMatch(Server::isSafe));
    var ready =
        CompletableFuture.allOf(
            cluster.servers().stream()
                .filter(server -> server.outOfService() == null)
                .map(Server::ready)
                .toArray(CompletableFuture<?>[]::new));
    while (!ready.isDone() && end.getCount() > 0) {
      end.await(10, TimeUnit.MILLISECONDS);
    }
    if (end.getCount() > 0) {
      if (!zooKeeperPorts().isEmpty()) {
        createTree();
      }
      greet(out);
      table.showUntil(end);
    }
    return failure.exit();
  }

  private void launch(DevCluster cluster, ServerConfig config) throws InterruptedException {
    try {
      cluster.launch(config);
    } catch (IOException e) {
      throw new UsageException(
          "%s; all nodes get the same flags after --".formatted(e.getMessage()));
    } catch (ForeignDiskException e) {
      throw new UsageException(
          "%s was created with another --client-port: use that port, choose another --data-dir, or delete the data with --fresh"
              .formatted(dataDir));
    } catch (DiskException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  /// Creates the group for ZooKeeper's clients, unless an earlier start has done so.
  private void createTree() {
    try (var client = QuorateClient.connect(endpoints())) {
      if (client.groups().list().stream().noneMatch(group -> group.name().equals(TREE))) {
        client.groups().create(TREE);
        // This read waits until the node knows the group's leader. Until then, the node would
        // refuse a ZooKeeper session.
        client.only(0).inGroup(TREE).get(TREE);
        openFirstSession();
      }
    } catch (QuorateException | IOException e) {
      LOG.warn(
          "if the group {} does not exist, run quorate group create {}: {}",
          TREE,
          TREE,
          e.getMessage());
    }
  }

  /// Opens and closes a ZooKeeper session. The first session turns the group into a ZooKeeper tree,
  /// which would be impossible once a client had put an ordinary key into it.
  private void openFirstSession() throws IOException {
    var frames = new WireWriter();
    new ConnectRequest(0, 0, 0, Bytes.EMPTY, false).write(frames);
    int close = Frames.begin(frames);
    frames.u32(1);
    frames.u32(OpCode.CLOSE_SESSION);
    Frames.end(frames, close);
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), zooKeeperPorts().getFirst())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(frames.toBytes().toArray());
      socket.getInputStream().readAllBytes();
    }
  }

  private String endpoints() {
    return onLoopback(IntStream.range(0, nodes).mapToObj(this::clientPortOf).toList());
  }

  private static String onLoopback(List<Integer> ports) {
    return String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
  }

  private void greet(PrintWriter out) {
    var endpoints = endpoints();
    var options = clientPort == 2379 ? "" : " --endpoints " + endpoints;
    out.printf("%s ready, data in %s%n", Text.counted(nodes, "node"), dataDir);
    out.printf(
        "  %s put greeting hello%s%n", System.getProperty("quorate.command", "quorate"), options);
    out.printf("  ETCDCTL_API=3 etcdctl --endpoints=%s put greeting hello%n", endpoints);
    if (!zooKeeperPorts().isEmpty()) {
      out.printf("  zkCli.sh -server %s create /greeting hello%n", onLoopback(zooKeeperPorts()));
    }
    out.printf("Console: http://127.0.0.1:%s/console/%n", clientPortOf(0));
    if (nodes > 2) {
      out.printf("  Stop the leader there to watch a failover.%n");
    }
    out.printf("Press Ctrl-C to stop.%n%n");
    out.flush();
  }
}
