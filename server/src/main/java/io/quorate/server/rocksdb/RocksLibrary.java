package io.quorate.server.rocksdb;

import io.quorate.journal.DiskException;
import io.quorate.server.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.rocksdb.NativeLibraryLoader;

/// Loads RocksDB's native library.
///
/// A package has it as a file on the JVM's library path. Otherwise it is in a jar and must be
/// extracted to a file. RocksDB itself would leave that file behind when the process is killed.
/// Here it is deleted as soon as it is loaded, because Linux keeps the mapped content.
final class RocksLibrary {
  /// Matches the error messages with which the dynamic loaders of glibc and musl report a missing
  /// library.
  private static final Pattern MISSING_LIBRARY =
      Pattern.compile(
          ": (lib[^\\s/]+): cannot open shared object file|Error loading shared library"
              + " (lib[^\\s/]+): ");

  private static boolean loaded;

  private RocksLibrary() {}

  /// Loads the native library, unless it is loaded already. Must be called before RocksDB is used.
  ///
  /// @throws DiskException if the temporary directory is not usable
  static synchronized void load() {
    if (loaded) {
      return;
    }
    if (isOnLibraryPath()) {
      loaded = true;
      return;
    }
    var temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try {
      loadFrom(Files.createTempDirectory(temporary, "quorate-"));
    } catch (IOException | UnsatisfiedLinkError e) {
      requireSystemLibraries(e);
      throw new DiskException(
          ("cannot load RocksDB's library from the temporary directory %s (%s): it must"
                  + " be writable, with room for 20 MB, and not mounted noexec; name another one by"
                  + " QUORATE_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY")
              .formatted(temporary, e),
          e);
    } catch (RuntimeException e) {
      // A general runtime exception is caught, because RocksDB has no exception of its own for a
      // jar that lacks the library.
      throw new DiskException(
          ("cannot load RocksDB's library (%s). An embedded node needs the rocksdbjni jar of its"
               + " platform. A release package must be started with bin/quorate, on a system with"
               + " glibc and the architecture in the package's name. On any other system, build a"
               + " package with mvn package -Pdist")
              .formatted(e.getMessage()),
          e);
    }
    loaded = true;
  }

  /// Tries to load the library from the JVM's library path. RocksDB's own classes later load it
  /// again, which has no effect.
  @SuppressWarnings("restricted")
  private static boolean isOnLibraryPath() {
    try {
      System.loadLibrary("rocksdbjni");
      return true;
    } catch (UnsatisfiedLinkError e) {
      requireSystemLibraries(e);
      return false;
    }
  }

  /// Fails if the loader has found RocksDB's library, but not a library that it needs.
  static void requireSystemLibraries(Throwable failure) {
    var missing = MISSING_LIBRARY.matcher(String.valueOf(failure.getMessage()));
    if (missing.find()) {
      throw new DiskException(
          ("RocksDB needs the system library %s, which is missing: install it. For libstdc++, the"
                  + " package is libstdc++6 on Debian and Ubuntu, and libstdc++ elsewhere")
              .formatted(missing.group(1) != null ? missing.group(1) : missing.group(2)),
          failure);
    }
  }

  private static void loadFrom(Path directory) throws IOException {
    try {
      NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
    } finally {
      Directories.delete(directory);
    }
  }
}
