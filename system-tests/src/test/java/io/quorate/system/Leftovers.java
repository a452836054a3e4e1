package io.quorate.system;

import io.quorate.server.disk.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/// Deletes the data directories of closed clusters once their test class has passed. They would
/// take gigabytes. Logs stay, and so do all data of a class that has failed.
///
/// JUnit finds this extension by its entry in `META-INF/services`. A JVM runs one class at a time.
public final class Leftovers implements TestWatcher, AfterAllCallback {
  private static final Set<Path> DIRECTORIES = ConcurrentHashMap.newKeySet();
  private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

  public static void add(Path data) {
    DIRECTORIES.add(data);
  }

  @Override
  public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
    HAS_FAILED.set(true);
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (context.getRequiredTestClass().isMemberClass()) {
      return; // the outer class may start its clusters again
    }
    delete(!HAS_FAILED.getAndSet(false) && context.getExecutionException().isEmpty());
  }

  /// @param hasPassed whether the test class has passed; if not, the directories so far are never
  ///   deleted
  static void delete(boolean hasPassed) throws IOException {
    var directories = List.copyOf(DIRECTORIES);
    DIRECTORIES.clear();
    if (hasPassed) {
      for (var directory : directories) {
        Directories.delete(directory);
      }
    }
  }
}
