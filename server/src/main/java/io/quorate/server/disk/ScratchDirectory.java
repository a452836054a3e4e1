package io.quorate.server.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.quorate.journal.DiskException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A temporary directory that is locked while its process lives. So the next command can tell the
/// directory of a killed predecessor from that of a running command, and delete it.
public final class ScratchDirectory implements Closeable {
  /// The scratch directories of this process. They are never tested for a lock, because testing a
  /// lock that the process holds itself would release it.
  private static final Set<Path> OWN = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final DirectoryLock lock;

  /// Creates a directory in `parent`, and deletes the abandoned ones with the same prefix there.
  public ScratchDirectory(Path parent, String prefix) throws IOException {
    path = Files.createTempDirectory(parent.toRealPath(), prefix, OwnerOnly.DIRECTORY);
    OWN.add(path);
    lock = DirectoryLock.take(path);
    // The content directory is created after the lock is taken, because other commands delete an
    // unlocked directory that has one.
    Files.createDirectory(content(), OwnerOnly.DIRECTORY);
    try (var others = Files.newDirectoryStream(parent.toRealPath(), prefix + "*")) {
      others.forEach(this::deleteIfAbandoned);
    } catch (IOException | DirectoryIteratorException e) {
      // If the parent cannot be listed, abandoned directories are not cleaned up. The parent may be
      // writable but not readable.
    }
  }

  private void deleteIfAbandoned(Path other) {
    try {
      if (!OWN.contains(other)
          && Files.isDirectory(other, NOFOLLOW_LINKS)
          && Files.getOwner(other).equals(Files.getOwner(path))
          && Files.isDirectory(other.resolve("content"))) {
        try (var _ = DirectoryLock.take(other)) {
          Directories.delete(other);
        }
      }
    } catch (IOException | DiskException e) {
      // The directory's command is still running, or another command has already deleted the
      // directory.
    }
  }

  /// The directory for the caller's files.
  public Path content() {
    return path.resolve("content");
  }

  /// Deletes the directory.
  @Override
  public void close() throws IOException {
    try (lock) {
      Directories.delete(path);
    } finally {
      OWN.remove(path);
    }
  }
}
