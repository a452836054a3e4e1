package io.quorate.bench.systems;

import io.quorate.bench.load.Generator;
import io.quorate.bench.network.Hosts;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// ZooKeeper processes, from the jars of this benchmark.
public final class ZooKeeper implements Ensemble {
  private static final int FIRST_PORT = 26_790;

  private static final int WARM_UP_IN_FLIGHT = 64;
  private static final int WARM_UP_BYTES = 256;
  private static final int ZNODES_PER_GIGABYTE = 1_500_000;

  private final List<NodeProcess> processes = new ArrayList<>();
  private final int nodes;
  private final IntFunction<String> hosts;
  private final Path directory;
  private final int heapGigabytes;

  /// Starts three servers on an empty directory, and returns once one of them leads.
  public ZooKeeper(Path parent) throws IOException, InterruptedException {
    this(parent, Contender.NODES);
  }

  public ZooKeeper(Path parent, int nodes) throws IOException, InterruptedException {
    this(parent, nodes, _ -> "127.0.0.1");
  }

  /// Starts servers at the given addresses, and returns once one of them leads.
  ///
  /// @param hosts the address of each node, by its number from 1
  public ZooKeeper(Path parent, int nodes, IntFunction<String> hosts)
      throws IOException, InterruptedException {
    this(parent, nodes, hosts, 1);
  }

  /// Starts one server whose heap holds this many small znodes.
  public static ZooKeeper forZnodes(Path parent, int znodes)
      throws IOException, InterruptedException {
    return new ZooKeeper(parent, 1, _ -> "127.0.0.1", 1 + znodes / ZNODES_PER_GIGABYTE);
  }

  private ZooKeeper(Path parent, int nodes, IntFunction<String> hosts, int heapGigabytes)
      throws IOException, InterruptedException {
    this.heapGigabytes = heapGigabytes;
    this.hosts = hosts;
    this.nodes = nodes;
    this.directory = parent.resolve("zookeeper");
    Directories.delete(directory);
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    for (int node = 1; node <= nodes; node++) {
      processes.add(new NodeProcess(directory.resolve("n%s/log".formatted(node))));
      start(node);
    }
    awaitLeader();
  }

  private static int port(int node) {
    return FIRST_PORT + 3 * node;
  }

  private String servers() {
    return IntStream.rangeClosed(1, nodes)
        .mapToObj(node ->
            "server.%s=%s:%s:%s".formatted(node, hosts.apply(node), port(node) + 1, port(node) + 2))
        .collect(Collectors.joining("\n"));
  }

  /// Returns the client address of a node.
  ///
  /// @param node the number of the node, counted from 0
  public String address(int node) {
    return hosts.apply(node + 1) + ":" + port(node + 1);
  }

  @Override
  public List<String> addresses() {
    return IntStream.range(0, nodes).mapToObj(this::address).toList();
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public long[] pids() {
    return processes.stream().mapToLong(each -> each.process().pid()).toArray();
  }

  @Override
  public void kill(int node) {
    processes.get(node).kill();
  }

  @Override
  public void restart(int node) throws IOException {
    start(node + 1);
  }

  private void start(int node) throws IOException {
    var data = directory.resolve("n" + node);
    Files.createDirectories(data);
    Files.writeString(data.resolve("myid"), String.valueOf(node));
    var settings =
        """
        dataDir=%s
        clientPort=%s
        clientPortAddress=%s
        tickTime=2000
        initLimit=10
        syncLimit=5
        maxClientCnxns=0
        admin.enableServer=false
        4lw.commands.whitelist=srvr
        %s
        """
            .formatted(data, port(node), hosts.apply(node), servers());
    var file = Files.writeString(data.resolve("zoo.cfg"), settings);
    processes
        .get(node - 1)
        .start(
            Hosts.at(
                hosts.apply(node),
                List.of(
                    ProcessHandle.current().info().command().orElse("java"),
                    "-Xms1g",
                    "-Xmx%sg".formatted(heapGigabytes),
                    // ZooKeeper gets the same collector as Quorate.
                    "-XX:+UseG1GC",
                    "-XX:+UseCompactObjectHeaders",
                    "-cp",
                    System.getProperty("java.class.path"),
                    "org.apache.zookeeper.server.quorum.QuorumPeerMain")),
            List.of(file.toString()));
  }

  /// Warms up the servers by writing one znode repeatedly for the given time, with many requests in
  /// flight.
  public void warmUp(int seconds) throws Exception {
    try (var client = StoreClient.connect(Contender.Product.ZOOKEEPER, address(awaitLeader()))) {
      var value = new byte[WARM_UP_BYTES];
      client.create("/warm-up", value).get();
      new Generator(WARM_UP_IN_FLIGHT)
          .run(
              Generator.during(Duration.ofSeconds(seconds)),
              _ -> () -> client.write("/warm-up", value));
    }
  }

  @Override
  public void close() {
    processes.forEach(NodeProcess::kill);
  }
}
