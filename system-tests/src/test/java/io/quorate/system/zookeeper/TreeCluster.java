package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;

/// A cluster whose nodes serve the group [#GROUP] to ZooKeeper's clients.
public final class TreeCluster implements AutoCloseable {
  static final String GROUP = "tree";

  final Cluster nodes;
  private final List<Integer> ports = new ArrayList<>();

  /// Starts the nodes. The group does not exist yet.
  TreeCluster(int size, String name, String... flags) throws IOException {
    nodes = Cluster.of(size, "zookeeper-" + name, flags);
    try {
      for (int node = 1; node <= size; node++) {
        ports.add(FreePorts.next());
        nodes.addFlag(node, "--listen-zookeeper-urls=tcp://%s/%s".formatted(address(node), GROUP));
        start(node);
      }
      IntStream.rangeClosed(1, size).forEach(nodes::awaitReady);
    } catch (IOException | AssertionError e) {
      close();
      throw e;
    }
  }

  /// A started cluster with an empty group.
  static TreeCluster withGroup(int size, String name, String... flags) throws IOException {
    var cluster = new TreeCluster(size, name, flags);
    try (var client = cluster.nodes.connect()) {
      client.groups().create(GROUP);
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    IntStream.rangeClosed(1, size).forEach(cluster::awaitServing);
    return cluster;
  }

  void start(int node) throws IOException {
    nodes.start(node);
  }

  void awaitServing(int node) {
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> ask(node, "isro").equals("rw"));
  }

  int port(int node) {
    return ports.get(node - 1);
  }

  String address(int node) {
    return "127.0.0.1:" + port(node);
  }

  String addresses() {
    return String.join(
        ",", IntStream.rangeClosed(1, ports.size()).mapToObj(this::address).toList());
  }

  /// Sends a command of four letters.
  String ask(int node, String word) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port(node))) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getOutputStream().write(word.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /// The node that leads the tree.
  int awaitLeader() {
    return Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(this::leader, node -> node != 0);
  }

  private int leader() throws IOException {
    for (int node = 1; node <= ports.size(); node++) {
      if (nodes.isUp(node) && ask(node, "srvr").contains("Mode: leader")) {
        return node;
      }
    }
    return 0;
  }

  /// Kills the leader of the tree, and starts it again when another node leads.
  void replaceLeader() throws IOException {
    int leader = awaitLeader();
    nodes.kill(leader);
    awaitLeader();
    start(leader);
    nodes.awaitReady(leader);
    awaitServing(leader);
  }

  void switchTo(String protocol) {
    try (var client = nodes.connect()) {
      assertThat(client.groups().switchProtocol(GROUP, protocol).protocol()).isEqualTo(protocol);
    }
  }

  /// A client of ZooKeeper that has its session.
  static ZooKeeper connect(String addresses, int timeoutMillis, Watcher watcher)
      throws IOException {
    var client = new ZooKeeper(addresses, timeoutMillis, watcher);
    awaitConnected(client);
    return client;
  }

  public static ZooKeeper connect(String addresses) throws IOException {
    return connect(addresses, 30_000, _ -> {});
  }

  static void awaitConnected(ZooKeeper client) {
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> client.getState().isConnected());
  }

  @Override
  public void close() {
    nodes.close();
  }
}
