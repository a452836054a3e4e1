package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the files of large values in real nodes.
class ValueFilesIT {
  private static final int KEYS = 60;
  private static final int VALUE_BYTES = 100_000;
  private static final long LIVE_BYTES = (long) KEYS * VALUE_BYTES;
  private static final String LEVEL = "the cluster has feature level";

  private final Random random = new Random(1);
  private final Map<String, ByteString> written = new TreeMap<>();

  /// @return the last revision
  private long writeAll(Cluster cluster) {
    long revision = 0;
    try (var node = Node.at(cluster.endpoint(1))) {
      for (int i = 0; i < KEYS; i++) {
        var value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        revision = node.put("key" + i, ByteString.copyFrom(value));
        written.put("key" + i, ByteString.copyFrom(value));
      }
    }
    return revision;
  }

  private void assertComplete(Cluster cluster, int number) {
    try (var node = Node.at(cluster.endpoint(number))) {
      node.get("key0"); // waits until the node has caught up
      var found =
          node.everything().stream()
              .collect(
                  Collectors.toMap(each -> each.getKey().toStringUtf8(), each -> each.getValue()));
      assertThat(found.equals(written)).as("n%s has all values", number).isTrue();
    }
  }

  private static long bytes(List<Path> files) {
    return files.stream().mapToLong(file -> file.toFile().length()).sum();
  }

  @Test
  @Tag(Suite.SAFETY)
  void valuesSurviveKillsAndTheirSpaceIsReclaimed() throws Exception {
    try (var cluster = Cluster.of(1, "values", "--snapshot-bytes=1048576").startAll()) {
      cluster.awaitLog(1, LEVEL);
      for (int life = 0; life < 3; life++) {
        writeAll(cluster);
        cluster.command("compact", String.valueOf(writeAll(cluster))).success();
        cluster.kill(1);
        cluster.start(1);
        cluster.awaitReady(1);
        assertComplete(cluster, 1);
      }
      Awaitility.await("dead values go without a command")
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> bytes(cluster.valueFiles(1)) < 2 * LIVE_BYTES);

      cluster.command("defrag").success();

      assertThat(bytes(cluster.valueFiles(1))).isBetween(LIVE_BYTES, LIVE_BYTES + 10_000);
      assertComplete(cluster, 1);
    }
  }

  /// Each value first goes to RocksDB, and is then moved to a value file.
  @Test
  void movedValuesCountOnceForTheQuota() throws Exception {
    var quota = "--quota-backend-bytes=" + LIVE_BYTES * 5 / 4;
    try (var cluster = Cluster.of(1, "values-quota", quota).startAll();
        var node = Node.at(cluster.endpoint(1))) {
      cluster.awaitLog(1, LEVEL);
      for (int i = 0; i < KEYS; i++) {
        node.put("key" + i, "x".repeat(VALUE_BYTES));
        node.everything(); // flushes the memtable
      }

      assertThat(cluster.valueFiles(1)).isNotEmpty();
      assertThat(node.status().getErrorsList()).noneMatch(error -> error.contains("NOSPACE"));
    }
  }

  @Test
  @Tag(Suite.SAFETY)
  void damagedValueStopsItsNodeWhichIsThenReplaced() throws Exception {
    try (var cluster = Cluster.of(3, "values-damaged").startAll()) {
      cluster.awaitLog(cluster.awaitLeader(), LEVEL);
      writeAll(cluster);
      assertComplete(cluster, 3);
      cluster.command("defrag").success();
      flipABit(cluster.valueFiles(3).getFirst());

      assertThatThrownBy(() -> assertComplete(cluster, 3))
          .isInstanceOf(StatusRuntimeException.class);

      assertThat(cluster.awaitExit(3)).isEqualTo(1);
      assertThat(cluster.log(3)).contains(".values is damaged", "member replace");
      cluster.wipe(3);
      cluster.start(3);
      cluster.command("member", "replace", "n3").success();
      assertComplete(cluster, 3);
      assertThat(bytes(cluster.valueFiles(3))).isGreaterThan(LIVE_BYTES / 2);
    }
  }

  private static void flipABit(Path file) throws IOException {
    var content = Files.readAllBytes(file);
    content[content.length / 2] ^= 1;
    Files.write(file, content);
  }

  @Test
  void deletedGroupLeavesNoFile() throws Exception {
    try (var cluster = Cluster.of(1, "values-group").startAll();
        var client = cluster.connect()) {
      client.groups().create("orders", "zab");
      Awaitility.await("the group's values reach a file")
          .atMost(PATIENCE)
          .until(() -> {
            client.inGroup("orders").put("key", "x".repeat(10 * VALUE_BYTES));
            return !cluster.valueFiles(1).isEmpty();
          });

      client.groups().delete("orders");

      Awaitility.await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> cluster.valueFiles(1).isEmpty());
    }
  }
}
