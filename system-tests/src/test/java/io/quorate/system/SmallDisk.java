package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A small separate file system that can be filled up. It needs the right to mount.
public record SmallDisk(Path directory) implements AutoCloseable {
  public static SmallDisk mount(Path directory, String size)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    var mounted =
        Cluster.run(
            List.of("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", directory.toString()));
    if (mounted.exit() != 0) {
      throw Tools.missing("FULL DISK", "run them with the right to mount: " + mounted.err());
    }
    return new SmallDisk(directory);
  }

  public void resize(String size) throws IOException, InterruptedException {
    var resized = Cluster.run(List.of("mount", "-o", "remount,size=" + size, directory.toString()));
    assertThat(resized.exit()).as(resized.err()).isZero();
  }

  @Override
  public void close() throws IOException {
    // Processes with open files there are about to end, and the mount ends with them.
    try {
      Cluster.run(List.of("umount", "-l", directory.toString()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
