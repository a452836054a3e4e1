package io.quorate.examples.hdfs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Three processes of Quorate that serve ZooKeeper's clients in the group `hdfs`.
final class Nodes {
  private static final String GROUP = "hdfs";

  record Node(String name, int clientPort, int peerPort, int zooKeeperPort) {}

  private final String quorate;
  private final Path directory;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  /// Chooses the ports of three nodes.
  ///
  /// @param quorate the path of the `quorate` command
  Nodes(String quorate, Path directory) throws IOException {
    this.quorate = quorate;
    this.directory = directory;
    for (var name : List.of("n1", "n2", "n3")) {
      nodes.add(new Node(name, Hdfs.freePort(), Hdfs.freePort(), Hdfs.freePort()));
    }
  }

  void start() throws IOException {
    var members =
        nodes.stream()
            .map(node -> node.name + "=" + url(node.peerPort))
            .collect(Collectors.joining(","));
    for (var node : nodes) {
      processes.add(
          run(
              node.name,
              "server",
              "--name=" + node.name,
              "--data-dir=" + directory.resolve(node.name),
              "--initial-cluster=" + members,
              "--listen-peer-urls=" + url(node.peerPort),
              "--initial-advertise-peer-urls=" + url(node.peerPort),
              "--listen-client-urls=" + url(node.clientPort),
              "--advertise-client-urls=" + url(node.clientPort),
              "--listen-zookeeper-urls=tcp://127.0.0.1:" + node.zooKeeperPort + "/" + GROUP,
              "--warm-up=0s"));
    }
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private Process run(String log, String... arguments) throws IOException {
    var command = new ArrayList<>(List.of(quorate));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve(log + ".log").toFile())
        .start();
  }

  /// Tries to create the group for HDFS, and returns whether that worked. It fails until the nodes
  /// are ready.
  boolean createGroup() throws IOException, InterruptedException {
    return run("create", "group", "create", GROUP, "--endpoints=" + url(nodes.get(0).clientPort))
            .waitFor()
        == 0;
  }

  /// The connect string for ZooKeeper's clients.
  String zooKeeper() {
    return nodes.stream()
        .map(node -> "127.0.0.1:" + node.zooKeeperPort)
        .collect(Collectors.joining(","));
  }

  /// Finds the leader by sending `srvr` to each node, as ZooKeeper's own scripts do.
  Optional<Node> leader() {
    return nodes.stream().filter(node -> ask(node, "srvr").contains("Mode: leader")).findAny();
  }

  private static String ask(Node node, String word) {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.zooKeeperPort)) {
      socket.getOutputStream().write(word.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return ""; // the node is down
    }
  }

  void kill(Node node) {
    processes.get(nodes.indexOf(node)).destroyForcibly().onExit().join();
  }

  void killAll() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
