package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.RecordedCluster;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A group that 0.7.0 has filled migrates to a separate database, and is then copied as files.
@Tag(Suite.DATA)
class LargeGroupIT {
  private static final String GROUP = "large";

  @Test
  void groupOfVersion7MigratesAndIsReplacedAndDeleted() throws Exception {
    var recording = Releases.data("0.7.0").resolve("large-3-shared.tar.xz");
    try (var cluster = new RecordedCluster(recording, "large-group");
        var client =
            QuorateClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(PATIENCE)
                .retryFor(PATIENCE)
                .build()) {
      var processes = cluster.processes();
      var expected = Files.readAllLines(cluster.file("expected"));
      long filled = Long.parseLong(expected.getFirst());
      int hash = (int) Long.parseLong(expected.getLast());
      assertThat(databases(cluster, 1)).isEmpty();
      assertThat(sharedBytes(cluster, 1)).isGreaterThan(64 << 20);

      cluster.launchAll();
      awaitDatabase(cluster, 1);
      processes.kill(1); // most likely within its migration
      cluster.launch(1);
      IntStream.rangeClosed(1, 3).forEach(processes::awaitReady);
      cluster.awaitCurrentLevel(1, 2, 3);

      long last = client.inGroup(GROUP).put("new", "version").revision();
      for (int node = 1; node <= 3; node++) {
        awaitMigration(cluster, node);
        assertThat(hashAt(cluster, node, filled)).isEqualTo(hash);
      }

      processes.kill(3);
      Directories.delete(cluster.file("n3"));
      cluster.launch(3);
      var replace = Cluster.quorate("member", "replace", "n3", "--timeout=" + PATIENCE_SECONDS);
      replace.add("--endpoints=" + cluster.endpoint(1));
      Cluster.run(replace).success();
      assertThat(tables(databases(cluster, 3).getFirst()))
          .as("the files of a sender")
          .containsAnyElementsOf(tablesOfSenders(cluster));
      assertThat(hashAt(cluster, 3, last)).isEqualTo(hashAt(cluster, 2, last));

      client.groups().delete(GROUP);
      Awaitility.await().atMost(PATIENCE).until(() -> databases(cluster, 3).isEmpty());
    }
  }

  private static int hashAt(RecordedCluster cluster, int node, long revision) {
    try (var at = Node.at(cluster.endpoint(node), GROUP)) {
      at.get("hashed"); // waits until the node has caught up
      return at.hash(revision);
    }
  }

  private static void awaitDatabase(RecordedCluster cluster, int node) {
    Awaitility.await("a separate database without any write")
        .atMost(PATIENCE)
        .until(() -> !databases(cluster, node).isEmpty());
  }

  private static void awaitMigration(RecordedCluster cluster, int node) {
    Awaitility.await("the shared database has given its space back")
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> sharedBytes(cluster, node) < 1 << 20);
  }

  private static long sharedBytes(RecordedCluster cluster, int node) throws IOException {
    return tables(cluster.file("n" + node).resolve("groups/1")).stream()
        .mapToLong(Table::bytes)
        .sum();
  }

  private static List<Path> databases(RecordedCluster cluster, int node) throws IOException {
    try (var all = Files.list(cluster.file("n" + node).resolve("groups"))) {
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

  private static List<Table> tablesOfSenders(RecordedCluster cluster) throws IOException {
    var all = new ArrayList<>(tables(databases(cluster, 1).getFirst()));
    all.addAll(tables(databases(cluster, 2).getFirst()));
    return all;
  }
}
