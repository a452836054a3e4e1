package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Consistency;
import io.quorate.client.Event;
import io.quorate.client.KeyRange;
import io.quorate.client.LockListener;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Cluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A Java client whose program ends, or whose cluster is replaced.
class ClientLifeIT {
  /// A lease duration that is longer than any wait of a test, so a lock that becomes free was
  /// released and has not expired.
  private static final Duration LONG_LEASE = Duration.ofHours(1);

  private static final LockListener NOBODY = new LockListener() {};

  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

  private void watch(QuorateClient client) {
    client.watch(
        Watch.of(KeyRange.single("watched")),
        new WatchListener() {
          @Override
          public void onEvents(List<Event> events) {}

          @Override
          public void onEnd(QuorateException failure) {
            heard.add(String.valueOf(failure.getMessage()));
          }
        });
  }

  private static void quorate(List<String> arguments) throws Exception {
    var ran = Cluster.run(Cluster.quorate(arguments.toArray(String[]::new)));
    assertThat(ran.exit()).as(ran.err()).isZero();
  }

  @Test
  void restoredClusterIsAnotherHistory(@TempDir Path directory) throws Exception {
    var backup = directory.resolve("backup").toString();
    try (var cluster = Cluster.of(1, "client-restored").startAll();
        var client = QuorateClient.connect(cluster.endpoint(1))) {
      var held = client.lock("orders", LONG_LEASE, NOBODY).acquire();
      quorate(List.of("snapshot", "save", backup, "--endpoints", cluster.endpoint(1)));
      held.close();
      client.put("color", "red");
      watch(client);

      cluster.kill(1);
      cluster.data(1, directory.resolve("restored"));
      var peer = "http://127.0.0.1:" + cluster.peerPort(1);
      quorate(
          List.of(
              "snapshot",
              "restore",
              backup,
              "--name=n1",
              "--data-dir=" + cluster.data(1),
              "--initial-cluster=n1=" + peer,
              "--initial-advertise-peer-urls=" + peer));
      cluster.startAll();

      assertThat(heard.take()).contains("has replaced cluster");
      assertThat(client.get("color", Consistency.sequential())).isEmpty();
      assertThat(client.lock("orders").tryAcquire(PATIENCE)).isPresent();
    }
  }

  @Test
  void wipedClusterIsAnotherHistory(@TempDir Path directory) throws Exception {
    try (var cluster = Cluster.of(1, "client-wiped").startAll();
        var client =
            QuorateClient.builder().endpoints(cluster.endpoint(1)).retryFor(PATIENCE).build()) {
      client.groups().create("first");
      client.groups().create("orders");
      client.inGroup("orders").put("color", "red");
      client.put("color", "red");
      watch(client);

      cluster.kill(1);
      cluster.data(1, directory.resolve("empty"));
      cluster.startAll();

      assertThat(heard.take()).contains("restored or founded again");
      client.groups().create("orders"); // with a lower number than before
      assertThat(client.inGroup("orders").get("color")).isEmpty();
    }
  }

  /// The program reaches its node by a name with an underscore, as in Docker Compose.
  @Test
  void lockOutlastsTheShutdownHooksOfItsProgram(@TempDir Path directory) throws Exception {
    var hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 shop_store_1\n");
    try (var cluster = Cluster.of(1, "client-exit").startAll();
        var client = QuorateClient.connect(cluster.endpoint(1))) {
      var ran =
          Cluster.run(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-Djdk.net.hosts.file=" + hosts,
                  "-cp",
                  System.getProperty("java.class.path"),
                  Exiting.class.getName(),
                  "shop_store_1:" + cluster.clientPort(1)));

      assertThat(ran.out().lines()).as(ran.err()).containsExactly("elected", "job done");
      assertThat(client.lock("job").tryAcquire(Duration.ZERO)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "closes, true",
    "unlocks, true",
    "closes in a hook, true",
    "unlocks in a hook, true",
    "returns, false",
    "exits, false"
  })
  void lockPassesOnAtOnceOnlyIfItsProgramReleasesIt(String end, boolean passesOn) throws Exception {
    try (var cluster = EmbeddedCluster.start();
        var client = cluster.connect()) {
      Cluster.run(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  Ending.class.getName(),
                  cluster.addresses().getFirst(),
                  end))
          .success();
      assertThat(client.lock("job").tryAcquire(Duration.ZERO).isPresent()).isEqualTo(passesOn);
    }
  }

  /// Takes a lock, and ends in one of several ways.
  static final class Ending {
    private Ending() {}

    public static void main(String[] arguments) throws InterruptedException {
      var client = QuorateClient.connect(arguments[0]);
      var held = client.lock("job", LONG_LEASE, NOBODY).acquire();
      switch (arguments[1]) {
        case "exits" -> System.exit(0);
        case "closes" -> client.close();
        case "unlocks" -> held.close();
        case "closes in a hook" -> Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        case "unlocks in a hook" -> Runtime.getRuntime().addShutdownHook(new Thread(held::close));
        default -> {}
      }
    }
  }

  /// While one attempt to connect gets no answer, the client begins another one.
  @Test
  void secondAttemptAlsoResolvesANameWithAnUnderscore(@TempDir Path directory) throws Exception {
    var hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 shop_store_1\n");
    try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      var endpoints = "--endpoints=shop_store_1:" + silent.getLocalPort();
      var command = new ProcessBuilder(Cluster.quorate("get", "key", "--timeout=6", endpoints));
      command.environment().put("QUORATE_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts);
      assertThat(Cluster.run(command).err())
          .contains("did not answer in time")
          .doesNotContain("Invalid DNS name");
    }
  }

  /// Finishes a job in a shutdown hook, and releases nothing.
  static final class Exiting {
    private Exiting() {}

    public static void main(String[] arguments) throws InterruptedException {
      var client = QuorateClient.connect(arguments);
      var held = client.lock("job", LONG_LEASE, NOBODY).acquire();
      var elected = new CountDownLatch(1);
      client
          .election("scheduler")
          .stand(leadership -> {
            System.out.println("elected");
            elected.countDown();
          });
      elected.await();
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
                held.guarded().put("job", "done");
                System.out.println("job done");
              }));
    }
  }
}
