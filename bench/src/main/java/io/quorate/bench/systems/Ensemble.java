package io.quorate.bench.systems;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// Servers that speak ZooKeeper's protocol: ZooKeeper itself, or Quorate with a tree. Nodes are
/// numbered from 0.
public interface Ensemble extends AutoCloseable {
  List<String> addresses();

  long[] pids();

  /// Returns the directory that holds the data of all nodes.
  Path directory();

  /// Kills a node with SIGKILL.
  void kill(int node);

  /// Starts a node that was killed.
  void restart(int node) throws IOException;

  @Override
  void close();

  /// Waits until all nodes serve, and one of them leads.
  ///
  /// @return the number of the leader
  default int awaitLeader() throws InterruptedException {
    return awaitLeader(Duration.ofSeconds(30));
  }

  /// Waits up to the given time until all nodes serve and one leads, and returns the leader. This
  /// is for servers that need longer to start.
  default int awaitLeader(Duration patience) throws InterruptedException {
    for (long end = System.nanoTime() + patience.toNanos();
        System.nanoTime() < end;
        Thread.sleep(100)) {
      var modes = addresses().stream().map(Ensemble::mode).toList();
      int leader = Math.max(modes.indexOf("leader"), modes.indexOf("standalone"));
      if (leader >= 0 && !modes.contains("")) {
        return leader;
      }
    }
    throw new IllegalStateException("%s have no leader; see target/bench".formatted(addresses()));
  }

  /// Returns the mode that a server reports to `srvr`, such as `leader`, or an empty string unless
  /// it is serving.
  private static String mode(String address) {
    var url = URI.create("tcp://" + address);
    try (var socket = new Socket(url.getHost(), url.getPort())) {
      socket.getOutputStream().write("srvr".getBytes(US_ASCII));
      var mode =
          Pattern.compile("Mode: (\\w+)")
              .matcher(new String(socket.getInputStream().readAllBytes(), US_ASCII));
      return mode.find() ? mode.group(1) : "";
    } catch (IOException e) {
      return "";
    }
  }
}
