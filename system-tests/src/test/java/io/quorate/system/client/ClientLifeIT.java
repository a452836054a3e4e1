package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.client.Consistency;
import io.quorate.client.Event;
import io.quorate.client.KeyRange;
import io.quorate.client.LockListener;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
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
      assertThat(client.lock("job").tryAcquire(PATIENCE)).isPresent();
      assertThat(client.election("scheduler").leader()).isEmpty();
    }
  }

  /// The JVM is the first process of its namespace, so no other one outlives it.
  @ParameterizedTest
  @CsvSource({
    "returns, true",
    "exits, true",
    "closes, true",
    "unlocks, true",
    "hook, true",
    "idle pool, true",
    "busy pool, false",
    "daemon, false",
    "virtual, false",
    "interrupted, false"
  })
  void containerPassesItsLockOnUnlessAJobMayStillRun(String end, boolean passesOn)
      throws Exception {
    var unshare = List.of("unshare", "--map-root-user", "--pid", "--fork");
    assumeTrue(Cluster.run(List.of("sh", "-c", String.join(" ", unshare) + " true")).exit() == 0);
    try (var cluster = EmbeddedCluster.start();
        var client = cluster.connect()) {
      var command = new ArrayList<>(unshare);
      command.addAll(
          List.of(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-cp",
              System.getProperty("java.class.path"),
              Contained.class.getName(),
              cluster.addresses().getFirst(),
              end));
      Cluster.run(command).success();
      assertThat(client.lock("job").tryAcquire(Duration.ZERO).isPresent()).isEqualTo(passesOn);
      assertThat(client.get("done").isPresent()).isEqualTo(end.equals("hook"));
    }
  }

  /// Takes a lock, and ends in one of several ways.
  static final class Contained {
    private Contained() {}

    public static void main(String[] arguments) throws InterruptedException {
      var client = QuorateClient.connect(arguments[0]);
      var held = client.lock("job", LONG_LEASE, NOBODY).acquire();
      Runnable endless = () -> LockSupport.parkNanos(LONG_LEASE.toNanos());
      Runnable lastStep =
          () -> {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(3));
            held.guarded().put("done", "");
          };
      switch (arguments[1]) {
        case "exits" -> System.exit(0);
        case "closes" -> client.close();
        case "unlocks" -> held.close();
        case "hook" -> Runtime.getRuntime().addShutdownHook(new Thread(lastStep));
        case "idle pool", "busy pool" -> {
          var isRunning = new CountDownLatch(1);
          Runnable job = arguments[1].equals("busy pool") ? endless : () -> {};
          Executors.newSingleThreadExecutor()
              .execute(() -> {
                isRunning.countDown();
                job.run();
              });
          isRunning.await();
          System.exit(0);
        }
        case "daemon" -> Thread.ofPlatform().daemon().start(endless);
        case "virtual" -> Thread.ofVirtual().start(endless);
        case "interrupted" -> {
          new Thread(() -> System.exit(0)).start();
          endless.run();
        }
        default -> {}
      }
    }
  }

  /// The process that releases the locks needs the program's login, group and certificates.
  @Test
  void locksOfAUserEndWithItsProgram(@TempDir Path directory) throws Exception {
    quorate(List.of("certs", "--dir", directory.toString(), "--node", "n1=127.0.0.1"));
    var ca = directory.resolve("ca.crt");
    try (var cluster =
            EmbeddedCluster.builder()
                .tls(ca, directory.resolve("n1.crt"), directory.resolve("n1.key"))
                .rootPassword("secret")
                .start();
        var client = cluster.connect()) {
      client.groups().create("jobs");
      var ran =
          Cluster.run(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  LoggedIn.class.getName(),
                  cluster.addresses().getFirst(),
                  directory.toString()));

      assertThat(ran.exit()).as(ran.err()).isZero();
      assertThat(client.inGroup("jobs").lock("job").tryAcquire(PATIENCE)).isPresent();
    }
  }

  /// The client's jar can be reached only through a URL scheme that the program defines, as in an
  /// executable jar of Spring Boot.
  @Test
  void locksEndWithAProgramThatNestsTheClient(@TempDir Path directory) throws Exception {
    var source =
        """
        import java.lang.reflect.Proxy;

        void main(String[] arguments) throws Exception {
          var nested = new URLStreamHandler() {
            protected URLConnection openConnection(URL url) throws IOException {
              return Path.of(arguments[0]).toUri().toURL().openConnection();
            }
          };
          URL.setURLStreamHandlerFactory(scheme -> scheme.equals("nested") ? nested : null);
          var loader = new URLClassLoader(new URL[] {URI.create("jar:nested:/client!/").toURL()});
          Thread.currentThread().setContextClassLoader(loader);
          var type = loader.loadClass("io.quorate.client.QuorateClient");
          var events = loader.loadClass("io.quorate.client.LockListener");
          var client =
              type.getMethod("connect", String[].class).invoke(null, (Object) arguments[1].split(","));
          var listener = Proxy.newProxyInstance(loader, new Class<?>[] {events}, (_, _, _) -> null);
          var lock =
              type.getMethod("lock", String.class, Duration.class, events)
                  .invoke(client, "job", Duration.ofHours(1), listener);
          lock.getClass().getMethod("acquire").invoke(lock);
        }
        """;
    try (var cluster = EmbeddedCluster.start();
        var client = cluster.connect()) {
      Cluster.run(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  Files.writeString(directory.resolve("Job.java"), source).toString(),
                  Built.CLIENT_JAR.toString(),
                  cluster.addresses().getFirst()))
          .success();
      assertThat(client.lock("job").tryAcquire(PATIENCE)).isPresent();
    }
  }

  /// Takes a lock, and ends.
  static final class LoggedIn {
    private LoggedIn() {}

    public static void main(String[] arguments) throws InterruptedException {
      QuorateClient.builder()
          .endpoints(arguments[0])
          .caCertificate(Path.of(arguments[1], "ca.crt"))
          .clientCertificate(Path.of(arguments[1], "n1.crt"), Path.of(arguments[1], "n1.key"))
          .user("root", "secret")
          .group("jobs")
          .build()
          .lock("job", LONG_LEASE, NOBODY)
          .acquire();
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
