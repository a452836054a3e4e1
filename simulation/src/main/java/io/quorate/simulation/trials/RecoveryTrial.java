package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Checks the recovery of a placed group that has lost two of its three voters. When those voters
/// return, no write that any node acknowledges is lost, and the writes that the survivor had
/// applied stay (N9). That also holds if they start before their links to the other nodes are back.
/// A [FencedClient] checks that no fencing token repeats or goes back (N10).
public final class RecoveryTrial {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final String GROUP = "recovered";

  private final SimulatedCluster cluster;
  private final World world;
  private final Draw draw;
  private final boolean hasRegions;

  private final Set<String> acknowledged = new TreeSet<>();
  private int writes;

  public RecoveryTrial(SimulatedCluster cluster, Draw draw, boolean hasRegions) {
    this.hasRegions = hasRegions;
    this.cluster = cluster;
    this.world = cluster.world;
    this.draw = draw;
  }

  /// Runs the trial, provided that the group `default` can lose two voters.
  public void run() {
    var ofDefault = cluster.checker.era(Node.DEFAULT_GROUP);
    if (ofDefault.voters().size() < 5 || ofDefault.options().deciding() != 0) {
      return;
    }
    world.run(4 * SECOND); // waits until the faults of an earlier trial are over
    cluster.checker.allowDeletions(Node.DEFAULT_GROUP + cluster.groups().size());
    cluster.calls.await(
        cluster.calls.create(cluster.serving(), GROUP, draw.pick(Protocols.names()), 3));
    cluster.calls.await(cluster.calls.put(cluster.serving(), GROUP, "first", ""));
    acknowledged.add("first");
    world.runUntil(() -> cluster.unfinished().isEmpty(), SECOND / 2, 20 * SECOND);
    world.run(SECOND);

    var voters = new ArrayList<>(voters());
    var survivor = voters.remove(draw.below(voters.size()));
    var client = new FencedClient(GROUP);
    long kept = client.take(cluster, 0, survivor);
    // waits until the surviving voter has applied the put that issued the token
    world.run(SECOND / 2);
    var cuts = cut(List.of(survivor), voters);
    voters.forEach(site -> client.ask(cluster, 0, site));
    world.run(SECOND / 10);
    boolean isCut = draw.chance(0.5);
    voters.forEach(lost -> lose(lost, isCut));
    cuts.forEach(Runnable::run);
    world.run(3 * SECOND);
    var others =
        cluster.sites(Site.Use.MEMBER).stream().filter(site -> !voters.contains(site)).toList();
    var recovery =
        cluster.calls.await(
            cluster.calls.recover(draw.chance(0.5) ? survivor : draw.pick(others), GROUP));
    world.coverage().record("group recovered");
    world.run(SECOND);

    client.take(cluster, 0, survivor);
    if (cluster.machines.keepsHistory()) {
      client.checkWatches(cluster, survivor, kept, recovery.getKeptRevision() + 1);
    }
    if (!isCut && draw.chance(0.5)) {
      startApart(voters, others);
    }
    bringBack(voters);
    var found = new TreeSet<String>();
    cluster
        .calls
        .await(cluster.calls.readAll(survivor, GROUP))
        .getKvsList()
        .forEach(kv -> found.add(kv.getKey().toStringUtf8()));
    acknowledged.removeAll(found);
    check(acknowledged.isEmpty(), "N9", "a recovered group has lost the writes %s", acknowledged);
  }

  private List<Site> voters() {
    int number =
        cluster
            .machines
            .of(cluster.serving().host, Node.DEFAULT_GROUP)
            .groups()
            .numberOf(GROUP)
            .orElseThrow();
    return cluster.checker.era(number).voters().stream()
        .map(ReplicaId::node)
        .map(node -> Objects.requireNonNull(cluster.siteOf(node)))
        .toList();
  }

  /// Cuts all links between two sets of nodes, in both directions.
  ///
  /// @return actions that restore the links
  private List<Runnable> cut(List<Site> these, List<Site> others) {
    var mendings = new ArrayList<Runnable>();
    for (var one : these) {
      for (var other : others) {
        mendings.add(world.network().cut(one.host.id(), other.host.id()));
        mendings.add(world.network().cut(other.host.id(), one.host.id()));
      }
    }
    return mendings;
  }

  /// Restarts the two voters that the group had lost so that they reach only each other, and sends
  /// writes to them.
  private void startApart(List<Site> old, List<Site> others) {
    world.coverage().record("old voters start apart");
    cut(old, others);
    old.forEach(site -> site.host.switchOn());
    for (long time = 0; time < 6 * SECOND; time += 200 * MILLISECOND) {
      write(draw.pick(old));
      world.run(200 * MILLISECOND);
    }
  }

  private void lose(Site site, boolean isCut) {
    if (!isCut) {
      site.host.switchOff();
      return;
    }
    for (var other : world.hosts()) {
      world.network().cut(site.host.id(), other.id());
      world.network().cut(other.id(), site.host.id());
    }
  }

  /// Restarts the two voters that the group had lost. They reach all nodes at once, but catch up
  /// with the group `default` late.
  private void bringBack(List<Site> old) {
    world.network().heal();
    old.forEach(site -> site.host.switchOn());
    for (var site : old) {
      site.host.onLoop(
          () -> Objects.requireNonNull(site.host.node()).group().replica().withhold(true));
    }
    if (hasRegions) {
      // If the two returning voters are in one region, they reach each other a round trip before
      // they reach the other nodes. For that long they may serve the group as it was before its
      // recovery. See decision 14.
      world.run(SECOND / 2);
    }
    for (long time = 0; time < 4 * SECOND; time += 100 * MILLISECOND) {
      write(draw.pick(draw.chance(0.7) ? old : cluster.sites(Site.Use.MEMBER)));
      world.run(100 * MILLISECOND);
    }
    for (var site : old) {
      site.host.onLoop(
          () -> Objects.requireNonNull(site.host.node()).group().replica().withhold(false));
    }
    world.run(8 * SECOND);
  }

  private void write(Site at) {
    var key = "key" + writes++;
    var call = cluster.calls.put(at, GROUP, key, "");
    call.whenOver(() -> {
      if (call.isDone()) {
        acknowledged.add(key);
      }
    });
  }
}
