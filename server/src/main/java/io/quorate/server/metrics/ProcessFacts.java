package io.quorate.server.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Metrics of this process from the operating system.
public final class ProcessFacts {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final Path LIMITS = Path.of("/proc/self/limits");
  private static final Path NETWORK = Path.of("/proc/self/net/netstat");
  private static final long KIB = 1024;

  private ProcessFacts() {}

  public static void addTo(NodeMetrics metrics) {
    metrics
        .gauge(
            "process_resident_memory_bytes",
            "Resident memory in bytes.",
            ProcessFacts::residentBytes)
        .gauge(
            "process_virtual_memory_bytes", "Virtual memory in bytes.", () -> kib("VmSize") * KIB)
        .gauge(
            "process_virtual_memory_max_bytes",
            "Maximum virtual memory in bytes.",
            () -> limit("Max address space"))
        .counter(
            "process_network_receive_bytes_total",
            "Number of bytes received by the network namespace of the process.",
            () -> ofNetwork("InOctets"))
        .counter(
            "process_network_transmit_bytes_total",
            "Number of bytes sent by the network namespace of the process.",
            () -> ofNetwork("OutOctets"))
        .gauge("process_open_fds", "Number of open file descriptors.", ProcessFacts::openFiles)
        .gauge(
            "process_max_fds",
            "Maximum number of open file descriptors.",
            ProcessFacts::maxOpenFiles)
        .gauge("os_fd_used", "Number of open file descriptors.", ProcessFacts::openFiles)
        .gauge(
            "os_fd_limit", "Maximum number of open file descriptors.", ProcessFacts::maxOpenFiles)
        .gauge(
            "process_start_time_seconds",
            "Start time of the process in seconds since 1970.",
            () -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3)
        .counter(
            "process_cpu_seconds_total",
            "CPU time used, in seconds.",
            () ->
                ManagementFactory.getOperatingSystemMXBean()
                        instanceof com.sun.management.OperatingSystemMXBean os
                    ? os.getProcessCpuTime() / 1e9
                    : 0)
        .gauge("jvm_heap_used_bytes", "Used heap in bytes.", () -> heap().getUsed())
        .gauge("jvm_heap_committed_bytes", "Committed heap in bytes.", () -> heap().getCommitted());
  }

  /// Returns the resident memory of the process in bytes, or 0 if it is unknown.
  static long residentBytes() {
    return (long) (kib("VmRSS") * KIB);
  }

  private static MemoryUsage heap() {
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
  }

  /// The number of open file descriptors, or 0 if unknown.
  public static long openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? system.getOpenFileDescriptorCount()
        : 0;
  }

  /// The maximum number of open file descriptors (`ulimit -n`), or 0 if unknown.
  public static long maxOpenFiles() {
    // The limit is read from /proc, because the start of a node needs it, and loading the
    // management classes would take 20 ms.
    double limit = limit("Max open files");
    if (limit > 0) {
      return (long) limit;
    }
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? system.getMaxFileDescriptorCount()
        : 0;
  }

  private static double kib(String name) {
    return lines(STATUS)
        .filter(line -> line.startsWith(name + ":"))
        .mapToDouble(line -> Double.parseDouble(line.replaceAll("[^0-9]", "")))
        .findFirst()
        .orElse(0);
  }

  /// Reads a soft limit of the process. As in Prometheus's own clients, 2^64 stands for
  /// "unlimited".
  private static double limit(String name) {
    return lines(LIMITS)
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(name.length()).strip().split(" ", 2)[0])
        .mapToDouble(soft -> soft.equals("unlimited") ? 0x1p64 : Double.parseDouble(soft))
        .findFirst()
        .orElse(0);
  }

  /// Reads a network counter from `/proc`. The kernel prints the names of the counters in one line
  /// and the values in the next.
  private static double ofNetwork(String counter) {
    var rows = lines(NETWORK).filter(line -> line.startsWith("IpExt:")).toList();
    if (rows.size() < 2) {
      return 0;
    }
    int column = List.of(rows.get(0).split(" ", -1)).indexOf(counter);
    return column < 0 ? 0 : Double.parseDouble(rows.get(1).split(" ", -1)[column]);
  }

  /// The lines of a file; empty if it cannot be read. The metrics from that file are then 0.
  private static Stream<String> lines(Path file) {
    try {
      return Files.readAllLines(file).stream();
    } catch (IOException e) {
      return Stream.empty();
    }
  }
}
