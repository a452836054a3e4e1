package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.StoreHarness;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.groups.GroupEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Groups with a separate database.
class LargeGroupTest {
  private static final GroupEngines.Limits LIMITS = new GroupEngines.Limits(1 << 20, 1 << 18, 8);

  @TempDir private Path root;

  private static StoreHarness filled(GroupEngines groups, int number) {
    var store = new StoreHarness(groups.of(number), StoreLimits.DEFAULT);
    store.entry(StoreHarness.raiseLevel(FeatureLevel.SEPARATE_ENGINES.number()));
    var random = new Random(1);
    var noise = new byte[300];
    for (int i = 0; i < 16_000; i++) {
      random.nextBytes(noise);
      store.put("key" + i, HexFormat.of().formatHex(noise) + "x".repeat(300));
    }
    store.put("in a file", "x".repeat(600_000));
    store.flush();
    return store;
  }

  private static long bytes(List<Bytes> image) {
    return image.stream().mapToLong(Bytes::length).sum();
  }

  @Test
  void imageHoldsTheCompressedFiles() throws Exception {
    try (var engines = new RocksEngines(root.resolve("store"))) {
      var shared = filled(new GroupEngines(engines.in(root.resolve("shared"))), 2);
      var large = filled(new GroupEngines(engines.in(root.resolve("sender")), LIMITS, _ -> {}), 2);
      var image = large.imageForReplica(1 << 20);
      assertThat(bytes(image)).isLessThan(bytes(shared.imageForReplica(1 << 20)) * 4 / 5);

      var groups = new GroupEngines(engines.in(root.resolve("receiver")), LIMITS, _ -> {});
      var receiver = new StoreHarness(groups.of(2), StoreLimits.DEFAULT);
      receiver.install(image, "2");
      assertThat(root.resolve("receiver/group-2-2")).isDirectory();
      assertThat(receiver.store.digest()).isEqualTo(shared.store.digest());
    }
  }

  @Test
  void databasesOfGroupsShareTheOpenFilesOfOne() throws Exception {
    try (var engines = new RocksEngines(root.resolve("store"), 300, 16 << 20)) {
      var groups = engines.in(root);
      groups.open("shared");
      assertThat(openTables("shared")).isEqualTo(200);
      var separate = groups.open("separate");
      assertThat(List.of(openTables("shared"), openTables("separate"))).containsOnly(100);
      separate.close();
      groups.delete("separate");
      assertThat(openTables("shared")).isEqualTo(200);
    }
  }

  @Test
  void databaseWithoutItsOwnFilesKeepsItsValueFiles() throws Exception {
    try (var engines = new RocksEngines(root)) {
      try (var engine = engines.open("1")) {
        engine.folder().append("1.values", 0, Bytes.utf8("a value"));
      }
      engines.replaceFiles("1");
      assertThatThrownBy(() -> new StoreHarness(engines, StoreLimits.DEFAULT))
          .hasMessageContaining("CURRENT is missing");
      assertThat(root.resolve("1/values/1.values")).exists();
    }
  }

  /// RocksDB writes its current options to a new file after each change.
  private int openTables(String database) throws IOException {
    try (var files = Files.list(root.resolve(database))) {
      var options =
          files
              .filter(file -> file.getFileName().toString().startsWith("OPTIONS-"))
              .max(Comparator.naturalOrder());
      return Files.readAllLines(options.orElseThrow()).stream()
          .filter(line -> line.contains("max_open_files="))
          .mapToInt(line -> Integer.parseInt(line.split("=", 2)[1]))
          .sum();
    }
  }
}
