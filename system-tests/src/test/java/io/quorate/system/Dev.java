package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/// A run of `./quorate dev` in its own directory.
public final class Dev implements AutoCloseable {
  public static final String LAUNCHER =
      Path.of("..", "quorate").toAbsolutePath().normalize().toString();

  /// Tests that run at the same time get different ports.
  private static int nextPort = 10_000;

  private final Process process;
  private final Path output;

  public Dev(Path directory, String... arguments) throws IOException {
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

  public void awaitReady() {
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInterval(20, TimeUnit.MILLISECONDS)
        .until(() -> Files.readString(output).contains("Press Ctrl-C to stop."));
  }

  public String output() throws IOException {
    return Files.readString(output);
  }

  /// Stops the command with SIGINT, as Ctrl-C does, and checks that it ends cleanly.
  public void interrupt() throws Exception {
    Cluster.run(List.of("kill", "-INT", String.valueOf(process.pid())));
    assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).as(output()).isZero();
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }

  public static List<String> launch(String... arguments) {
    var command = new ArrayList<>(List.of(LAUNCHER));
    command.addAll(List.of(arguments));
    return command;
  }

  /// Finds six consecutive free ports, below those that other tests take meanwhile.
  public static synchronized int freePorts() throws IOException {
    while (nextPort < 15_000) {
      int port = nextPort;
      nextPort += 101;
      var open = new ArrayList<ServerSocket>();
      try {
        for (int i = 0; i < 6; i++) {
          open.add(new ServerSocket(port + i));
        }
        return port;
      } catch (IOException e) {
        // One of the ports is taken, so the loop tries the next six.
      } finally {
        for (var socket : open) {
          socket.close();
        }
      }
    }
    throw new IOException("no free ports");
  }
}
