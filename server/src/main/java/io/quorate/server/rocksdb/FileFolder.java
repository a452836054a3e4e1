package io.quorate.server.rocksdb;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;

import io.quorate.base.Bytes;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.ExpectedFiles;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.Folder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The files beside a RocksDB database, in a directory that is created with the first file.
///
/// They are read by `pread`, not through a mapping. So a read error is an exception instead of a
/// signal, and the cached pages do not count as memory of the process.
final class FileFolder implements Folder, AutoCloseable {
  /// The most bytes per read or write, because the JDK copies through a direct buffer, and keeps
  /// the largest one of each thread.
  private static final int STEP = 256 << 10;

  /// A direct buffer that is used in place of the JDK's own, so that reading a range of a file
  /// takes one system call. A range that is larger than the buffer takes two.
  private static final ThreadLocal<ByteBuffer> BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(32 << 10));

  private final Path directory;
  private final int maxOpenFiles;
  private final Map<String, FileChannel> open = new ConcurrentHashMap<>();

  /// The names of the open files, in the order in which they are closed to make room.
  private final ArrayDeque<String> order = new ArrayDeque<>();

  private final ExpectedFiles expected = new ExpectedFiles();
  private boolean isClosed;

  FileFolder(Path directory, int maxOpenFiles) {
    this.directory = directory;
    this.maxOpenFiles = maxOpenFiles;
    list().forEach(name -> expected.add(directory.resolve(name)));
  }

  Optional<Path> findLostFile() {
    return expected.findLost();
  }

  @Override
  public List<String> list() {
    try (var found = Files.list(directory)) {
      return found.map(path -> path.getFileName().toString()).sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException | UncheckedIOException e) {
      throw failed("read", "", e);
    }
  }

  @Override
  public String pathOf(String name) {
    return directory.resolve(name).toString();
  }

  @Override
  public long length(String name) {
    try {
      return Files.size(directory.resolve(name));
    } catch (IOException e) {
      throw failed("read", name, e);
    }
  }

  @Override
  public void append(String name, long position, Bytes bytes) {
    var path = directory.resolve(name);
    try {
      boolean isNew = !Files.exists(path);
      if (isNew) {
        RocksEngines.create(directory.toAbsolutePath());
      }
      SpaceRecovery.runOnFile(() -> write(path, position, bytes));
      if (isNew) {
        Directories.force(directory);
        expected.add(path);
      }
    } catch (IOException e) {
      throw failed("written", name, e);
    }
  }

  /// Appends bytes to a file, and syncs it. A write that fails is undone, so that it can be
  /// repeated; if it cannot be undone, its failure is final. A sync that fails is final too,
  /// because the kernel may have dropped the pages that it could not write.
  private void write(Path path, long position, Bytes bytes) throws IOException {
    try (var file = FileChannel.open(path, Set.of(CREATE, APPEND), OwnerOnly.FILE)) {
      if (file.size() != position) {
        throw EngineException.damage(
            "the store cannot be written: %s has %s bytes instead of %s"
                .formatted(path, file.size(), position));
      }
      try {
        for (int at = 0; at < bytes.length(); ) {
          at += file.write(bytes.slice(at, Math.min(STEP, bytes.length() - at)).asByteBuffer());
        }
      } catch (IOException e) {
        try {
          file.truncate(position);
        } catch (IOException notUndone) {
          e.addSuppressed(notUndone);
          throw failed("written", path.getFileName().toString(), e);
        }
        throw e;
      }
      try {
        file.force(false);
      } catch (IOException e) {
        throw failed("written", path.getFileName().toString(), e);
      }
    }
  }

  @Override
  public Bytes read(String name, long position, int count) {
    var bytes = ByteBuffer.allocate(count);
    fill(name, position, bytes);
    return Bytes.of(bytes.array(), 0, bytes.position());
  }

  /// Fills a buffer with the bytes of a file from a position on.
  ///
  /// @return false if the file has ended before the buffer was full
  private boolean fill(String name, long position, ByteBuffer into) {
    long offset = position - into.position();
    for (int end = into.limit(); into.position() < end; ) {
      into.limit(into.position() + Math.min(STEP, end - into.position()));
      if (read(name, offset + into.position(), into) < 0) {
        return false;
      }
    }
    return true;
  }

  @Override
  public List<Bytes> readAll(List<Extent> extents) {
    return ParallelReads.SHARED.readAll(extents, this::read);
  }

  private Bytes read(Extent extent) {
    var buffer = BUFFER.get().clear();
    if (extent.count() <= buffer.capacity()) {
      fill(extent.name(), extent.position(), buffer.limit(extent.count()));
      return extent.fill(buffer.flip());
    }
    var head = read(extent.name(), extent.position(), extent.headLength());
    var body =
        ByteBuffer.wrap(extent.body().array(), extent.body().offset(), extent.body().length());
    return fill(extent.name(), extent.position() + extent.headLength(), body) ? head : Bytes.EMPTY;
  }

  /// Reads once from a file into a buffer.
  ///
  /// @return the number of bytes read, which may be 0; negative at the end of the file
  private int read(String name, long position, ByteBuffer into) {
    try {
      var file = open.get(name);
      return (file != null && file.isOpen() ? file : open(name)).read(into, position);
    } catch (ClosedChannelException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw failed("read", name, e);
      }
      return 0; // Another thread has closed the file to make room for another open file.
    } catch (NoSuchFileException e) {
      throw EngineException.damage(
          "the store cannot be read: %s is missing".formatted(directory.resolve(name)));
    } catch (IOException e) {
      throw failed("read", name, e);
    }
  }

  private synchronized FileChannel open(String name) throws IOException {
    if (isClosed) {
      throw new EngineException("the store is closed");
    }
    var file = open.get(name);
    if (file != null && file.isOpen()) {
      return file;
    }
    close(name);
    if (order.size() >= maxOpenFiles) {
      close(order.getFirst());
    }
    file = FileChannel.open(directory.resolve(name), READ);
    open.put(name, file);
    order.addLast(name);
    return file;
  }

  private synchronized void close(String name) throws IOException {
    var file = open.remove(name);
    if (file != null) {
      order.remove(name);
      file.close();
    }
  }

  @Override
  public void delete(String name) {
    expected.remove(directory.resolve(name));
    try {
      close(name);
      Files.deleteIfExists(directory.resolve(name));
      Directories.force(directory);
    } catch (IOException e) {
      throw failed("written", name, e);
    }
  }

  private EngineException failed(String how, String name, Exception cause) {
    return new EngineException(
        "the store cannot be %s: %s: %s".formatted(how, directory.resolve(name), cause), cause);
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    for (var name : List.copyOf(order)) {
      try {
        close(name);
      } catch (IOException e) {
        // A failure to close does no harm, because the file was only read.
      }
    }
  }
}
