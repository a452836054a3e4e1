package io.quorate.system.backup;

import static io.quorate.system.backup.RunningBackup.command;
import static io.quorate.system.backup.RunningBackup.json;
import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ByteSequence;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.ExclusiveFile;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.DebianPrograms;
import io.quorate.system.Etcd;
import io.quorate.system.Homes;
import io.quorate.system.SmallDisk;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `quorate backup` with real processes and disks.
class ContinuousBackupIT {
  private final Path home = Path.of("target", "it", "archive").toAbsolutePath();
  private final Path archive = home.resolve("archive");

  @BeforeEach
  void emptyHome() throws IOException {
    Directories.recreate(home);
  }

  /// Restores a backup on all nodes of a cluster, and starts them. The cluster must be a new one,
  /// because a restore refuses the old cluster id.
  private static void restore(Cluster cluster, Path backup) throws Exception {
    for (int node = 1; node <= cluster.size(); node++) {
      cluster.restore(node, backup).success();
    }
    cluster.startAll();
  }

  @Test
  @Tag(Suite.DOOR)
  void wrongDeleteIsUndoneInOneGroup() throws Exception {
    try (var cluster = Cluster.of(1, "archive-undo").startAll();
        var client = cluster.connect();
        var backup = new RunningBackup(archive, cluster)) {
      backup.awaitMark();
      client.groups().create("orders");
      var orders = client.inGroup("orders");
      orders.put("order/1", "tea");
      orders.put("order/2", "rice");
      cluster.command("del", "--prefix", "", "--group=orders").success();
      long last = orders.put("later", "").revision();
      client.put("other", "stays");
      backup.awaitMark();

      var changes =
          command("changes", archive, "order/", "--prefix", "--group=orders", "--deletes")
              .success();
      assertThat(changes)
          .containsPattern("4 +delete +order/2")
          .containsPattern("--group orders --moment \\S+:2r3,")
          .doesNotContain("put");
      assertRefused(command("extract", archive, archive.resolve("out")), "is inside the archive");
      var file = home.resolve("orders.db");
      var id = changes.replaceFirst("(?s).*--group orders --moment (\\S+),.*", "$1");
      assertThat(command("extract", archive, file, "--moment=" + id).success())
          .contains("of cluster " + id.split("-", 2)[0], "Its id is " + id);
      cluster.command("group", "restore", "orders", file.toString(), "--replace").success();

      assertThat(cluster.command("get", "", "--prefix", "--group=orders").success())
          .contains("tea", "rice")
          .doesNotContain("later");
      long next = orders.put("next", "").revision();
      assertThat(next).isGreaterThan(last + 1_000_000_000);
      assertThat(client.get("other")).isPresent();
      backup.awaitMark();
      assertThat(backup.process.terminate()).isZero();
      assertThat(json("extract", archive, home.resolve("all")).toString())
          .contains("\"orders\",\"revision\":" + next);
      try (var files = Files.list(archive)) {
        assertThat(files)
            .allSatisfy(each ->
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(each)))
                    .isEqualTo("rw-------"));
      }
    }
  }

  /// Two mistakes are undone in turn, and the second is the first change of the group that was
  /// restored after the first.
  @Test
  void undoKeepsThePermissionsAndCanBeRepeated() throws Exception {
    var root = "--user=root:" + Homes.PASSWORD;
    var clerk = "--user=clerk:word";
    try (var cluster = Cluster.of(1, "archive-roles").startAll()) {
      Homes.create(cluster, "shop");
      for (var line :
          List.of(
              "group create orders",
              "user add clerk:word",
              "role add clerks",
              "role grant-permission clerks readwrite order/ --prefix --group=orders",
              "user grant-role clerk clerks",
              "put order/1 tea --group=orders")) {
        cluster.command((line + " " + root).split(" ")).success();
      }
      try (var backup = new RunningBackup(archive, cluster, root)) {
        for (boolean keeps : List.of(true, false)) {
          backup.awaitMark();
          assertThat(cluster.command("del", "order/1", "--group=orders", clerk).success())
              .contains("1");
          backup.awaitMark();
          var changes = command("changes", archive, "order/1", "--group=orders", "--deletes");
          var id = changes.success().replaceFirst("(?s).*--group orders --moment (\\S+),.*", "$1");
          var file = home.resolve(keeps + ".db");
          command("extract", archive, file, "--moment=" + id).success();
          var restored =
              cluster.command(
                  "group",
                  "restore",
                  "orders",
                  file.toString(),
                  "--replace",
                  "--keep-permissions=" + keeps,
                  root);

          assertThat(restored.err()).contains(keeps ? "permissions again: clerks" : "have lost");
          assertThat(cluster.command("get", "order/1", "--group=orders", root).success())
              .contains("tea");
        }
      }
      var outdated = home.resolve("true.db").toString();
      var keeping =
          cluster.command(
              "group", "restore", "orders", outdated, "--replace", "--bump-revision=0", root);
      assertThat(keeping.err()).contains("fencing tokens repeat");
      assertThat(cluster.command("get", "order/1", "--group=orders", clerk).err())
          .contains("permission denied");
    }
  }

  @Test
  void baseIsSavedOnRequestAndVerifiedByItsHash() throws Exception {
    try (var cluster = Cluster.of(1, "archive-verify").startAll();
        var client = cluster.connect()) {
      try (var backup = new RunningBackup(archive, cluster)) {
        backup.awaitMark();
        client.put(
            Put.of(ByteSequence.of(new byte[] {-1, 0}), ByteSequence.of("x".repeat(100_000))));
        client.put("two\nlines", "");
        assertThat(command("base", archive).success()).contains("Generation 3 is complete");
        backup.awaitMark();

        assertThat(json("verify", archive, "--generation=1", "--max-age=1h").toString())
            .contains("\"comparedGroups\":1")
            .doesNotContain("\"generation\":3");
        assertThat(command("verify", archive, "--newest=1").success())
            .contains("No hash was compared");
      }
      for (var printed : List.of("base64:/wA=", "two\\nlines")) {
        assertThat(command("changes", archive, printed).success()).contains("put     " + printed);
      }
      assertThat(command("base", archive).err()).contains("no command is writing");
      var old = command("verify", archive, "--max-age=5s");
      assertThat(old.out()).contains("more than --max-age").doesNotContain("intact");
      assertThat(old.exit()).isOne();
    }
  }

  /// Each transaction writes its number to two groups.
  private static void keepCommitting(
      QuorateClient client, NavigableMap<Long, Long> acknowledgedAt) {
    for (long number = 1; ; number++) {
      var transaction = client.begin();
      transaction.put("number", String.valueOf(number));
      transaction.in("other").put("number", String.valueOf(number));
      if (transaction.commit()) {
        acknowledgedAt.put(System.currentTimeMillis(), number);
      }
    }
  }

  private static long numberIn(QuorateClient group) {
    return Long.parseLong(group.get("number").orElseThrow().value().toString());
  }

  @Test
  @Tag(Suite.TIMING)
  void lossOfAllHostsCostsAtMostTwoSeconds() throws Exception {
    var acknowledgedAt = new ConcurrentSkipListMap<Long, Long>();
    long killedAt;
    try (var cluster = Cluster.of(3, "archive-loss").startAll()) {
      try (var client = cluster.connect();
          var backup = new RunningBackup(archive, cluster)) {
        client.groups().create("other", "zab");
        backup.awaitMark();
        var _ =
            CompletableFuture.runAsync(
                () -> keepCommitting(client, acknowledgedAt), Thread::startVirtualThread);
        Awaitility.await()
            .atMost(PATIENCE.multipliedBy(3))
            .until(() ->
                acknowledgedAt.size() > 500
                    && acknowledgedAt.lastKey() - acknowledgedAt.firstKey() > 5_000);
        var pids =
            LongStream.of(backup.process.pid(), cluster.pid(1), cluster.pid(2), cluster.pid(3));
        killedAt = System.currentTimeMillis();
        pids.forEach(pid -> ProcessHandle.of(pid).orElseThrow().destroyForcibly());
      }

      command("extract", archive, home.resolve("last")).success();
    }
    try (var cluster = Cluster.of(3, "archive-loss-restored")) {
      restore(cluster, home.resolve("last"));

      try (var client = cluster.connect()) {
        assertThat(numberIn(client))
            .isEqualTo(numberIn(client.inGroup("other")))
            .isGreaterThanOrEqualTo(acknowledgedAt.floorEntry(killedAt - 2_000).getValue());
      }
      var old = json("list", archive);
      try (var backup = new RunningBackup(archive, cluster)) {
        backup.awaitMark();
        backup.process.await("archive of another cluster");
      }
      assertRefused(command("extract", archive, home.resolve("which")), "there are 2 archives");
      assertThat(json("list", archive, "--cluster=" + old.get("archive").getAsString()))
          .isEqualTo(old);
    }
  }

  private static void assertRefused(Ran ran, String why) {
    assertThat(ran.err()).contains(why);
    assertThat(ran.exit()).isEqualTo(2);
  }

  @Test
  void commandOutlivesItsDirectoryAndIsRestartableAfterItsCluster() throws Exception {
    try (var cluster = Cluster.of(1, "archive-removed").startAll();
        var backup = new RunningBackup(archive, cluster)) {
      backup.awaitMark();
      Directories.delete(Files.move(archive, home.resolve("removed")));
      backup.process.await("so a new one begins");
      backup.awaitMark(); // an earlier put would be part of the new base, and not a change
      cluster.command("put", "later", "yes").success();
      backup.awaitMark();
      assertThat(command("changes", archive, "later").success()).contains("later");
      assertRefused(cluster.command("backup", "run", archive.toString()), "another command");

      cluster.kill(1);
      Directories.delete(cluster.data(1));
      cluster.startAll();
      assertThat(backup.process.exit()).as("%s", backup.process.lines()).isOne();
    }
  }

  /// Version 0.7.0 names the files of an archive without a prefix, and locks the file `lock`.
  @Test
  void archiveThatAnOldCommandWritesIsRefused() throws Exception {
    try (var cluster = Cluster.of(1, "archive-old-writer").startAll()) {
      try (var backup = new RunningBackup(archive, cluster)) {
        backup.awaitMark();
      }
      try (var files = Files.list(archive)) {
        for (var file : files.toList()) {
          var name = file.getFileName().toString();
          Files.move(file, archive.resolve(name.substring(name.lastIndexOf('-') + 1)));
        }
      }
      try (var _ = ExclusiveFile.take(archive.resolve("lock"), archive)) {
        assertRefused(cluster.command("backup", "run", archive.toString()), "another command");
      }
    }
  }

  @Test
  void etcdIsRefusedAtOnce() throws Exception {
    try (var etcd = new Etcd("archive-etcd")) {
      assertRefused(command("run", archive, "--endpoints=" + etcd.endpoint()), "an etcd answers");
    }
  }

  @Test
  void commandOutlivesItsKillAndChangesOfTheCluster() throws Exception {
    try (var cluster = Cluster.of(3, "archive-changes").startAll();
        var client = cluster.connect()) {
      cluster.command("group", "create", "placed", "--replicas=2").success();
      var placed = client.inGroup("placed");
      try (var first = new RunningBackup(archive, cluster)) {
        first.awaitMark();
        assertRefused(
            cluster.command("backup", "run", archive.toString()), "another command is writing");
      }
      placed.put("while killed", "");
      try (var backup = new RunningBackup(archive, List.of("--endpoints=" + cluster.endpoint(1)))) {
        backup.awaitMark();
        client.groups().switchProtocol("default", "paxos");
        client.put("after the switch", "");
        cluster.command("group", "set", "default", "--replicas=2").success();
        cluster.command("member", "drain", "n1").success();
        cluster.command("member", "remove", "n1").success();
        cluster.kill(1);
        placed.put("after the removal", "");
        backup.awaitMark();

        assertThat(backup.metric("gaps_total")).as("%s", backup.process.lines()).isZero();
      }
      assertThat(json("list", archive).getAsJsonArray("generations")).hasSize(1);
      assertThat(command("changes", archive, "", "--prefix", "--group=placed").success())
          .contains("while killed", "after the removal");
      assertThat(command("verify", archive).success()).contains("The archive is intact");
    }
  }

  @Test
  void moveWhileTheCommandIsStoppedLeavesNoGap() throws Exception {
    try (var cluster = Cluster.of(3, "archive-former-replica").startAll();
        var client = cluster.connect()) {
      int holder = placeOnlyReplica(cluster);
      try (var backup = new RunningBackup(archive, cluster)) {
        backup.awaitMark();
      }
      client.inGroup("placed").put("before the move", "");
      cluster.command("member", "drain", "n" + holder).success();
      client.inGroup("placed").put("after the move", "");
      cluster.kill(holder);
      cluster.start(holder);
      try (var backup = new RunningBackup(archive, cluster)) {
        backup.awaitMark();
        assertThat(backup.metric("gaps_total")).as("%s", backup.process.lines()).isZero();
      }
      assertThat(command("changes", archive, "", "--prefix", "--group=placed").success())
          .contains("before the move", "after the move");
    }
  }

  /// Creates the group `placed`, and returns the node with its only replica.
  private static int placeOnlyReplica(Cluster cluster) throws Exception {
    cluster.command("group", "create", "placed", "--replicas=1").success();
    cluster.command("group", "set", "default", "--replicas=2").success();
    return IntStream.rangeClosed(1, 3)
        .filter(node -> cluster.log(node).contains("group placed:"))
        .findFirst()
        .orElseThrow();
  }

  /// A removed node takes its journal with it, so it waits for the backup's next poll before it
  /// leaves.
  @Test
  void moveOfTheOnlyReplicaLeavesNoGap() throws Exception {
    try (var cluster = Cluster.of(3, "archive-only-replica").startAll();
        var client = cluster.connect()) {
      int holder = placeOnlyReplica(cluster);
      var placed = client.inGroup("placed");
      try (var backup = new RunningBackup(archive, cluster)) {
        backup.awaitMark();
        placed.put("before the move", "");
        cluster.command("member", "drain", "n" + holder).success();
        cluster.command("member", "remove", "n" + holder).success();
        placed.put("after the move", "");
        backup.awaitMark();
        assertThat(backup.metric("gaps_total")).as("%s", backup.process.lines()).isZero();
      }
      assertThat(command("changes", archive, "", "--prefix", "--group=placed").success())
          .contains("before the move", "after the move");
      assertThat(command("verify", archive).success()).contains("The archive is intact");
    }
  }

  @Test
  void copyOfARunningArchiveIsRestoredWithItsUsers() throws Exception {
    var login = "--user=root:" + Homes.PASSWORD;
    try (var cluster = Cluster.of(1, "archive-copy").startAll()) {
      Homes.create(cluster, "shop");
      var denied =
          cluster.command("backup", "run", archive.toString(), "--user=shop:" + Homes.PASSWORD);
      assertThat(denied.exit()).isOne();
      assertThat(denied.err()).contains("role root");
      var copy = home.resolve("copy");
      try (var shop = Homes.connect(cluster, "shop");
          var backup = new RunningBackup(archive, cluster, login, "--base-interval=2s")) {
        backup.awaitMark();
        cluster.command("user", "add", "late:word", login).success();
        shop.put("copied", "yes");
        backup.awaitMark();
        var rclone = DebianPrograms.find("rclone", "rclone").toString();
        Cluster.run(
                List.of(
                    rclone,
                    "copy",
                    archive.toString(),
                    copy.toString(),
                    "--exclude",
                    "*.part",
                    "--local-no-check-updated",
                    "--config=/dev/null"))
            .success();
      }

      command("verify", copy).success();
      command("extract", copy, home.resolve("last")).success();
    }
    try (var cluster = Cluster.of(1, "archive-copy-restored")) {
      restore(cluster, home.resolve("last"));

      assertThat(cluster.command("get", "copied", "--user=shop:" + Homes.PASSWORD).success())
          .contains("yes");
      assertThat(cluster.command("user", "list", login).success()).contains("late");
    }
  }

  private static void write(QuorateClient client, int megabytes) {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 10 * megabytes; i++) {
      var value = new byte[100_000];
      random.nextBytes(value);
      client.put(Put.of(ByteSequence.of("key" + i % 10), ByteSequence.of(value)));
    }
  }

  @Test
  void journalRetentionBridgesAPause() throws Exception {
    var flags =
        new String[] {
          "--segment-bytes=1MiB", "--snapshot-bytes=1MiB", "--journal-retention-bytes=16MiB"
        };
    try (var cluster = Cluster.of(1, "archive-pause", flags).startAll();
        var client = cluster.connect()) {
      for (int megabytes : List.of(10, 40, 0)) {
        try (var backup = new RunningBackup(archive, cluster)) {
          backup.awaitMark();
          assertThat(backup.metrics())
              .contains("quorate_backup_gaps_total " + (megabytes == 0 ? 1 : 0))
              .containsPattern("gap_age_seconds " + (megabytes == 0 ? "\\d" : "\\+Inf"));
        }
        write(client, megabytes);
        cluster.terminate(1);
        cluster.startAll();
      }
      assertThat(command("list", archive).success()).containsOnlyOnce("gap");
    }
  }

  @Test
  void fullDiskKeepsTheLastGeneration() throws Exception {
    try (var disk = SmallDisk.mount(archive, "8m");
        var cluster = Cluster.of(1, "archive-full").startAll();
        var client = cluster.connect();
        var backup = new RunningBackup(archive, cluster, "--base-interval=1s")) {
      client.put("early", "");
      backup.process.await("generation 3 is complete");
      write(client, 12);
      backup.process.await("No space left on device");
      backup.process.await("deleted early");
      command("extract", archive, home.resolve("while-full")).success();

      disk.resize("100m");
      long last = client.put("late", "").revision();
      backup.awaitMark();
      assertThat(backup.process.terminate()).isZero();

      assertThat(json("extract", archive, home.resolve("last")).toString())
          .contains("\"revision\":%s,".formatted(last));
      command("verify", archive).success();
    }
  }
}
