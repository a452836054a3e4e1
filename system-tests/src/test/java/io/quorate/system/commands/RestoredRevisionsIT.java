package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One backup is restored in each way, without an option for revisions.
@Tag(Suite.SAFETY)
class RestoredRevisionsIT {
  private static final Query TOKEN = Query.of(KeyRange.prefix("token"));
  private static final List<String> GROUPS = List.of("default", "orders");

  @TempDir Path folder;

  /// @param lost a revision that was written after the backup, which ends at revision 2
  /// @return the revision of a new write, which serves as the next fencing token
  private static long assertContinuesAbove(QuorateClient group, long lost) {
    assertThat(group.get(TOKEN.at(2)).keyValues().getFirst().value()).hasToString("saved");
    assertThatThrownBy(() -> group.get(TOKEN.at(lost))).hasMessageContaining("compacted");
    long token = group.put("token", "").revision();
    assertThat(token).isGreaterThan(lost);
    return token;
  }

  private static void assertStartNeedsStore(Cluster cluster) throws Exception {
    var store = cluster.data(1).resolve("store");
    var aside = Files.move(store, cluster.data(1).resolve("aside"));
    cluster.start(1);
    assertThat(cluster.awaitExit(1)).isNotZero();
    assertThat(cluster.log(1)).contains("put the files back");
    Files.move(aside, store);
  }

  private static void restoreWithADamagedFile(Cluster cluster, Path backup) throws Exception {
    var list = backup.resolve("groups.txt");
    var lines = Files.readAllLines(list);
    Files.write(list, lines.stream().filter(line -> !line.endsWith("broken")).toList());
    var cut = Cluster.run(Cluster.quorate("snapshot", "status", backup.toString()));
    assertThat(cut.exit()).isEqualTo(3);
    assertThat(cut.err()).contains("the group broken is left out", "no checksum");

    Files.writeString(list, String.join("\r\n", lines), StandardCharsets.UTF_16);
    Files.writeString(backup.resolve("broken.db"), "");
    var status = Cluster.run(Cluster.quorate("snapshot", "status", backup.toString()));
    for (var ran : List.of(status, cluster.restore(1, backup))) {
      assertThat(ran.exit()).isEqualTo(3);
      assertThat(ran.err()).contains("the group broken is left out", "too short");
    }
  }

  @Test
  void noTokenRepeats() throws Exception {
    var backup = folder.resolve("backup");
    var orders = backup.resolve("orders.db").toString();
    var export = folder.resolve("etcd.db").toString();
    long seen = 3;
    try (var cluster = Cluster.of(1, "restored-revisions").startAll()) {
      try (var client = cluster.connect()) {
        client.groups().create("broken", "raft");
        client.groups().create("orders", "zab");
        GROUPS.forEach(group -> client.inGroup(group).put("token", "saved"));
        cluster.command("snapshot", "save", backup.toString(), "--all-groups").success();
        cluster.command("snapshot", "save", export, "--group=orders", "--format=etcd").success();
        for (int round = 0; round < 2; round++) {
          cluster.command("group", "restore", "orders", orders, "--replace").success();
          seen = assertContinuesAbove(client.inGroup("orders"), seen);
        }
        client.groups().delete("orders");
        cluster.command("group", "restore", "orders", export).success();
        seen = assertContinuesAbove(client.inGroup("orders"), seen);
        assertThat(
                cluster.command("group", "restore", "copy", orders, "--bump-revision=0").success())
            .contains("restored group copy at revision 2");
      }
    }
    try (var cluster = Cluster.of(1, "restored-revisions-again")) {
      for (int round = 0; round < 2; round++) {
        cluster.wipe(1);
        if (round == 0) {
          cluster.restore(1, backup).success();
          assertStartNeedsStore(cluster);
        } else {
          restoreWithADamagedFile(cluster, backup);
        }
        try (var client = cluster.startAll().connect()) {
          assertThat(client.groups().list()).hasSize(round == 0 ? 3 : 2);
          long lost = seen;
          seen =
              GROUPS.stream()
                  .mapToLong(group -> assertContinuesAbove(client.inGroup(group), lost))
                  .max()
                  .orElseThrow();
        }
        cluster.kill(1);
      }

      cluster.start(1, "--force-new-cluster");
      cluster.awaitReady(1);
      try (var client = cluster.connect()) {
        assertThat(client.put("token", "").revision()).isGreaterThan(seen + 1_000);
        // A store keeps only one gap in its revisions, so the history before the previous restore
        // is gone.
        assertThatThrownBy(() -> client.get(TOKEN.at(2))).hasMessageContaining("compacted");
        assertThat(client.inGroup("orders").get("token")).isPresent();
      }
    }
  }
}
