package io.quorate.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.disk.Trees;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Tests `./quorate dev` with the launcher, like a new user.
class DevIT {
  private static final String LAUNCHER =
      Path.of("..", "quorate").toAbsolutePath().normalize().toString();

  private static List<String> launch(String... arguments) {
    var command = new ArrayList<>(List.of(LAUNCHER));
    command.addAll(List.of(arguments));
    return command;
  }

  /// A run of `dev` in its own directory.
  private static final class Dev implements AutoCloseable {
    private final Process process;
    private final Path output;

    Dev(Path directory, String... arguments) throws IOException {
      output = directory.resolve("out-" + System.nanoTime());
      var command = launch("dev");
      command.addAll(List.of(arguments));
      process =
          new ProcessBuilder(Cluster.interruptible(command))
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
    }

    void awaitReady() {
      Awaitility.await()
          .atMost(Cluster.PATIENCE)
          .pollInterval(20, TimeUnit.MILLISECONDS)
          .until(() -> Files.readString(output).contains("Press Ctrl-C to stop."));
    }

    String output() throws IOException {
      return Files.readString(output);
    }

    /// Stops it like Ctrl-C, and checks for a clean end.
    void interrupt() throws Exception {
      Cluster.run(List.of("kill", "-INT", String.valueOf(process.pid())));
      assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).as(output()).isZero();
    }

    @Override
    public void close() {
      process.destroyForcibly();
      process.onExit().join();
    }
  }

  /// Finds six consecutive free ports, below those that other tests take meanwhile.
  private static int freePorts() throws IOException {
    for (int port = 10_000; port < 15_000; port += 101) {
      var open = new ArrayList<ServerSocket>();
      try {
        for (int i = 0; i < 6; i++) {
          open.add(new ServerSocket(port + i));
        }
        return port;
      } catch (IOException e) {
        // Try the next ones.
      } finally {
        for (var socket : open) {
          socket.close();
        }
      }
    }
    throw new IOException("no free ports");
  }

  private static void refused(Path directory, String sentence, String... arguments)
      throws Exception {
    var ran = Cluster.run(new ProcessBuilder(launch(arguments)).directory(directory.toFile()));
    assertThat(ran.exit()).as(ran.err()).isEqualTo(2);
    assertThat(ran.err()).hasLineCount(1).contains(sentence);
  }

  @Test
  void clusterStartsServesStopsAndRestarts() throws Exception {
    var directory = Path.of("target", "it", "dev").toAbsolutePath();
    Trees.delete(directory);
    Files.createDirectories(directory);
    int port = freePorts();
    var flag = "--client-port=" + port;
    var endpoints =
        "--endpoints=127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 2, port + 4);
    try (var dev = new Dev(directory, flag)) {
      dev.awaitReady();
      assertThat(dev.output()).contains(LAUNCHER + " put greeting hello", "etcdctl");
      assertThat(dev.output()).contains("http://127.0.0.1:" + port + "/console/");
      assertThat(Cluster.run(launch("put", "greeting", "hello", endpoints)).out())
          .isEqualTo("OK, revision 2");
      assertThat(Cluster.run(launch("get", "greeting", endpoints)).out()).isEqualTo("hello");
      assertThat(Cluster.run(launch("status", endpoints)).out())
          .hasLineCount(4)
          .containsOnlyOnce("leader")
          .contains("follower");
      refused(directory, "port " + port + " is in use", "dev", "--data-dir=other", flag);
      dev.interrupt();
    }
    try (var dev = new Dev(directory, flag)) {
      dev.awaitReady();
      assertThat(Cluster.run(launch("get", "greeting", endpoints)).out()).isEqualTo("hello");
      assertThat(Cluster.run(launch("del", "greeting", endpoints)).exit()).isZero();
      dev.interrupt();
    }
    refused(directory, "holds a cluster of 3 nodes", "dev", "--nodes=1", flag);
    refused(directory, "needs a terminal", "dev", "--fresh", flag);
    try (var dev = new Dev(directory, "--client-port=" + freePorts())) {
      dev.awaitReady(); // the same cluster on other ports
      dev.interrupt();
    }
  }
}
