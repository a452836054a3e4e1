package io.quorate.server.rocksdb;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// The disk is full because the names of the engine's next files are links to `/dev/full`.
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class RocksFullDiskTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes BEFORE = Bytes.utf8("before");

  private final Path directory;
  private final RocksEngines engines;
  private final RocksEngine engine;
  private final List<Path> links = new ArrayList<>();

  RocksFullDiskTest(@TempDir Path root) {
    directory = root.resolve("1");
    engines = new RocksEngines(root);
    engine = (RocksEngine) engines.open("1");
    put(BEFORE);
  }

  @AfterEach
  void end() {
    engine.close();
    engines.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "remove", "load", "flush"})
  void engineContinuesAfterARewriteHasFilledTheDisk(String next) throws Exception {
    fillDisk();
    assertThat(rewrite()).get().asString().contains("No space left");
    var freed = freeDiskSoon();

    switch (next) {
      case "write" -> put(KEY);
      case "remove" -> engine.removeRange(Family.REV, Bytes.EMPTY, KEY);
      case "load" -> load(KEY);
      default -> engine.sync();
    }

    freed.get();
    put(KEY);
    engine.sync();
    assertThat(engine.durable(BEFORE)).isEqualTo(BEFORE);
    assertThat(engine.durable(KEY)).isEqualTo(KEY);
  }

  @ParameterizedTest
  @CsvSource({"NoSpace, true", "None, false"})
  void failureThatStaysIsReported(Status.SubCode cause, boolean isRepeated) {
    var failure = new RocksDBException(new Status(Status.Code.IOError, cause, ""));
    var attempts = new AtomicInteger();
    SpaceRecovery.Change<RocksDBException> change =
        () -> {
          attempts.incrementAndGet();
          throw failure;
        };

    assertThatThrownBy(() -> SpaceRecovery.run(engine.database(), change)).isSameAs(failure);
    assertThat(attempts.get() > 1).isEqualTo(isRepeated);
  }

  @Test
  void appendToAValueFileWaitsForSpace() throws Exception {
    var file = fillDiskOfValueFile("1.values");
    var freed = freeDiskSoon();

    engine.folder().append("1.values", 0, KEY);

    freed.get();
    assertThat(file).isRegularFile().hasContent("key");
  }

  /// This test takes 12 seconds, because the append is retried for [SpaceRecovery#PATIENCE].
  @Test
  void appendFailsIfTheDiskStaysFull() throws Exception {
    var file = fillDiskOfValueFile("1.values");

    assertThatThrownBy(() -> engine.folder().append("1.values", 0, KEY))
        .isInstanceOf(EngineException.class)
        .hasMessageContainingAll(file.toString(), "No space left");
  }

  @Test
  void otherFailureOfAFileIsNotRepeated() {
    var failure = new IOException("Input/output error");
    var attempts = new AtomicInteger();
    SpaceRecovery.Change<IOException> change =
        () -> {
          attempts.incrementAndGet();
          throw failure;
        };

    assertThatThrownBy(() -> SpaceRecovery.runOnFile(change)).isSameAs(failure);
    assertThat(attempts).hasValue(1);
  }

  private void put(Bytes key) {
    var batch = new Batch();
    batch.put(Family.META, key, key);
    engine.write(batch);
  }

  private void load(Bytes key) {
    try (var loader = engine.load(Family.REV)) {
      loader.add(key, key);
      loader.finish();
    }
  }

  private void fillDisk() throws IOException {
    for (int number = 1; number < 3_000; number++) {
      linkToFullDevice(directory.resolve("%06d.sst".formatted(number)));
    }
  }

  private Path fillDiskOfValueFile(String name) throws IOException {
    var file = Files.createDirectories(directory.resolve("values")).resolve(name);
    linkToFullDevice(file);
    return file;
  }

  private void linkToFullDevice(Path file) throws IOException {
    links.add(Files.createSymbolicLink(file, Path.of("/dev/full")));
  }

  private CompletableFuture<Void> freeDiskSoon() {
    return CompletableFuture.runAsync(
        () -> links.forEach(link -> link.toFile().delete()),
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
  }

  private Optional<String> rewrite() throws Exception {
    var failure = new CompletableFuture<Optional<String>>();
    engine.defragment(Bytes.EMPTY, KEY, failure::complete);
    return failure.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }
}
