package io.quorate.system.backup;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Follow;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/// A process of `quorate backup run`.
public final class RunningBackup implements AutoCloseable {
  public final Follow process;
  private final int port = FreePorts.next();

  /// @param options those that name the cluster, and others
  public RunningBackup(Path directory, List<String> options) throws IOException {
    this(url -> {
      var command =
          Cluster.quorate("backup", "run", directory.toString(), "--listen-metrics-url=" + url);
      command.addAll(options);
      return new ProcessBuilder(command);
    });
  }

  /// @param command takes the URL for the metrics
  RunningBackup(Function<String, ProcessBuilder> command) throws IOException {
    process = new Follow(command.apply("http://127.0.0.1:" + port));
  }

  public RunningBackup(Path directory, Cluster cluster, String... options) throws IOException {
    this(
        directory,
        Stream.concat(Stream.of("--endpoints=" + cluster.endpoints()), Stream.of(options))
            .toList());
  }

  /// Runs another command of `quorate backup`.
  public static Ran command(String name, Object... arguments)
      throws IOException, InterruptedException {
    var command = Cluster.quorate("backup", name);
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    return Cluster.run(command);
  }

  public static JsonObject json(String name, Object... arguments)
      throws IOException, InterruptedException {
    return JsonParser.parseString(
            command(name, Stream.concat(Stream.of(arguments), Stream.of("-o=json")).toArray())
                .success())
        .getAsJsonObject();
  }

  public String metrics() throws IOException {
    var url = URI.create("http://127.0.0.1:%s/metrics".formatted(port)).toURL();
    try (var page = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /// @param name without `quorate_backup_`
  double metric(String name) throws IOException {
    var found = Pattern.compile("(?m)^quorate_backup_%s (\\S+)".formatted(name)).matcher(metrics());
    assertThat(found.find()).as(name).isTrue();
    return Double.parseDouble(found.group(1).replace("Inf", "Infinity"));
  }

  /// Waits until the archive has all writes that are acknowledged by now.
  public void awaitMark() throws IOException {
    awaitAge("mark_age_seconds");
  }

  /// Waits until the archive's copy in the bucket has all writes that are acknowledged by now.
  void awaitUpload() throws IOException {
    awaitAge("upload_age_seconds");
  }

  private void awaitAge(String name) throws IOException {
    // A follower hears of a decision with the next heartbeat.
    double due = System.nanoTime() / 1e9 + 0.5;
    try {
      Awaitility.await()
          .atMost(PATIENCE.multipliedBy(2))
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> System.nanoTime() / 1e9 - metric(name) > due);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("no new mark: " + process.lines(), e);
    }
  }

  /// Kills the process.
  @Override
  public void close() throws IOException {
    process.close();
  }
}
