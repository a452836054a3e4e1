package io.quorate.cli.admin.backup;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.Archives;
import io.quorate.base.Bytes;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Output;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.disk.OwnerOnly;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The files of an archive in a directory. Each error names its file.
record ArchiveDirectory(Path root) implements ArchiveFiles {
  private static final long FULL_BYTES = 32 << 20;
  private static final int BUFFER_BYTES = 1 << 16;

  /// The maximum number of bytes per write. Writes are limited because a channel copies each write
  /// into a direct buffer of the same size, which its thread then keeps.
  private static final int WRITE_BYTES = 1 << 20;

  private interface Operation<T> {
    T run() throws IOException;
  }

  /// Lists the archives in a directory.
  ///
  /// @throws UsageException if there is none
  static List<Archive> archivesIn(Path root) throws IOException {
    List<Archive> archives =
        Files.isDirectory(root)
            ? Archives.in(new ArchiveDirectory(root), new ZstdCompression())
            : List.of();
    if (archives.isEmpty()) {
      throw new UsageException(
          "%s holds no archive: name the directory of quorate backup run%s"
              .formatted(
                  root,
                  root.toString().contains(":")
                      ? ". The name of a bucket begins with " + Rclone.SCHEME
                      : ""));
    }
    return archives;
  }

  private static <T> T explained(String verb, Path file, Operation<T> operation)
      throws IOException {
    try {
      return operation.run();
    } catch (IOException e) {
      var why = e instanceof NoSuchFileException ? "it does not exist" : FileErrors.reason(file, e);
      throw new IOException("cannot %s %s: %s".formatted(verb, file, why), e);
    }
  }

  private <T> T change(String verb, String name, Operation<T> operation) throws IOException {
    return explained(
        verb,
        root.resolve(name),
        () -> {
          var result = operation.run();
          Directories.force(root);
          return result;
        });
  }

  @Override
  public SortedMap<String, Long> list() throws IOException {
    var sizes = new TreeMap<String, Long>();
    for (var file : explained("read", root, this::entries)) {
      try {
        sizes.put(file.getFileName().toString(), Files.size(file));
      } catch (NoSuchFileException e) {
        // A running backup command has renamed or deleted the file since it was listed.
      }
    }
    return sizes;
  }

  private List<Path> entries() throws IOException {
    try (var files = Files.list(root)) {
      return files.toList();
    } catch (NoSuchFileException e) {
      return List.of(); // the directory was removed with all its files
    }
  }

  @Override
  public boolean has(String name) {
    return Files.exists(root.resolve(name));
  }

  @Override
  public InputStream read(String name, long offset) throws IOException {
    var file = root.resolve(name);
    try {
      return explained("read", file, () -> open(file, offset));
    } catch (IOException e) {
      throw e.getCause() instanceof NoSuchFileException
          ? new UnreadableException("it does not exist any more")
          : e;
    }
  }

  private static InputStream open(Path file, long offset) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException("it is not a regular file");
    }
    return new BufferedInputStream(
        Channels.newInputStream(FileChannel.open(file).position(offset)), BUFFER_BYTES);
  }

  @Override
  public Output create(String name) throws IOException {
    var file = root.resolve(name);
    var options =
        Set.of(
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE);
    return change(
        "create", name, () -> new OpenFile(file, FileChannel.open(file, options, OwnerOnly.FILE)));
  }

  @Override
  public void force(String name) throws IOException {
    change(
        "force",
        name,
        () -> {
          try (var channel = FileChannel.open(root.resolve(name))) {
            channel.force(false);
            return name;
          }
        });
  }

  @Override
  public void rename(String from, String to) throws IOException {
    change(
        "rename",
        from,
        () -> Files.move(root.resolve(from), root.resolve(to), StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public void delete(String name) throws IOException {
    change("delete", name, () -> Files.deleteIfExists(root.resolve(name)));
  }

  @Override
  public boolean isFull() {
    var directory = root.toFile();
    return directory.getTotalSpace() > 0 && directory.getUsableSpace() < FULL_BYTES;
  }

  private record OpenFile(Path file, FileChannel channel) implements Output {
    @Override
    public void append(Bytes bytes) throws IOException {
      for (var rest = bytes; !rest.isEmpty(); ) {
        var step = rest.slice(0, Math.min(rest.length(), WRITE_BYTES)).asByteBuffer();
        rest = rest.from(explained("write", file, () -> channel.write(step)));
      }
    }

    @Override
    public void force() throws IOException {
      explained(
          "write",
          file,
          () -> {
            channel.force(false);
            return file;
          });
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
