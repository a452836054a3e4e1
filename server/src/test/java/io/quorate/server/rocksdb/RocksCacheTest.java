package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.groups.GroupEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfLevel;

/// Tests stores that are larger than their cache.
class RocksCacheTest {
  private static final long MIB = 1 << 20;
  private static final int BATCH = 100;

  private static Bytes key(int number) {
    return Bytes.utf8("key/" + (1_000_000 + number));
  }

  private static void fill(Engine engine, Family family, int keys, IntFunction<Bytes> value) {
    for (int first = 0; first < keys; first += BATCH) {
      var batch = new Batch();
      for (int i = first; i < first + BATCH; i++) {
        batch.put(family, key(i), value.apply(i));
      }
      engine.write(batch);
    }
    engine.sync();
  }

  @Test
  void cacheStartsSmallAndStaysWithinItsSize(@TempDir Path root) {
    int keys = 12_000;
    IntFunction<Bytes> value = number -> Bytes.utf8(number + "v".repeat(3_000));
    var engines = new RocksEngines(root, RocksEngines.OPEN_FILES, 16 * MIB);
    try (engines) {
      var engine = engines.open("1");
      assertThat(engines.cachedBytes()).isLessThan(4 * MIB);

      fill(engine, Family.REV, keys, value);
      for (int i = 0; i < keys; i++) {
        assertThat(engine.get(Family.REV, key(i))).isEqualTo(value.apply(i));
      }

      assertThat(engines.cachedBytes()).isBetween(12 * MIB, 17 * MIB);
    }
    assertThat(engines.cachedBytes()).isZero();
  }

  private static Bytes longKey(int length, int number) {
    var start = new byte[length];
    new Random(1).nextBytes(start);
    return Bytes.of(start).concat(key(number));
  }

  /// Keys that differ only at their ends make the index as large as the data.
  @Test
  void indexOfLongKeysStaysWithinTheCache(@TempDir Path root) {
    try (var engines = new RocksEngines(root, RocksEngines.OPEN_FILES, 8 * MIB)) {
      var engine = engines.open("1");
      for (int i = 0; i < 3_000; i++) {
        var batch = new Batch();
        batch.put(Family.IDX, longKey(8_000, i), Bytes.EMPTY);
        engine.write(batch);
      }
      engine.sync();
      assertThat(engine.get(Family.IDX, longKey(8_000, 7))).isEqualTo(Bytes.EMPTY);
      assertThat(engines.cachedBytes()).isLessThan(9 * MIB);
    }
  }

  @Test
  void longKeysOfOneGroupLeaveRoomForThoseOfOthers(@TempDir Path root) {
    int length = 200_000;
    try (var engines = new RocksEngines(root, RocksEngines.OPEN_FILES, 16 * MIB)) {
      var groups = new GroupEngines(engines.in(root.resolve("groups")));
      var flood = groups.of(2).open("1");
      for (int i = 0; groups.of(2).admitsKey(length, (_, _) -> true); i++) {
        assertThat(i).isLessThan(100);
        var batch = new Batch();
        batch.put(Family.IDX, longKey(length, i), Bytes.EMPTY);
        flood.write(batch);
      }

      assertThat(groups.of(3).admitsKey(length, (_, _) -> true)).isTrue();
      assertThat(engines.admitsKey(length, (_, _) -> true)).as("the group default").isTrue();
    }
  }

  /// The keys of a burst are all admitted before the first one reaches the engine.
  @Test
  void groupThatHasExceededItsShareOfLongKeysLeavesRoomForOthers(@TempDir Path root) {
    int length = 200_000;
    try (var engines = new RocksEngines(root, RocksEngines.OPEN_FILES, 16 * MIB)) {
      var groups = new GroupEngines(engines.in(root.resolve("groups")));
      var burst = new Batch();
      for (int i = 0; i < 150; i++) {
        burst.put(Family.IDX, longKey(length, i), Bytes.EMPTY);
      }
      groups.of(2).open("1").write(burst);

      assertThat(groups.of(2).admitsKey(length, (_, _) -> true)).isFalse();
      assertThat(groups.of(3).admitsKey(length, (_, _) -> true)).isTrue();
    }
  }

