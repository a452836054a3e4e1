package io.quorate.server.rocksdb;

import io.quorate.base.Bytes;
import io.quorate.journal.Disk;
import io.quorate.journal.DiskException;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.mvcc.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Manages RocksDB engines, each in a subdirectory of its own.
public final class RocksEngines implements Engines, AutoCloseable {
  /// The number of files that an engine keeps open if the limit of the process is not known.
  public static final int OPEN_FILES = 256;

  private static final long CACHE_BYTES = 48L << 20;

  /// Matches the names of the directories that a node creates. Other directories, such as an
  /// operator's copy, are left alone.
  private static final Pattern OWN_NAME = Pattern.compile("(group-\\d+-)?(recovery-)?\\d+(-\\d+)*");

  private final Path root;
  private final RocksSettings settings;
  private final StorageTimes times;

  /// The engines that may still be open, including the engines of [#in].
  private final Set<RocksEngine> opened;

  /// Whether the engines in this directory together keep only as many tables open as a single
  /// engine may.
  private final boolean sharesOpenFiles;

  /// Creates a manager of engines with small limits, for work on the data of a node that is not
  /// running.
  public RocksEngines(Path root) {
    this(root, OPEN_FILES, CACHE_BYTES);
  }

  /// Loads RocksDB, and creates a manager for the engines below a directory.
  ///
  /// @param root the parent directory, created with the first engine
  /// @param openFiles the number of files that each engine may keep open
  /// @param cacheBytes the memory for blocks, indexes, filters and write buffers of all engines
  /// @throws DiskException if RocksDB cannot be loaded through the temporary directory
  public RocksEngines(Path root, int openFiles, long cacheBytes) {
    this.root = root;
    RocksLibrary.load();
    settings = new RocksSettings(openFiles, cacheBytes, spaceOf(root));
    times = new StorageTimes();
    opened = ConcurrentHashMap.newKeySet();
    sharesOpenFiles = false;
  }

  /// The space of the file system that will hold a directory.
  private static Disk.Space spaceOf(Path directory) {
    for (var path = directory.toAbsolutePath(); path != null; path = path.getParent()) {
      var file = path.toFile();
      if (file.getTotalSpace() > 0) {
        return new Disk.Space(file.getTotalSpace(), file.getUsableSpace());
      }
    }
    return Disk.Space.UNLIMITED;
  }

  private RocksEngines(Path root, RocksEngines sharing) {
    this.root = root;
    settings = sharing.settings;
    times = sharing.times;
    opened = sharing.opened;
    sharesOpenFiles = true;
  }

  /// Returns a manager for the engines in another directory, which share memory and threads with
  /// this manager's engines. Together they keep as many files open as one engine of this manager.
  public Engines in(Path other) {
    return new RocksEngines(other, this);
  }

  @Override
  public Engine open(String directory) {
    var path = root.resolve(directory);
    try {
      create(path.toAbsolutePath());
      requireWholeOrNew(path);
      var engine = new RocksEngine(path, settings, times, false);
      opened.removeIf(RocksEngine::isClosed);
      opened.add(engine);
      divideOpenFiles();
      return engine;
    } catch (IOException | RocksDBException e) {
      throw RocksErrors.of("cannot open the store in " + path, e);
    }
  }

  @Override
  public @Nullable Engine openToRead(String directory) {
    var path = root.resolve(directory);
    try {
      if (Files.notExists(path)) {
        return null;
      }
      requireWholeOrNew(path);
      if (Files.notExists(path.resolve("CURRENT"))) {
        return null;
      }
      var engine = new RocksEngine(path, settings, times, true);
      // Lost files must be searched for explicitly, because RocksDB opens only some of its table
      // files when it opens a database.
      var lost = engine.findLostFile();
      if (lost.isPresent()) {
        engine.close();
        throw missing(lost.get());
      }
      return engine;
    } catch (IOException | RocksDBException e) {
      if (RocksErrors.has(e, Status.Code.InvalidArgument)) {
        return null; // A crash has interrupted the creation of the database's column families.
      }
      throw RocksErrors.of("cannot open the store in " + path, e);
    }
  }

  /// Fails if a database has data files, but no file `CURRENT`. RocksDB would create an empty
  /// database there, and its store would then delete the data that are left.
  private static void requireWholeOrNew(Path database) throws IOException {
    var current = database.resolve("CURRENT");
    if (Files.notExists(current)) {
      try (var files = Files.walk(database, FileVisitOption.FOLLOW_LINKS)) {
        if (files.anyMatch(RocksEngines::isImmutable)) {
          throw missing(current);
        }
      }
    }
  }

