package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests embedded clusters whose nodes run in a child process, as they do for a program on Java 17.
@Tag("slow")
class ChildNodesTest {
  private static EmbeddedCluster start(String protocol, @Nullable Path directory)
      throws IOException {
    var host = HostCommand.of(HostCommand.findJava(), System.getProperty("java.class.path"));
    host.command().add(1, "-XX:TieredStopAtLevel=1");
    var nodes = new ChildNodes(host, new Settings(1, protocol, directory, null));
    return new EmbeddedCluster(nodes, null, null);
  }

  @AfterEach
  void noProcessRemains() {
    assertThat(ProcessHandle.current().children()).isEmpty();
  }

  @Test
  void nodesAreAddedRestartedAndRemoved(@TempDir Path parent) throws IOException {
    var directory = parent.resolve("a b+%");
    try (var cluster = start("zab", directory)) {
      try (var client = cluster.connect()) {
        client.put("key", "value");
      }
      assertThat(cluster.add()).isEqualTo(2);
      assertThat(cluster.addresses()).hasSize(2);
      cluster.stop(2);
      cluster.restart(2);
      cluster.remove(1);
      assertThat(cluster.nodes()).containsExactly(2);
      assertThatThrownBy(() -> cluster.restart(1))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("there is no node 1, only [2]");
    }
    try (var cluster = EmbeddedCluster.builder().directory(directory).start();
        var client = cluster.connect()) {
      assertThat(client.get("key")).isPresent();
      assertThat(client.groups().list().getFirst().protocol()).isEqualTo("zab");
    }
  }

  @Test
  void wrongSettingIsReported() {
    assertThatThrownBy(() -> start("gossip", null))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("gossip", "raft");
  }

  @Test
  void endOfTheProcessIsReportedWithItsLog(@TempDir Path directory) throws IOException {
    try (var cluster = start("raft", directory)) {
      var child = ProcessHandle.current().children().findFirst().orElseThrow();
      child.destroyForcibly();
      child.onExit().join();
      assertThatThrownBy(() -> cluster.restart(1))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContainingAll("ended with exit code 137", "INFO io.quorate.");
    }
  }
}
