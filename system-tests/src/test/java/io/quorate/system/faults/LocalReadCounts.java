package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/// Counts the local reads of each node, to show that a checked history includes some. Under
/// constant writes, it would have none.
final class LocalReadCounts {
  private final List<String> endpoints = new ArrayList<>();

  /// Gives each node a listener for the metrics of groups, from its next start.
  LocalReadCounts(Cluster cluster) throws IOException {
    for (int node = 1; node <= cluster.size(); node++) {
      endpoints.add(URI.create(cluster.peerUrl(node)).getHost() + ":" + FreePorts.next());
      cluster.addFlag(node, "--listen-metrics-urls=http://" + endpoints.getLast());
    }
  }

  /// Waits until each node has served this many local reads since its start, and returns the
  /// counts.
  List<Long> awaitAtEachNode(int least) {
    return endpoints.stream().map(endpoint -> await(endpoint, least)).toList();
  }

  private static long await(String endpoint, int least) {
    long count = 0;
    while (count < least) {
      long before = count;
      count =
          Awaitility.await("a local read at " + endpoint)
              .atMost(PATIENCE)
              .pollInterval(Duration.ofMillis(500))
              .until(() -> countAt(endpoint), now -> now > before);
    }
    return count;
  }

  private static long countAt(String endpoint) throws IOException {
    var url = URI.create("http://" + endpoint + "/metrics").toURL();
    try (var page = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(page.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("quorate_group_local_reads_total{"))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }
}
