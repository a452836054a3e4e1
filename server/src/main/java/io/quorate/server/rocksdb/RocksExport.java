package io.quorate.server.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.disk.Directories;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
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

  private final Path directory;
  private final FileFolder links;

  /// The lengths of the files that are not completely read. The manifest may have grown since.
  private final TreeMap<String, Long> unread = new TreeMap<>();

  private long position;

  private RocksExport(Path directory) {
    this.directory = directory;
    this.links = new FileFolder(directory, 1);
  }

  /// @param database it is flushed, and gets no write during this call
  /// @param directory for the links: a new subdirectory of the database
  /// @return null if the links cannot be made, as on a file system without hard links
  static @Nullable RocksExport of(RocksDB database, Path directory) {
    var export = new RocksExport(directory);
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
          "an image is sent entry by entry, because its files cannot be linked: {}", e.toString());
      export.close();
      return null;
    }
  }

  private void link(RocksDB.LiveFiles live) throws IOException {
    for (var file : live.files) {
      var name = Path.of(file).getFileName().toString();
      boolean isManifest = name.startsWith("MANIFEST-");
      if (isManifest || isTable(name)) {
        var link = Files.createLink(directory.resolve(name), directory.resolveSibling(name));
        unread.put(name, isManifest ? live.manifestFileSize : Files.size(link));
      }
      if (isManifest) {
        // The database's own file may name a newer manifest by now.
        var current = Files.write(directory.resolve(CURRENT), (name + "\n").getBytes(UTF_8));
        unread.put(CURRENT, Files.size(current));
      }
    }
  }

  private static boolean isTable(String name) {
    return name.endsWith(".sst");
  }

  @Override
  public @Nullable Part next(int bytes) {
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
  /// of a filter here. It checks them at each use, and does without a damaged one. The receiver
  /// checks the manifest when it opens the files.
  private void verify(String name) {
    // These options lack the node's cache, which would answer in place of the file.
    try (var options = new Options();
        var table = new SstFileReader(options)) {
      table.open(directory.resolve(name).toString());
      table.verifyChecksum();
    } catch (RocksDBException e) {
      throw RocksErrors.of("the store cannot be read: " + directory.resolveSibling(name), e);
    }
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
