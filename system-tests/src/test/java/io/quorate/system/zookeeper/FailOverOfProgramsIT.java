package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real HDFS, HBase, Solr and Kafka coordinate through a tree.
@Tag(Suite.FULL)
@Tag(Suite.ZOOKEEPER)
class FailOverOfProgramsIT {
  /// Longer than the lease of their sessions, so that a lost session would show.
  private static final Duration AFTER_A_FAULT = Duration.ofSeconds(14);

  @ParameterizedTest
  @ValueSource(strings = {"hdfs", "hbase", "solr", "kafka"})
  void programKeepsItsLeaderAndThenFailsOver(String name) throws Exception {
    try (var cluster = TreeCluster.withGroup(3, name);
        var program =
            new OutsideProgram(name, cluster.addresses(), cluster.nodes.data(1).getParent())) {
      program.ask("first");
      var leader = program.ask("leader");

      cluster.replaceLeader();
      program.ask("second");
      cluster.switchTo("zab");
      program.ask("third");
      cluster.replaceLeader();
      cluster.switchTo("paxos");
      Thread.sleep(AFTER_A_FAULT);
      program.ask("fourth");
      assertThat(program.ask("leader")).isEqualTo(leader);
      assertThat(program.ask("count")).isEqualTo("4");

      program.ask("stop leader");
      Awaitility.await()
          .atMost(PATIENCE.multipliedBy(3))
          .until(() -> !program.ask("leader").equals(leader));
      program.ask("fifth");
      assertThat(program.ask("count")).isEqualTo("5");
    }
  }

  @Test
  void exampleShowsHdfsInOneCommand() throws Exception {
    var command = new ProcessBuilder(Built.ROOT.resolve("examples/run").toString(), "hdfs");
    assertThat(Cluster.run(command, Programs.INSTALL_TIME).success())
        .contains(
            "has taken over", "/first: written before the failures", "/second: written without");
  }
}
