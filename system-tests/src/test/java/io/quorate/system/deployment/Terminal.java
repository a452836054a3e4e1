package io.quorate.system.deployment;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.quorate.server.disk.Directories;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/// Runs an operator's commands with bash, and keeps a transcript. A script ends at its first
/// failure.
class Terminal {
  /// The time limit for slow operations. A rolling restart takes minutes, and Kubernetes retries
  /// with a long backoff.
  static final Duration LONG_WAIT = PATIENCE.multipliedBy(10);

  final Path directory;
  private final List<String> runner;
  private String prelude = "";

  /// @param name of its directory below `target/it/deployment`
  /// @param runner the command that starts bash in the right place; may be empty
  Terminal(String name, List<String> runner) throws IOException {
    this.directory = Directories.recreate(Path.of("target/it/deployment", name).toAbsolutePath());
    this.runner = runner;
  }

  /// Adds lines that run before each later script, such as variables.
  final void remember(String lines) {
    prelude += lines + "\n";
  }

  final Ran attempt(String script) throws IOException, InterruptedException {
    var command = new ArrayList<>(runner);
    command.addAll(List.of("bash", "-e", "-o", "pipefail", "-c", prelude + script));
    note("%s $ %s".formatted(LocalTime.now(ZoneOffset.UTC).withNano(0), script.strip()));
    var ran = Cluster.run(new ProcessBuilder(command), LONG_WAIT.plus(PATIENCE));
    note("%s\n%s\n[exit code %s]".formatted(ran.out(), ran.err(), ran.exit()).strip());
    return ran;
  }

  /// @return the output of a script that must succeed
  final String run(String script) throws IOException, InterruptedException {
    return attempt(script).success();
  }

  /// Repeats a script until it succeeds.
  final void await(String script) {
    Awaitility.await(script)
        .atMost(LONG_WAIT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> attempt(script).exit() == 0);
  }

  private void note(String text) throws IOException {
    Files.writeString(directory.resolve("transcript.txt"), text + "\n", CREATE, APPEND);
  }
}
