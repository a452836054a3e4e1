package io.quorate.bench.counts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.quorate.bench.systems.Usage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.jspecify.annotations.Nullable;

/// Counts the [Work] of running nodes from outside, so it also works for earlier releases.
final class Meter implements AutoCloseable {
  private static final Pattern FLUSHES =
      Pattern.compile("(?m)^etcd_disk_wal_fsync_duration_seconds_count (\\S+)");

  /// Matches the process id and the number of sent data segments of a socket. In the output of
  /// `ss`, a socket's figures follow the line with its process.
  private static final Pattern SEGMENTS =
      Pattern.compile("pid=(\\d+),.*\\n.* data_segs_out:(\\d+)");

  private static final Pattern SYSTEM_CALLS = Pattern.compile("(?m)^(\\d+),");

  interface Calls {
    void run() throws Exception;
  }

  private final long[] pids;
  private final List<String> addresses;
  private final List<JMXConnector> connectors = new ArrayList<>();
  private final List<ThreadMXBean> threads = new ArrayList<>();

  /// Attaches to the JVMs of running nodes.
  ///
  /// @param addresses the client ports of the nodes
  @SuppressWarnings(
      "BanJNDI") // the address comes from a local process that this program has started
  Meter(long[] pids, List<String> addresses) throws IOException, AttachNotSupportedException {
    this.pids = pids;
    this.addresses = addresses;
    for (long pid : pids) {
      var machine = VirtualMachine.attach(Long.toString(pid));
      try {
        connectors.add(
            JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent())));
      } finally {
        machine.detach();
      }
      threads.add(
          ManagementFactory.newPlatformMXBeanProxy(
              connectors.getLast().getMBeanServerConnection(),
              ManagementFactory.THREAD_MXBEAN_NAME,
              ThreadMXBean.class));
    }
  }

  /// Returns the work of the nodes while `calls` runs, divided by `count`. Reading a counter makes
  /// the nodes work too. The costliest counters are therefore read first before the calls and last
  /// after them, so that the other counters do not include that work.
  Map<Work, Double> perCall(int count, Calls calls) throws Exception {
    long flushes = flushes();
    long allocated = allocated();
    long messages = messages();
    long handOvers = Usage.of(pids).wakeUps();
    var perf = startPerf();
    calls.run();
    var work = new EnumMap<Work, Double>(Work.class);
    work.put(Work.SYSTEM_CALLS, systemCalls(perf));
    work.put(Work.HAND_OVERS, (double) (Usage.of(pids).wakeUps() - handOvers));
    work.put(Work.MESSAGES, (double) (messages() - messages));
    work.put(Work.ALLOCATED, (double) (allocated() - allocated));
    work.put(Work.FLUSHES, (double) (flushes() - flushes));
    work.replaceAll((_, total) -> total / count);
    return work;
  }

  private long allocated() {
    return threads.stream().mapToLong(ThreadMXBean::getTotalThreadAllocatedBytes).sum();
  }

  private long flushes() throws IOException {
    long sum = 0;
    for (var address : addresses) {
      var url = URI.create("http://%s/metrics".formatted(address)).toURL();
      try (var page = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
        var found = FLUSHES.matcher(new String(page.readAllBytes(), UTF_8));
        if (!found.find()) {
          throw new IOException(url + " does not count the flushes of the journal");
        }
        sum += (long) Double.parseDouble(found.group(1));
      }
    }
    return sum;
  }

  /// The TCP segments with data that the nodes have sent, to each other and to clients.
  private long messages() throws IOException {
    var ss = new ProcessBuilder("ss", "-Htinp", "state", "established").start();
    try (var output = ss.getInputStream()) {
      return SEGMENTS
          .matcher(new String(output.readAllBytes(), UTF_8))
          .results()
          .filter(
              socket -> Arrays.stream(pids).anyMatch(pid -> pid == Long.parseLong(socket.group(1))))
          .mapToLong(socket -> Long.parseLong(socket.group(2)))
          .sum();
    }
  }

  /// Starts a `perf` process that counts the nodes' system calls until its input is closed.
  ///
  /// @return null if `perf` is missing, or may not read the kernel's counter
  private @Nullable Process startPerf() {
    var all = Arrays.stream(pids).mapToObj(Long::toString).collect(Collectors.joining(","));
    try {
      var perf =
          new ProcessBuilder(
                  "perf",
                  "stat",
                  "-x,",
                  "-e",
                  "raw_syscalls:sys_enter",
                  "-p",
                  all,
                  "--",
                  "sh",
                  "-c",
                  "echo; cat")
              .start();
      return perf.getInputStream().read() < 0 ? null : perf;
    } catch (IOException e) {
      return null;
    }
  }

  private static double systemCalls(@Nullable Process perf) throws IOException {
    if (perf == null) {
      return Double.NaN;
    }
    perf.getOutputStream().close();
    try (var output = perf.getErrorStream()) {
      var found = SYSTEM_CALLS.matcher(new String(output.readAllBytes(), UTF_8));
      return found.find() ? Double.parseDouble(found.group(1)) : Double.NaN;
    }
  }

  @Override
  public void close() throws IOException {
    for (var connector : connectors) {
      connector.close();
    }
  }
}
