package io.quorate.examples.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.junit.QuorateExtension;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuorateExtension.class)
class FileSystemTest {
  private QuorateClient quorate;
  private FileSystem files;

  @BeforeEach
  void connect(QuorateClient client) {
    quorate = client;
    files = new FileSystem(client);
  }

  private static byte[] content(int seed, int size) {
    var bytes = new byte[size];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  private void write(String path, byte[] content) throws IOException {
    files.write(path, "unnamed", new ByteArrayInputStream(content));
  }

  private byte[] read(String path) throws IOException {
    var copy = new ByteArrayOutputStream();
    files.read(path, copy);
    return copy.toByteArray();
  }

  private List<String> names(String path) {
    return files.list(path).stream().map(DirectoryEntry::name).toList();
  }

  private long chunks() {
    var all = KeyRange.prefix(ByteSequence.of("chunk/"));
    return quorate.get(Query.of(all).part(Query.Part.COUNT)).count();
  }

  private void refuses(String message, Runnable call) {
    assertEquals(message, assertThrows(FileException.class, call::run).getMessage());
  }

  @Test
  void storesFilesOfAnySize() throws IOException {
    for (int size : List.of(0, 1, FileSystem.CHUNK_BYTES, FileSystem.CHUNK_BYTES + 1, 3_000_000)) {
      var content = content(size, size);
      write("/file", content);
      assertArrayEquals(content, read("/file"));
      assertEquals(size, files.list("/file").getFirst().size());
    }
    assertEquals(3, chunks(), "the chunks of replaced versions are deleted");
    files.delete("/file");
    assertEquals(0, chunks());
  }

  @Test
  void listsDirectories() throws IOException {
    files.createDirectory("/docs");
    write("/docs/größe.txt", content(1, 10));
    write("/docs", content(1, 10));
    files.createDirectory("docs//drafts/");
    assertEquals(List.of("drafts", "größe.txt", "unnamed"), names("/docs"));
    assertEquals(List.of("docs"), names("/"));
    refuses("/photos does not exist", () -> files.list("/photos"));
    refuses("unnamed is not a directory", () -> files.list("/docs/unnamed/x"));
    refuses("/docs already exists", () -> files.createDirectory("/docs"));
    refuses("/new does not exist", () -> files.move("/docs", "/new/"));
    refuses("the path is empty: use / for the root directory", () -> files.move("/docs", ""));
    assertThrows(
        FileException.class, () -> files.write("/", "a\nb", InputStream.nullInputStream()));
    refuses("/docs is not empty", () -> files.delete("/docs"));
  }

  @Test
  void listsMoreEntriesThanFitIntoAResponse() {
    for (int i = 0; i < 2_001; i++) {
      quorate.put("entry/root/" + i, DirectoryEntry.directory("" + i, "" + i).encode());
    }
    assertEquals(2_001, names("/").stream().distinct().count());
  }

  @Test
  void movesInOneStep() throws IOException {
    files.createDirectory("/a");
    files.createDirectory("/a/b");
    write("/a/b/one", content(1, 10));
    write("/two", content(2, 10));
    files.move("/a/b", "/c");
    assertArrayEquals(content(1, 10), read("/c/one"));
    files.move("/two", "/c/one");
    assertArrayEquals(content(2, 10), read("/c/one"), "a file is replaced");
    files.move("/c", "/a");
    files.move("/a/c/one", "/a/c/one");
    assertEquals(List.of("one"), names("/a/c"));
    assertEquals(1, chunks());
    refuses("/a cannot be moved into itself", () -> files.move("/a", "/a/c/d"));
    refuses("/a/x does not exist", () -> files.move("/a/x", "/"));
  }

  /// Two moves race to put each directory into the other. If each move only checked and then wrote,
  /// both could succeed, and both directories would be lost.
  @Test
  void directoriesAreNeverLost() throws Exception {
    try (var threads = Executors.newFixedThreadPool(2)) {
      for (int i = 0; i < 50; i++) {
        files.createDirectory("/a");
        files.createDirectory("/b");
        var moves = List.of(move("/a", "/b/a"), move("/b", "/a/b"));
        var moved = threads.invokeAll(moves);
        assertTrue(moved.get(0).get() ^ moved.get(1).get());
        assertEquals(1, names("/").size());
        var outer = "/" + names("/").getFirst();
        files.delete(outer + "/" + names(outer).getFirst());
        files.delete(outer);
      }
    }
  }

  private Callable<Boolean> move(String from, String to) {
    return () -> {
      try {
        files.move(from, to);
        return true;
      } catch (FileException e) {
        return false;
      }
    };
  }

  @Test
  void readerSeesOneVersion() throws IOException {
    var first = content(1, 3_000_000);
    write("/file", first);
    var copy =
        new ByteArrayOutputStream() {
          @Override
          public void writeBytes(byte[] chunk) {
            throw new AssertionError("not used");
          }

          @Override
          public synchronized void write(byte[] chunk, int start, int length) {
            super.write(chunk, start, length);
            try {
              FileSystemTest.this.write("/file", content(count, 2_000_000));
            } catch (IOException e) {
              throw new AssertionError(e);
            }
          }
        };
    files.read("/file", copy);
    assertArrayEquals(first, copy.toByteArray());
  }

  /// Content that ends its client's lease after the first chunk, as a long interruption does.
  private InputStream cutOff(byte[] content) {
    return new ByteArrayInputStream(content) {
      @Override
      public byte[] readNBytes(int length) {
        if (pos > 0) {
          quorate.leases().list().forEach(quorate.leases()::revoke);
        }
        var chunk = Arrays.copyOfRange(buf, pos, Math.min(count, pos + length));
        pos += chunk.length;
        return chunk;
      }
    };
  }

  @Test
  void interruptedUploadLeavesNothing() throws IOException {
    write("/file", content(1, 10));
    for (int size : List.of(10, 2_000_000)) {
      var failure =
          assertThrows(
              FileException.class, () -> files.write("/file", "", cutOff(content(2, size))));
      assertTrue(failure.getMessage().startsWith("the cluster could not be reached"));
      assertArrayEquals(content(1, 10), read("/file"));
      write("/other", content(1, 10));
      assertEquals(2, chunks());
    }
  }
}
