package io.quorate.system.options;

import static io.quorate.system.LocalNodes.await;
import static io.quorate.system.options.GroupOptionsIT.compacted;
import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Alarm;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupOptions;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.system.LocalNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// The effects that take much time or data to show. Times are only checked as lower bounds.
@Execution(ExecutionMode.CONCURRENT)
class SlowOptionsIT {
  /// The interval of automatic compactions in revision mode. As in etcd, no setting changes it.
  private static final Duration COMPACTION_INTERVAL = Duration.ofMinutes(5);

  private final LocalNodes nodes;

  SlowOptionsIT(@TempDir Path directory) throws IOException {
    nodes = new LocalNodes(directory, 1);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void onlyTheLatestRevisionsAreKept() throws Exception {
    nodes.start("--auto-compaction-mode=revision", "--auto-compaction-retention=2");
    var client = nodes.client(1);
    writeUpToRevisionTen(client);
    for (var way : Way.values()) {
      way.make(
          nodes,
          GroupOptions.NONE.retainRevisions(3),
          "--auto-compaction-mode=revision",
          "--auto-compaction-retention=3");
      writeUpToRevisionTen(client.inGroup(way.group()));
    }

    await()
        .atMost(COMPACTION_INTERVAL.plus(PATIENCE))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> compacted(client) == 8);
    for (var way : Way.values()) {
      await().until(() -> compacted(client.inGroup(way.group())) == 7);
    }
  }

  private static void writeUpToRevisionTen(QuorateClient group) {
    for (int revision = 2; revision <= 10; revision++) {
      assertThat(group.put("a", "b").revision()).isEqualTo(revision);
    }
  }

  @Test
  void differingDataRaiseAnAlarm(@TempDir Path directory) throws Exception {
    try (var pair = new LocalNodes(directory, 2)) {
      pair.start(LocalNodes.CALM);
      pair.client(1).put("a", "the right value");
      // A hash makes the node write its changes to the storage.
      pair.client(2).get("a");
      pair.client(2).maintenance().hashKeyValues(0);
      pair.stop(1);
      pair.stop(2);
      assertThat(replace(databaseOf(pair.data(2)), "the right value", "the wrong value"))
          .isPositive();

      pair.start(LocalNodes.CALM, "--corrupt-check-time=1s");
      var maintenance = pair.client(1).maintenance();
      await().until(() -> !maintenance.alarms().isEmpty());
      assertThat(maintenance.alarms()).extracting(Alarm::type).containsOnly("CORRUPT");
    }
  }

  private static Path databaseOf(Path data) throws IOException {
    try (var files = Files.walk(data.resolve("store"))) {
      return files
          .filter(folder -> Files.exists(folder.resolve("CURRENT")))
          .findFirst()
          .orElseThrow();
    }
  }

  /// Changes values behind the back of the store, with valid checksums.
  ///
  /// @return the number of changed values
  private static int replace(Path store, String text, String other) throws RocksDBException {
    var families = new ArrayList<ColumnFamilyDescriptor>();
    try (var options = new Options()) {
      for (var name : RocksDB.listColumnFamilies(options, store.toString())) {
        families.add(new ColumnFamilyDescriptor(name));
      }
    }
    var handles = new ArrayList<ColumnFamilyHandle>();
    int changed = 0;
    try (var database = RocksDB.open(store.toString(), families, handles)) {
      for (var family : handles) {
        try (family;
            var rows = database.newIterator(family)) {
          for (rows.seekToFirst(); rows.isValid(); rows.next()) {
            var value = new String(rows.value(), ISO_8859_1);
            if (value.contains(text)) {
              database.put(family, rows.key(), value.replace(text, other).getBytes(ISO_8859_1));
              changed++;
            }
          }
        }
      }
    }
    return changed;
  }

  /// The timeout is longer than the default, so that a lower bound shows it.
  @Test
  void silentClientIsPingedAndDisconnected() throws Exception {
    nodes.start("--grpc-keepalive-interval=10s", "--grpc-keepalive-timeout=25s");
    long start = System.nanoTime();
    try (var frames = new Frames(nodes.member(1).clientPort())) {
      assertThat(frames.next(Frames.PING).type()).isEqualTo(Frames.PING);
      frames.awaitEnd();
    }
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(35));
  }

  /// The lower bound leaves out the last piece of the image, of at most 4 MiB, because no pause
  /// follows it.
  @Test
  void imageArrivesNoFasterThanTheRate() throws Exception {
    nodes.start(LocalNodes.STEADY);
    var client = nodes.client(1);
    for (int i = 0; i < 36; i++) {
      client.put(randomPut(i, 1 << 20));
    }
    long start = System.nanoTime();
    nodes.grow(LocalNodes.STEADY, "--catch-up-rate=4MiB");
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(8));
  }

  /// The storage gets less than half of the budget. With the default, it would cache all values.
  @Test
  void cacheOfTheStorageKeepsToTheBudget() throws Exception {
    nodes.start();
    var writer = nodes.client(1);
    int keys = 40_000;
    for (int first = 0; first < keys; first += 100) {
      var puts = IntStream.range(first, first + 100).mapToObj(key -> randomPut(key, 900)).toList();
      writer.transact(new Transaction(List.of(), List.copyOf(puts), List.of()));
    }
    writer.maintenance().defragment();
    nodes.stop(1);

    nodes.start("--cache-size=32MiB");
    var reader = nodes.client(1);
    for (int first = 0; first < keys; first += 100) {
      var gets =
          IntStream.range(first, first + 100)
              .mapToObj(key -> Query.of(KeyRange.single(key(key))))
              .toList();
      reader.transact(new Transaction(List.of(), List.copyOf(gets), List.of()));
    }
    assertThat(nodes.metric("quorate_storage_cache_used_bytes")).isBetween(4e6, 20e6);
  }

  /// Returns a put with a random value, which cannot be compressed.
  private static Put randomPut(int key, int bytes) {
    var value = new byte[bytes];
    new Random(key).nextBytes(value);
    return Put.of(key(key), ByteSequence.of(value));
  }

  private static ByteSequence key(int number) {
    return ByteSequence.of("key" + number);
  }
}
