package io.quorate.embedded;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyRange;
import io.quorate.client.QuorateException;
import io.quorate.server.local.LocalMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EmbeddedNodeTest {
  @TempDir Path directory;

  private List<String> flags(List<LocalMember> all, int index) {
    var member = all.get(index);
    return member.flags(all, "test", directory.resolve(member.name()));
  }

  private static void stop(EmbeddedNode node) {
    node.close();
  }

  private static String metrics(LocalMember member) throws IOException {
    try (var in = URI.create(member.clientUrl() + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void threeNodesShareAMachineAndSurviveTheLossOfOne() throws Exception {
    var all = LocalMember.onFreePorts(3);
    try (var first = EmbeddedNode.launch(flags(all, 0))) {
      assertThat(first.awaitReady(Duration.ofMillis(100))).isFalse();
      try (var second = EmbeddedNode.launch(flags(all, 1));
          var third = EmbeddedNode.start(flags(all, 2));
          var one = first.connect();
          var other = third.connect();
          var visits = one.replicate("visits", "paxos", Counter.TYPE);
          var copy = other.replicate("visits", Counter.TYPE)) {
        assertThat(visits.apply(2L)).isEqualTo(2);
        stop(second);
        assertThat(copy.apply(3L)).isEqualTo(5);
        assertThat(visits.<Long>read(counter -> counter.value)).isEqualTo(5);
        assertThat(one.groups().list().getLast().protocol()).isEqualTo("paxos");
        assertThat(metrics(all.getFirst())).containsPattern("(?m)^quorate_client_connections 0");
        assertThat(second.failure()).isEmpty();
      }
    }
  }

  @Test
  void aChildProcessKeepsItsData() throws IOException {
    var flags = flags(LocalMember.onFreePorts(1), 0);
    var host = HostCommand.of(HostCommand.findJava(), System.getProperty("java.class.path"));
    host.command().add(1, "-XX:TieredStopAtLevel=1");
    try (var node = new EmbeddedNode(new ChildMember(host, flags))) {
      assertThat(node.awaitReady(PATIENCE)).isTrue();
      try (var client = node.connect()) {
        client.put("key", "value");
      }
    }
    assertThat(ProcessHandle.current().children()).isEmpty();
    try (var node = EmbeddedNode.start(flags);
        var client = node.connect()) {
      assertThat(client.get("key")).isPresent();
      assertThatThrownBy(() -> EmbeddedNode.start(flags))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining(directory.toString());
    }
  }

  @Test
  void aWrongFlagIsNamed() {
    assertThatThrownBy(() -> EmbeddedNode.start("--nmae=n1"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("nmae");
  }

  @Test
  void callsWithinTheProcessKeepRightsAndLimits() {
    try (var cluster = EmbeddedCluster.builder().rootPassword("secret").start();
        var root = cluster.inProcessClient().build();
        var nobody = cluster.inProcessClient().user("root", "wrong").build()) {
      root.put("key", "value");
      assertThatThrownBy(() -> nobody.get("key")).hasMessageContaining("authentication failed");
      assertThatThrownBy(() -> root.put("key", "x".repeat(3 << 20)))
          .isInstanceOf(QuorateException.Refused.class)
          .hasMessageContaining("exceeds maximum size");
    }
  }

  /// The listener is blocked for more than the window of a stream, and the node restarts.
  @Test
  void aWatchWithinTheProcessMissesNothing() throws Exception {
    var resume = new CompletableFuture<Void>();
    var seen = new LinkedBlockingQueue<Long>();
    try (var cluster = EmbeddedCluster.start();
        var client = cluster.inProcessClient().retryFor(PATIENCE).build()) {
      client.watch(
          KeyRange.single("key"),
          event -> {
            resume.join();
            seen.add(event.keyValue().version());
          });
      for (int i = 0; i < 40; i++) {
        client.put("key", "x".repeat(500_000));
      }
      resume.complete(null);
      for (long version = 1; version <= 41; version++) {
        if (version == 41) {
          cluster.restart(1);
          client.put("key", "last");
        }
        assertThat(seen.take()).isEqualTo(version);
      }
    }
  }
}
