package io.quorate.system.faults;

import static org.awaitility.Awaitility.await;

import io.quorate.bench.systems.Throttle;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import io.quorate.test.Patience;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;

/// The program of [SickUpgradeIT] on the private network. It exits with 1 if a check failed.
///
/// One node runs the earlier release, and two run this build, under a [CheckedLoad].
final class SickUpgradeRun {
  private static final int OLD = 1;
  private static final int NEW = 2;
  private static final int OTHER_NEW = 3;

  private final Cluster cluster;

  private SickUpgradeRun(Cluster cluster) {
    this.cluster = cluster;
  }

  /// @param arguments the checkout of the release, and the protocol
  public static void main(String[] arguments) {
    Awaitility.setDefaultTimeout(Patience.PATIENCE);
    var protocol = arguments[1];
    try (var cluster =
        Cluster.of(
            3, "sick-upgrade-" + protocol, Suite.DEFAULT_TIMEOUT, "--protocol=" + protocol)) {
      cluster.useBuild(OLD, Path.of(arguments[0]));
      new SickUpgradeRun(cluster.onPrivateNetwork().startAll()).run();
      System.exit(0);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1); // clients may still be running
    }
  }

  private void run() throws Exception {
    try (var load = new CheckedLoad(cluster, Node.UNNAMED, 2, Duration.ofMillis(30), 1)) {
      load.awaitProgress();
      silence(OLD);
      await("a new node has noticed the silent host")
          .until(() ->
              (cluster.log(NEW) + cluster.log(OTHER_NEW))
                  .contains("the host of leader n1 does not answer"));
      load.awaitProgress();
      silence(NEW);
      load.awaitProgress();

      lead(OTHER_NEW);
      PrivateNetwork.separate(OTHER_NEW, OLD);
      awaitLeader(NEW);
      load.awaitProgress();
      PrivateNetwork.heal();
      load.awaitProgress();

      try (var _ = new Throttle(cluster.pid(NEW))) {
        awaitLeader(OTHER_NEW);
      }
      load.awaitProgress();
      load.judge(OLD, NEW, OTHER_NEW);
    }
  }

  private void silence(int node) {
    lead(node);
    long id = idOf(node);
    PrivateNetwork.cutOff(node);
    try (var witness = Node.at(cluster.endpoint(OTHER_NEW))) {
      await("another leader")
          .ignoreExceptions()
          .until(() -> witness.probe().getLeader(), leader -> leader != 0 && leader != id);
    }
    PrivateNetwork.heal();
  }

  private long idOf(int node) {
    try (var client = Node.at(cluster.endpoint(node))) {
      return client.status().getHeader().getMemberId();
    }
  }

  private void lead(int node) {
    await("n%s takes over".formatted(node))
        .ignoreExceptions()
        .until(() -> {
          try (var client = QuorateClient.connect(cluster.endpoint(cluster.awaitLeader()))) {
            client.maintenance().moveLeader(idOf(node));
          }
          return cluster.leader() == node;
        });
  }

  private void awaitLeader(int node) {
    await("n%s leads".formatted(node)).until(() -> cluster.leader() == node);
  }
}
