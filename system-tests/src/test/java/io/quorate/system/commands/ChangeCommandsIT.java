package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.server.config.Version;
import io.quorate.system.Cluster;
import java.util.ArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// The commands that change members and protocols.
class ChangeCommandsIT {
  private static JsonObject json(Cluster cluster, String... arguments) throws Exception {
    var command = cluster.commandLine(arguments);
    command.add("--output=json");
    return JsonParser.parseString(Cluster.run(command).success()).getAsJsonObject();
  }

  private static void fails(Cluster.Ran ran, int exit, String... parts) {
    assertThat(ran.exit()).as("%s", ran).isEqualTo(exit);
    assertThat(ran.err()).contains(parts);
  }

  @Test
  void nodeJoinsWithThePrintedFlags() throws Exception {
    try (var cluster = Cluster.of(1, "member-commands").startAll()) {
      var url = cluster.peerUrl(cluster.extend());
      fails(cluster.command("member", "add", "n1", "--peer-urls=" + url), 2, "member replace n1");
      var added = json(cluster, "member", "add", "n2", "--learner", "--peer-urls=" + url);
      var id = added.get("node").getAsString();
      assertThat(cluster.awaitSuccess("status"))
          .contains(
              Version.QUORATE, "under way: %s waits for an empty node at %s".formatted(id, url));
      fails(cluster.command("member", "promote", id), 1, "did not answer: start it if it is down");

      var flags = new ArrayList<>(cluster.flags(2));
      flags.removeIf(flag -> flag.matches("--(name|initial-.*)=.*"));
      added.getAsJsonArray("flags").asList().stream()
          .map(JsonElement::getAsString)
          .forEach(flags::add);
      cluster.startWith(2, flags.toArray(String[]::new));
      cluster.awaitMembers("n1", "n2");
      // The cluster refuses a promotion while the learner lags, or is slow to answer.
      assertThat(cluster.awaitSuccess("member", "promote", "n2")).isEqualTo("promoted n2 (%s)", id);
      cluster.awaitMembers("n1", "n2");
      assertThat(json(cluster, "status").getAsJsonArray("members").asList())
          .extracting(each -> each.getAsJsonObject().get("votingGroups").getAsInt())
          .containsExactly(1, 1);

      var other = url.replace("127.0.0.1", "localhost");
      cluster.command("member", "update", id, "--peer-urls=" + other).success();
      assertThat(cluster.command("member", "list").success()).contains(other);
      fails(cluster.command("member", "replace", "n2"), 1, "n2");
      fails(cluster.command("member", "remove", "n3"), 2, "no member has the name or ID \"n3\"");
      assertThat(json(cluster, "member", "remove", "n1").get("name").getAsString()).isEqualTo("n1");
      assertThat(cluster.awaitExit(1)).isZero();
      cluster.command("put", "key", "value").success();
    }
  }

  @Test
  void optionsChangeAndQuorumsAreProtected() throws Exception {
    try (var cluster = Cluster.of(3, "protocol-commands").startAll()) {
      cluster.command("group", "create", "orders").success();
      assertThat(cluster.command("protocol", "switch", "raft", "--leader-lease=500ms").success())
          .startsWith("group default now uses raft (leases of 500 ms");
      fails(cluster.command("protocol", "switch", "zab"), 1, "lease");
      assertThat(cluster.command("protocol", "switch", "raft").success()).contains("already uses");
      var switched =
          json(
              cluster,
              "protocol",
              "switch",
              "paxos",
              "--group=orders",
              "--electing-quorum=3",
              "--deciding-quorum=3");
      assertThat(switched.get("options").getAsString()).contains("3 elect, 3 decide");
      assertThat(switched.get("era").getAsInt()).isEqualTo(2);

      cluster.kill(3);
      try (var client = cluster.connect()) {
        Awaitility.await()
            .atMost(PATIENCE)
            .until(() ->
                client.membership().changes().nodes().stream().anyMatch(each -> !each.isUp()));
        client.put("a quorum", "remains");
      }
      fails(cluster.command("member", "remove", "n2"), 1, "etcdserver: unhealthy cluster: ", "n3");
      fails(cluster.command("protocol", "switch", "raft", "--electing-quorum=3"), 1, "n3");
      assertThat(cluster.command("group", "delete", "orders", "--force").success())
          .isEqualTo("deleted group orders");
      cluster.command("member", "remove", "n3").success();
      cluster.awaitMembers("n1", "n2");
    }
  }

  @Test
  void bankKeepsItsMoneyThroughASwitchAndAKill() throws Exception {
    var out = Cluster.run(Cluster.quorate("demo", "bank", "--seconds=6", "--clients=2")).success();
    assertThat(out).contains("group raft switched to Zab", "and started again");
  }
}
