package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.base.Bytes;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.RecordedCluster;
import io.quorate.system.Releases;
import io.quorate.system.SmallDisk;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fills real file systems, and follows "A full disk" in `docs/operations/recovery.md`.
class FullDiskIT {
  private static final String[] SMALL_JOURNAL = {
    "--segment-bytes=4194304", "--snapshot-bytes=4194304"
  };
  private static final int DISK_MEBIBYTES = 192;
  private static final String NO_SPACE = "database space exceeded";

  private final List<SmallDisk> disks = new ArrayList<>();
  private final Random random = new Random(2);
  private int keys;

  @AfterEach
  void unmount() throws IOException {
    for (var disk : disks) {
      disk.close();
    }
  }

  private void useSmallDisk(Cluster cluster, int node) throws Exception {
    useDisk(cluster, node, DISK_MEBIBYTES);
  }

  private void useDisk(Cluster cluster, int node, int mebibytes) throws Exception {
    var disk = SmallDisk.mount(cluster.data(node).resolveSibling("small" + node), mebibytes + "m");
    disks.add(disk);
    cluster.data(node, disk.directory().resolve("data"));
  }

  private String randomText(int length) {
    var bytes = new byte[length * 3 / 4];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private void putLargeValue(Node node) {
    node.put("fill/" + keys++, ByteString.copyFromUtf8(randomText(500_000)));
  }

  private void putLongKey(Node node) {
    node.put("fill/%06d/%s".formatted(keys++, randomText(30_000)), "");
  }

  /// Puts up to twice the size of the disk.
  private void fillWithValues(Node node, BooleanSupplier isEnough) {
    for (int i = 0; i < 4 * DISK_MEBIBYTES && !isEnough.getAsBoolean(); i++) {
      putLargeValue(node);
    }
  }

  /// Puts through one node after the other, because the node whose disk fills first may leave
  /// service, and stays out of service until the other disks are full too.
  ///
  /// @return the node that has refused a put for lack of space
  private int fillWithKeys(Cluster cluster) {
    var at = new AtomicInteger();
    Awaitility.await("puts are refused")
        .atMost(PATIENCE.multipliedBy(3))
        .until(() -> {
          at.set(at.get() % cluster.size() + 1);
          try (var node = Node.at(cluster.endpoint(at.get()))) {
            while (true) {
              putLongKey(node);
            }
          } catch (StatusRuntimeException e) {
            return String.valueOf(e.getMessage()).contains(NO_SPACE);
          }
        });
    return at.get();
  }

  private static void deleteAndCompact(Cluster cluster, int at) throws Exception {
    cluster.awaitSuccess("del", "--prefix", "fill/"); // a busy host may exceed one timeout
    try (var node = Node.at(cluster.endpoint(at))) {
      cluster
          .command("compact", String.valueOf(node.get("none").getHeader().getRevision()))
          .success();
    }
  }

  private static void awaitPut(Cluster cluster, int at) {
    Awaitility.await("n%s takes a put".formatted(at))
        .atMost(PATIENCE)
        .ignoreException(StatusRuntimeException.class)
        .until(() -> {
          try (var node = Node.at(cluster.endpoint(at))) {
            return node.put("again", "again") > 0;
          }
        });
  }

  private void awaitFreeDisks() {
    Awaitility.await("the space returns")
        .atMost(PATIENCE.multipliedBy(2))
        .untilAsserted(() -> {
          for (var disk : disks) {
            assertThat(Files.getFileStore(disk.directory()).getUsableSpace())
                .isGreaterThan((DISK_MEBIBYTES << 20) * 2L / 3);
          }
        });
  }

  @Test
  @Tag(Suite.SAFETY)
  void appendThatFitsOnlyInPartIsRepeated(@TempDir Path root) throws Exception {
    try (var disk = SmallDisk.mount(root.resolve("small"), "32m");
        var engines = new RocksEngines(disk.directory());
        var engine = engines.open("1")) {
      var before = "before";
      var value = randomText(4 << 20);
      engine.folder().append("1.values", 0, Bytes.utf8(before));
      int free = Math.toIntExact(Files.getFileStore(disk.directory()).getUsableSpace());
      var rewrite = disk.directory().resolve("rewrite");
      Files.write(rewrite, new byte[free - value.length() / 2]);
      var freed =
          CompletableFuture.runAsync(
              () -> rewrite.toFile().delete(),
              CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));

      engine.folder().append("1.values", before.length(), Bytes.utf8(value));

      freed.get();
      assertThat(Path.of(engine.folder().pathOf("1.values"))).hasContent(before + value);
    }
  }

  @Test
  @Tag(Suite.SAFETY)
  void oneFullDiskStopsNoPutsAndItsNodeReturns() throws Exception {
    try (var cluster = Cluster.of(3, "one-full", SMALL_JOURNAL)) {
      useSmallDisk(cluster, 3);
      cluster.startAll();
      var ballast = disks.getFirst().directory().resolve("ballast");
      try (var node = Node.at(cluster.endpoint(1))) {
        fillWithValues(node, () -> cluster.log(3).contains("has stopped following"));
        // Otherwise the node may have room again as soon as it trims its journal.
        Files.write(ballast, new byte[8 << 20]);
        for (int i = 0; i < 60; i++) {
          putLargeValue(node); // more than the reserve
        }
      }
      var status = cluster.command("status");
      assertThat(status.out() + status.err())
          .contains(cluster.endpoint(3) + ": the disk is full (")
          .contains("the disk of n3 (", "lacking a replica: default")
          .doesNotContain("with all replicas");

      Files.delete(ballast);
      deleteAndCompact(cluster, 1);

      awaitPut(cluster, 3);
      awaitFreeDisks();
      assertThat(cluster.log(3)).contains("is receiving a snapshot", "has installed a snapshot");
    }
  }

