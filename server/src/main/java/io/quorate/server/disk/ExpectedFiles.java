package io.quorate.server.disk;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Files that nobody else may delete or move. Writes to an open file succeed after its deletion, so
/// only a look at the name shows the loss. Any thread may call the methods.
public final class ExpectedFiles {
  private final Set<Path> files = new HashSet<>();
  private long removals;

  /// Adds a file that only the node itself may delete or move from now on.
  ///
  /// @param file a file that exists already
  public synchronized void add(Path file) {
    files.add(file);
  }

  /// Stops expecting a file. Call this before the node itself deletes or renames the file.
  public synchronized void remove(Path file) {
    removals += files.remove(file) ? 1 : 0;
  }

  private synchronized long removals() {
    return removals;
  }

  private synchronized List<Path> all() {
    return List.copyOf(files);
  }

  /// Finds a file that somebody else has deleted or moved. It holds no lock while it reads the
  /// disk.
  public Optional<Path> findLost() {
    for (var file : all()) {
      if (Files.notExists(file)) {
        long before = removals();
        if (all().contains(file) && Files.notExists(file) && removals() == before) {
          return Optional.of(file);
        }
      }
    }
    return Optional.empty();
  }
}
