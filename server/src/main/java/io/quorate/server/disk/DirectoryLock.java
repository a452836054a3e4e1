package io.quorate.server.disk;

import io.quorate.journal.DiskException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/// Locks a data directory against other processes. Creates the directory if necessary.
public final class DirectoryLock implements AutoCloseable {
  /// The lock file. It remains after the lock is released.
  public static final String FILE = "lock";

  private final Path root;
  private final FileChannel channel;

  private DirectoryLock(Path root, FileChannel channel) {
    this.root = root;
    this.channel = channel;
  }

  /// Creates a data directory if necessary, and locks it.
  ///
  /// @throws DiskException if another process uses the directory, or it is not usable
  public static DirectoryLock take(Path root) {
    try {
      FileDisk.createDirectories(root);
      var channel =
          FileChannel.open(
              root.resolve(FILE),
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
              OwnerOnly.FILE);
      if (isTaken(channel)) {
        channel.close();
        throw new DiskException(
            "the data directory %s is in use by another Quorate process: stop that process, or choose another --data-dir"
                .formatted(root.toAbsolutePath()));
      }
      return new DirectoryLock(root, channel);
    } catch (IOException e) {
      throw FileDisk.failure("cannot use the data directory " + root, e);
    }
  }

  static boolean isTaken(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() == null;
    } catch (OverlappingFileLockException e) {
      return true;
    }
  }

  @Override
  public void close() {
    try {
      channel.close(); // Closing the channel releases the lock.
    } catch (IOException e) {
      throw FileDisk.failure("cannot release " + root, e);
    }
  }
}
