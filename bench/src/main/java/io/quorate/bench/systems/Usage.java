package io.quorate.bench.systems;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/// The resources that processes have used since their start, as Linux counts them.
///
/// @param cpuMicros time on a CPU, in user and kernel mode
/// @param wakeUps number of voluntary context switches
/// @param residentBytes current resident memory (RSS), in which a shared page counts for each
///   process
/// @param majorFaults how often a mapped page had to be read from the disk
public record Usage(long cpuMicros, long wakeUps, long residentBytes, long majorFaults) {
  private static final long MICROS_PER_TICK = 10_000;
  private static final int MAJOR_FAULTS = 9;
  private static final int USER_TIME = 11;
  private static final int KERNEL_TIME = 12;

  public static Usage of(long... pids) throws IOException {
    long ticks = 0;
    long wakeUps = 0;
    long resident = 0;
    long faults = 0;
    for (long pid : pids) {
      var proc = Path.of("/proc", Long.toString(pid));
      // The fields of `stat` are counted from the end of the process name, because the name is in
      // brackets and may contain any character.
      var stat = Files.readString(proc.resolve("stat"));
      var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      ticks += Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[KERNEL_TIME]);
      faults += Long.parseLong(fields[MAJOR_FAULTS]);
      resident += number(proc.resolve("status"), "VmRSS:") * 1024;
      try (var threads = Files.newDirectoryStream(proc.resolve("task"))) {
        for (var thread : threads) {
          wakeUps += wakeUps(thread);
        }
      }
    }
    return new Usage(ticks * MICROS_PER_TICK, wakeUps, resident, faults);
  }

  private static long wakeUps(Path thread) throws IOException {
    try {
      return number(thread.resolve("status"), "voluntary_ctxt_switches:");
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return 0; // the thread has just ended
    }
  }

  /// The CPU time of the threads whose names begin with a prefix.
  public static long threadMicros(String prefix, long... pids) throws IOException {
    long nanos = 0;
    for (long pid : pids) {
      try (var threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
        for (var thread : threads) {
          try {
            if (Files.readString(thread.resolve("comm")).startsWith(prefix)) {
              nanos +=
                  Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]);
            }
          } catch (NoSuchFileException e) {
            // The thread has just ended.
          }
        }
      }
    }
    return nanos / 1_000;
  }

  /// The resident memory in which a shared page is divided among its processes (PSS).
  public static long proportionalBytes(long... pids) throws IOException {

    long bytes = 0;
    for (long pid : pids) {
      bytes += number(Path.of("/proc", Long.toString(pid), "smaps_rollup"), "Pss:") * 1024;
    }
    return bytes;
  }

  /// The resident memory of a process without the pages of its mapped files.
  public static long ownBytes(long pid) throws IOException {
    return number(Path.of("/proc", Long.toString(pid), "status"), "RssAnon:") * 1024;
  }

  /// The most resident memory that a process has had.
  public static long peakBytes(long pid) throws IOException {
    return number(Path.of("/proc", Long.toString(pid), "status"), "VmHWM:") * 1024;
  }

  /// The bytes that a process has read with system calls, from files and sockets.
  public static long readBytes(long pid) throws IOException {
    return number(Path.of("/proc", Long.toString(pid), "io"), "rchar:");
  }

  /// The bytes that a process has written to disks.
  public static long writtenBytes(long pid) throws IOException {
    return number(Path.of("/proc", Long.toString(pid), "io"), "write_bytes:");
  }

  /// The size of all files below a directory, some of which may be deleted meanwhile.
  public static long diskBytes(Path directory) {
    var file = directory.toFile();
    var children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(child -> diskBytes(child.toPath())).sum();
  }

  private static long number(Path file, String name) throws IOException {
    for (var line : Files.readAllLines(file)) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.replaceAll("[^0-9]", ""));
      }
    }
    return 0;
  }
}
