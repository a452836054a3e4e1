package io.quorate.server.rocksdb;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;

/// Copies a database as its files.
class RocksExportTest {
  private static final int KEYS = 300;

  @TempDir private Path root;
  private RocksEngines engines;
  private Engine source;

  @BeforeEach
  void fill() {
    engines = new RocksEngines(root);
    source = engines.open("1");
    put("old");
  }

  @AfterEach
  void close() {
    engines.close();
  }

  private void put(String value) {
    var batch = new Batch();
    for (var family : Family.values()) {
      for (int i = 0; i < KEYS; i++) {
        batch.put(family, Bytes.utf8("k" + i), Bytes.utf8(value + i));
      }
    }
    source.write(batch);
  }

  private Engine copy(Engine.Export export) {
    engines.delete("2");
    engines.open("2").close();
    var files = engines.replaceFiles("2");
    var lengths = new HashMap<String, Long>();
    try (export) {
      for (var part = export.next(1_000); part != null; part = export.next(1_000)) {
        files.append(part.name(), lengths.getOrDefault(part.name(), 0L), part.bytes());
        lengths.merge(part.name(), (long) part.bytes().length(), Long::sum);
      }
    }
    return engines.open("2");
  }

  private static void assertIsOld(Engine copy) {
    for (var family : Family.values()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(copy.get(family, Bytes.utf8("k" + i))).isEqualTo(Bytes.utf8("old" + i));
      }
    }
  }

  private List<Path> filesEndingWith(String end) throws IOException {
    try (var files = Files.list(root.resolve("1"))) {
      return files.filter(file -> file.toString().endsWith(end)).sorted().toList();
    }
  }

  @Test
  void copyHasTheStateOfTheExportAlthoughItsFilesAreReplaced() throws Exception {
    var export = requireNonNull(source.export());
    var tables = filesEndingWith(".sst");
    put("new");
    var done = new CompletableFuture<Optional<String>>();
    source.defragment(done::complete);
    assertThat(done.get()).isEmpty();
    assertThat(filesEndingWith(".sst")).doesNotContainAnyElementsOf(tables);

    assertIsOld(copy(export));
    assertThat(filesEndingWith(".export")).isEmpty();
  }

  /// Damage in a table file must end the export. Only damage in a filter goes unnoticed, and that
  /// changes no answer.
  @Test
  void damagedTableEndsTheExport() throws Exception {
    int stops = 0;
    int harmless = 0;
    source.sync();
    for (var table : filesEndingWith(".sst")) {
      var intact = Files.readAllBytes(table);
      for (int at = 0; at < intact.length; at += 97) {
        var damaged = intact.clone();
        damaged[at] ^= 4;
        Files.write(table, damaged);
        try (var copy = copy(requireNonNull(source.export()))) {
          assertIsOld(copy);
          harmless++;
        } catch (EngineException e) {
          assertThat(e).hasMessageContaining(table.toString());
          assertThat(e.isDamage()).isTrue();
          stops++;
          Files.write(table, intact);
          reopen();
        }
      }
      Files.write(table, intact);
    }
    assertThat(stops).isGreaterThan(20 * harmless);
  }

  private void reopen() {
    assertThat(source.export()).as("a further export").isNull();
    source.close();
    source = engines.open("1");
  }

  /// The manifest spans several blocks. Its first bytes are a checksum, a length and a type.
  @ParameterizedTest
  @ValueSource(ints = {0, 4, 5, 6, 40, 32_768, 32_772, 33_000})
  void damagedManifestEndsTheExportBeforeItsFirstPart(int offset) throws Exception {
    Path manifest;
    try (var files = Files.list(root.resolve("1"))) {
      manifest = files.filter(file -> file.toString().contains("MANIFEST")).findAny().orElseThrow();
    }
    for (int i = 0; Files.size(manifest) < 34_000; i++) {
      var batch = new Batch();
      batch.put(Family.META, Bytes.utf8(i + "x".repeat(5_000)), Bytes.EMPTY);
      source.write(batch);
      source.sync();
    }
    assertIsOld(copy(requireNonNull(source.export())));
    try (var file = new RandomAccessFile(manifest.toFile(), "rw")) {
      file.seek(offset);
      int intact = file.read();
      file.seek(offset);
      file.write(~intact);
    }

    try (var export = requireNonNull(source.export())) {
      assertThatThrownBy(() -> export.next(1)).hasMessageContaining(manifest + " is damaged");
    }
    assertThat(source.export()).isNull();
  }

  @Test
  void linksOfAnUnfinishedExportGoAtTheNextStart() throws Exception {
    source.export();
    assertThat(filesEndingWith(".export")).hasSize(1);
    source.close();

    assertIsOld(engines.open("1"));
    assertThat(filesEndingWith(".export")).isEmpty();
  }

  /// Nodes of different releases send each other RocksDB's exported files.
  @Test
  void versionOfRocksDbIsTheOneOfTheFeatureLevel() {
    assertThat(RocksDB.rocksdbVersion().toString())
        .as("a newer RocksDB must write files that 11.8 opens, or use a new feature level for them")
        .startsWith("11.8.");
  }
}
