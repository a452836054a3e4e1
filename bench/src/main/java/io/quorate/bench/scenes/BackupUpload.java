package io.quorate.bench.scenes;

import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.server.local.NodeProcess;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;

/// Measures the age of a continuous backup's copy in an S3 bucket, which is how much data the loss
/// of the site would cost. The scene needs rclone 1.65 or later on PATH, which also acts as the S3
/// server.
public final class BackupUpload {
  public static final String ROWS = "backup, upload: ";

  private static final int IN_FLIGHT = 4;
  private static final String S3 = "127.0.0.1:9000";
  private static final String METRICS = "http://127.0.0.1:2382";
  private static final Pattern AGE =
      Pattern.compile("(?m)^quorate_backup_upload_age_seconds (\\d\\S*)");

  private final Contender contender;
  private final String program;
  private final Table table;

  /// Prepares the measurement on a running cluster.
  ///
  /// @param program the launcher `quorate`
  public BackupUpload(Contender contender, String program, Table table) {
    this.contender = contender;
    this.program = program;
    this.table = table;
  }

  /// Returns whether a suitable rclone is installed, and prints a note if not.
  public static boolean hasRclone() throws IOException, InterruptedException {
    var check = new ProcessBuilder("sh", "-c", "rclone serve --help 2>&1 | grep -q '^  s3 '");
    boolean isFound = check.start().waitFor() == 0;
    if (!isFound) {
      System.err.println("The upload is not measured: put rclone 1.65 or later on PATH.");
    }
    return isFound;
  }

  public void run(Duration lap) throws Exception {
    var directory = contender.directory();
    var server = new NodeProcess(directory.resolve("s3.log"));
    var command = new NodeProcess(directory.resolve("upload.log"));
    var channel = contender.leaderChannel();
    try {
      Files.createDirectories(directory.resolve("s3/bucket"));
      server.start(
          List.of("rclone", "serve", "s3", directory.resolve("s3").toString()),
          List.of("--addr=" + S3, "--auth-key=bench,bench"));
      start(command);
      var sampling = new FutureTask<>(() -> sampleAges(lap));
      Thread.ofPlatform().daemon().start(sampling);
      var data = new Dataset(100_000, 256);
      var puts = new Generator(IN_FLIGHT).call(channel, Generator.during(lap), _ -> data.put());
      var ages = sampling.get();
      report("puts per second", puts.perSecond());
      report("mean age of the copy, s", ages.getAverage());
      report("highest age of the copy, s", ages.getMax());
    } finally {
      command.kill();
      server.kill();
    }
  }

  private void start(NodeProcess command) throws IOException, InterruptedException {
    command.start(
        List.of("env", "QUORATE_BACKUP_PASSPHRASE=bench", program, "backup", "run"),
        List.of(
            contender.directory().resolve("uploaded").toString(),
            "--endpoints=" + String.join(",", contender.addresses()),
            "--listen-metrics-url=" + METRICS,
            "--upload=rclone::s3,provider=Rclone,access_key_id=bench,secret_access_key=bench,endpoint='http://%s':bucket"
                .formatted(S3)));
    while (!command.log().contains("can be restored from the bucket")) {
      if (!command.isAlive() || command.log().contains("the upload has failed")) {
        throw new IllegalStateException("the upload does not work: " + command.log());
      }
      Thread.sleep(100);
    }
  }

  private static DoubleSummaryStatistics sampleAges(Duration lap)
      throws IOException, InterruptedException {
    var ages = new DoubleSummaryStatistics();
    var url = URI.create(METRICS + "/metrics").toURL();
    for (long end = System.nanoTime() + lap.toNanos(); System.nanoTime() < end; Thread.sleep(200)) {
      try (var page = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
        var found = AGE.matcher(new String(page.readAllBytes(), StandardCharsets.UTF_8));
        ages.accept(Double.parseDouble(found.results().findFirst().orElseThrow().group(1)));
      }
    }
    return ages;
  }

  private void report(String row, double value) {
    table.report(ROWS + row, contender.system, value);
  }
}