  /// The journal's files have room for the delete and the compaction, but the purge has none.
  @Test
  @Tag(Suite.SAFETY)
  void runningNodeFreesADiskWithoutAFreeByte() throws Exception {
    try (var cluster = Cluster.of(1, "no-byte")) {
      // The values must also fit if the journal has its spare file before the last put.
      useDisk(cluster, 1, DISK_MEBIBYTES + 32);
      try (var node = Node.at(cluster.startAll().endpoint(1))) {
        for (int i = 0; i < 70; i++) {
          putLargeValue(node);
        }
      }
      cluster.command("defrag").success();
      var disk = disks.getFirst().directory();
      // The node frees old files of its journal when it sees the full disk.
      for (int round = 0; round < 4; round++) {
        Cluster.run(List.of("sh", "-c", "cat /dev/zero >>\"$0\"; sleep 1", disk + "/other"));
      }

      deleteAndCompact(cluster, 1);

      cluster.awaitLog(1, "the journal has deleted its spare file");
      awaitPut(cluster, 1);
    }
  }

  @Test
  @Tag(Suite.SAFETY)
  void threeDisksFullOfLongKeysAreFreed() throws Exception {
    try (var cluster = Cluster.of(3, "three-full", SMALL_JOURNAL)) {
      for (int node = 1; node <= 3; node++) {
        useSmallDisk(cluster, node);
      }
      int inService = fillWithKeys(cluster.startAll());

      deleteAndCompact(cluster, inService);

      awaitFreeDisks();
      for (int node = 1; node <= 3; node++) {
        awaitPut(cluster, node);
      }
    }
  }

  /// Each file of values keeps most of its values, which must be copied within the reserve.
  @Test
  void deleteOfAThirdOfTheValuesMakesRoom() throws Exception {
    try (var cluster = Cluster.of(1, "third-full", SMALL_JOURNAL)) {
      useSmallDisk(cluster, 1);
      try (var node = Node.at(cluster.startAll().endpoint(1))) {
        assertThatThrownBy(
                () -> {
                  for (int i = 0; i < 4 * DISK_MEBIBYTES; i++) {
                    node.put((i % 3 == 0 ? "fill/" : "stays/") + i, randomText(500_000));
                  }
                })
            .hasMessageContaining(NO_SPACE);
      }

      deleteAndCompact(cluster, 1);

      // The node stops reclaiming space when only a quarter of the files is dead. That frees a
      // ninth of 150 MiB, in addition to the 24 MiB of the reserve.
      var disk = Files.getFileStore(cluster.data(1));
      Awaitility.await("the space returns")
          .atMost(PATIENCE)
          .until(() -> disk.getUsableSpace() > 36 << 20);
      awaitPut(cluster, 1);
      cluster.awaitSuccess("defrag");
      Awaitility.await("the rest returns")
          .atMost(PATIENCE)
          .until(() -> disk.getUsableSpace() > 60 << 20);
    }
  }

  /// Another program has taken the last byte.
  @Test
  @Tag(Suite.SAFETY)
  void nodeStartsOnADiskWithoutAnySpace() throws Exception {
    try (var cluster = Cluster.of(1, "no-space", SMALL_JOURNAL)) {
      useSmallDisk(cluster, 1);
      try (var node = Node.at(cluster.startAll().endpoint(1))) {
        fillWithValues(node, () -> keys == 150);
      }
      cluster.terminate(1);
      var foreign = disks.getFirst().directory().resolve("foreign");
      assertThat(Cluster.run(List.of("cp", "/dev/zero", foreign.toString())).exit()).isOne();

      cluster.start(1);
      cluster.awaitReady(1);
      deleteAndCompact(cluster, 1);

      awaitPut(cluster, 1);
    }
  }

  /// The node had acknowledged the delete on a disk of this test's size, and was then killed.
  @Test
  @Tag(Suite.DATA)
  void nodeFinishesADeleteThatVersion5BeganOnAFullDisk() throws Exception {
    try (var cluster = Cluster.of(1, "full-loop", SMALL_JOURNAL)) {
      // The node may have used the last byte. With such long keys, RocksDB's new manifest then
      // needs more space than the spare file of this small journal has.
      useDisk(cluster, 1, DISK_MEBIBYTES + 4);
      var recording = Releases.data("0.5.0").resolve("full-1-deleting.tar.xz");
      cluster.data(1, RecordedCluster.unpack(recording, cluster.data(1)).resolve("n1"));

      cluster.start(1);
      cluster.awaitLog(1, "run quorate compact");
      deleteAndCompact(cluster, 1);

      awaitFreeDisks();
      awaitPut(cluster, 1);
    }
  }
}
