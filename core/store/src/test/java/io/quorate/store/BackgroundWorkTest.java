package io.quorate.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.values.ValueLog;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests that the cost of background work depends on the amount of changed data, and not on the
/// size of the store.
class BackgroundWorkTest {
  private static final int VALUE = 8 << 10;

  /// A store with large values, which counts what it reads from its engine and its files.
  private static final class Counted {

    final StoreHarness harness;
    @Nullable Folder folder;
    long readBytes;
    long fileBytes;
    long appendedBytes;

    Counted(int keys, FeatureLevel level) {
      var files = new ValueLog.Sizes(1 << 10, 4 * VALUE, 64 * VALUE);
      var limits =
          new StoreLimits(16 << 20, 4 << 20, 16 << 20, 1024, 8 * VALUE, 16 << 20, 1000, files);
      harness = new StoreHarness(counting(Engines.class, new HeapEngines()), limits);
      harness.entry(StoreHarness.raiseLevel(level.number()));
      for (int i = 0; i < keys; i++) {
        put(i);
      }
      compact();
    }

    Counted(int keys) {
      this(keys, FeatureLevel.VALUE_FILES);
    }

    private <T> T counting(Class<T> type, Object target) {
      return type.cast(
          Proxy.newProxyInstance(
              type.getClassLoader(),
              new Class<?>[] {type},
              (_, method, arguments) -> {
                if (method.getName().equals("append")) {
                  appendedBytes += ((Bytes) arguments[2]).length();
                }
                if (method.getName().equals("readAll")) {
                  for (var each : (List<?>) arguments[0]) {
                    readBytes += ((Folder.Extent) each).body().length();
                    fileBytes += ((Folder.Extent) each).body().length();
                  }
                }
                var result = method.invoke(target, arguments);
                var found = result instanceof List<?> list ? list : Collections.singleton(result);
                for (var each : found) {
                  int bytes = each instanceof Bytes read ? read.length() : 0;
                  readBytes += bytes;
                  fileBytes += target instanceof Folder ? bytes : 0;
                }
                folder = result instanceof Folder own ? own : folder;
                var returned = method.getReturnType();
                return result instanceof EngineView
                        || result instanceof EngineView.Cursor
                        || result instanceof Folder
                    ? counting(returned, result)
                    : result;
              }));
    }

    void put(int key) {
      harness.put("key%05d".formatted(key), "x".repeat(VALUE));
    }

    void compact() {
      harness.compact(harness.store.revision());
      harness.flush();
    }

    /// Overwrites some keys, and begins to count.
    void change(int keys) {
      for (int i = 0; i < keys; i++) {
        put(i);
      }
      harness.flush();
      readBytes = 0;
      fileBytes = 0;
    }
  }

  @Test
  void compactionReadsNoMoreInALargerStore() {
    var small = new Counted(100);
    var large = new Counted(2_000);
    for (var store : List.of(small, large)) {
      store.change(8);
      store.compact();
      assertThat(store.harness.store.disk().purgedVersions()).isEqualTo(8);
    }
    assertThat(large.readBytes).isLessThan(small.readBytes * 5 / 4);
    assertThat(large.fileBytes)
        .as("only the heads of the changed values")
        .isBetween(1L, (long) VALUE);
  }

  @Test
  void purgeReadsNoValueThatHasCreatedItsKey() {
    var store = new Counted(8);
    store.change(800);
    store.compact();
    assertThat(store.harness.store.disk().purgedVersions()).isEqualTo(8);
    assertThat(store.fileBytes).as("the heads of the overwrites").isBetween(1L, (long) VALUE);
  }

  /// Large values stay in the engine if the feature level is too low for value files, and also
  /// after a restore.
  @Test
  void stepOfAPurgeIsBoundedInBytes() {
    var store = new Counted(900, FeatureLevel.LARGE_DELETES);
    store.change(900);
    var harness = store.harness;
    harness.compact(harness.store.revision());
    harness.store.flush();
    while (!harness.storage.isIdle()) {
      store.readBytes = 0;
      harness.storage.work();
      harness.storage.handOver();
      assertThat(store.readBytes).isLessThan(5 << 20);
    }
    assertThat(harness.store.disk().purgedVersions()).isEqualTo(900);
  }

  /// The flipped bit turns the key of a change into another key, whose history is still needed.
  @Test
  void purgeTrustsNoDamagedHead() {
    var store = new Counted(2);
    for (int i = 0; i < 8; i++) {
      store.put(0);
    }
    long revision = store.harness.store.revision();
    store.put(1);
    store.harness.flush();
    var folder = requireNonNull(store.folder);
    for (var name : folder.list()) {
      var content = new String(folder.read(name, 0, Integer.MAX_VALUE).toArray(), ISO_8859_1);
      folder.delete(name);
      folder.append(
          name, 0, Bytes.of(content.replace("key00000", "key00001").getBytes(ISO_8859_1)));
    }
    assertThatThrownBy(
            () -> {
              store.harness.compact(revision);
              store.harness.flush();
            })
        .hasMessageContaining("is damaged");
  }

  @Test
  void snapshotReadsEachValueOnce() {
    var store = new Counted(200);
    store.change(0);
    var snapshots = new ArrayList<StoreSnapshot>();
    store.harness.store.snapshot(1, taken -> taken.measure(() -> snapshots.add(taken)));
    store.harness.settle();
    assertThat(store.fileBytes).isZero();

    var chunks = new ArrayList<StoreSnapshot.Chunk>();
    while (chunks.isEmpty() || !chunks.getLast().last()) {
      snapshots.getFirst().next(chunks::add);
      store.harness.settle();
    }
    assertThat(chunks.get(chunks.size() - 2).remaining()).isZero();
    assertThat(store.fileBytes).isBetween(190L * VALUE, 210L * VALUE);
  }

  @Test
  void diskUseStaysLevelWhileAllDataAreOverwritten() {
    int keys = 1_000;
    var store = new Counted(keys);
    var random = new Random(1);
    store.appendedBytes = 0;
    for (int round = 0; round < 60; round++) {
      random.ints(keys / 20, 0, keys).forEach(store::put);
      store.compact();
      var folder = requireNonNull(store.folder);
      assertThat(folder.list().stream().mapToLong(folder::length).sum())
          .isLessThan(3L * keys * VALUE / 2);
    }
    assertThat(store.appendedBytes / (3.0 * keys * VALUE))
        .as("bytes for each byte put")
        .isBetween(1.0, 2.3);
  }
}
