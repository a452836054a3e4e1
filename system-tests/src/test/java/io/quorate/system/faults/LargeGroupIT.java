package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A group that 0.7.0 has filled migrates to a separate database, and is then copied as files.
@Tag(Suite.UPGRADE)
class LargeGroupIT {
  private static final String GROUP = "large";

  /// Each value stays below the size from which it would go to a file of values.
  private static final int RANDOM_BYTES = 660;

  private static final int KEYS_PER_WRITE = 100;
  private static final int WRITES = 1_000;

  private final Random random = new Random(1);

  @Test
  void groupOfTheLastReleaseMigratesAndIsReplacedAndDeleted() throws Exception {
    var earlier = Releases.build("0.7.0");
    var old = Cluster.of(3, "large-group");
    IntStream.rangeClosed(1, 3).forEach(node -> old.useBuild(node, earlier));
    try (var cluster = old.startAll();
        var client = cluster.connect()) {
      client.groups().create(GROUP);
      var group = client.inGroup(GROUP);
      long filled = fill(group);
      int hash = hashAt(cluster, 1, filled);

      restart(cluster, 1, Built.ROOT);
      restart(cluster, 2, Built.ROOT);
      group.put("mixed", "versions");
      assertThat(databases(cluster, 1)).isEmpty();
      restart(cluster, 3, Built.ROOT);
      awaitDatabase(cluster, 1);
      cluster.kill(1); // most likely within its migration
      cluster.start(1);
      cluster.awaitReady(1);

      long last = group.put("new", "version").revision();
      for (int node = 1; node <= 3; node++) {
        awaitMigration(cluster, node);
        assertThat(hashAt(cluster, node, filled)).isEqualTo(hash);
      }

      cluster.terminate(2);
      cluster.useBuild(2, earlier);
      cluster.start(2);
      assertThat(cluster.awaitExit(2)).isNotZero();
      restart(cluster, 2, Built.ROOT);

      cluster.kill(3);
      cluster.wipe(3);
      cluster.start(3);
      cluster.command("member", "replace", "n3").success();
      assertThat(tables(databases(cluster, 3).getFirst()))
          .as("the files of a sender")
          .containsAnyElementsOf(tablesOfSenders(cluster));
      assertThat(hashAt(cluster, 3, last)).isEqualTo(hashAt(cluster, 2, last));

      client.groups().delete(GROUP);
      Awaitility.await().atMost(PATIENCE).until(() -> databases(cluster, 3).isEmpty());
    }
  }

  /// @return the last revision
  private long fill(QuorateClient group) {
    long revision = 0;
    for (int write = 0; write < WRITES; write++) {
      var puts = new Put[KEYS_PER_WRITE];
      for (int i = 0; i < puts.length; i++) {
        puts[i] = Put.of("key/%s/%s".formatted(write, i), randomText(RANDOM_BYTES));
      }
      group.txn().then(puts).commit();
      if (write % 100 == 0) {
        revision = group.put("in a file/" + write, randomText(600_000)).revision();
      }
    }
    return Math.max(revision, group.put("last", "").revision());
  }

  private String randomText(int bytes) {
    var noise = new byte[bytes];
    random.nextBytes(noise);
    return Base64.getEncoder().encodeToString(noise);
  }

  private static void restart(Cluster cluster, int node, Path build) throws Exception {
    if (cluster.isUp(node)) {
      cluster.terminate(node);
    }
    cluster.useBuild(node, build);
    cluster.start(node);
    cluster.awaitReady(node);
  }

  private static int hashAt(Cluster cluster, int node, long revision) {
    try (var at = Node.at(cluster.endpoint(node), GROUP)) {
      at.get("last"); // waits until the node has caught up
      return at.hash(revision);
    }
  }

  private static void awaitDatabase(Cluster cluster, int node) {
    Awaitility.await("a separate database without any write")
        .atMost(PATIENCE)
        .until(() -> !databases(cluster, node).isEmpty());
  }

  private static void awaitMigration(Cluster cluster, int node) {
    Awaitility.await("the shared database has given its space back")
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> {
          var sizes = tables(cluster.data(node).resolve("groups/1")).stream();
          return sizes.mapToLong(Table::bytes).sum() < 1 << 20;
        });
  }

  private static List<Path> databases(Cluster cluster, int node) throws IOException {
    try (var all = Files.list(cluster.data(node).resolve("groups"))) {
      return all.filter(each -> each.getFileName().toString().startsWith("group-")).toList();
    }
  }

  private record Table(String name, long bytes) {}

  private static List<Table> tables(Path database) throws IOException {
    try (var all = Files.list(database)) {
      return all.filter(file -> file.toString().endsWith(".sst"))
          .map(file -> new Table(file.getFileName().toString(), file.toFile().length()))
          .toList();
    }
  }

  private static List<Table> tablesOfSenders(Cluster cluster) throws IOException {
    var all = new ArrayList<>(tables(databases(cluster, 1).getFirst()));
    all.addAll(tables(databases(cluster, 2).getFirst()));
    return all;
  }
}
