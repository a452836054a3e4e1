package io.quorate.examples.jobs;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/// Three nodes, each in a process of its own.
final class Nodes {
  private record Node(String clientUrl, String peerUrl) {}

  private final String command;
  private final Path directory;
  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<String, Process> processes = new TreeMap<>();

  /// Starts three nodes.
  ///
  /// @param command the path of the `quorate` command
  Nodes(String command, Path directory) throws IOException {
    this.command = command;
    this.directory = directory;
    var sockets = new ArrayList<ServerSocket>();
    for (var name : List.of("n1", "n2", "n3")) {
      nodes.put(name, new Node(freeUrl(sockets), freeUrl(sockets)));
    }
    for (var socket : sockets) {
      socket.close();
    }
    for (var name : nodes.keySet()) {
      start(name);
    }
  }

  /// Returns a loopback URL with a free port. The port is below the range that Linux uses for
  /// outgoing connections, so that it is still free when a killed node starts again.
  private static String freeUrl(List<ServerSocket> reserved) throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
      try {
        reserved.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        return "http://127.0.0.1:" + port;
      } catch (BindException e) {
        if (attempt == 100) {
          throw e;
        }
      }
    }
  }

  String endpoints() {
    return nodes.values().stream().map(Node::clientUrl).collect(Collectors.joining(","));
  }

  void start(String name) throws IOException {
    var node = nodes.get(name);
    var cluster =
        nodes.entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue().peerUrl())
            .collect(Collectors.joining(","));
    var builder =
        new ProcessBuilder(
                command,
                "server",
                "--name=" + name,
                "--data-dir=" + directory.resolve(name),
                "--listen-client-urls=" + node.clientUrl(),
                "--advertise-client-urls=" + node.clientUrl(),
                "--listen-peer-urls=" + node.peerUrl(),
                "--initial-advertise-peer-urls=" + node.peerUrl(),
                "--initial-cluster=" + cluster)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve(name + ".log").toFile()));
    processes.put(name, builder.start());
  }

  /// Whether a node serves linearizable reads.
  boolean serves(String name) {
    try (var client = QuorateClient.connect(nodes.get(name).clientUrl())) {
      client.get("any");
      return true;
    } catch (QuorateException e) {
      return false;
    }
  }

  /// The name of the node that leads; empty during an election.
  Optional<String> leader() {
    return nodes.keySet().stream().filter(this::leads).findFirst();
  }

  private boolean leads(String name) {
    try (var client = QuorateClient.connect(nodes.get(name).clientUrl())) {
      var status = client.status();
      return status.replicas().stream().anyMatch(each -> each.leaderNodeId() == status.nodeId());
    } catch (QuorateException e) {
      return false;
    }
  }

  void kill(String name) throws InterruptedException {
    processes.get(name).destroyForcibly().waitFor();
  }
}
