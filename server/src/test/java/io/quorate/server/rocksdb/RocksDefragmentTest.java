package io.quorate.server.rocksdb;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.groups.GroupEngines;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RocksDefragmentTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private final RocksPlace place;
  private final RocksEngine engine;

  RocksDefragmentTest(@TempDir Path directory) {
    place = new RocksPlace(directory);
    engine = (RocksEngine) place.open("1");
  }

  @AfterEach
  void end() {
    place.end();
  }

  @Test
  void defragmentationFreesSpace() throws Exception {
    var random = new Random(1);
    for (int i = 0; i < 40; i++) {
      var batch = new Batch();
      var value = new byte[1_000_000];
      random.nextBytes(value);
      batch.put(Family.REV, Bytes.utf8("%03d".formatted(i)), Bytes.of(value));
      engine.write(batch);
    }
    engine.sync();
    for (int i = 0; i < 40; i++) {
      var batch = new Batch();
      batch.remove(Family.REV, Bytes.utf8("%03d".formatted(i)));
      engine.write(batch);
    }
    assertThat(engine.bytesOnDisk()).isGreaterThan(39_000_000);
    var bytesAtTheEnd = new CompletableFuture<Long>();
    engine.defragment(failure -> {
      assertThat(failure).isEmpty();
      bytesAtTheEnd.complete(engine.bytesOnDisk());
    });
    assertThat(bytesAtTheEnd.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isLessThan(1_000_000);
    for (int i = 0; i < 3_000 && engine.times().defragmenting() > 0; i++) {
      Thread.sleep(10);
    }
    assertThat(engine.times().defragmenting()).isZero();
    assertThat(engine.times().defragmentations().count()).isEqualTo(1);
    assertThat(engine.times().defragmentations().sumNanos()).isPositive();
  }

  @Test
  void rangeWithinOneBlockHasASize() {
    var batch = new Batch();
    for (var key : new String[] {"a", "b", "c"}) {
      batch.put(Family.REV, Bytes.utf8(key), KEY);
    }
    engine.write(batch);
    engine.sync();
    assertThat(engine.bytesOnDisk(Bytes.utf8("b"), Bytes.utf8("c"))).isPositive();
    assertThat(engine.bytesOnDisk(Bytes.utf8("b1"), Bytes.utf8("b2"))).isZero();
  }

  /// Nodes with equal data report about the same size, flushed or not.
  @Test
  void flushBarelyChangesTheSizeOfASmallStore() {
    var batch = new Batch();
    for (var family : Family.values()) {
      batch.put(family, KEY, KEY);
    }
    engine.write(batch);
    long before = engine.bytesOnDisk();
    assertThat(engine.diskUse().live()).isBetween(1L, before);
    engine.sync();
    assertThat(engine.bytesOnDisk()).isBetween(before / 2, 2 * before);
  }

  /// A write during a rewrite must not become durable in only one family.
  @Test
  void rewritingOneFamilyMakesAllOrNoneDurable() throws Exception {
    for (var family : Family.values()) {
      var batch = new Batch();
      for (var each : Family.values()) {
        batch.put(each, KEY, Bytes.utf8(family.name()));
      }
      engine.write(batch);
      engine.database().compactRange(engine.handle(family));
      assertThat(engine.durable(KEY)).isEqualTo(Bytes.utf8(family.name()));
    }
  }

  @Test
  void engineMayCloseDuringDefragmentation() {
    var batch = new Batch();
    batch.put(Family.META, KEY, KEY);
    engine.write(batch);
    engine.defragment(failure -> {});
    engine.defragment(failure -> {});
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletedGroupFreesItsSpace(boolean isAfterACrash, @TempDir Path root) throws Exception {
    try (var engines = new RocksEngines(root)) {
      var groups = new GroupEngines(engines);
      try (var deleted = groups.of(256).open("1")) {
        var value = new byte[5_000_000];
        new Random(1).nextBytes(value);
        var batch = new Batch();
        batch.put(Family.REV, KEY, Bytes.of(value));
        deleted.write(batch);
        deleted.sync();
      }
      if (isAfterACrash) {
        groups.deleteRemains(255, 257);
      } else {
        groups.of(256).delete("1");
      }
      awaitRewrites(engines);
    }
    try (var engines = new RocksEngines(root)) {
      assertThat(engines.open("1").bytesOnDisk()).isLessThan(1_000_000);
    }
  }

  @Test
  void deletedGroupFreesItsSpaceAfterAnotherGroupsReader(@TempDir Path root) throws Exception {
    try (var engines = new RocksEngines(root)) {
      var groups = new GroupEngines(engines);
      var deleted = groups.of(2).open("1");
      var value = new byte[5_000_000];
      new Random(1).nextBytes(value);
      var batch = new Batch();
      batch.put(Family.REV, KEY, Bytes.of(value));
      deleted.write(batch);
      deleted.sync();

      try (var _ = groups.of(3).open("1").snapshot()) {
        groups.of(2).delete("1");
        awaitRewrites(engines);
        assertThat(deleted.bytesOnDisk()).isGreaterThan(4_000_000);
      }

      awaitRewrites(engines);
      assertThat(deleted.bytesOnDisk()).isLessThan(1_000_000);
    }
  }

  private static void awaitRewrites(RocksEngines engines) throws InterruptedException {
    for (int i = 0; i < 3_000 && engines.times().defragmenting() > 0; i++) {
      Thread.sleep(10);
    }
  }
}
