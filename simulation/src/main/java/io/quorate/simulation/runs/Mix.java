package io.quorate.simulation.runs;

import io.quorate.consensus.Era;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.paxos.MultiPaxos;
import io.quorate.consensus.raft.Raft;
import io.quorate.consensus.zab.Zab;
import io.quorate.node.settings.Protocols;
import io.quorate.simulation.faults.Profile;
import io.quorate.simulation.runs.Plan.Part;
import io.quorate.simulation.workloads.keys.KeyWorkload;
import io.quorate.simulation.workloads.machines.MachineWorkload;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.Regions;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import io.quorate.simulation.zookeeper.TreeWorkload;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The cluster and the workloads that a seed draws. Many runs have only keys in one group, because
/// these are the fastest, and find most bugs of a protocol.
final class Mix {
  private static final long MILLISECOND = 1_000_000;

  /// The name of the group that the [KeyWorkload] uses when it does not use `default`.
  private static final String KEYS = "keys";

  /// The message size in bytes for runs whose nodes are far apart. All undecided entries must then
  /// fit into one message, because phase 1 of Multi-Paxos needs a round trip per message.
  private static final long FAR_MESSAGE = 200_000;

  /// The share of runs with placement.
  private static final double PLACING = 0.04;

  /// The share of runs with regions.
  private static final double REGIONS = 0.25;

  final List<Part> parts = new ArrayList<>();

  /// The group that the [KeyWorkload] uses, or null if the run has no such workload.
  final @Nullable String groupOfKeys;

  /// The protocol with which each group starts, in the order of the groups' numbers.
  final SequencedMap<String, String> protocols = new LinkedHashMap<>();

  /// The group whose leader the faults target.
  final String focus;

  final World.Settings settings;

  /// The number of spare hosts, in addition to the hosts that found the cluster.
  final int spares;

  /// The number of founding nodes whose data the faults may destroy permanently. It is 0 in a run
  /// with changes of members. There only the simulated operator destroys disks, because only it
  /// knows which ones the cluster can spare.
  final int mayLose;

  final Operator.Habits habits;

  /// How the run uses placement, or null if it does not.
  final @Nullable Placing placing;

  /// The longest permanent one-way delay between nodes in nanoseconds.
  final long distance;

  /// The regions of the nodes, or null if all nodes are equally far apart. Regions are not a
  /// workload, so they are not listed in [#parts].
  final @Nullable Regions regions;

  /// The typical duration of a forced disk write in nanoseconds, or 0 if the disks are fast.
  final long flush;

