package io.quorate.server.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.EngineException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileFolderTest {
  @TempDir Path root;

  @Test
  void readsWhatWasAppended() throws Exception {
    var large = new byte[1_000_000];
    new Random(1).nextBytes(large);
    try (var folder = new FileFolder(root.resolve("values"), 2)) {
      assertThat(folder.list()).isEmpty();
      folder.append("a", 0, Bytes.utf8("head"));
      assertThat(folder.read("a", 2, 10)).isEqualTo(Bytes.utf8("ad"));
      folder.append("a", 4, Bytes.of(large).from(1));

      assertThat(folder.read("a", 4, large.length)).isEqualTo(Bytes.of(large).from(1));
      assertThat(folder.length("a")).isEqualTo(large.length + 3);
      assertThat(Files.getPosixFilePermissions(root.resolve("values/a")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));

      folder.delete("a");
      assertThatThrownBy(() -> folder.read("a", 0, 1))
          .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isDamage()).isTrue());
    }
  }

  @Test
  void fileThatHasChangedGetsNoAppend() throws Exception {
    try (var folder = new FileFolder(root, 2)) {
      folder.append("a", 0, Bytes.utf8("head"));
      for (var content : List.of("head\n", "")) {
        Files.writeString(root.resolve("a"), content);
        assertThatThrownBy(() -> folder.append("a", 4, Bytes.utf8("more")))
            .hasMessageEndingWith(
                "%s has %s bytes instead of 4", root.resolve("a"), content.length());
      }
    }
  }

  @Test
  void threadsShareFewOpenFiles() {
    try (var folder = new FileFolder(root, 2)) {
      IntStream.range(0, 5).forEach(i -> folder.append("f" + i, 0, Bytes.utf8("content " + i)));
      Runnable reads =
          () ->
              new Random()
                  .ints(5_000, 0, 5)
                  .forEach(i ->
                      assertThat(folder.read("f" + i, 0, 9)).isEqualTo(Bytes.utf8("content " + i)));
      IntStream.range(0, 3)
          .mapToObj(_ -> CompletableFuture.runAsync(reads, Thread.ofPlatform()::start))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }
}
