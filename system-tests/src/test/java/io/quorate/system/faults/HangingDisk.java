package io.quorate.system.faults;

import io.quorate.system.Cluster;
import io.quorate.system.Tools;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A separate file system that can hang: writes block until it is released. A blocked process
/// cannot even be killed, so the file system must be released first.
///
/// It is an image behind a loop device that is frozen with `FIFREEZE`. It needs the right to mount.
record HangingDisk(Path image, Path directory) implements AutoCloseable {
  private static final long BYTES = 1L << 30;
  private static final String NAME = "HANGING DISK";
  private static final String REMEDY = "run them with the right to mount an image";

  static HangingDisk mount(Path directory) throws IOException, InterruptedException {
    var disk = mountIfAllowed(directory);
    if (disk == null) {
      throw Tools.missing(NAME, REMEDY);
    }
    return disk;
  }

  /// @return null if mounting is not allowed
  static @Nullable HangingDisk mountIfAllowed(Path directory)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    var image = directory.resolveSibling(directory.getFileName() + ".img");
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(BYTES);
    }
    for (var command :
        List.of(
            List.of("mkfs.ext4", "-q", "-F", image.toString()),
            List.of("mount", "-o", "loop", image.toString(), directory.toString()))) {
      var ran = Cluster.run(command);
      if (ran.exit() != 0) {
        Files.delete(image);
        Tools.doWithout(NAME, REMEDY + ": " + ran.err());
        return null;
      }
    }
    return new HangingDisk(image, directory);
  }

  void hang() throws IOException, InterruptedException {
    freeze("-f");
  }

  void goOn() throws IOException, InterruptedException {
    freeze("-u");
  }

  private void freeze(String how) throws IOException, InterruptedException {
    var ran = Cluster.run(List.of("fsfreeze", how, directory.toString()));
    if (ran.exit() != 0) {
      throw new AssertionError("fsfreeze %s: %s".formatted(how, ran.err()));
    }
  }

  @Override
  public void close() throws IOException {
    try {
      Cluster.run(List.of("fsfreeze", "-u", directory.toString())); // in case it still hangs
      Cluster.run(List.of("umount", "-l", directory.toString()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Files.delete(image);
  }
}
