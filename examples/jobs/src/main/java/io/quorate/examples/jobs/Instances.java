package io.quorate.examples.jobs;

import io.quorate.examples.jobs.service.ReportService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// The instances of the service, each in a process of its own. Their output is shown with their
/// names.
final class Instances {
  private record Line(String instance, String text) {}

  private final String endpoints;
  private final Map<String, Process> processes = new TreeMap<>();
  private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();
  private final AtomicInteger duplicates = new AtomicInteger();
  private final Set<String> up = ConcurrentHashMap.newKeySet();

  Instances(String endpoints) {
    this.endpoints = endpoints;
  }

  void start(String name) throws IOException {
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                ReportService.class.getName(),
                "--quorate.endpoints=" + endpoints,
                "--logging.pattern.console=%level %msg %ex{0}%n")
            .redirectErrorStream(true)
            .start();
    up.remove(name);
    processes.put(name, process);
    Thread.ofPlatform()
        .daemon()
        .start(() ->
            process
                .inputReader()
                .lines()
                .filter(text -> !text.isBlank())
                .forEach(text -> onLine(name, text)));
  }

  private void onLine(String name, String text) {
    System.out.println("  " + name + " " + text);
    if (text.equals("is up")) {
      up.add(name);
    } else if (text.startsWith("worked in vain")) {
      duplicates.incrementAndGet();
    }
    lines.add(new Line(name, text));
  }

  boolean areUp() {
    return up.containsAll(processes.keySet());
  }

  /// Returns how often an instance has repeated work that another instance had already done.
  int duplicates() {
    return duplicates.get();
  }

  /// Waits until an instance prints a line that starts with `beginning`. Lines that were printed
  /// before this call are ignored.
  ///
  /// @return the name of that instance
  String await(String beginning, Duration limit) throws InterruptedException, TimeoutException {
    lines.clear();
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      var line = lines.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (line == null) {
        throw new TimeoutException("no instance has printed \"%s\"".formatted(beginning));
      } else if (line.text.startsWith(beginning)) {
        return line.instance;
      }
    }
  }

  /// Ends an instance with SIGKILL or SIGTERM. It signals the process handle, because
  /// `Process.destroy` would also close the instance's output.
  void end(String name, boolean byForce) throws InterruptedException {
    var process = processes.remove(name);
    if (byForce) {
      process.toHandle().destroyForcibly();
    } else {
      process.toHandle().destroy();
    }
    process.waitFor();
  }
}
