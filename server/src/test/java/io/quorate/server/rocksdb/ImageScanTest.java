package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.hash.StoreHash;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.groups.GroupEngines;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImageScanTest {
  @TempDir Path directory;

  @Test
  void scanOfAnEnginePutsNoDataBlocksIntoTheCache() {
    try (var engines = new RocksEngines(directory)) {
      var engine = engines.open("1");
      var batch = new Batch();
      for (int i = 0; i < 5_000; i++) {
        batch.put(Engine.Family.REV, Bytes.utf8("key" + i), Bytes.utf8("x".repeat(800)));
      }
      engine.write(batch);
      engine.sync();

      long before = engines.cachedBytes();
      try (var entries = engine.scan(Engine.Family.REV, Bytes.EMPTY, null)) {
        while (entries.isValid()) {
          entries.next();
        }
      }
      assertThat(engines.cachedBytes() - before).isLessThan(400_000);
    }
  }

  /// A read of all values must scan them, which leaves the block cache alone; a lookup would put
  /// its block into the cache. The keys are written in a scattered order, and each batch of a list
  /// therefore has values from all blocks.
  @ParameterizedTest
  @ValueSource(strings = {"list", "hash", "snapshot"})
  void readOfAllValuesScansThem(String kind) {
    try (var engines = new RocksEngines(directory)) {
      var store = new StoreHarness(engines, StoreLimits.DEFAULT);
      for (int i = 0; i < 5_000; i++) {
        store.put("key" + i * 7_919 % 5_000, "x".repeat(1_100)); // too large for the cache of spans
      }
      store.flush();

      long before = engines.cachedBytes();
      switch (kind) {
        case "list" -> assertThat(store.range("key", "kez").failure()).isNull();
        case "hash" -> assertThat(store.hash(0)).isInstanceOf(StoreHash.class);
        default -> assertThat(store.image(1 << 20)).hasSizeGreaterThan(1);
      }
      assertThat(engines.cachedBytes() - before).isLessThan(700_000);
    }
  }

  @Test
  void imageOfAGroupPutsNoDataBlocksIntoTheCache() throws Exception {
    try (var engines = new RocksEngines(directory)) {
      var groups = new GroupEngines(engines);
      var store = new StoreHarness(groups.of(1), StoreLimits.DEFAULT);
      store.entry(StoreHarness.raiseLevel(FeatureLevel.ENGINE_FILES.number()));
      for (int i = 0; i < 5_000; i++) {
        store.put("key" + i, "x".repeat(800));
      }
      store.flush();

      long before = engines.cachedBytes();
      var image = store.imageForReplica(1 << 20);
      assertThat(engines.cachedBytes() - before).isLessThan(400_000);

      var other = new StoreHarness(groups.of(2), StoreLimits.DEFAULT);
      other.install(image, "2");
      assertThat(other.store.digest()).isEqualTo(store.store.digest());
    }
  }
}
