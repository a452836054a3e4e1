package io.quorate.examples.counter;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/// The ports and the temporary directory of a cluster on this machine.
final class Layout {
  private record Urls(String client, String peer) {}

  private final Map<String, Urls> nodes = new TreeMap<>();
  private final Set<Integer> ports = new HashSet<>();
  private final Path directory;

  Layout(List<String> names) throws IOException {
    for (var name : names) {
      nodes.put(name, new Urls(freeUrl(), freeUrl()));
    }
    directory = Files.createTempDirectory("quorate-counter");
  }

  /// Returns the flags that start a node. They are the same as those of `quorate server`.
  List<String> flags(String name) {
    var urls = nodes.get(name);
    var cluster =
        nodes.entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue().peer())
            .collect(Collectors.joining(","));
    return List.of(
        "--name=" + name,
        "--data-dir=" + directory.resolve(name),
        "--listen-client-urls=" + urls.client(),
        "--advertise-client-urls=" + urls.client(),
        "--listen-peer-urls=" + urls.peer(),
        "--initial-advertise-peer-urls=" + urls.peer(),
        "--initial-cluster=" + cluster);
  }

  /// Returns a loopback URL with a free port. The port is below the range that Linux uses for
  /// outgoing connections, so that it is still free when a node starts again.
  private String freeUrl() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
      try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        if (ports.add(port)) {
          return "http://127.0.0.1:" + port;
        }
      } catch (BindException e) {
        if (attempt >= 100) {
          throw e;
        }
      }
    }
  }

  /// Deletes the data of all nodes, if they still exist.
  void delete() throws IOException {
    if (Files.exists(directory)) {
      try (var files = Files.walk(directory)) {
        for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
