package io.quorate.system.commands;

import static io.quorate.system.Dev.LAUNCHER;
import static io.quorate.system.Dev.freePorts;
import static io.quorate.system.Dev.launch;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.disk.Directories;
import io.quorate.system.Cluster;
import io.quorate.system.Dev;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Tests `./quorate dev` with the launcher, like a new user.
class DevIT {
  private static void refused(Path directory, String sentence, String... arguments)
      throws Exception {
    var ran = Cluster.run(new ProcessBuilder(launch(arguments)).directory(directory.toFile()));
    assertThat(ran.exit()).as(ran.err()).isEqualTo(2);
    assertThat(ran.err()).hasLineCount(1).contains(sentence);
  }

  @Test
  void clusterStartsServesStopsAndRestarts() throws Exception {
    var directory = Path.of("target", "it", "dev").toAbsolutePath();
    Directories.delete(directory);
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
      var status = Cluster.run(launch("status", endpoints)).out();
      // The line of the busiest groups appears only if the calls have been counted by now.
      assertThat(status.lines().filter(line -> !line.startsWith("busiest"))).hasSize(5);
      assertThat(status)
          .contains("3 of 3 nodes up, 1 group with all replicas")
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
