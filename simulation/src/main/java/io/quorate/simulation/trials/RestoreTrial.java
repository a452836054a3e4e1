package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Protocol;
import io.quorate.simulation.faults.Faults;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.GroupUpload;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.SnapshotFiles;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.state.snapshot.PartWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;

/// Restores one backup twice, while faults strike and a [FencedClient] checks that no fencing token
/// repeats or goes back (N10). The trial replaces either a group or the whole cluster, so it has
/// clusters of its own.
public final class RestoreTrial {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final long FAULTS = 3 * SECOND;
  private static final int NODES = 3;
  private static final List<String> GROUPS = List.of(GroupEntry.DEFAULT, "orders");

  private final Draw draw;
  private final Protocol protocol;
  private final String group;
  private final FencedClient client;
  private SimulatedCluster cluster;

  /// The number of clusters that the trial has run before the present one.
  private int generation;

  /// The time for which the trial's earlier clusters have run.
  private long elapsed;

  private RestoreTrial(Draw draw, Protocol protocol, String group) {
    this.draw = draw;
    this.protocol = protocol;
    this.group = group;
    this.client = new FencedClient(group);
    this.cluster = newCluster();
  }

  public static void run(Draw draw, Protocol protocol) {
    run(draw, protocol, draw.pick(GROUPS));
  }

  /// Runs the trial for the given group.
  ///
  /// @param group `default` to replace the whole cluster, or `orders` to replace only that group
  public static void run(Draw draw, Protocol protocol, String group) {
    try {
      new RestoreTrial(draw, protocol, group).run();
    } catch (MalformedException e) {
      throw new IllegalStateException("the snapshot is damaged", e);
    }
  }

  private SimulatedCluster newCluster() {
    var made =
        new SimulatedCluster(
            draw.below(Long.MAX_VALUE),
            World.Settings.of(NODES, protocol),
            new SimulatedStores(),
            0,
            Trace.NONE);
    made.world.hosts().forEach(host -> host.clock().shiftWallClock(elapsed));
    return made;
  }

  private void run() throws MalformedException {
    var groups = new LinkedHashMap<String, String>();
    GROUPS.forEach(name -> groups.put(name, protocol.name()));
    cluster.found(groups);
    cluster.checker.allowDeletions(cluster.numberOf(GROUPS.getLast()));
    long kept = take();
    var backup = save();
    for (int round = 0; round < 2; round++) {
      long lost = take();
      if (group.equals(GroupEntry.DEFAULT)) {
        restoreCluster(backup);
      } else {
        restoreGroup(backup, lost);
      }
      take();
      client.checkWatches(cluster, anySite(), kept, lost);
    }
  }

  private Site anySite() {
    return draw.pick(cluster.sites());
  }

  private long take() {
    return client.take(cluster, generation, anySite());
  }

  private Bytes save() {
    var file = new WireWriter();
    cluster.world.run(SECOND);
    var host = anySite().host;
    var store = cluster.machines.of(host, cluster.numberOf(group));
    host.onLoop(
        () -> store.snapshot(1, each -> each.measure(() -> SnapshotFiles.take(each, file))));
    cluster.world.run(SECOND);
    return file.toBytes();
  }

  private void restoreCluster(Bytes backup) throws MalformedException {
    elapsed += cluster.world.timeline().now();
    generation++;
    cluster = newCluster();
    for (var host : cluster.world.hosts()) {
      var engines = cluster.machines.storage(host, cluster.numberOf(group));
      SnapshotFiles.restore(backup, engines, OptionalLong.empty(), GroupDirectory.EMPTY);
    }
    cluster.world.startAll();
    runWithFaults();
  }

  /// Restores the group from the backup while faults strike. If the faults abort the restore, it is
  /// repeated without them.
  private void restoreGroup(Bytes backup, long highest) throws MalformedException {
    var upload = upload(backup, highest);
    runWithFaults();
    cluster.world.runUntil(upload::isOver, MILLISECOND, 60 * SECOND);
    if (!upload.isRestored()) {
      var again = upload(backup, take());
      check(
          cluster.world.runUntil(again::isRestored, MILLISECOND, 60 * SECOND),
          "C16",
          "a restore fails without faults");
    }
    cluster.world.run(SECOND);
  }

  private GroupUpload upload(Bytes backup, long highest) throws MalformedException {
    var parts = new ArrayList<Bytes>();
    var writer = new PartWriter(new PartWriter.Size(1, 1 << 10), parts::add);
    var reader = writer.reader();
    SnapshotFiles.read(backup, reader);
    long now = cluster.world.host(0).clock().wallTime() / MILLISECOND;
    writer.finish(LoadPart.End.atFloor(reader.summary().revisions(), highest, now));
    var upload = new GroupUpload(cluster, group, this::anySite, parts);
    cluster.world.timeline().in(draw.delay(FAULTS / 3), () -> upload.begin(protocol.name()));
    return upload;
  }

  private void runWithFaults() {
    var world = cluster.world;
    long from = world.timeline().now();
    var faults = new Faults(world);
    faults.plan(Profile.SWARM.draw(draw, NODES, 0, false, from, from + FAULTS));
    faults.healAt(from + FAULTS);
    world
        .timeline()
        .repeat(
            from,
            from + FAULTS,
            () -> draw.delay(50 * MILLISECOND),
            () -> client.ask(cluster, generation, anySite()));
    world.run(FAULTS + 2 * Profile.LEADER_WITHIN);
    world.runUntil(() -> cluster.isCaughtUp() && cluster.isFit(), SECOND / 20, 20 * SECOND);
  }
}