  /// Draws the cluster and the workloads for a plan.
  ///
  /// @param mayChange false for a run without the checks that an [Operator] needs
  /// @param isForMachine whether a user's machine is the only workload
  Mix(Plan plan, Draw draw, boolean mayChange, boolean isForMachine) {
    var ofPlacement = new Draw(~plan.seed()).split().split();
    boolean mayPlace = mayChange && !isForMachine && plan.nodes() == 0;
    boolean places =
        (ofPlacement.chance(PLACING) && mayPlace) || plan.required().contains(Part.PLACEMENT);
    offer(plan, Part.CHANGES, (draw.chance(0.25) && mayChange) || places);
    offer(plan, Part.TRANSACTIONS, draw.chance(0.2) && !isForMachine);
    offer(plan, Part.USERS, draw.chance(0.15) && !isForMachine);
    offer(plan, Part.MACHINES, isForMachine || new Draw(~plan.seed()).split().chance(0.1));
    offer(plan, Part.TREES, !isForMachine && new Draw(plan.seed() * 31).split().chance(0.1));
    offer(plan, Part.PLACEMENT, places);
    offer(plan, Part.ARCHIVE, false);
    boolean readsLocally = plan.required().contains(Part.LOCAL_READS);
    boolean hasMachine = parts.contains(Part.MACHINES);
    boolean hasTree = parts.contains(Part.TREES);
    boolean changes = parts.contains(Part.CHANGES);
    boolean sharesGroups = parts.contains(Part.TRANSACTIONS) || parts.contains(Part.USERS);
    if (sharesGroups || hasMachine || hasTree) {
      groupOfKeys = draw.chance(0.4) && !isForMachine ? KEYS : null;
    } else {
      groupOfKeys = draw.chance(changes ? 0.5 : 0.15) || readsLocally ? KEYS : GroupEntry.DEFAULT;
    }
    var groups =
        new ArrayList<>(SimulatedCluster.GROUPS.subList(0, sharesGroups || changes ? 3 : 1));
    if (KEYS.equals(groupOfKeys)) {
      groups.add(KEYS);
    }
    if (hasMachine) {
      groups.add(MachineWorkload.GROUP);
    }
    if (hasTree) {
      groups.add(TreeWorkload.GROUP);
    }
    var usual = hasMachine || hasTree ? groups.getLast() : groupOfKeys;
    focus = usual == null ? draw.pick(groups) : usual;
    groups.forEach(group -> protocols.put(group, draw.pick(Protocols.names())));
    protocols.put(focus, plan.protocol().name());

    int drawn = draw.chance(0.6) ? 3 : draw.chance(0.6) ? 5 : draw.chance(0.6) ? 1 : 4;
    int nodes = plan.nodes() != 0 ? plan.nodes() : places ? 5 + ofPlacement.below(4) : drawn;
    placing = places ? Placing.draw(ofPlacement, groups) : null;
    spares = !changes ? 0 : nodes == 1 ? 3 : nodes < 5 ? 2 : 1;
    int learners = nodes >= 4 && draw.chance(0.4) ? 1 : 0;
    int voters = nodes - learners;
    var ofDefault = Protocols.named(protocols.firstEntry().getValue());
    var options = options(draw, ofDefault, voters, groups.size() == 1);
    int needed = Math.max(options.electing(), options.deciding());
    mayLose = changes ? 0 : Math.min((voters - 1) / 2, needed == 0 ? voters : voters - needed);
    habits =
        new Operator.Habits(
            changes && draw.chance(0.25),
            options.leaseMillis() > 0 || (changes && draw.chance(0.2)),
            readsLocally,
            needed > 0,
            placing);

    int farthest = parts.isEmpty() ? 100 : 30;
    long even = sometimes(draw, farthest);
    var ofRegions = new Draw(plan.seed() * 37).split();
    boolean isSpread =
        (ofRegions.chance(REGIONS) && !isForMachine) || plan.required().contains(Part.REGIONS);
    distance = isSpread ? (long) (ofRegions.magnitude(4, farthest) * MILLISECOND) : even;
    regions = isSpread ? Regions.draw(ofRegions, 2 * distance) : null;
    flush = sometimes(draw, parts.isEmpty() ? 50 : 15);
    long message = distance > 0 ? FAR_MESSAGE : (long) draw.magnitude(200, 8_000);
    settings =
        World.Settings.of(nodes, learners, ofDefault, options)
            .keeping((long) draw.magnitude(100, 30_000), message);
  }

  private void offer(Plan plan, Part part, boolean isDrawn) {
    if (isDrawn || plan.required().contains(part)) {
      parts.add(part);
    }
  }

  /// Draws overlapping quorum sizes, leases for Raft, and leaderless reads for Multi-Paxos.
  ///
  /// @param mayBeOld whether Raft may get quorum sizes that only earlier versions allowed. A new
  ///   group cannot inherit such sizes
  private static Era.Options options(Draw draw, Protocol protocol, int voters, boolean mayBeOld) {
    int deciding = draw.chance(0.3) ? 1 + draw.below(voters) : 0;
    int electing = deciding == 0 ? 0 : voters - deciding + 1;
    if (electing != 0
        && (protocol.equals(Zab.PROTOCOL) || (protocol.equals(Raft.PROTOCOL) && !mayBeOld))) {
      electing = Math.max(electing, voters / 2 + 1);
    }
    boolean leaderless = protocol.equals(MultiPaxos.PROTOCOL) && draw.chance(0.3);
    var options = new Era.Options(electing, deciding, 0, 0, leaderless);
    return protocol.equals(Raft.PROTOCOL) && draw.chance(0.3)
        ? options.withLeases((int) draw.between(200, 1_000), Profile.MAX_DRIFT_PPM)
        : options;
  }

  /// Draws a duration that is 0 in most runs, and otherwise log-uniform up to `most` milliseconds.
  private static long sometimes(Draw draw, int most) {
    return draw.chance(0.15) ? (long) (draw.magnitude(1, most) * MILLISECOND) : 0;
  }

  /// Returns the time before the first fault. During that time the cluster starts, and its groups
  /// and the user `root` are created.
  long calm() {
    return protocols.size() == 1
        ? 2_000 * MILLISECOND
        : (habits.localReads() ? 2 : 1) * (4_000 * MILLISECOND + 40 * (distance + flush));
  }

  @Override
  public String toString() {
    return "%s founders, groups %s, keys in %s, with %s"
            .formatted(
                settings.nodes(), protocols, groupOfKeys == null ? "none" : groupOfKeys, parts)
        + (habits.localReads() ? ", local reads" : "")
        + (placing == null ? "" : ", " + placing)
        + (regions == null ? "" : ", " + regions);
  }
}
