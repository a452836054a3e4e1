package io.quorate.system.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The cgroups of a container: a memory limit that the kernel enforces, and a share of the cores
/// that does not depend on the number of its threads. They are new cgroups below those of the test,
/// so they need root and cgroup v1.
final class Container implements AutoCloseable {
  private final Path memory;
  private final Path cpu;

  /// All containers, and the test itself, have the same weight for the cores.
  Container(String name, long bytes) throws IOException {
    memory = create("memory", name);
    Files.writeString(memory.resolve("memory.limit_in_bytes"), Long.toString(bytes));
    Files.writeString(memory.resolve("memory.swappiness"), "0");
    cpu = create("cpu", name);
  }

  private static Path create(String controller, String name) throws IOException {
    var own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .map(line -> line.split(":", 3))
            .filter(fields -> List.of(fields[1].split(",", -1)).contains(controller))
            .findFirst()
            .orElseThrow(() ->
                new IOException(
                    "this test needs the controller %s of cgroup v1".formatted(controller)));
    return Files.createDirectory(
        Path.of("/sys/fs/cgroup", controller, own[2], name + "-" + ProcessHandle.current().pid()));
  }

  /// The command line that runs a program in the container.
  List<String> around(List<String> program) {
    var join =
        Stream.of(
            "sh",
            "-c",
            "echo $$ >\"$0\" && echo $$ >\"$1\" && shift && exec \"$@\"",
            memory.resolve("cgroup.procs").toString(),
            cpu.resolve("cgroup.procs").toString());
    return Stream.concat(join, program.stream()).toList();
  }

  /// The memory that the kernel cannot take back.
  long anonymousBytes() throws IOException {
    return Files.readAllLines(memory.resolve("memory.stat")).stream()
        .filter(line -> line.startsWith("total_rss "))
        .mapToLong(line -> Long.parseLong(line.substring("total_rss ".length())))
        .sum();
  }

  /// Deletes the cgroups. The container's processes must have ended.
  @Override
  public void close() throws IOException {
    Files.delete(memory);
    Files.delete(cpu);
  }
}
