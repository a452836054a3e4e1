package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import io.quorate.system.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A tenant undoes its own mistake with the commands of the manual.
@Tag(Suite.SAFETY)
class TenantRestoreIT {
  private static Cluster.Ran as(String user, Cluster cluster, String... arguments)
      throws Exception {
    var login = "--user=%s:%s".formatted(user, Homes.PASSWORD);
    return cluster.command(
        Stream.concat(Stream.of(arguments), Stream.of(login)).toArray(String[]::new));
  }

  @Test
  void administratorRestoresOnlyItsOwnGroup(@TempDir Path directory) throws Exception {
    var file = directory.resolve("ann.db").toString();
    try (var cluster = Cluster.of(3, "tenant-restore").startAll()) {
      Homes.create(cluster, "ann", "bob");
      try (var ann = Homes.connect(cluster, "ann")) {
        for (int i = 0; i < 40; i++) {
          ann.put("large" + i % 30, "x".repeat(200 << 10));
        }
        ann.put("color", "red");
      }
      as("ann", cluster, "role", "add", "reader").success();
      as("ann", cluster, "role", "grant-permission", "reader", "read", "color").success();
      as("ann", cluster, "compact", "35").success();
      as("ann", cluster, "snapshot", "save", file).success();
      as("ann", cluster, "put", "color", "blue").success();

      for (var refused :
          List.of(
              as("bob", cluster, "group", "restore", "home-ann", file, "--replace"),
              as(
                  "ann",
                  cluster,
                  "group",
                  "restore",
                  "home-ann",
                  file,
                  "--replace",
                  "--quota=8GiB"))) {
        assertThat(refused.exit()).isOne();
        assertThat(refused.err()).contains("permission denied");
      }
      var restore = as("ann", cluster, "group", "restore", "home-ann", file, "--replace");

      assertThat(restore.success()).contains("restored group home-ann");
      assertThat(restore.err()).doesNotContain("lost their permissions");
      assertThat(as("ann", cluster, "get", "color").success()).contains("red");
      assertThat(as("ann", cluster, "role", "get", "reader").success()).contains("color");
    }
  }
}
