package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.store.KvStore;
import java.util.List;
import java.util.Objects;

/// Checks the accounting of disk space and memory on the nodes of a cluster at rest.
public final class Accounts {
  private static final long SECOND = 1_000_000_000;

  /// The disk space that a store takes in addition to the versions of its keys: the directory,
  /// sessions and users.
  private static final long CONSTANT_BYTES = 24 << 10;

  /// The time within which dead space must be reclaimed. A client may vanish without cancelling its
  /// watch. The node keeps the history for that watch for 60 seconds
  /// (`HistoryKeeper.MAX_STALLED_SECONDS`), and can only then reclaim its space.
  private static final long TIDY_WITHIN = (60 + 20) * SECOND;

  private Accounts() {}

  /// Checks that each counted size equals a recount, and that the memory held for clients is within
  /// its limit (F4).
  public static void checkSums(SimulatedCluster cluster) {
    cluster.world.runUntil(() -> areFlushed(cluster), SECOND / 100, SECOND);
    for (var host : cluster.members()) {
      for (var store : storesOf(cluster, host)) {
        long counted = store.disk().space().countedBytes();
        check(
            !store.isFlushed()
                || !store.disk().space().isCounted()
                || counted == store.disk().recountedBytes(),
            "F4",
            "a store of %s has counted %s bytes, which a recount does not confirm",
            host,
            counted);
      }
      checkClientMemory(cluster, host);
    }
  }

  /// Checks that a node holds no memory for its clients once they have gone (F4). This check ends
  /// all streams, so it must be the last trial.
  public static void checkBalance(SimulatedCluster cluster) {
    for (var host : cluster.members()) {
      var root = cluster.machines.accounts(host).root();

      for (int second = 0; second < 30 && !root.children().isEmpty(); second++) {
        cluster.members().forEach(cluster.machines::cancelStreams);
        cluster.world.runUntil(() -> root.children().isEmpty(), SECOND / 100, SECOND);
      }
      check(
          root.children().isEmpty() && root.bytes() == 0,
          "F4",
          "%s holds %s bytes for clients that have gone",
          host,
          root.bytes());
    }
  }

  static void checkClientMemory(SimulatedCluster cluster, SimulatedHost host) {
    long held = cluster.machines.accounts(host).bytes();
    // The limit on client memory is checked with a margin, because a stream may send one response
    // beyond the limit.
    check(
        held <= SimulatedStores.CLIENT_BYTES + (1 << 20),
        "F4",
        "%s holds %s bytes for its clients",
        host,
        held);
  }

  private static boolean areFlushed(SimulatedCluster cluster) {
    return allStores(cluster).stream().allMatch(KvStore::isFlushed);
  }

  /// Checks that the disk usage of each store soon falls to at most twice its counted size plus a
  /// constant (F5).
  public static void checkDeadSpace(SimulatedCluster cluster) {
    check(
        cluster.world.runUntil(
            () -> allStores(cluster).stream().allMatch(Accounts::isTidy), SECOND / 2, TIDY_WITHIN),
        "F5",
        "dead space stays");
  }

  private static boolean isTidy(KvStore store) {
    return store.disk().space().isCounted()
        && store.disk().bytesOnDisk() <= 2 * store.disk().space().countedBytes() + CONSTANT_BYTES;
  }

  private static List<KvStore> allStores(SimulatedCluster cluster) {
    return cluster.members().stream().flatMap(host -> storesOf(cluster, host).stream()).toList();
  }

  private static List<KvStore> storesOf(SimulatedCluster cluster, SimulatedHost host) {
    return Objects.requireNonNull(host.node()).groups().stream()
        .map(group -> cluster.machines.of(host, group.number()))
        .toList();
  }
}
