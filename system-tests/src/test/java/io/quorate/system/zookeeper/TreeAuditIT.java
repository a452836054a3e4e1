package io.quorate.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TreeAuditIT {
  @TempDir Path folder;

  @Test
  void eachRequestHasItsOperationResultAndRevision() throws Exception {
    var log = folder.resolve("audit.log");
    try (var cluster = TreeCluster.withGroup(1, "audit", "--audit-log=" + log)) {
      var client = TreeCluster.connect(cluster.addresses());
      client.addAuthInfo("digest", "ann:secret".getBytes(UTF_8));
      // These three asynchronous creates usually share one command in the log.
      for (var path : List.of("/safe", "/safe", "/other")) {
        client.create(path, null, READ_ACL_UNSAFE, PERSISTENT, (_, _, _, _) -> {}, null);
      }
      assertThat(client.exists("/other", false).getCzxid()).isEqualTo(4);
      assertThatThrownBy(() -> client.setData("/safe", null, -1))
          .isInstanceOf(KeeperException.NoAuthException.class);
      var create = Op.create("/new", null, OPEN_ACL_UNSAFE, PERSISTENT);
      assertThatThrownBy(() -> client.multi(List.of(create, Op.delete("/missing", -1), create)))
          .isInstanceOf(KeeperException.NoNodeException.class);
      client.multi(List.of(create));
      client.multi(List.of(Op.check("/new", -1)));
      client.exists("/missing", false);
      client.close();
      cluster.nodes.terminate(1);
    }

    var requests =
        Files.readAllLines(log).stream()
            .filter(line -> line.contains("ZooKeeper/"))
            .map(line -> JsonParser.parseString(line).getAsJsonObject())
            .map(line ->
                Stream.of("call", "outcome", "revision", "identities")
                    .filter(line::has)
                    .map(field -> line.get(field).getAsString())
                    .collect(Collectors.joining(" ")));
    assertThat(requests)
        .containsExactly(
            "ZooKeeper/CreateSession OK 2",
            "ZooKeeper/Authenticate OK digest:ann",
            "ZooKeeper/Create OK 3 digest:ann",
            "ZooKeeper/Create NODE_EXISTS digest:ann",
            "ZooKeeper/Create OK 4 digest:ann",
            "ZooKeeper/Exists OK digest:ann",
            "ZooKeeper/SetData NO_AUTH digest:ann",
            "ZooKeeper/Multi NO_NODE digest:ann",
            "ZooKeeper/Multi OK 5 digest:ann",
            "ZooKeeper/Multi OK digest:ann",
            "ZooKeeper/Exists NO_NODE digest:ann",
            "ZooKeeper/CloseSession OK 6 digest:ann");
    assertThat(log).content().doesNotContain("secret", "/safe");
  }
}
