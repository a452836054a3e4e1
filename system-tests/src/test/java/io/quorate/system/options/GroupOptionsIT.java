package io.quorate.system.options;

import static io.quorate.system.LocalNodes.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.GroupOptions;
import io.quorate.client.GroupStatus;
import io.quorate.client.QuorateClient;
import io.quorate.system.LocalNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The effects of the options of a group, in each [Way] of setting them.
class GroupOptionsIT {
  private final LocalNodes nodes;

  GroupOptionsIT(@TempDir Path directory) throws IOException {
    nodes = new LocalNodes(directory, 1);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void ownerWritesToItsGroup() throws Exception {
    nodes.start("--bcrypt-cost=4");
    nodes.enableAuth();
    var root = nodes.client(1);
    for (var way : Way.values()) {
      var user = "owner-of-" + way.group();
      root.auth().addUser(user, "secret");
      way.make(nodes, GroupOptions.NONE.owner(user), "--owner=" + user);

      nodes.client(1, QuorateClient.builder().user(user, "secret")).put("owner", user);
      assertThat(root.inGroup(way.group()).get("owner").orElseThrow().value()).hasToString(user);
    }
  }

  @Test
  void quotaRefusesPuts() throws Exception {
    nodes.start();
    var client = nodes.client(1);
    var large = "x".repeat(100_000);
    for (var way : Way.values()) {
      way.make(nodes, GroupOptions.NONE.quota(64 << 10), "--quota=64KiB");
      var group = client.inGroup(way.group());
      group.put("small", "x");
      assertThatThrownBy(() -> group.put("large", large), "%s", way)
          .hasMessageContaining("space exceeded");
    }
    client.put("large", large);
  }

  @Test
  void newGroupsKeepTheHistoryThatFits() throws Exception {
    nodes.start("--quota-backend-bytes=2MiB");
    var client = nodes.client(1);
    client.groups().create("new", "");
    client.groups().create("all", "", GroupOptions.NONE.retain(Duration.ZERO));
    client.groups().create("of-etcd", "", GroupOptions.NONE.fitHistory(false));
    assertThat(client.groups().fittingHistory()).containsOnly("default", "new");

    overwrite(client);
    overwrite(client.inGroup("new"));
    for (var name : List.of("all", "of-etcd")) {
      assertThatThrownBy(() -> overwrite(client.inGroup(name)), name)
          .hasMessageContaining("space exceeded");
    }
  }

  @Test
  void retentionOfZeroInTheFlagsKeepsAllHistoryOfNewGroups() throws Exception {
    nodes.start("--quota-backend-bytes=2MiB", "--auto-compaction-retention=0");
    assertThat(nodes.client(1).groups().fittingHistory()).isEmpty();
    assertThatThrownBy(() -> overwrite(nodes.client(1))).hasMessageContaining("space exceeded");
  }

  private static void overwrite(QuorateClient group) {
    for (int i = 0; i < 100; i++) {
      group.put("status", "x".repeat(100_000));
    }
  }

  @Test
  void callsBeyondTheRateAreRefused() throws Exception {
    nodes.start();
    try (var client = withoutRetries()) {
      for (var way : Way.values()) {
        way.make(nodes, GroupOptions.NONE.maxCalls(2), "--max-calls=2");
        var group = client.inGroup(way.group()).async();
        var gets = Stream.generate(() -> group.get("key")).limit(20).toList();
        assertThatThrownBy(() -> gets.forEach(CompletableFuture::join), "%s", way)
            .hasMessageContaining("too many requests");
      }
    }
  }

  @Test
  void writesBeyondTheRateAreRefused() throws Exception {
    nodes.start();
    try (var client = withoutRetries()) {
      for (var way : Way.values()) {
        way.make(nodes, GroupOptions.NONE.maxWriteBytes(1 << 10), "--max-write-bytes=1KiB");
        var group = client.inGroup(way.group());
        group.put("large", "x".repeat(100_000));
        assertThatThrownBy(() -> group.put("small", "x"), "%s", way)
            .hasMessageContaining("too many requests");
        assertThat(group.get("large")).isPresent();
      }
    }
  }

  private QuorateClient withoutRetries() {
    return QuorateClient.connect(nodes.client(1).addresses()).writingPlainly();
  }

  @Test
  void groupLivesOnAsManyNodesAsItHasReplicas() throws Exception {
    nodes.start(LocalNodes.CALM);
    nodes.grow(LocalNodes.CALM);
    for (var way : Way.values()) {
      way.make(nodes, GroupOptions.NONE.replicas(1), "--replicas=1");
    }
    var membership = nodes.client(1).membership();
    assertThat(membership.placement().group("default").orElseThrow().voters()).hasSize(2);
    for (var way : Way.values()) {
      await()
          .until(
              () -> membership.placement().group(way.group()).orElseThrow().voters().size() == 1);
    }
  }

  @Test
  void groupLivesAndIsLedInItsZones() throws Exception {
    nodes.start("--zone=far");
    nodes.grow("--zone=a");
    nodes.grow("--zone=b");
    var options = GroupOptions.NONE.replicas(2).zones("a", "b").learnerZones("far").leaderZone("b");
    for (var way : Way.values()) {
      way.make(
          nodes, options, "--replicas=2", "--zones=a,b", "--learner-zones=far", "--leader-zone=b");
    }
    var client = nodes.client(1);
    var ids = Stream.of(1, 2, 3).map(node -> nodes.client(node).status().nodeId()).toList();
    for (var way : Way.values()) {
      await()
          .untilAsserted(() -> {
            var group = client.membership().placement().group(way.group()).orElseThrow();
            assertThat(group.voters()).containsExactlyInAnyOrder(ids.get(1), ids.get(2));
            assertThat(group.learners()).containsExactly(ids.get(0));
            assertThat(client.groups().list())
                .filteredOn(each -> each.name().equals(way.group()))
                .extracting(GroupStatus::leaderNodeId)
                .containsExactly(ids.get(2));
          });
    }
  }

  @Test
  void oldHistoryIsCompacted() throws Exception {
    nodes.start();
    var client = nodes.client(1);
    for (var way : Way.values()) {
      way.make(
          nodes, GroupOptions.NONE.retain(Duration.ofSeconds(1)), "--auto-compaction-retention=1s");
      client.inGroup(way.group()).put("a", "b");
    }
    for (var way : Way.values()) {
      await().until(() -> compacted(client.inGroup(way.group())) == 2);
    }
  }

  @Test
  void groupKeepsItsHistoryUntilItFollowsTheFlags() throws Exception {
    nodes.start("--auto-compaction-retention=1s");
    var client = nodes.client(1);
    client.groups().create("orders", "", GroupOptions.NONE.retain(Duration.ZERO));
    var orders = client.inGroup("orders");
    orders.put("a", "b");
    client.put("a", "b");
    await().until(() -> compacted(client) == 2);
    assertThat(compacted(orders)).isNotPositive();

    client.groups().configure("orders", GroupOptions.NONE.retainByFlags());
    await().until(() -> compacted(orders) == 2);
  }

  static long compacted(QuorateClient group) {
    return group.maintenance().hashKeyValues(0).compactRevision();
  }
}
