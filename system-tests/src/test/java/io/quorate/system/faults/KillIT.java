package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Repeatedly kills real processes under load and lets the disk of one hang. No acknowledged write
/// may be lost, no linearizable read may be stale, and all nodes must end with equal data.
///
/// `-Dkill.seconds=600` runs longer, and `-Dkill.seed=N` repeats the random choices of a run.
@Tag(Suite.FAULTS)
@Tag(Suite.DOOR)
class KillIT {
  private static final int SECONDS = Integer.getInteger("kill.seconds", 10);

  /// Minimum number of kills and of each kind of call.
  private static final int KILLS = Math.max(5, SECONDS / 6);

  private static final long CALLS = SECONDS * 25L;

  private static final int WRITERS = 12;

  private final long seed = Long.getLong("kill.seed", 1);
  private final Random random = new Random(seed);
  private final AtomicInteger kills = new AtomicInteger();

  @ParameterizedTest
  @MethodSource(Suite.PROTOCOLS)
  void acknowledgedWritesSurvive(String protocol) throws Exception {
    System.out.println("kill test of " + protocol + ": seed " + seed + ", " + SECONDS + " s");
    var flags =
        Stream.concat(
                Stream.of("--snapshot-bytes=1048576", Suite.DEFAULT_TIMEOUT),
                Stream.of(Suite.flagsOf(protocol)))
            .toArray(String[]::new);
    try (var cluster = Cluster.of(3, "kill", flags).underLoad();
        var hanging = HangingDisk.mountIfAllowed(cluster.data(1).resolveSibling("hanging"))) {
      if (hanging != null) {
        cluster.data(1, hanging.directory().resolve("n1"));
      }
      cluster.startAll();
      try (var load = new CheckedLoad(cluster, WRITERS, seed)) {
        var ledger = load.ledger();
        long start = System.nanoTime();
        while (goesOn(ledger, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start))) {
          disturb(cluster, hanging);
        }
        load.judge(1, 2, 3);
        System.out.printf(
            "kill test: %d kills, %d writes acknowledged, %d linearizable reads%n",
            kills.get(), ledger.acknowledged(), ledger.reads());
        assertThat(isEnough(ledger)).as("enough to judge by").isTrue();
      }
    }
  }

  /// Whether the run continues. It goes beyond its planned duration if a busy machine has not yet
  /// reached the minimum numbers of kills and calls.
  private boolean goesOn(Ledger ledger, long seconds) {
    return ledger.violations().isEmpty()
        && (seconds < SECONDS || (seconds < Math.max(4L * SECONDS, 120) && !isEnough(ledger)));
  }

  private boolean isEnough(Ledger ledger) {
    return kills.get() >= KILLS && ledger.acknowledged() > CALLS && ledger.reads() > CALLS;
  }

  private void disturb(Cluster cluster, @Nullable HangingDisk hanging) throws Exception {
    Thread.sleep(300 + random.nextInt(1_200));
    int choice = random.nextInt(12);
    if (choice >= 10) {
      if (hanging != null) {
        hanging.hang();
        try {
          Thread.sleep(random.nextInt(4_000));
        } finally {
          hanging.goOn();
        }
      }
      return;
    }
    if (choice < 2) {
      for (int node = 1; node <= cluster.size(); node++) {
        cluster.kill(node);
        kills.incrementAndGet();
      }
      for (int node = 1; node <= cluster.size(); node++) {
        cluster.start(node);
      }
      for (int node = 1; node <= cluster.size(); node++) {
        cluster.awaitReady(node);
      }
      return;
    }
    int node = choice < 7 ? cluster.leader() : 1 + random.nextInt(cluster.size());
    if (node == 0) {
      return;
    }
    cluster.kill(node);
    kills.incrementAndGet();
    Thread.sleep(random.nextInt(choice % 2 == 0 ? 200 : 3_000));
    cluster.start(node);
    if (random.nextBoolean()) {
      cluster.awaitReady(node);
    }
  }
}
