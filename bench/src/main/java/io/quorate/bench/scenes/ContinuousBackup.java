package io.quorate.bench.scenes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.Result;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Usage;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures what `quorate backup run` costs a cluster, how fast its archive is replayed, and how
/// much memory the command needs.
public final class ContinuousBackup {
  public static final String WRITERS = "backup, writers: ";
  public static final String IDLE = "backup, 100 idle groups: ";
  public static final String MEMORY = "backup, memory: ";

  private static final int IN_FLIGHT = 256;
  private static final int KEYS = 100_000;
  private static final int VALUE_BYTES = 256;
  private static final int IDLE_GROUPS = 100;
  private static final int LARGE_VALUE_BYTES = 20_000;
  private static final int PUTS_TOGETHER = 50;

  /// The time for the backup command to reach a steady state. By then its JIT compiler is quiet,
  /// and its calls for idle groups have reached their longest wait.
  private static final Duration SETTLING = Duration.ofSeconds(20);

  private final Contender contender;
  private final String program;
  private final Table table;
  private final Path archive;
  private final NodeProcess command;

  /// Prepares the measurements on a running cluster.
  ///
  /// @param program the launcher `quorate`
  public ContinuousBackup(Contender contender, String program, Table table) {
    this.contender = contender;
    this.program = program;
    this.table = table;
    this.archive = contender.directory().resolve("archive");
    this.command = new NodeProcess(contender.directory().resolve("backup.log"));
  }

  private void start() throws IOException, InterruptedException {
    command.start(
        List.of(program, "backup", "run", archive.toString()),
        List.of("--endpoints=" + String.join(",", contender.addresses())));
    while (!command.log().contains("is complete")) {
      if (!command.isAlive()) {
        throw new IllegalStateException("the backup has ended: " + command.log());
      }
      Thread.sleep(100);
    }
  }

  private void stop() throws InterruptedException {
    command.process().destroy();
    command.process().waitFor();
  }

  /// Measures what the backup costs the cluster's writers. The rate of puts with the backup is
  /// compared with the mean of the rates before and after it.
  public void writers(Duration warmUp, Duration lap) throws Exception {
    var channel = contender.leaderChannel();
    var data = new Dataset(KEYS, VALUE_BYTES);
    var generator = new Generator(IN_FLIGHT);
    generator.call(channel, Generator.during(warmUp), _ -> data.put());
    double before = generator.call(channel, Generator.during(lap), _ -> data.put()).perSecond();
    Result with;
    try {
      start();
      generator.call(channel, Generator.during(SETTLING), _ -> data.put());
      long cpu = Usage.of(command.process().pid()).cpuMicros();
      with = generator.call(channel, Generator.during(lap), _ -> data.put());
      report(
          WRITERS + "CPU of the command, % of a core",
          (Usage.of(command.process().pid()).cpuMicros() - cpu) / 1e4 / lap.toSeconds());
      stop();
    } finally {
      command.kill();
    }
    double after = generator.call(channel, Generator.during(lap), _ -> data.put()).perSecond();
    report(WRITERS + "puts per second without it", (before + after) / 2);
    report(
        WRITERS + "rate with it, relative to without", with.perSecond() / ((before + after) / 2));
    contender.close();
    replay(Math.max(before, after));
  }

  /// Measures how fast the archived log is replayed, from the difference in time between extracting
  /// the last restore point and the first. Both extractions do the same work, except for the log.
  private void replay(double writesPerSecond) throws IOException, InterruptedException {
    var newest = run("list").getAsJsonArray("generations").asList().getLast().getAsJsonObject();
    long start = System.nanoTime();
    long first = extract("first", "--moment=" + newest.get("firstMoment").getAsString());
    long middle = System.nanoTime();
    long last = extract("last");
    double seconds = (System.nanoTime() - middle - (middle - start)) / 1e9;
    report(WRITERS + "puts replayed per second", (last - first) / seconds);
    report(WRITERS + "replay relative to the writes", (last - first) / seconds / writesPerSecond);
  }

  /// Extracts a restore point from the archive, and returns the revision of the group `default` in
  /// it.
  private long extract(String name, String... options) throws IOException, InterruptedException {
    var arguments =
        Stream.concat(Stream.of(archive.resolveSibling(name).toString()), Stream.of(options));
    return run("extract", arguments.toArray(String[]::new))
        .getAsJsonArray("groups")
        .get(0)
        .getAsJsonObject()
        .get("revision")
        .getAsLong();
  }

  private JsonObject run(String name, String... arguments)
      throws IOException, InterruptedException {
    var line =
        new ArrayList<>(List.of(program, "backup", name, archive.toString(), "--output=json"));
    line.addAll(List.of(arguments));
    var process = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    var out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Dataset.expect("the exit code of backup " + name, 0, process.waitFor());
    return JsonParser.parseString(out).getAsJsonObject();
  }

  public void idle(Duration lap) throws Exception {
    contender.awaitSync();
    try (var client = QuorateClient.connect(contender.addresses())) {
      IntStream.range(0, IDLE_GROUPS).forEach(number -> client.groups().create("idle" + number));
    }
    report(IDLE + "CPU of the nodes without it, % of a core", idlePercent(lap));
    try {
      start();
      report(IDLE + "CPU of the nodes with it, % of a core", idlePercent(lap));
    } finally {
      command.kill();
    }
  }

  private double idlePercent(Duration lap) throws IOException, InterruptedException {
    Thread.sleep(SETTLING);
    long before = Usage.of(contender.pids()).cpuMicros();
    Thread.sleep(lap);
    return (Usage.of(contender.pids()).cpuMicros() - before) / 1e4 / lap.toSeconds();
  }

  /// Measures the time and memory that the backup command needs to save a base backup of large
  /// values.
  public void memory(int megabytes) throws Exception {
    var data =
        new Dataset(Math.toIntExact(megabytes * 1_000_000L / LARGE_VALUE_BYTES), LARGE_VALUE_BYTES);
    new Generator(4)
        .call(
            contender.leaderChannel(),
            sent -> (sent + 1) * PUTS_TOGETHER <= data.keys,
            sent -> data.putInOrder(sent * PUTS_TOGETHER, PUTS_TOGETHER));
    try {
      long start = System.nanoTime();
      start();
      report(
          MEMORY + "seconds for a base of %s MB".formatted(megabytes),
          (System.nanoTime() - start) / 1e9);
      report(MEMORY + "most resident MB", Usage.peakBytes(command.process().pid()) / 1e6);
      report(MEMORY + "MB of the archive", Usage.diskBytes(archive) / 1e6);
    } finally {
      command.kill();
      contender.wipe(0);
      Directories.delete(archive);
    }
  }

  private void report(String row, double value) {
    table.report(row, contender.system, value);
  }
}
