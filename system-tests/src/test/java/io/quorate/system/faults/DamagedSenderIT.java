package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ByteSequence;
import io.quorate.client.Put;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node finds damage in its own files while it sends a copy of them.
@Tag(Suite.SAFETY)
class DamagedSenderIT {
  private static final int KEYS = 30_000;

  /// These values stay in RocksDB, and are enough for an image that consists of its files.
  private static void fill(Cluster cluster) throws Exception {
    var random = new Random(1);
    try (var client = cluster.connect()) {
      var puts = new ArrayList<CompletableFuture<?>>();
      for (int i = 0; i < KEYS; i++) {
        var value = new byte[300];
        random.nextBytes(value);
        puts.add(client.async().put(Put.of(ByteSequence.of("k/" + i), ByteSequence.of(value))));
        if (puts.size() == 500) {
          puts.forEach(CompletableFuture::join);
          puts.clear();
        }
      }
    }
    cluster.command("defrag").success();
  }

  private static Path damageLargest(Cluster cluster, int node, String part) throws IOException {
    try (var files = Files.walk(cluster.data(node).resolve("store"))) {
      var path =
          files
              .filter(each -> each.getFileName().toString().contains(part))
              .max(Comparator.comparingLong(each -> each.toFile().length()))
              .orElseThrow();
      try (var file = new RandomAccessFile(path.toFile(), "rw")) {
        file.seek(file.length() / 2);
        int intact = file.read();
        file.seek(file.length() / 2);
        file.write(~intact);
      }
      return path;
    }
  }

  private static void awaitWarning(Cluster cluster, String... parts) {
    Awaitility.await()
        .untilAsserted(() -> assertThat(cluster.command("status").err()).contains(parts));
  }

  private static void replace(Cluster cluster, int node) throws Exception {
    cluster.kill(node);
    cluster.wipe(node);
    cluster.start(node);
    cluster.command("member", "replace", "n" + node).success();
  }

  /// Both remaining nodes have a damaged manifest, so the new node gets no copy at all unless they
  /// send the store's entries instead of its files.
  @Test
  void entriesReplaceADamagedManifest() throws Exception {
    try (var cluster = Cluster.of(3, "damaged-manifest").startAll()) {
      fill(cluster);
      damageLargest(cluster, 1, "MANIFEST");
      damageLargest(cluster, 2, "MANIFEST");

      replace(cluster, 3);

      awaitWarning(cluster, "MANIFEST", "is damaged", "member replace");
      cluster.awaitSuccess("hashkv");
    }
  }

  @Test
  void senderWithADamagedTableKeepsItsVote() throws Exception {
    try (var cluster = Cluster.of(3, "damaged-table").startAll()) {
      fill(cluster);
      int leader = cluster.awaitLeader();
      int follower = leader % 3 + 1;
      var table = damageLargest(cluster, follower, ".sst");

      replace(cluster, follower % 3 + 1);

      cluster.command("put", "a", "b").success();
      cluster.awaitLog(follower, table.toString());
      var file = cluster.data(follower).resolveSibling("snapshot").toString();
      var saved =
          Cluster.run(
              Cluster.quorate(
                  "snapshot", "save", file, "--endpoints=" + cluster.endpoint(follower)));
      assertThat(saved.err()).contains("the data of this node are damaged");
      assertThat(cluster.isUp(follower)).isTrue();
    }
  }
}