  @Test
  void longKeysThatAMigrationHasCopiedCountOnce(@TempDir Path root) {
    int length = 200_000;
    try (var engines = new RocksEngines(root, RocksEngines.OPEN_FILES, 16 * MIB)) {
      var both = List.of(engines.open("1"), engines.open("2"));
      for (int i = 0; i < 40; i++) {
        var batch = new Batch();
        batch.put(Family.IDX, longKey(length, i), Bytes.EMPTY);
        both.forEach(engine -> engine.write(batch));
      }
      assertThat(engines.admitsKey(length, (_, _) -> true)).isTrue();
    }
  }

  @Test
  void veryLongKeysAreAdmittedOnlyWhileTheyTakeLittleMemory(@TempDir Path root) {
    int length = 1_000_000;
    try (var engines = new RocksEngines(root, RocksEngines.OPEN_FILES, 16 * MIB)) {
      var groups = engines.in(root.resolve("groups"));
      var engine = groups.open("1");
      var removal = new Batch();
      for (int i = 0; groups.admitsKey(length, (_, _) -> true); i++) {
        assertThat(i).as("keys before a measurement").isLessThan(8);
        var batch = new Batch();
        batch.put(Family.IDX, longKey(length, i), Bytes.EMPTY);
        engine.write(batch);
        removal.remove(Family.IDX, longKey(length, i));
      }
      engine.sync();
      assertThat(engines.findLostFile()).isEmpty();
      assertThat(groups.admitsKey(length, (_, _) -> true)).isFalse();
      assertThat(groups.admitsKey(32 << 10, (_, _) -> true)).isTrue();

      engine.write(removal);
      var rewritten = new CompletableFuture<Optional<String>>();
      engine.defragment(rewritten::complete);
      assertThat(rewritten.join()).isEmpty();
      assertThat(engines.findLostFile()).isEmpty();
      assertThat(groups.admitsKey(length, (_, _) -> true)).isTrue();
    }
  }

  @Test
  void lookupReadsLittleIfTheFiltersDoNotFit(@TempDir Path root) {
    int keys = 200_000; // a filter of 250 kB
    try (var engines = new RocksEngines(root)) {
      var engine = engines.open("1");
      fill(engine, Family.IDX, keys, RocksCacheTest::key);
      // After a defragmentation, a lookup reads only one file.
      var rewritten = new CompletableFuture<Optional<String>>();
      engine.defragment(rewritten::complete);
      assertThat(rewritten.join()).isEmpty();
    }

    try (var engines = new RocksEngines(root, RocksEngines.OPEN_FILES, 64 << 10)) {
      var engine = (RocksEngine) engines.open("1");
      engine.database().setPerfLevel(PerfLevel.ENABLE_COUNT);
      var counts = engine.database().getPerfContext();
      for (int i = 0; i < keys; i += keys / 20) {
        counts.reset();
        assertThat(engine.get(Family.IDX, key(i))).isEqualTo(key(i));
        assertThat(counts.getBlockReadByte()).isBetween(1L, 20_000L);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 4_000})
  void idleDatabasesDoNotMakeABusyOneFlushEachWrite(int keysOfEach, @TempDir Path root)
      throws IOException {
    try (var engines = new RocksEngines(root)) {
      for (int idle = 2; idle <= 10; idle++) {
        var engine = engines.open(String.valueOf(idle));
        for (int i = 0; i < keysOfEach; i += 10) {
          engine.write(tenKeys(i));
        }
      }
      var busy = engines.open("1");
      for (int i = 0; i < 150; i++) {
        busy.write(tenKeys(10 * i));
      }
      assertThat(busy.get(Family.REV, key(0))).isNotNull();
    }
    try (var files = Files.list(root.resolve("1"))) {
      assertThat(files.filter(file -> file.toString().endsWith(".sst"))).hasSizeLessThan(10);
    }
  }

  @Test
  void largeValueOfOneGroupCountsBesideTheSmallOnesOfOthers(@TempDir Path root) {
    try (var engines = new RocksEngines(root)) {
      var engine = engines.open("1");
      for (int i = 0; i < 1_000; i += 10) {
        engine.write(tenKeys(i));
      }
      var group = Bytes.utf8("grp1");
      var batch = new Batch();
      batch.put(Family.REV, group.concat(key(0)), Bytes.of(new byte[117 << 10]));
      engine.write(batch);

      assertThat(engine.bytesOnDisk(group, Bytes.utf8("grp2"))).isBetween(117L << 10, 120L << 10);
    }
  }

  private static Batch tenKeys(int first) {
    var batch = new Batch();
    for (int i = first; i < first + 10; i++) {
      for (var family : Family.values()) {
        batch.put(family, key(i), Bytes.of(new byte[250]));
      }
    }
    return batch;
  }
}
