package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.api.errors.Failure;
import io.quorate.base.FeatureLevel;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import java.util.function.Function;

/// Fills one node's disk, or all disks, with puts. One full disk must not stop the puts (F1). The
/// operator then deletes the keys and compacts, as the manual advises, and each node must return by
/// itself (F6).
public final class FullDiskTrial {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// The free space that the trial leaves at its start on each disk that it is going to fill. It is
  /// more than 1.5 times the node's reserve.
  private static final long FREE_BYTES = 3 << 20;

  /// The number of puts, chosen so that together they do not fit into [#FREE_BYTES].
  private static final int PUTS = 320;

  private static final int PUT_BYTES = 10_000;
  private static final String PREFIX = "filler/";

  /// The time limit for a call of the operator, including its retries.
  private static final long CALL_NANOS = 15 * SECOND;

  private static final long CATCH_UP_NANOS = 10 * SECOND;
  private static final long RETURN_NANOS = 60 * SECOND;

  /// Whether the bulk of a put's bytes is in its key or in its value. The difference matters
  /// because each change of a key, even a delete, stores that key again.
  public enum Bulk {
    KEY,
    VALUE
  }

  private final SimulatedCluster cluster;
  private final World world;
  private int failures;

  public FullDiskTrial(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
  }

  /// Runs the trial with a random group, random disks and a random shape of keys. The trial is
  /// skipped if a quota would stop the puts first, and at a low feature level, at which F1 and F6
  /// do not hold. A cluster stays at such a level if a founder has lost its disk before it has
  /// reported its version.
  public void run(Draw draw) {
    if (!cluster.machines.hasQuota() && handlesFullDisks()) {
      var sites = Subjects.sites(cluster);
      run(
          draw.pick(Subjects.groups(cluster)),
          draw.chance(0.6) ? List.of(draw.pick(sites)) : sites,
          draw.pick(List.of(Bulk.values())));
    }
  }

  private boolean handlesFullDisks() {
    return cluster.stores(GroupEntry.DEFAULT).stream()
        .anyMatch(store -> FeatureLevel.FULL_DISKS.isReachedAt(store.featureLevel()));
  }

  /// Runs the trial in the given group.
  ///
  /// @param victims the nodes whose disks have little free space
  public void run(String group, List<Site> victims, Bulk bulk) {
    world.coverage().record(victims.size() == 1 ? "one disk fills" : "all disks fill");
    boolean mustGoOn = victims.size() == 1 && cluster.hasSpareNode();
    var ends = victims.stream().map(site -> site.host.disk().crowd(FREE_BYTES)).toList();
    world.run(2 * SECOND);

    boolean isRefused = fill(group, bulk, mustGoOn);
    check(!(isRefused && mustGoOn), "F1", "the disk of %s stops group %s", victims, group);

    long revision =
        repeat(at -> cluster.calls.deletePrefix(at, group, PREFIX)).getHeader().getRevision();
    compact(group, revision);
    world.runUntil(() -> obstacle(victims).isEmpty(), SECOND / 4, RETURN_NANOS);
    var obstacle = obstacle(victims);
    check(obstacle.isEmpty(), "F6", "after group %s has shrunk (%s), %s", group, bulk, obstacle);
    for (var site : Subjects.sites(cluster)) {
      repeat(_ -> cluster.calls.put(site, group, "trial", ""));
    }
    ends.forEach(Runnable::run);
  }

  /// Puts keys until they are refused or all are written. A group refuses puts while a voter with
  /// free space catches up, and over long round trips a voter may fall behind the puts. A refusal
  /// therefore counts only if it lasts.
  ///
  /// @param mayPause whether to try again after a refusal
  /// @return whether puts are refused for lack of space
  private boolean fill(String group, Bulk bulk, boolean mayPause) {
    var padding = "x".repeat(PUT_BYTES);
    boolean wasRefused = false;
    for (int i = 0; i < PUTS; i++) {
      var key = PREFIX + i + (bulk == Bulk.KEY ? padding : "");
      var call = cluster.calls.put(serving(), group, key, bulk == Bulk.KEY ? "" : padding);
      world.run(10 * MILLISECOND);
      await(call);
      boolean isRefused = call.error().equals(Failure.NO_SPACE.text());
      if (isRefused && (wasRefused || !mayPause)) {
        return true;
      } else if (isRefused) {
        world.run(CATCH_UP_NANOS);
      }
      wasRefused = isRefused;
    }
    return false;
  }

  /// Compacts a group, with retries. A revision that is already compacted counts as a success,
  /// because the nodes may compact by themselves, and an earlier attempt may have taken effect.
  private void compact(String group, long revision) {
    for (int attempt = 0; attempt < 10; attempt++) {
      var call = cluster.calls.compact(serving(), group, revision);
      await(call);
      if (call.isDone() || call.error().equals(Failure.COMPACTED.text())) {
        return;
      }
      world.run(SECOND / 2);
    }
    check(false, "F6", "group %s takes no compaction", group);
  }

  /// Returns the node for the next call. Like a client, the trial moves on to another node after a
  /// failure.
  private Site serving() {
    var sites = Subjects.sites(cluster);
    return sites.get(failures % sites.size());
  }

  private void await(AdminCall<?> call) {
    world.runUntil(call::isOver, 10 * MILLISECOND, CALL_NANOS);
    failures += call.isDone() ? 0 : 1;
  }

  /// Repeats a call until it succeeds, because its node may just be leaving or entering service.
  private <T> T repeat(Function<Site, AdminCall<T>> begin) {
    long end = world.timeline().now() + CALL_NANOS;
    while (true) {
      var call = begin.apply(serving());
      await(call);
      if (call.isDone()) {
        return call.response();
      }
      check(world.timeline().now() < end, "F6", "a call of the operator ends with: %s", call);
      world.run(SECOND / 4);
    }
  }

  /// Describes why some node is not yet back in service, or returns an empty string if all nodes
  /// are.
  private String obstacle(List<Site> victims) {
    for (var site : victims) {
      if (!hasRoom(site)) {
        return site + " has no room";
      }
    }
    for (var host : cluster.members()) {
      if (cluster.machines.all(host).values().stream()
          .anyMatch(each -> each.disk().hasPendingDeletes())) {
        return host + " has a pending delete";
      }
    }
    return !cluster.isFit() ? "a replica is unfit" : !cluster.isCaughtUp() ? "a replica lags" : "";
  }

  /// Returns whether a node's disk has enough room again, not counting the bytes by which journal
  /// files exceed the segment size. A frame that is larger than a segment extends its file, and an
  /// idle journal keeps its last files. Simulated segments are so small that one frame of a
  /// catch-up could use up the margin of [#FREE_BYTES].
  private boolean hasRoom(Site site) {
    var node = site.host.node();
    long extensions = site.host.disk().bytesBeyond("journal", world.segmentBytes());
    return node != null && node.diskStates().space().missingRoomBytes() < extensions;
  }
}
