package io.quorate.server.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.server.config.UsageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A temporary file with a fixed name, which one command at a time may use. The lock ends with its
/// process, so the next command takes over the file of a command that was killed.
///
/// The process must not open the file in another way, because closing it there releases the lock.
public final class ExclusiveFile implements Closeable {
  private final Path path;
  private final FileChannel channel;

  /// Whether the path still names this file. It is false once another command may have taken the
  /// path.
  private boolean hasName = true;

  private ExclusiveFile(Path path, FileChannel channel) {
    this.path = path;
    this.channel = channel;
  }

  /// Creates or empties the file. Only its owner may read it.
  ///
  /// @param subject what the command writes, for the error
  /// @throws UsageException if another command uses the file
  public static ExclusiveFile take(Path path, Path subject) throws IOException {
    boolean isNew = create(path);
    if (Files.isSymbolicLink(path)) {
      throw new UsageException(
          "%s is a symbolic link, but is needed as a temporary file: remove it".formatted(path));
    }
    var named = identity(path);
    var channel =
        FileChannel.open(path, Set.of(CREATE, READ, WRITE, NOFOLLOW_LINKS), OwnerOnly.FILE);
    try {
      // The path must still name the same file, because the last holder may have renamed the file
      // just before it released the lock.
      if (isTaken(channel) || !Objects.equals(named, identity(path))) {
        throw new UsageException(
            "another command is writing %s: wait until it has ended".formatted(subject));
      }
      if (!isNew) {
        Files.setPosixFilePermissions(path, OwnerOnly.FILE.value());
      }
      return new ExclusiveFile(path, channel.truncate(0));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static boolean create(Path path) throws IOException {
    try {
      Files.createFile(path, OwnerOnly.FILE);
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    }
  }

  private static @Nullable Object identity(Path path) throws IOException {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  private static boolean isTaken(FileChannel channel) {
    try {
      return DirectoryLock.isTaken(channel);
    } catch (IOException e) {
      return false; // Some network file systems have no locks, so the file counts as free.
    }
  }

  public FileChannel channel() {
    return channel;
  }

  /// Makes the content durable, and replaces the target in one step. The caller makes the new name
  /// durable.
  public synchronized Path moveTo(Path target) throws IOException {
    if (!hasName) {
      throw new NoSuchFileException(path.toString());
    }
    channel.force(true);
    Files.move(path, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    hasName = false;
    return target;
  }

  /// Deletes the file, unless it was moved. Any thread may call this.
  public synchronized void delete() throws IOException {
    if (hasName) {
      hasName = false;
      Files.deleteIfExists(path);
    }
  }

  /// Releases the lock, and leaves the file.
  @Override
  public synchronized void close() throws IOException {
    hasName = false;
    channel.close();
  }
}
