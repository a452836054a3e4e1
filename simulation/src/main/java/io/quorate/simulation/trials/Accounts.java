package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.store.KvStore;
import java.util.List;
import java.util.Objects;

/// Checks what the nodes of a cluster at rest have counted.
public final class Accounts {
  private static final long SECOND = 1_000_000_000;

  /// What a store takes beside its versions: the directory, sessions and users.
  private static final long CONSTANT_BYTES = 24 << 10;

  /// A client may vanish without cancelling its watch. The node keeps the history for that watch
  /// for 60 seconds (`HistoryKeeper.MAX_STALLED_SECONDS`), and can only then reclaim its space.
  private static final long TIDY_WITHIN = (60 + 20) * SECOND;

  private Accounts() {}

  /// F4: each counted size equals a recount, and the memory of clients is within its limit.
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

  /// F4: once its clients have gone, a node holds nothing for them. It ends all streams, so it must
  /// be the last trial.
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
    // The margin is needed because a stream may send one response beyond the limit.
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

  /// F5: soon each store takes at most twice its counted size and a constant.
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
