package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.EngineView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A read error must not look like a missing key.
class RocksReadErrorTest {
  private static final int KEYS = 2_000;

  private final Path directory;
  private final RocksEngines engines;

  RocksReadErrorTest(@TempDir Path directory) {
    this.directory = directory;
    this.engines = new RocksEngines(directory);
  }

  @AfterEach
  void close() {
    engines.close();
  }

  private static Bytes key(int number) {
    return Bytes.utf8("%05d".formatted(number));
  }

  private static List<Bytes> allKeys() {
    var keys = new ArrayList<Bytes>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(key(i));
    }
    return keys;
  }

  /// Writes all keys to one file, damages a block in the middle, and opens the engine again.
  private Engine damaged() throws IOException {
    try (var engine = engines.open("1")) {
      var random = new Random(1);
      var batch = new Batch();
      for (var key : allKeys()) {
        var value = new byte[100];
        random.nextBytes(value);
        batch.put(Family.IDX, key, Bytes.of(value));
      }
      engine.write(batch);
      engine.sync();
    }
    try (var files = Files.list(directory.resolve("1"))) {
      var file = files.filter(each -> each.toString().endsWith(".sst")).findFirst().orElseThrow();
      var content = Files.readAllBytes(file);
      content[content.length / 2] ^= 16;
      Files.write(file, content);
    }
    return engines.open("1");
  }

  private static void fails(EngineView view) {
    assertThatThrownBy(() -> view.getAll(Family.IDX, allKeys()))
        .isInstanceOf(EngineException.class)
        .hasMessageContaining("the store cannot be read")
        .hasMessageContaining(".sst");
    assertThatThrownBy(() -> allKeys().forEach(key -> view.get(Family.IDX, key)))
        .isInstanceOf(EngineException.class)
        .hasMessageContaining(".sst");
    assertThatThrownBy(
            () -> {
              try (var cursor = view.cursor(Family.IDX, Bytes.EMPTY, null)) {
                while (cursor.isValid()) {
                  cursor.next();
                }
              }
            })
        .isInstanceOf(EngineException.class)
        .hasMessageContaining(".sst");
  }

  @Test
  void readsOfADamagedBlockNameTheFile() throws IOException {
    try (var engine = damaged();
        var snapshot = engine.snapshot()) {
      fails(engine);
      fails(snapshot);
      assertThat(engine.getAll(Family.IDX, List.of(key(0), Bytes.utf8("x"), key(KEYS - 1))))
          .as("what is not damaged")
          .satisfiesExactly(
              first -> assertThat(first).isNotNull(),
              missing -> assertThat(missing).isNull(),
              last -> assertThat(last).isNotNull());
    }
  }
}
