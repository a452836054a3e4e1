package io.quorate.server.disk;

import static java.util.Objects.requireNonNull;

import io.quorate.journal.Disk;
import io.quorate.journal.DiskException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Implements the disk port with a directory of the file system.
///
/// Flushes that must not block the loop run on one thread, and the preparation of files on another.
/// These threads are never interrupted, because an interrupt would close the file.
public final class FileDisk implements Disk {
  private final Path root;
  private final DirectoryLock lock;
  private final DiskThread flusher;
  private final DiskThread background;
  private final Executor loop;
  private final FlushTimes times = new FlushTimes();

  /// The files that are open, and the files that [#expect] has named.
  private final ExpectedFiles expected = new ExpectedFiles();

  /// Opens a directory and locks it against other processes.
  ///
  /// @param loop runs completions
  /// @param failed called once if a background task fails; then the node must stop
  /// @throws DiskException if another process uses the directory, or it is not usable
  public FileDisk(Path root, Executor loop, Consumer<Throwable> failed) {
    this.root = root;
    this.loop = loop;
    lock = DirectoryLock.take(root);
    flusher = new DiskThread("journal", failed);
    background = new DiskThread("journal-files", failed);
  }

  /// Creates a directory and its missing parents, durably.
  static void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    var parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    Files.createDirectories(directory, OwnerOnly.DIRECTORY);
    if (parent != null && Files.isReadable(parent)) {
      // An unreadable parent directory is skipped, because it cannot be opened and forced.
      Directories.force(parent);
    }
  }

  static DiskException failure(String what, IOException cause) {
    return new DiskException("%s: %s".formatted(what, reason(cause)), cause);
  }

  /// Describes an I/O failure for the user, because the exception's message is often only a file
  /// name.
  public static String reason(IOException e) {
    return switch (e) {
      case AccessDeniedException denied -> Ownership.describeDenial(Path.of(denied.getFile()));
      case NoSuchFileException missing -> missing.getFile() + " does not exist";
      case NotDirectoryException file -> file.getFile() + " is not a directory";
      case FileAlreadyExistsException taken -> taken.getFile() + " exists and is not a directory";
      default -> String.valueOf(e.getMessage());
    };
  }

  private Path path(String name) {
    return root.resolve(name);
  }

  @Override
  public List<String> list(String directory) {
    var path = path(directory);
    try (var files = Files.newDirectoryStream(path)) {
      var names = new ArrayList<String>();
      for (var file : files) {
        // The attributes are read directly, because `Files.isRegularFile` would hide an error by
        // returning false.
        if (Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
          names.add(file.getFileName().toString());
        }
      }
      names.remove(DirectoryLock.FILE);
      names.sort(null);
      return List.copyOf(names);
    } catch (NoSuchFileException e) {
      if (Files.notExists(path)) {
        return List.of();
      }
      throw failure("cannot list " + path, e);
    } catch (DirectoryIteratorException e) {
      throw failure("cannot list " + path, requireNonNull(e.getCause()));
    } catch (IOException e) {
      throw failure("cannot list " + path, e);
    }
  }

  @Override
  public File open(String name) {
    return openFile(name);
  }

  private DiskFile openFile(String name) {
    var path = path(name);
    try {
      createDirectories(requireNonNull(path.getParent()));
      var channel =
          FileChannel.open(
              path,
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
              OwnerOnly.FILE);
      expected.add(path);
      return new DiskFile(path, channel, flusher, loop, times, () -> expected.remove(path));
    } catch (IOException e) {
      throw failure("cannot open " + path, e);
    }
  }

  @Override
  public void rename(String from, String to) {
    expected.remove(path(from));
    try {
      Files.move(path(from), path(to), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw failure("cannot rename %s to %s".formatted(path(from), path(to)), e);
    }
  }

  @Override
  public void delete(String name) {
    expected.remove(path(name));
    try {
      Files.deleteIfExists(path(name));
    } catch (IOException e) {
      throw failure("cannot delete " + path(name), e);
    }
  }

  @Override
  public void forceDirectory(String directory) {
    var path = path(directory);
    try {
      Directories.force(path);
    } catch (IOException e) {
      throw failure("cannot force the directory %s to disk".formatted(path), e);
    }
  }

  @Override
  public void inBackground(Runnable work, Runnable done) {
    background.run(() -> {
      work.run();
      loop.execute(done);
    });
  }

  @Override
  public Space space() {
    var directory = root.toFile();
    long free = directory.getUsableSpace();
    long total = directory.getTotalSpace();
    return total == 0 ? Space.UNLIMITED : new Space(total, free);
  }

  /// Lets [#findLostFile] also check a file that is not open, provided that it exists at this call.
  public void expect(String name) {
    if (Files.exists(path(name))) {
      expected.add(path(name));
    }
  }

  /// Finds a file that somebody has deleted or moved.
  public Optional<Path> findLostFile() {
    return expected.findLost();
  }

  /// Durations of flushes.
  public FlushTimes times() {
    return times;
  }

  @Override
  public void close() {
    flusher.finish();
    background.finish();
    lock.close();
  }
}
