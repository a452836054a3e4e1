package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.api.errors.Failure;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;

/// Checks that while one node hangs, is cut off or has a full disk, and readers stall, the other
/// nodes serve all groups (F1). The faulty node must refuse its calls at once, and end its watches.
public final class OutageTrial {
  private static final long SECOND = 1_000_000_000;

  /// The time within which the nodes must have noticed the outage that the trial has caused.
  private static final long NOTICE_NANOS = 8 * SECOND;

  /// The time within which a call must end. It is less than a node's own timeout for calls.
  private static final long CALL_NANOS = 4 * SECOND;

  /// An amount of free disk space that is so small that it lies within the node's reserve.
  private static final long IN_RESERVE = 1 << 20;

  /// The kinds of outage that the trial inflicts on one node.
  public enum Outage {
    DISK_HANGS,
    STORAGE_HANGS,
    CUT_OFF,
    DISK_FULL
  }

  private final SimulatedCluster cluster;
  private final World world;
  private final Draw draw;
  private final List<String> groups;

  public OutageTrial(SimulatedCluster cluster, Draw draw) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.draw = draw;
    this.groups = Subjects.groups(cluster);
  }

  /// Runs the trial with a random node and a random outage. The trial is skipped if some group
  /// cannot spare any of its voters.
  public void run() {
    if (cluster.hasSpareNode()) {
      run(draw.pick(Subjects.sites(cluster)), draw.pick(List.of(Outage.values())));
    }
  }

  public void run(Site victim, Outage outage) {
    world.coverage().record("long outage of one node");
    var others = Subjects.sites(cluster).stream().filter(site -> site != victim).toList();
    var watches =
        groups.stream()
            .map(group -> StalledReader.ofWatch(cluster, victim, group, Integer.MAX_VALUE))
            .toList();
    var stalled = new ArrayList<StalledReader>();
    for (var group : groups) {
      stalled.add(StalledReader.ofWatch(cluster, draw.pick(others), group, 1));
      stalled.add(StalledReader.ofSnapshot(cluster, draw.pick(others), group));
    }
    world.run(SECOND / 2);

    long end = world.timeline().now() + NOTICE_NANOS + CALL_NANOS;
    strike(victim, outage);
    for (long time = 0; time < NOTICE_NANOS; time += SECOND / 4) {
      // the values are large, because a hung storage is noticed only when the memtables are full
      var value = "x".repeat(2_000);
      groups.forEach(group -> cluster.calls.put(draw.pick(others), group, "trial", value));
      world.run(SECOND / 4);
    }
    probe(victim, outage);
    // A node with a full disk may keep its watches open, because its replica of `default` keeps
    // working for longer than its other replicas, and it forwards the watches of the other groups.
    check(
        outage == Outage.DISK_FULL || watches.stream().allMatch(each -> each.end() != null),
        "F1",
        "a watch stays open at %s: %s",
        victim,
        outage);
    cluster.members().forEach(host -> Accounts.checkClientMemory(cluster, host));

    stalled.forEach(StalledReader::cancel);
    world.network().heal();
    world.run(Math.max(0, end - world.timeline().now()) + 4 * SECOND);
    for (var host : cluster.members()) {
      long unread = cluster.machines.accounts(host).unreadBytes();
      check(unread == 0, "F4", "%s holds %s bytes for readers that have gone", host, unread);
    }
  }

  private void strike(Site victim, Outage outage) {
    switch (outage) {
      case DISK_HANGS -> victim.host.hangDisk(NOTICE_NANOS + CALL_NANOS);
      case STORAGE_HANGS -> victim.host.hangStorage(NOTICE_NANOS + CALL_NANOS);
      case DISK_FULL ->
          world.timeline().in(NOTICE_NANOS + CALL_NANOS, victim.host.disk().crowd(IN_RESERVE));
      case CUT_OFF ->
          world
              .hosts()
              .forEach(other -> {
                world.network().cut(victim.host.id(), other.id());
                world.network().cut(other.id(), victim.host.id());
              });
    }
  }

  private record Probe(Site site, String group, AdminCall<?> call) {}

  private void probe(Site victim, Outage outage) {
    var probes = new ArrayList<Probe>();
    for (var site : Subjects.sites(cluster)) {
      for (var group : groups) {
        probes.add(new Probe(site, group, cluster.calls.put(site, group, "trial", "")));
        probes.add(new Probe(site, group, cluster.calls.get(site, group, "trial")));
      }
    }
    world.runUntil(
        () -> probes.stream().allMatch(each -> each.call.isOver()), SECOND / 20, CALL_NANOS);
    for (var probe : probes) {
      // A refusal for lack of space counts as an answer, because the trial's own puts may fill a
      // small quota.
      boolean isAnswered =
          probe.call.isDone()
              || (cluster.machines.hasQuota()
                  && probe.call.error().equals(Failure.NO_SPACE.text()));
      check(
          probe.site == victim ? probe.call.isOver() : isAnswered,
          "F1",
          "with %s at %s, a call for group %s at %s ends with: %s",
          outage,
          victim,
          probe.group,
          probe.site,
          probe.call);
    }
  }
}
