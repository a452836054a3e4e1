package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/// A process of `compat/etcd/judge`. It sends traffic until it is asked for its verdict.
final class Judge implements AutoCloseable {
  static final int RIGHT = 0;
  static final int WRONG = 1;

  /// The time limit for the verdict, which covers the last put, the watchers and Porcupine's
  /// search.
  private static final Duration VERDICT_TIME = Duration.ofMinutes(5);

  private final Path out;
  private final Path err;
  private final Process process;

  /// Returns when the traffic runs.
  ///
  /// @param directory takes the output, and after a failure the history and its picture
  Judge(Path program, Path directory, String endpoints, List<String> flags) throws IOException {
    out = directory.resolve("judge.out");
    err = directory.resolve("judge.err");
    var command =
        new ArrayList<>(
            List.of(program.toString(), "-endpoints=" + endpoints, "-evidence=" + directory));
    command.addAll(flags);
    process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    // The judge limits the time of its first steps itself.
    Awaitility.await("the judge begins")
        .atMost(VERDICT_TIME)
        .until(() -> !process.isAlive() || Files.readString(out).contains("began"));
    assertThat(process.isAlive()).as("%s%s", Files.readString(out), Files.readString(err)).isTrue();
  }

  /// Checks a file of [RecordedTransactions]. After a failure, the picture is saved beside it.
  static Cluster.Ran ofTransactions(Path program, Path history)
      throws IOException, InterruptedException {
    var command =
        new ProcessBuilder(
            program.toString(), "-transactions=" + history, "-evidence=" + history.getParent());
    return Cluster.run(command, VERDICT_TIME);
  }

  /// Ends the traffic, and waits for the checks.
  Cluster.Ran verdict() throws IOException, InterruptedException {
    process.getOutputStream().close();
    assertThat(process.waitFor(VERDICT_TIME)).as("the judge ends").isTrue();
    return new Cluster.Ran(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
