package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.TxnRequest;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.Page;
import io.quorate.system.Tools;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Searches the bytes that nodes have stored for values that must not be readable.
class ErasureIT {
  /// The text to search for. It contains no repetitions, so its first occurrence in a compressed
  /// block stays readable.
  private static final String SECRET = "Zq7xW3vKp9LmT2rB";

  private static final String KEPT = "Hc5nYd8sGf4JuE6a";
  private static final Duration MINUTES = Duration.ofMinutes(8);

  private final Random random = new Random(1);

  private ByteString value(String text, int bytes) {
    var noise = new byte[bytes];
    random.nextBytes(noise);
    return ByteString.copyFrom(noise).concat(ByteString.copyFromUtf8(text));
  }

  /// Puts small and large values that contain a text, under keys that contain it too.
  private void fill(Cluster cluster, String group, String text) {
    try (var node = Node.at(cluster.endpoint(1), group)) {
      for (int i = 0; i < 20; i++) {
        node.put(text + i, value(text, i % 2 == 0 ? 100 : 300 << 10));
      }
    }
  }

  /// Enough small values for a separate database.
  private void enlarge(Cluster cluster, String group) {
    try (var node = Node.at(cluster.endpoint(1), group)) {
      for (int batch = 0; batch < 800; batch++) {
        var txn = TxnRequest.newBuilder();
        for (int i = 0; i < 120; i++) {
          txn.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(ByteString.copyFromUtf8(batch + "/" + i))
              .setValue(value(SECRET, 900));
        }
        assertThat(KVGrpc.newBlockingStub(node.channel()).txn(txn.build()).getSucceeded()).isTrue();
      }
    }
  }

  private static List<String> filesWith(Path directory, String text) throws Exception {
    var ran = Cluster.run(List.of("grep", "-rlaF", text, directory.toString()));
    return ran.out().lines().map(file -> directory.relativize(Path.of(file)).toString()).toList();
  }

  private static void awaitErasure(Cluster cluster, int node, int lastGroup) {
    Awaitility.await()
        .atMost(MINUTES)
        .until(() ->
            cluster.log(node).contains(lastGroup + "] are erased from the files of this node"));
  }

  private static void restart(Cluster cluster, int node) throws IOException {
    cluster.kill(node);
    cluster.start(node);
    cluster.awaitReady(node);
  }

  @Test
  void noFileOfAnyNodeHasTheKeysOrValuesOfDeletedGroups() throws Exception {
    try (var cluster = Cluster.of(3, "erasure").startAll()) {
      for (var group : List.of("blog", "large", "shop")) {
        cluster.awaitSuccess("group", "create", group);
      }
      fill(cluster, "blog", KEPT);
      fill(cluster, "shop", SECRET);
      cluster.kill(3);
      enlarge(cluster, "large");
      enlarge(cluster, "large");
      cluster.start(3);
      cluster.awaitLog(3, "is receiving a snapshot");
      for (int node = 1; node <= 3; node++) {
        var data = cluster.data(node);
        Awaitility.await()
            .atMost(MINUTES)
            .untilAsserted(() ->
                assertThat(filesWith(data, SECRET))
                    .anyMatch(file -> file.startsWith("journal/") || data.equals(cluster.data(3)))
                    .anyMatch(file -> file.matches("groups/1/.*sst"))
                    .anyMatch(file -> file.matches("groups/1/MANIFEST.*"))
                    .anyMatch(file -> file.startsWith("groups/1/values/"))
                    .anyMatch(file -> file.matches("groups/group-.*sst")));
      }
      fill(cluster, "shop", SECRET);

      cluster.kill(3);
      cluster.awaitSuccess("group", "delete", "large");
      cluster.awaitSuccess("group", "delete", "shop");
      restart(cluster, 2);
      assertThat(filesWith(cluster.data(3), SECRET)).anyMatch(file -> file.startsWith("journal/"));
      cluster.start(3);

      for (int node = 1; node <= 3; node++) {
        awaitErasure(cluster, node, 4);
        assertThat(filesWith(cluster.data(node), SECRET)).as("node %s", node).isEmpty();
        assertThat(filesWith(cluster.data(node), KEPT)).isNotEmpty();
        assertThat(deletedButOpen(cluster.pid(node), cluster.data(node))).isEmpty();
        restart(cluster, node);
        try (var blog = Node.at(cluster.endpoint(node), "blog")) {
          Awaitility.await()
              .atMost(MINUTES)
              .ignoreExceptions()
              .until(() -> blog.everything().size() == 20);
        }
      }
    }
  }

  private static List<String> deletedButOpen(long pid, Path data) throws Exception {
    return Cluster.run(List.of("ls", "-l", "/proc/%s/fd".formatted(pid)))
        .out()
        .lines()
        .filter(line -> line.contains(data.toString()) && line.endsWith("(deleted)"))
        .toList();
  }

  /// Runs the commands of the manual on an image behind a loop device.
  @Test
  void encryptedDataDirectoryShowsNoValue(@TempDir Path scratch) throws Exception {
    if (Tools.onPath("fscrypt").isEmpty()) {
      throw Tools.missing("FSCRYPT", "install the package fscrypt");
    }
    var image = scratch.resolve("image");
    var volume = Files.createDirectory(scratch.resolve("volume"));
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(1L << 30);
    }
    var mount = List.of("mount", "-o", "loop", image.toString(), volume.toString());
    Cluster.run(List.of("mkfs.ext4", "-q", "-F", "-O", "encrypt", image.toString())).success();
    if (Cluster.run(mount).exit() != 0) {
      throw Tools.missing("LOOP DEVICE", "run them with the right to mount an image");
    }
    var unmount = List.of("umount", volume.toString());
    try (var cluster = Cluster.of(1, "encrypted")) {
      follow("fscrypt encrypt", scratch);
      cluster.data(1, volume.resolve("quorate"));
      fill(cluster.startAll(), "default", SECRET);
      Files.writeString(volume.resolve("plain"), KEPT);
      cluster.terminate(1);
      assertThat(filesWith(volume, SECRET)).isNotEmpty();

      Cluster.run(unmount).success();
      assertThat(Cluster.run(List.of("grep", "-qaF", KEPT, image.toString())).exit()).isZero();
      assertThat(Cluster.run(List.of("grep", "-qaF", SECRET, image.toString())).exit()).isOne();
      Cluster.run(mount).success();
      cluster.start(1);
      assertThat(cluster.awaitExit(1)).as("without the key").isNotZero();

      follow("fscrypt unlock", scratch);
      try (var node = Node.at(cluster.startAll().endpoint(1))) {
        assertThat(node.everything()).hasSize(20);
      }
    } finally {
      Cluster.run(List.of("umount", "-l", volume.toString()));
    }
  }

  private static void follow(String block, Path scratch) throws Exception {
    var volume = scratch.resolve("volume").toString();
    var script = Page.ERASURE.block(block).replace("/data", volume).replace("/run/", scratch + "/");
    var shell = new ProcessBuilder("sh", "-ec", script);
    // The host's own configuration stays as it is.
    shell.environment().put("FSCRYPT_CONF", scratch.resolve("fscrypt.conf").toString());
    shell.environment().put("FSCRYPT_ROOT_MNT", volume);
    Cluster.run(shell).success();
  }
}
