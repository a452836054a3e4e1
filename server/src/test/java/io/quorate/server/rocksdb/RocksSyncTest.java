package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.FlushOptions;

class RocksSyncTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int ROUNDS = 10;

  private static void put(Engine engine, Bytes value, Family... families) {
    var batch = new Batch();
    for (var family : families) {
      batch.put(family, KEY, value);
    }
    engine.write(batch);
  }

  /// The deletion must be forced to disk. Otherwise a power loss could bring the database's
  /// directory back after its marker is gone.
  @Test
  void deletionOfADatabaseIsForced(@TempDir Path directory) throws Exception {
    var root = directory.resolve("groups");
    var events = directory.resolve("events.jfr");
    try (var engines = new RocksEngines(root);
        var recording = new Recording()) {
      engines.open("1").close();
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      engines.delete("1");
      recording.dump(events);
    }
    assertThat(RecordingFile.readAllEvents(events))
        .map(event -> event.getString("path"))
        .contains(root.toString());
  }

  /// The earlier flush stands for one that a full memtable or a defragmentation has begun. It
  /// covers a family that the last write does not touch, and that has had fewer memtables.
  @ParameterizedTest
  @EnumSource(names = {"REV", "IDX"})
  void syncBesideAnEarlierFlushMakesTheLastWriteDurable(Family other, @TempDir Path directory)
      throws Exception {
    try (var engines = new RocksEngines(directory);
        var engine = (RocksEngine) engines.open("1");
        var inBackground = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      for (int round = 0; round < ROUNDS; round++) {
        put(engine, Bytes.of(new byte[100_000]), other);
        engine.database().flush(inBackground, engine.handle(other));
        var value = Bytes.utf8("round " + round);
        put(engine, value, Family.META);

        engine.sync();

        assertThat(engine.durable(KEY)).isEqualTo(value);
        put(engine, Bytes.EMPTY, Family.META);
        engine.sync();
      }
    }
  }
}
