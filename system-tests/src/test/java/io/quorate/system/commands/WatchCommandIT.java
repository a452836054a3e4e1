package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import io.quorate.system.Node;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests `quorate watch` with a cluster in which each node is killed once.
class WatchCommandIT {
  @Test
  void everyChangeIsPrintedOnceWhicheverNodeFails() throws Exception {
    try (var cluster = Cluster.of(3, "watch-command").startAll()) {
      var command =
          Cluster.quorate(
              "watch", "w/", "--prefix", "-o=json", "--endpoints=" + cluster.endpoints());
      try (var watch = new Follow(command)) {
        watch.await("begin");
        var expected = new ArrayList<String>();
        for (int node = 1; node <= cluster.size(); node++) {
          put(cluster, "before " + node, expected);
          watch.await("before " + node);
          cluster.kill(node);
          cluster.awaitLeader();
          put(cluster, "while " + node + " was away", expected);
          watch.await("while " + node + " was away");
          cluster.start(node);
          cluster.awaitReady(node);
        }
        assertThat(watch.terminate()).isZero();
        assertThat(
                watch.lines().stream()
                    .filter(line -> line.contains("\"type\":\"put\""))
                    .map(line ->
                        JsonParser.parseString(line)
                            .getAsJsonObject()
                            .getAsJsonObject("keyValue")
                            .get("value")
                            .getAsString()))
            .containsExactlyElementsOf(expected);
      }
    }
  }

  private static void put(Cluster cluster, String value, List<String> expected) {
    int leader = cluster.awaitLeader();
    try (var node = Node.at(cluster.endpoint(leader))) {
      node.put("w/key", value);
      expected.add(value);
    }
  }
}