  private static EngineException missing(Path file) {
    return EngineException.damage(file + " is missing");
  }

  private synchronized void divideOpenFiles() {
    if (sharesOpenFiles) {
      var here = opened.stream().filter(engine -> engine.isOpenIn(root)).toList();
      here.forEach(engine -> engine.limitOpenTables(settings.openTables(here.size())));
    }
  }

  /// Copies a directory of closed engines, if it exists. The copy is not durable. Files that no
  /// engine changes after it was opened again are linked, so they need no space.
  public static void copy(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      Files.createDirectory(to, OwnerOnly.DIRECTORY);
      try (var inside = Files.newDirectoryStream(from)) {
        for (var each : inside) {
          copy(each, to.resolve(each.getFileName()));
        }
      }
    } else if (Files.exists(from) && !(isImmutable(from) && link(from, to))) {
      Files.copy(from, to);
    }
  }

  private static boolean isImmutable(Path file) {
    return Stream.of(".sst", ".blob", ".values").anyMatch(file.toString()::endsWith);
  }

  /// Tries to create a hard link to a file.
  ///
  /// @return false if the file system cannot link the file
  private static boolean link(Path from, Path to) {
    try {
      Files.createLink(to, from);
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /// Checks all open engines for stuck flushes. See [RocksEngine#checkFlushes].
  public void checkFlushes() {
    opened.forEach(RocksEngine::checkFlushes);
  }

  /// Finds a file of an open engine that somebody has deleted or moved.
  public Optional<Path> findLostFile() {
    return opened.stream().flatMap(engine -> engine.findLostFile().stream()).findFirst();
  }

  /// All groups share one memory limit for long keys. A long key is admitted only if its group uses
  /// less of that memory than is still free.
  ///
  /// A group can exceed its share, because a key counts only once it has reached an engine. So each
  /// other engine counts with at most half of what the larger ones have left. One group then cannot
  /// take all of that memory from the others, and a few large ones still bring the rest below one
  /// key.
  @Override
  public boolean admitsKey(int length, BiPredicate<String, Bytes> isOwn) {
    if (length <= Layout.LONG_KEY_BYTES) {
      return true;
    }
    var others = new ArrayList<Long>();
    long own = 0;
    for (var engine : opened) {
      long ownHere = engine.isOpenIn(root) ? engine.longKeyBytes(isOwn) : 0;
      others.add(engine.longKeyBytes((_, _) -> true) - ownHere);
      // The group's use is the maximum over the engines, not the sum, because a group that migrates
      // to a separate engine briefly has the same keys in two engines.
      own = Math.max(own, ownHere);
    }
    long free = settings.longKeyBytes();
    others.sort(Comparator.reverseOrder());
    for (long bytes : others) {
      free -= Math.min(bytes, free / 2);
    }
    return 2 * own + LongKeys.expectedBytes(length) < free;
  }

  /// Returns the durations of the storage operations of all engines.
  public StorageTimes times() {
    return times;
  }

  /// The memory that the cache of all engines uses now, in bytes.
  public long cachedBytes() {
    return settings.cachedBytes();
  }

  /// Creates a private directory durably, because flushed data depend on it.
  static void create(Path directory) throws IOException {
    var parent = directory.getParent();
    if (parent == null || Files.exists(directory)) {
      return;
    }
    create(parent);
    Files.createDirectory(directory, OwnerOnly.DIRECTORY);
    Directories.force(parent);
  }

  @Override
  public void delete(String directory) {
    var path = root.resolve(directory);
    try {
      if (!Files.notExists(path)) {
        Directories.delete(path);
        Directories.force(root);
      }
      divideOpenFiles();
    } catch (IOException e) {
      throw new EngineException(
          "cannot delete the store in %s: %s".formatted(path, e.getMessage()), e);
    }
  }

  @Override
  public Folder replaceFiles(String directory) {
    var path = root.resolve(directory);
    try (var files = Files.newDirectoryStream(path, Files::isRegularFile)) {
      for (var file : files) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new EngineException(
          "cannot empty the store in %s: %s".formatted(path, e.getMessage()), e);
    }
    return new FileFolder(path, 1);
  }

  @Override
  public List<String> list() {
    try (var found = Files.list(root)) {
      return found
          .map(path -> path.getFileName().toString())
          .filter(OWN_NAME.asMatchPredicate())
          .sorted()
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException | UncheckedIOException e) {
      throw RocksErrors.of("cannot open the store in " + root, e);
    }
  }

  /// Closes all engines, so that the same process can open them again, and releases the resources
  /// that they share.
  @Override
  public void close() {
    opened.forEach(RocksEngine::close);
    settings.close();
  }
}
