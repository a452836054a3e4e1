package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Member;
import io.quorate.client.QuorateException;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedClusterTest {
  @Test
  void oneNodeInMemory() {
    try (var cluster = EmbeddedCluster.start();
        var client = cluster.connect()) {
      client.put("key", "value");
      assertThat(client.get("key").orElseThrow().value()).hasToString("value");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  @Tag("slow")
  void threeNodesSurviveTheLossOfEach(String protocol) {
    try (var cluster = EmbeddedCluster.builder().nodes(3).protocol(protocol).start();
        var client = cluster.connect().writingOnce()) {
      for (int node = 1; node <= 3; node++) {
        cluster.stop(node);
        client.put("key", "value " + node);
        cluster.restart(node);
      }
      assertThat(client.get("key").orElseThrow().version()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  @Tag("slow")
  void nodesRestartOneByOneAfterAnOutage(String protocol) {
    try (var cluster = EmbeddedCluster.builder().nodes(3).protocol(protocol).start()) {
      try (var client = cluster.connect()) {
        client.put("key", "value");
      }
      for (int node = 1; node <= 3; node++) {
        cluster.stop(node);
      }
      cluster.restart(1);
      cluster.restart(2);
      try (var client = cluster.connect()) {
        assertThat(client.get("key")).isPresent();
      }
    }
  }

  @Test
  void localeWithOtherDigitsHasNoEffect() {
    var before = Locale.getDefault();
    Locale.setDefault(Locale.of("fa", "IR"));
    try (var cluster = EmbeddedCluster.start();
        var client = cluster.connect()) {
      client.put("key", "value");
      assertThat(client.get("key")).isPresent();
    } finally {
      Locale.setDefault(before);
    }
  }

  @Test
  @Tag("slow")
  void directoryKeepsChangedMembersAndProtocol(@TempDir Path directory) {
    var builder = EmbeddedCluster.builder().directory(directory);
    try (var cluster = builder.start()) {
      try (var client = cluster.connect()) {
        client.put("key", "value");
      }
      assertThat(cluster.add()).isEqualTo(2);
      assertThat(cluster.add()).isEqualTo(3);
      cluster.switchProtocol("zab");
      cluster.remove(1);
      assertThatThrownBy(() -> cluster.restart(1)).hasMessage("there is no node 1, only [2, 3]");
    }
    try (var cluster = builder.start();
        var client = cluster.connect()) {
      assertThat(cluster.nodes()).containsExactly(2, 3);
      assertThat(client.get("key")).isPresent();
      assertThat(client.groups().list().getFirst().protocol()).isEqualTo("zab");
      assertThat(cluster.add()).isEqualTo(4);
      cluster.stop(2);
      cluster.remove(2);
      assertThat(client.membership().list()).extracting(Member::name).containsOnly("n3", "n4");
    }
  }

  @Test
  void closedClusterStartsNoNode() {
    var cluster = EmbeddedCluster.start();
    cluster.close();
    assertThatThrownBy(() -> cluster.restart(1)).hasMessageContaining("the cluster is closed");
    cluster.close();
  }

  @Test
  void lastNodeIsNotRemoved() {
    try (var cluster = EmbeddedCluster.start();
        var client = cluster.connect()) {
      assertThatThrownBy(() -> cluster.remove(1)).isInstanceOf(QuorateException.Refused.class);
      assertThat(client.put("key", "value").revision()).isEqualTo(2);
    }
  }

  @Test
  void directoryKeepsTheData(@TempDir Path directory) {
    for (int start = 1; start <= 2; start++) {
      try (var cluster = EmbeddedCluster.builder().directory(directory).start();
          var client = cluster.connect()) {
        client.put("key", "value");
        assertThat(client.get("key").orElseThrow().version()).isEqualTo(start);
      }
    }
    var larger = EmbeddedCluster.builder().directory(directory).nodes(3);
    assertThatThrownBy(larger::start).hasMessageContaining("holds a cluster of 1 nodes, not 3");
  }
}
