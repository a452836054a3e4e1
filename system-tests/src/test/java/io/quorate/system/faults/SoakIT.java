package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import io.quorate.system.SmallDisk;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Ten owners use five nodes with small disks and the chart's heap, while nodes are killed and
/// drained and a disk hangs. Each node writes more than its disk holds.
///
/// `-Dsoak.minutes=N` sets the duration, and `-Dsoak.seed=N` repeats the random choices.
@Tag(Suite.SOAK)
class SoakIT {
  private static final Duration DURATION = Duration.ofMinutes(Long.getLong("soak.minutes", 20));
  private static final int NODES = 5;
  private static final int OWNERS = 10;
  private static final long QUOTA = 48 << 20;

  /// This node is never killed, so a leak would show in its memory.
  private static final int STEADY = 1;

  private static final int HANGING = NODES;

  /// By how much the last quarter of the run may exceed the third.
  private static final double LEVEL = 1.2;

  private final Random random = new Random(Long.getLong("soak.seed", 1));
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final long start = System.nanoTime();

  private <T extends AutoCloseable> T open(T resource) {
    opened.addFirst(resource);
    return resource;
  }

  @AfterEach
  void closeAll() throws Exception {
    for (var resource : opened) {
      resource.close();
    }
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void nothingIsLostAndUsageIsLevel() throws Exception {
    var cluster = Cluster.of(NODES, "soak", Suite.DEFAULT_TIMEOUT).underLoad();
    var directory = cluster.data(1).getParent();
    var hanging = startOnSmallDisks(cluster);
    Homes.create(cluster);
    var root = open(Homes.connect(cluster, "root"));
    var owners = IntStream.range(0, OWNERS).mapToObj(n -> addOwner(cluster, root, n)).toList();

    var usage = new Usage(cluster);
    var threads = Executors.newScheduledThreadPool(OWNERS + 1);
    try {
      var sampling = threads.scheduleAtFixedRate(usage::sample, 0, 5, TimeUnit.SECONDS);
      List<? extends Future<?>> working = owners.stream().map(threads::submit).toList();
      long end = System.nanoTime() + DURATION.toNanos();
      for (int round = 0; System.nanoTime() < end; round++) {
        disturb(cluster, root, hanging, round);
        if (working.stream().anyMatch(Future::isDone)) {
          break; // its failure is thrown below
        }
      }
      assertThat(sampling.cancel(false)).as("the sampling has not failed").isTrue();
      owners.forEach(SoakOwner::stop);
      for (var owner : working) {
        say("%s", owner.get());
      }
    } finally {
      threads.shutdownNow();
      Files.writeString(directory.resolve("usage.svg"), usage.plot());
      say("the plot is %s", directory.resolve("usage.svg"));
    }

    assertThat(usage.diskGrowth()).as("growth of the disks' use").isLessThan(LEVEL);
    assertThat(usage.memoryGrowth(STEADY)).as("growth of memory").isLessThan(LEVEL);
  }

  private HangingDisk startOnSmallDisks(Cluster cluster) throws IOException, InterruptedException {
    var directory = cluster.data(1).getParent();
    var hanging = open(HangingDisk.mount(directory.resolve("disk" + HANGING)));
    for (int node = 1; node <= NODES; node++) {
      var disk = directory.resolve("disk" + node);
      if (node != HANGING) {
        open(SmallDisk.mount(disk, "1g"));
      }
      cluster.data(node, disk.resolve("data"));
      var program = Cluster.quorate("server");
      program.add(1, "QUORATE_JAVA_OPTS=-Xmx512m");
      cluster.useProgram(node, program);
    }
    open(cluster.startAll()); // the nodes end before their disks
    return hanging;
  }

  private SoakOwner addOwner(Cluster cluster, QuorateClient root, int number) {
    var name = "owner" + number;
    root.auth().addUser(name, Homes.PASSWORD);
    root.groups()
        .create("home-" + name, "", GroupOptions.NONE.owner(name).quota(QUOTA).replicas(3));
    var habit =
        switch (number) {
          case 0 -> SoakOwner.Habit.QUIET;
          case 1, 2 -> SoakOwner.Habit.FILLS_ITS_HOME;
          default -> SoakOwner.Habit.COMPACTS_IN_TIME;
        };
    return open(new SoakOwner(cluster, name, habit, new Random(random.nextLong())));
  }

  private void disturb(Cluster cluster, QuorateClient root, HangingDisk disk, int round)
      throws Exception {
    int node = STEADY + 1 + random.nextInt(NODES - STEADY);
    switch (round % 3) {
      case 0 -> {
        say("n%d is killed", node);
        cluster.kill(node);
        Thread.sleep(Duration.ofSeconds(5 + random.nextInt(20)));
        cluster.start(node);
        cluster.awaitReady(node);
      }
      case 1 -> {
        say("n%d is drained", node);
        command(cluster, "member", "drain", "n" + node);
        awaitRest(cluster, root);
        command(cluster, "member", "drain", "n" + node, "--undo");
      }
      default -> {
        say("the disk of n%d hangs", HANGING);
        disk.hang();
        Thread.sleep(Duration.ofSeconds(10 + random.nextInt(20)));
        disk.goOn();
      }
    }
    Thread.sleep(Duration.ofSeconds(20));
    awaitRest(cluster, root);
  }

  private static void command(Cluster cluster, String... arguments) throws Exception {
    var line = cluster.commandLine(arguments);
    line.add("--user=root:" + Homes.PASSWORD);
    Cluster.run(new ProcessBuilder(line), Duration.ofMinutes(3)).success();
  }

  private static void awaitRest(Cluster cluster, QuorateClient root) {
    for (int node = 1; node <= NODES; node++) {
      assertThat(cluster.isUp(node)).as("n%d runs:%n%s", node, cluster.log(node)).isTrue();
    }
    Awaitility.await()
        .atMost(PATIENCE.multipliedBy(3))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptionsInstanceOf(QuorateException.class)
        .untilAsserted(() -> {
          var changes = root.membership().changes();
          assertThat(changes.isSettled()).as("%s", changes).isTrue();
          assertThat(changes.nodes()).allMatch(each -> each.isUp());
        });
  }

  private void say(String format, Object... values) {
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    System.out.printf("%5d s: %s%n", seconds, format.formatted(values));
  }
}
