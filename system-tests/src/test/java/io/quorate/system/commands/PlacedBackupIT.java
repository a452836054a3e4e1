package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupOptions;
import io.quorate.system.Cluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Saves a cluster in which no node has all groups, and restores it onto fewer nodes.
class PlacedBackupIT {
  private static final List<String> GROUPS = List.of("one", "two", "three");

  @TempDir Path folder;

  @Test
  void backupIsRestoredOntoAnotherNumberOfNodes() throws Exception {
    var backup = folder.resolve("all");
    try (var cluster = Cluster.of(3, "placed-saved").startAll()) {
      try (var client = cluster.connect()) {
        for (var group : GROUPS) {
          client.groups().create(group, "", GroupOptions.NONE.replicas(1));
          client.inGroup(group).put("name", group);
        }
      }
      var saved =
          Cluster.run(
              Cluster.quorate(
                  "snapshot",
                  "save",
                  backup.toString(),
                  "--all-groups",
                  "-o",
                  "json",
                  "--endpoints",
                  cluster.endpoint(1)));
      assertThat(saved.success()).containsPattern("\"consistent\": ?true");
    }
    try (var cluster = Cluster.of(2, "placed-restored")) {
      cluster.restore(1, backup).success();
      cluster.restore(2, backup).success();
      cluster.startAll();
      try (var client = cluster.connect()) {
        for (var group : GROUPS) {
          assertThat(client.inGroup(group).get("name").orElseThrow().value()).hasToString(group);
          client.inGroup(group).put("name", "again");
        }
      }
    }
  }
}
