package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupOptions;
import io.quorate.client.Put;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `quorate group measure` for a home that only one of two nodes has.
class GroupMeasureIT {
  private static Cluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = Cluster.of(2, "measure", "--bcrypt-cost=4");
    cluster.startAll().command("group", "create", "shop", "--replicas=1").success();
    Homes.create(cluster, "bob");
    try (var root = Homes.connect(cluster, "root")) {
      root.auth().addUser("ann", Homes.PASSWORD);
      root.groups().configure("shop", GroupOptions.NONE.owner("ann"));
      var shop = root.inGroup("shop");
      for (int i = 0; i < 3; i++) {
        shop.put("carts/" + i, "");
        shop.put("images/logo", "x".repeat(10_240));
      }
      shop.put("odd/\u001b[2J\n", "");
      shop.put(Put.of(ByteSequence.of(new byte[] {-1, 0}), ByteSequence.of("")));
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Cluster.Ran measure(int node, String user, String... arguments) throws Exception {
    var command = Cluster.quorate("group", "measure");
    command.addAll(List.of(arguments));
    command.add("--endpoints=" + cluster.endpoint(node));
    command.add("--user=%s:%s".formatted(user, Homes.PASSWORD));
    return Cluster.run(command);
  }

  private static JsonObject json(String... arguments) throws Exception {
    return JsonParser.parseString(measure(1, "root", arguments).success()).getAsJsonObject();
  }

  @Test
  void eachNodeShowsTheTablesToTheOwner() throws Exception {
    for (int node = 1; node <= 2; node++) {
      assertThat(measure(node, "ann", "shop").success())
          .startsWith("6 keys: 10.5 KiB live, 20.2 KiB of history in 2 old versions")
          .containsPattern("PREFIX\n30.3 KiB +10.1 KiB +20.2 KiB +1 +2  images/logo\n")
          .containsPattern(
              "largest by keys:\n.*\n.* 3 +0  carts/\n.* 3 +2  \\(in none of these rows\\)$")
          .contains("  odd/\\x1b[2J\\n\n", "  base64:/wA=\n");
    }
  }

  @Test
  void jsonAddsUpToTheSizeInUse() throws Exception {
    var all = json("shop", "-o=json");
    var total = all.getAsJsonObject("total");
    assertThat(total.get("liveBytes").getAsLong() + total.get("historyBytes").getAsLong())
        .isGreaterThanOrEqualTo(all.get("sizeInUse").getAsLong())
        .isCloseTo(all.get("sizeInUse").getAsLong(), within(1_000L));
    assertThat(all.get("byBytes").toString()).contains("\"prefixBase64\":\"/wA=\"");

    var below = json("shop", "--prefix=carts/", "--limit=2", "-o=json");
    assertThat(below.get("total"))
        .isEqualTo(
            JsonParser.parseString(
                "{prefix: 'carts/', keys: 3, liveBytes: 237, oldVersions: 0, historyBytes: 0}"));
    assertThat(below.getAsJsonArray("byBytes")).hasSize(2);
  }

  @Test
  void refusalsSayWhy() throws Exception {
    assertThat(measure(1, "bob", "shop").err()).contains("permission denied");
    assertThat(measure(1, "root", "none").err()).contains("group");
    assertThat(measure(1, "root", "shop", "--prefix=" + "x".repeat(1_025)).err())
        .contains("at most 1024 bytes");
    assertThat(measure(1, "root", "shop", "--separator=::").exit()).isEqualTo(2);
    assertThat(measure(1, "root", "shop", "--limit=1001").exit()).isEqualTo(2);
  }
}
