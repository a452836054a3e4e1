package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import io.quorate.system.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new node serves an owner while the image of the home is still on its way.
class ForwardingIT {
  private static final String ROOT = "--user=root:secret";
  private static final String ANN = "--user=ann:secret";

  /// The image takes a minute at the lowest catch-up rate.
  private static final int MEGABYTES = 250;

  private static List<String> at(Cluster cluster, int node, String... arguments) {
    var command = new ArrayList<>(Cluster.quorate(arguments));
    command.add("--endpoints=" + cluster.endpoint(node));
    return command;
  }

  private static void fill(Cluster cluster) {
    var value = new byte[1_000_000];
    new Random(1).nextBytes(value);
    try (var node = Node.at(cluster.endpoint(1), "shop")) {
      for (int number = 0; number < MEGABYTES; number++) {
        node.put("large" + number, ByteString.copyFrom(value));
      }
    }
  }

  /// Asserts that a node has no replica of the home group yet, which proves that the calls so far
  /// were forwarded.
  private static void assertLacksTheHome(Cluster cluster, int node) {
    assertThat(cluster.log(node))
        .contains("group shop: this node is receiving a snapshot")
        .doesNotContain("group shop: this node has installed a snapshot");
  }

  /// A restart discards the part of the image that has arrived. This gives the next calls a whole
  /// minute, because on a busy machine all calls together take longer.
  private static void restartTransfer(Cluster cluster, int node) throws IOException {
    assertLacksTheHome(cluster, node);
    cluster.kill(node);
    cluster.start(node);
    cluster.awaitReady(node);
  }

  @Test
  void ownerWorksThroughANodeThatLacksTheHome(@TempDir Path directory) throws Exception {
    try (var cluster = Cluster.of(1, "forwarding", "--catch-up-rate=4194304").startAll()) {
      cluster.command("group", "create", "shop").success();
      fill(cluster);
      for (var user : List.of("root", "ann", "bob")) {
        cluster.command("user", "add", user + ":secret").success();
      }
      cluster.command("user", "grant-role", "root", "root").success();
      int joined = cluster.extend();
      try (var client = cluster.connect()) {
        client.membership().add(List.of(cluster.peerUrl(joined)));
      }
      cluster.command("auth", "enable").success();
      cluster.command("group", "set", "shop", "--owner=ann", ROOT).success();
      cluster.start(joined);
      cluster.awaitReady(joined);

      try (var watch = new Follow(at(cluster, joined, "watch", "color", "--rev=1", ANN))) {
        Cluster.run(at(cluster, joined, "put", "color", "red", ANN)).success();
        watch.await("red");
      }

      restartTransfer(cluster, joined);
      var stranger = at(cluster, joined, "get", "color", "--group=shop", "--user=bob:secret");
      assertThat(Cluster.run(stranger).err()).contains("permission denied");
      var hash = Cluster.run(at(cluster, joined, "endpoint", "hashkv", ANN));
      assertThat(hash.out() + hash.err()).contains("no replica of the group");

      restartTransfer(cluster, joined);
      var snapshot = directory.resolve("shop.db");
      Cluster.run(at(cluster, joined, "snapshot", "save", snapshot.toString(), ANN)).success();
      assertThat(Files.size(snapshot)).isGreaterThan(MEGABYTES * 1_000_000L);
      assertLacksTheHome(cluster, joined);
    }
  }
}
