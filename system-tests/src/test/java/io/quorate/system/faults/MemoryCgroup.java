package io.quorate.system.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A memory limit that the kernel enforces, as for a container. It is a new cgroup below that of
/// the test, so it needs root and cgroup v1.
final class MemoryCgroup implements AutoCloseable {
  private final Path directory;

  MemoryCgroup(String name, long bytes) throws IOException {
    var own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .map(line -> line.split(":", 3))
            .filter(fields -> fields[1].equals("memory"))
            .findFirst()
            .orElseThrow(
                () -> new IOException("this test needs the memory controller of cgroup v1"));
    directory =
        Path.of("/sys/fs/cgroup/memory" + own[2], name + "-" + ProcessHandle.current().pid());
    Files.createDirectory(directory);
    Files.writeString(directory.resolve("memory.limit_in_bytes"), Long.toString(bytes));
    Files.writeString(directory.resolve("memory.swappiness"), "0");
  }

  /// The command line that runs a program within the limit.
  List<String> around(List<String> program) {
    var join =
        Stream.of(
            "sh",
            "-c",
            "echo $$ >\"$0\" && exec \"$@\"",
            directory.resolve("cgroup.procs").toString());
    return Stream.concat(join, program.stream()).toList();
  }

  /// The memory that the kernel cannot take back.
  long anonymousBytes() throws IOException {
    return Files.readAllLines(directory.resolve("memory.stat")).stream()
        .filter(line -> line.startsWith("total_rss "))
        .mapToLong(line -> Long.parseLong(line.substring("total_rss ".length())))
        .sum();
  }

  /// Its processes must have ended.
  @Override
  public void close() throws IOException {
    Files.delete(directory);
  }
}
