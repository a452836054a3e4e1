package io.quorate.server.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.disk.Directories;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of a database at one moment. Hard links in a directory of their own keep them while
/// compactions replace them. Each link is deleted once its file is read.
final class RocksExport implements Engine.Export {
  private static final Logger LOG = LoggerFactory.getLogger(RocksExport.class);

  /// The file that names the manifest.
  private static final String CURRENT = "CURRENT";

  // The sizes of a block and of a record header in RocksDB's manifest.
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int RECORD_HEAD_BYTES = 7;

  private final Path directory;
  private final FileFolder links;
  private final Runnable onFailure;

  /// The lengths of the exported files that are not completely read yet, by name. The manifest may
  /// have grown since its length was noted.
  private final TreeMap<String, Long> unread = new TreeMap<>();

  private long position;
  private boolean hasBegun;

  private RocksExport(Path directory, Runnable onFailure) {
    this.onFailure = onFailure;
    this.directory = directory;
    this.links = new FileFolder(directory, 1);
  }

  /// Starts an export by making hard links to the live files of a database.
  ///
  /// @param database a database that is flushed, and gets no write during this call
  /// @param directory the directory for the links: a new subdirectory of the database
  /// @param onFailure runs if a file is damaged or cannot be read
  /// @return null if the links cannot be made, as on a file system without hard links
  static @Nullable RocksExport of(RocksDB database, Path directory, Runnable onFailure) {
    var export = new RocksExport(directory, onFailure);
    try {
      Files.createDirectory(directory, OwnerOnly.DIRECTORY);
      database.disableFileDeletions();
      try {
        export.link(database.getLiveFiles(/* flushMemtable= */ false));
      } finally {
        database.enableFileDeletions();
      }
      return export;
    } catch (IOException | RocksDBException | UnsupportedOperationException e) {
      LOG.info(
          "a snapshot is sent entry by entry, because its files cannot be linked: {}",
          e.toString());
      export.close();
      return null;
    }
  }

  private void link(RocksDB.LiveFiles live) throws IOException {
    for (var file : live.files) {
      var name = Path.of(file).getFileName().toString();
      boolean isManifest = isManifest(name);
      if (isManifest || isTable(name)) {
        var link = Files.createLink(directory.resolve(name), directory.resolveSibling(name));
        unread.put(name, isManifest ? live.manifestFileSize : Files.size(link));
      }
      if (isManifest) {
        // The export gets a new CURRENT file, because the database's own may name a newer manifest
        // by now.
        var current = Files.write(directory.resolve(CURRENT), (name + "\n").getBytes(UTF_8));
        unread.put(CURRENT, Files.size(current));
      }
    }
  }

  private static boolean isTable(String name) {
    return name.endsWith(".sst");
  }

  private static boolean isManifest(String name) {
    return name.startsWith("MANIFEST-");
  }

  @Override
  public @Nullable Part next(int bytes) {
    try {
      if (!hasBegun) {
        hasBegun = true;
        unread.keySet().stream().filter(RocksExport::isManifest).forEach(this::verifyManifest);
      }
      return read(bytes);
    } catch (EngineException e) {
      onFailure.run();
      throw e;
    }
  }

  private @Nullable Part read(int bytes) {
    var file = unread.firstEntry();
    if (file == null) {
      return null;
    }
    var name = file.getKey();
    if (position == 0 && isTable(name)) {
      verify(name);
    }
    int count = (int) Math.min(bytes, file.getValue() - position);
    var part = links.read(name, position, count);
    if (part.length() < count) {
      throw EngineException.damage(
          "the store cannot be read: %s is too short".formatted(directory.resolveSibling(name)));
    }
    position += count;
    if (position == file.getValue()) {
      unread.remove(name);
      position = 0;
      links.delete(name);
    }
    return new Part(name, part);
  }

  /// Checks the blocks of a table, so that a copy spreads no damage. RocksDB skips the partitions
  /// of a filter here. It checks them at each use, and does without a damaged one.
  private void verify(String name) {
    // The file is read with new options, because the node's cache would answer in place of the
    // file.
    try (var options = new Options();
        var table = new SstFileReader(options)) {
      table.open(directory.resolve(name).toString());
      table.verifyChecksum();
    } catch (RocksDBException e) {
      throw RocksErrors.of("the store cannot be read: " + directory.resolveSibling(name), e);
    }
  }

  /// Checks the records of the manifest. RocksDB has no call for that, and the receiver's RocksDB
  /// would take a damaged length for a torn end, and open an earlier state.
  ///
  /// A record has a masked CRC-32C, its length, its type and its content, and never crosses a
  /// block.
  private void verifyManifest(String name) {
    long length = unread.getOrDefault(name, 0L);
    for (long start = 0; start < length; start += BLOCK_BYTES) {
      int size = (int) Math.min(BLOCK_BYTES, length - start);
      var block =
          links.read(name, start, size).asByteBuffer().slice().order(ByteOrder.LITTLE_ENDIAN);
      int at = 0;
      while (block.limit() - at >= RECORD_HEAD_BYTES) {
        int end = at + RECORD_HEAD_BYTES + Short.toUnsignedInt(block.getShort(at + 4));
        if (end > block.limit()
            || block.getInt(at) != checksumOf(block.slice(at + 6, end - at - 6))) {
          break;
        }
        at = end;
      }
      if (size - at >= (size == BLOCK_BYTES ? RECORD_HEAD_BYTES : 1)) {
        throw EngineException.damage(
            "%s is damaged at offset %s".formatted(directory.resolveSibling(name), start + at));
      }
    }
  }

  private static int checksumOf(ByteBuffer typeAndContent) {
    var checksum = new CRC32C();
    checksum.update(typeAndContent);
    return Integer.rotateRight((int) checksum.getValue(), 15) + 0xa282ead8;
  }

  @Override
  public void close() {
    links.close();
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      LOG.warn("cannot delete {}, which the next start tries again: {}", directory, e.toString());
    }
  }
}
