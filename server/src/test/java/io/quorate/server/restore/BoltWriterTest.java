package io.quorate.server.restore;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.InvariantException;
import io.quorate.base.MalformedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoltWriterTest {
  @TempDir Path directory = Path.of("");
  private final Random random = new Random(1);

  private record Page(int type, int elements, int overflow) {}

  /// A branch has room for four of these keys, so 200 leaves need at least four levels of branches.
  @Test
  void treesOfAllShapesAreReadBack() throws Exception {
    for (int count = 0; count <= 200; count += count < 40 ? 1 : 16) {
      var file = writeAndCompare(entries(count, 1_000, () -> 3_000));
      var branches = pages(file).stream().filter(page -> page.type == BoltFile.BRANCH).toList();
      assertThat(branches).allMatch(page -> page.elements >= 2 && page.overflow == 0);
      assertThat(branches).hasSizeGreaterThanOrEqualTo(count / 4);
    }
  }

  @Test
  void largeKeysAndValuesTakeFurtherPages() throws Exception {
    var file = writeAndCompare(entries(40, 5_000, () -> random.nextInt(100_000)));
    assertThat(pages(file))
        .anyMatch(page -> page.type == BoltFile.LEAF && page.overflow > 10)
        .anyMatch(page -> page.type == BoltFile.BRANCH && page.overflow > 0);
  }

  @Test
  void valuesOfAnySizeWasteLittleSpace() throws Exception {
    for (int size : new int[] {0, 100, 1_400, 2_100, 3_000, 4_100}) {
      int count = 400_000 / (size + 33);
      assertThat(Files.size(writeAndCompare(entries(count, 17, () -> size))))
          .as("values of %s bytes", size)
          .isLessThan(480_000);
    }
  }

  @Test
  void keysOutOfOrderAreRefused() throws IOException {
    try (var file = FileChannel.open(directory.resolve("file"), CREATE_NEW, WRITE)) {
      var bucket = new BoltWriter(file).bucket("data");
      bucket.put(Bytes.utf8("b"), Bytes.EMPTY);
      assertThatThrownBy(() -> bucket.put(Bytes.utf8("a"), Bytes.EMPTY))
          .isInstanceOf(InvariantException.class);
    }
  }

  private List<Map.Entry<Bytes, Bytes>> entries(int count, int keySize, IntSupplier valueSize) {
    var entries = new ArrayList<Map.Entry<Bytes, Bytes>>();
    for (int i = 0; i < count; i++) {
      var value = new byte[valueSize.getAsInt()];
      random.nextBytes(value);
      var key = ByteBuffer.allocate(keySize).putInt(i).array();
      entries.add(Map.entry(Bytes.of(key), Bytes.of(value)));
    }
    return entries;
  }

  private Path writeAndCompare(List<Map.Entry<Bytes, Bytes>> entries)
      throws IOException, MalformedException {
    var path = Files.createTempFile(directory, "bolt", "");
    try (var file = FileChannel.open(path, READ, WRITE)) {
      var writer = new BoltWriter(file);
      writer.bucket("empty");
      var data = writer.bucket("data");
      for (var entry : entries) {
        data.put(entry.getKey(), entry.getValue());
      }
      writer.finish();

      var reader = new BoltFile(file, file.size());
      var read = new ArrayList<Map.Entry<Bytes, Bytes>>();
      for (var bucket : List.of("data", "empty")) {
        assertThat(reader.forEach(bucket, (key, value) -> read.add(Map.entry(key, value))))
            .isTrue();
      }
      assertThat(read).isEqualTo(entries);
    }
    return path;
  }

  private static List<Page> pages(Path file) throws IOException {
    var bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    var pages = new ArrayList<Page>();
    for (int at = 0; at < bytes.limit(); at += (1 + pages.getLast().overflow) * BoltWriter.PAGE) {
      pages.add(new Page(bytes.getShort(at + 8), bytes.getShort(at + 10), bytes.getInt(at + 12)));
    }
    return pages;
  }
}
