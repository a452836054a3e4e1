package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Codec;
import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.SharedCache;
import io.quorate.system.Cluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A backup contains an entry of a shared cache that was evicted later.
class CacheRestoreIT {
  @TempDir Path directory;

  private interface Step {
    void run() throws Exception;
  }

  private static QuorateClient connect(Cluster cluster, String group) {
    return QuorateClient.builder()
        .endpoints(cluster.endpoint(1))
        .group(group)
        .retryFor(PATIENCE)
        .build();
  }

  private static SharedCache<String> cache(QuorateClient client, String name, Consistency level) {
    return SharedCache.builder(client, name, Codec.STRING)
        .consistency(level)
        .lookupTimeout(PATIENCE)
        .failingWhenUnavailable()
        .build();
  }

  /// Checks that no reader gets an evicted entry after a restore. Each reader has a cache of its
  /// own, because the first one would clear a common cache for all.
  private void check(Cluster cluster, String group, Step restore) throws Exception {
    try (var running = connect(cluster, group)) {
      var strict = cache(running, "strict", Consistency.linearizable());
      var near = cache(running, "near", Consistency.eventual());
      var caches = List.of(strict, near, cache(running, "later", Consistency.linearizable()));
      caches.forEach(each -> each.put("tea", "old"));
      try (var open = strict.change()) {
        open.evict("rum"); // nobody would end this change in the restored data
        cluster.command("snapshot", "save", backup(), "--group", group).success();
      }
      caches.forEach(each -> each.evict("tea"));

      restore.run();

      try (var started = connect(cluster, group)) {
        assertThat(started.get("quorate/cache/later/entries/tea")).isPresent();
        var later = cache(started, "later", Consistency.linearizable());
        for (var each : List.of(near, strict, later)) {
          assertThat(each.get("tea")).as(each.name()).isEmpty();
          each.get("tea", key -> "new");
          assertThat(cache(started, each.name(), Consistency.linearizable()).get("tea"))
              .contains("new");
          assertThat(each.lookup("rum").store("new")).as(each.name()).isTrue();
        }
      }
    }
  }

  private String backup() {
    return directory.resolve("backup").toString();
  }

  private static String[] command(boolean keepsRevisions, String... words) {
    var all = new ArrayList<>(List.of(words));
    if (keepsRevisions) {
      all.add("--bump-revision=0");
    }
    return all.toArray(String[]::new);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoredGroupHasNoEvictedEntry(boolean keepsRevisions) throws Exception {
    try (var cluster = Cluster.of(1, "cache-group").startAll()) {
      cluster.command("group", "create", "shop").success();
      var restore = command(keepsRevisions, "group", "restore", "shop", backup(), "--replace");
      check(cluster, "shop", () -> cluster.command(restore).success());
    }
  }

  /// The new cluster has the same id, and gives the group the same number.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void groupInARebuiltClusterHasNoEvictedEntry(boolean keepsRevisions) throws Exception {
    try (var cluster = Cluster.of(1, "cache-rebuilt").startAll()) {
      cluster.command("group", "create", "shop").success();
      check(
          cluster,
          "shop",
          () -> {
            cluster.kill(1);
            cluster.data(1, directory.resolve("empty"));
            cluster.startAll();
            cluster
                .command(command(keepsRevisions, "group", "restore", "shop", backup()))
                .success();
          });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoredClusterHasNoEvictedEntry(boolean keepsRevisions) throws Exception {
    try (var cluster = Cluster.of(1, "cache-cluster").startAll()) {
      var peer = "http://127.0.0.1:" + cluster.peerPort(1);
      var data = directory.resolve("restored");
      var restore =
          command(
              keepsRevisions,
              "snapshot",
              "restore",
              backup(),
              "--name=n1",
              "--data-dir=" + data,
              "--initial-cluster=n1=" + peer,
              "--initial-advertise-peer-urls=" + peer);
      check(
          cluster,
          "default",
          () -> {
            cluster.kill(1);
            cluster.data(1, data);
            Cluster.run(Cluster.quorate(restore)).success();
            cluster.startAll();
          });
    }
  }
}
