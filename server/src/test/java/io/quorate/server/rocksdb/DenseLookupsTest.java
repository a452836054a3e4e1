package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.mvcc.Layout;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DenseLookupsTest {
  private static final int ENTRIES = 30_000;

  @TempDir Path directory;
  private RocksEngines engines;
  private RocksEngine engine;

  @BeforeEach
  void fill() {
    engines = new RocksEngines(directory);
    engine = (RocksEngine) engines.open("1");
    var batch = new Batch();
    keys(_ -> true).forEach(key -> batch.put(Family.REV, key, key));
    engine.write(batch);
    engine.sync();
  }

  @AfterEach
  void close() {
    engines.close();
  }

  private static List<Bytes> keys(IntPredicate which) {
    return IntStream.range(0, ENTRIES).filter(which).mapToObj(i -> Layout.revision(i, 0)).toList();
  }

  private void remove(IntPredicate which) {
    var batch = new Batch();
    keys(which).forEach(key -> batch.remove(Family.REV, key));
    engine.write(batch);
  }

  /// Checks the values of keys that all exist, and returns how many of them needed a lookup.
  private int lookups(List<Bytes> keys) {
    assertThat(engine.getAll(Family.REV, keys)).isEqualTo(keys);
    var view = new RocksView(engine, null);
    try {
      return keys.size() - view.denseValues(Family.REV, keys).size();
    } finally {
      view.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 0", "6, 0, 0", "12, 2480, 2500", "100, 290, 300"})
  void onlyKeysThatLieCloseTogetherAreSteppedThrough(int distance, int least, int most) {
    assertThat(lookups(keys(i -> i % distance == 0))).isBetween(least, most);
  }

  @Test
  void singleGapsAreSkipped() {
    remove(i -> i >= 20_000 && i < 25_000);
    assertThat(lookups(keys(i -> i % 10_000 >= 5_000))).isZero();
    assertThat(lookups(keys(i -> i < 20_000 || i >= 25_000))).isZero();
  }

  @Test
  void manyDeletedEntriesBetweenTheKeysAreNotSteppedThrough() {
    remove(i -> i % 100 != 0);
    assertThat(lookups(keys(i -> i % 100 == 0))).isGreaterThan(250);
  }

  @Test
  void missingKeysAndSnapshotsAreRespected() {
    try (var before = engine.snapshot()) {
      remove(i -> i == 500);
      var keys = keys(i -> i < 1_000);

      assertThat(before.getAll(Family.REV, keys)).isEqualTo(keys);
      assertThat(engine.getAll(Family.REV, keys))
          .isEqualTo(keys.stream().map(key -> Layout.mod(key) == 500 ? null : key).toList());
    }
  }
}
