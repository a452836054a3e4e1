package io.quorate.server.rocksdb;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes sorted files, which RocksDB ingests. Such files bypass its memtables, and also its
/// compactions if no other file overlaps them.
final class RocksLoader implements Engine.Loader {
  /// The size of the entries after which a file ends. Files are kept this small, because the fsync
  /// of a file delays the node's other writes.
  private static final long FILE_BYTES = 32L << 20;

  private final RocksDB database;
  private final ColumnFamilyHandle family;
  private final Options options;
  private final EnvOptions environment = new EnvOptions();
  private final Path path;
  private final Consumer<RocksLoader> onClose;
  private @Nullable SstFileWriter file;
  private long fileBytes;

  /// Creates a loader for one column family.
  ///
  /// @param options the options of the family. The loader closes them
  /// @param path where each file is until it is complete
  RocksLoader(
      RocksDB database,
      ColumnFamilyHandle family,
      Options options,
      Path path,
      Consumer<RocksLoader> onClose) {
    this.database = database;
    this.family = family;
    this.options = options;
    this.path = path;
    this.onClose = onClose;
  }

  @Override
  public synchronized void add(Bytes key, Bytes value) {
    if (!options.isOwningHandle()) {
      throw new EngineException("the store is closed");
    }
    try {
      if (file == null) {
        file = new SstFileWriter(environment, options);
        file.open(path.toString());
      }
      file.put(RocksView.exact(key), RocksView.exact(value));
    } catch (RocksDBException e) {
      throw RocksErrors.of("the store cannot be written", e);
    }
    fileBytes += key.length() + value.length();
    if (fileBytes >= FILE_BYTES) {
      finish();
    }
  }

  @Override
  public synchronized void finish() {
    if (file == null) {
      return;
    }
    try (var complete = file;
        var how = new IngestExternalFileOptions()) {
      file = null;
      fileBytes = 0;
      complete.finish();
      how.setMoveFiles(true);
      SpaceRecovery.run(
          database, () -> database.ingestExternalFile(family, List.of(path.toString()), how));
    } catch (RocksDBException e) {
      throw RocksErrors.of("the store cannot be written", e);
    }
    // The file still exists if RocksDB has copied it. If RocksDB has linked it, this name must be
    // deleted too, or the next file would overwrite the ingested one.
    deleteFile();
  }

  private void deleteFile() {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw RocksErrors.of("the store cannot be written", e);
    }
  }

  @Override
  public synchronized void close() {
    if (file != null) {
      file.close();
      file = null;
    }
    options.close();
    environment.close();
    onClose.accept(this);
    deleteFile();
  }
}
