package io.quorate.server.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectedClusterTest {
  /// Two nodes that run a script, in which `$0` is the flag `--name`.
  private static final class Scripts extends ConnectedCluster {
    Scripts(String script, Path directory) throws IOException {
      super("test", List.of("sh", "-c", script), LocalMember.onFreePorts(2), directory);
      startAll(InsecureChannelCredentials.create());
    }
  }

  @Test
  void waitFailsForANodeThatEndsButNotForAKilledOne(@TempDir Path directory) throws IOException {
    var script = "[ $0 = --name=n1 ] && exec sleep 60; echo first; echo last";
    try (var cluster = new Scripts(script, directory)) {
      cluster.kill(0);
      assertThatThrownBy(cluster::awaitLeader)
          .hasMessage(
              "the test cluster failed: it has no leader, and n2 has ended%n  n1: no log%n  n2: last"
                  .formatted());
    }
  }

  @Test
  void closedClusterHasNoProcesses(@TempDir Path directory) throws IOException {
    var cluster = new Scripts("exec sleep 60", directory);
    cluster.close();
    assertThatThrownBy(() -> cluster.start(0)).hasMessage("the cluster is closed");
    assertThat(cluster.hosts()).noneMatch(each -> each.process().isAlive());
  }
}
