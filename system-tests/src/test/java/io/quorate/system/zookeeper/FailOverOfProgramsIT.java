package io.quorate.system.zookeeper;

import static io.quorate.system.zookeeper.TreeCluster.GROUP;
import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Real HDFS, HBase, Solr and Kafka coordinate through a tree, without and with Kerberos.
@Tag(Suite.ZOOKEEPER)
class FailOverOfProgramsIT {
  /// How long the test waits after a fault. This is longer than the lease of the programs'
  /// sessions, so that a lost session would show.
  private static final Duration AFTER_A_FAULT = Duration.ofSeconds(14);

  @ParameterizedTest
  @ValueSource(strings = {"hdfs", "hbase", "solr", "kafka"})
  void programKeepsItsLeaderAndThenFailsOver(String name) throws Exception {
    try (var cluster = TreeCluster.withGroup(3, name);
        var program =
            new OutsideProgram(name, cluster.addresses(), cluster.nodes.data(1).getParent())) {
      failOver(cluster, program);
    }
  }

  @ParameterizedTest
  @CsvSource({"hdfs, /hadoop-ha", "hbase, /hbase", "solr, /solr", "kafka, /kafka"})
  void programWithKerberosProtectsItsZnodesAndFailsOver(String name, String root) throws Exception {
    var directory = Path.of("target", "it", "kerberos-" + name).toAbsolutePath();
    try (var kdc = Kdc.start(directory);
        var cluster = TreeCluster.withGroup(3, name + "-kerberos", flags(kdc));
        var program = new OutsideProgram(name, cluster.addresses(), directory, login(kdc, name))) {
      var leader = program.ask("leader");
      restartEachNode(cluster);
      assertThat(program.ask("leader")).isEqualTo(leader);
      failOver(cluster, program);
      ProtectedZnodes.check(cluster.addresses(), root, name);
    }
  }

  /// Breaks every connection, so that each client must log in again.
  private static void restartEachNode(TreeCluster cluster) throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.nodes.kill(node);
      cluster.start(node);
      cluster.nodes.awaitReady(node);
      cluster.awaitServing(node);
    }
  }

  /// The brokers keep their directories. Only the znodes tell them which topics exist.
  @Test
  void kafkaWithKerberosMovesFromZooKeeperAndBack() throws Exception {
    var directory = Path.of("target", "it", "kerberos-move").toAbsolutePath();
    var before = directory.resolve("before");
    var after = directory.resolve("after");
    try (var kdc = Kdc.start(directory)) {
      var login = login(kdc, "kafka");
      try (var zooKeeper = new KerberosZooKeeper(kdc, before);
          var kafka = new OutsideProgram("kafka", zooKeeper.address(), directory, login)) {
        addTopic(kafka, 1, zooKeeper.address());
      }

      try (var cluster = new TreeCluster(3, "kafka-move", flags(kdc))) {
        cluster.nodes.command("group", "restore", GROUP, before.toString()).success();
        IntStream.rangeClosed(1, 3).forEach(cluster::awaitServing);
        try (var kafka = new OutsideProgram("kafka", cluster.addresses(), directory, login)) {
          var leader = kafka.ask("leader");
          cluster.replaceLeader();
          addTopic(kafka, 2, cluster.addresses());
          assertThat(kafka.ask("leader")).isEqualTo(leader);
        }
        cluster
            .nodes
            .command("snapshot", "save", after.toString(), "--format=zookeeper", "--group=" + GROUP)
            .success();
      }

      try (var zooKeeper = new KerberosZooKeeper(kdc, after);
          var kafka = new OutsideProgram("kafka", zooKeeper.address(), directory, login)) {
        addTopic(kafka, 3, zooKeeper.address());
      }
    }
  }

  /// Restarted brokers show a record only after their replicas have compared their logs.
  ///
  /// @param number one more than the topics so far
  private static void addTopic(OutsideProgram kafka, int number, String zooKeeper)
      throws Exception {
    kafka.ask("topic" + number);
    Awaitility.await()
        .pollInSameThread()
        .untilAsserted(() -> assertThat(kafka.ask("count")).isEqualTo(String.valueOf(number)));
    ProtectedZnodes.check(zooKeeper, "/kafka", "kafka");
  }

  private static String[] flags(Kdc kdc) throws Exception {
    return new String[] {
      "--zookeeper-jaas-file=" + kdc.jaasFile("Server", KerberosZooKeeper.SERVICE),
      "--zookeeper-krb5-conf=" + kdc.krb5Conf(),
      "--zookeeper-remove-host-from-principal",
      "--zookeeper-remove-realm-from-principal",
      "--zookeeper-super-digest=" + RealZooKeeper.digestOf(RealZooKeeper.SUPER_SECRET)
    };
  }

  /// The options of a program's JVM.
  private static String[] login(Kdc kdc, String user) throws Exception {
    return new String[] {
      "-Djava.security.auth.login.config=" + kdc.jaasFile("Client", user + "/localhost"),
      "-Djava.security.krb5.conf=" + kdc.krb5Conf()
    };
  }

  private static void failOver(TreeCluster cluster, OutsideProgram program) throws Exception {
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

  @Test
  void exampleShowsHdfsInOneCommand() throws Exception {
    var command = new ProcessBuilder(Built.ROOT.resolve("examples/run").toString(), "hdfs");
    assertThat(Cluster.run(command, Programs.INSTALL_TIME).success())
        .contains(
            "has taken over", "/first: written before the failures", "/second: written without");
  }
}
