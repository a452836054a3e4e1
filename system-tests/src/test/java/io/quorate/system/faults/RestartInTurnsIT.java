package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restarts of several nodes, with real processes and signals.
class RestartInTurnsIT {
  @Test
  void nodesThatGetTheSignalTogetherStopOneAtATime() throws Exception {
    try (var cluster = Cluster.of(3, "restart-in-turns", "--stop-wait=1h").startAll()) {
      cluster.awaitSuccess("status");
      var waiting = new ArrayList<>(List.of(1, 2, 3));
      for (int node : waiting) {
        cluster.signal(node, "TERM");
      }
      while (!waiting.isEmpty()) {
        Awaitility.await().until(() -> waiting.stream().anyMatch(node -> !cluster.isUp(node)));
        int stopped = waiting.stream().filter(node -> !cluster.isUp(node)).findAny().orElseThrow();
        assertThat(cluster.terminate(stopped)).isZero();
        cluster.awaitSuccess("put", "key", "value");
        assertThat(cluster.runningEndpoints()).hasSize(2);
        waiting.remove(Integer.valueOf(stopped));
        cluster.start(stopped);
      }
    }
  }

  @Test
  void nodeStopsWhenItsTimeIsOver() throws Exception {
    try (var cluster = Cluster.of(3, "stop-wait-over", "--stop-wait=3s").startAll()) {
      cluster.kill(3);
      cluster.awaitSuccess("put", "key", "value");
      assertThat(cluster.terminate(1)).isZero();
      assertThat(cluster.log(1)).contains("cannot count on n1, n3", "--stop-wait is over");
    }
  }

  /// At a restart, a node resolves the names of its peers early, to decide whether it warms up. The
  /// JVM must not keep these answers. The test raises the lifetime of the JVM's DNS cache from its
  /// default of 30 seconds to an hour.
  @Test
  void restartedNodesFindEachOtherAsSoonAsTheirNamesAreRight(@TempDir Path home) throws Exception {
    var hosts = Files.writeString(home.resolve("hosts"), "127.0.0.1 peer.test\n");
    var program = Cluster.quorate("server");
    program.add(1, "QUORATE_JAVA_OPTS=-Dsun.net.inetaddr.ttl=3600 -Djdk.net.hosts.file=" + hosts);
    try (var cluster = Cluster.of(3, "moved-peers")) {
      for (int node = 1; node <= 3; node++) {
        cluster.useProgram(node, program);
        startWithNames(cluster, node);
      }
      IntStream.rangeClosed(1, 3).forEach(cluster::awaitReady);
      IntStream.rangeClosed(1, 3).forEach(cluster::kill);

      Files.writeString(hosts, "127.0.0.9 peer.test\n");
      for (int node = 1; node <= 3; node++) {
        startWithNames(cluster, node);
        cluster.awaitLog(node, "keep failing");
      }
      Files.writeString(hosts, "127.0.0.1 peer.test\n");
      IntStream.rangeClosed(1, 3).forEach(cluster::awaitReady);
    }
  }

  private static void startWithNames(Cluster cluster, int node) throws IOException {
    cluster.startWith(
        node,
        cluster.flags(node).stream()
            .filter(flag -> !flag.startsWith("--warm-up"))
            .map(flag ->
                flag.startsWith("--initial") ? flag.replace("127.0.0.1", "peer.test") : flag)
            .toArray(String[]::new));
  }
}
