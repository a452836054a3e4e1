package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The zones of the nodes, and the nodes of the groups that are placed. Immutable. A topology that
/// is not empty needs [FeatureLevel#PLACEMENT].
///
/// @param zones by node, for the nodes that have one
/// @param drained the nodes that should have no replicas, except the replica of `default`
/// @param voters by group, the nodes on which the group should have its voters. The map has an
///   entry for `default` as soon as the cluster uses placement
/// @param learners by group, the nodes that are its learners because of its [Zoning#learners].
///   [ClusterPlan] encodes them
public record Topology(
    SortedMap<Long, String> zones,
    NavigableSet<Long> drained,
    SortedMap<Integer, NavigableSet<Long>> voters,
    SortedMap<Integer, NavigableSet<Long>> learners) {
  public static final Topology NONE =
      new Topology(new TreeMap<>(), new TreeSet<>(), new TreeMap<>(), new TreeMap<>());

  public Topology {
    zones = Collections.unmodifiableSortedMap(new TreeMap<>(zones));
    drained = Collections.unmodifiableNavigableSet(new TreeSet<>(drained));
    voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
    learners = Collections.unmodifiableSortedMap(new TreeMap<>(learners));
  }

  /// Whether a text is a valid name of a zone, or is empty. The limit is the same as for a label in
  /// Kubernetes.
  public static boolean isZone(String name) {
    return name.matches("\\P{Cc}{0,63}");
  }

  /// Whether the cluster uses placement, because a group has asked for a number of replicas or a
  /// node was drained.
  public boolean isInUse() {
    return !voters.isEmpty();
  }

  /// Returns the zone of a node, or the empty string if it has none.
  public String zoneOf(long node) {
    return zones.getOrDefault(node, "");
  }

  public Topology withZone(long node, String zone) {
    var changed = new TreeMap<>(zones);
    changed.put(node, zone);
    changed.values().removeIf(String::isEmpty);
    return new Topology(changed, drained, voters, learners);
  }

  public Topology withDrained(long node, boolean isDrained) {
    var changed = new TreeSet<>(drained);
    if (isDrained) {
      changed.add(node);
    } else {
      changed.remove(node);
    }
    return new Topology(zones, changed, voters, learners);
  }

  /// Returns a topology whose voters by group are modified by `change`.
  ///
  /// @param change may modify the map, but not the sets in it
  public Topology withVoters(Consumer<SortedMap<Integer, NavigableSet<Long>>> change) {
    var changed = new TreeMap<>(voters);
    change.accept(changed);
    return new Topology(zones, drained, changed, learners);
  }

  Topology withLearners(SortedMap<Integer, NavigableSet<Long>> changed) {
    return new Topology(zones, drained, voters, changed);
  }

  /// Removes a node's zone and its drained state. The groups keep the node among their voters until
  /// the placer replaces it.
  Topology without(long node) {
    return withZone(node, "").withDrained(node, false);
  }

  public static final Codec<NavigableSet<Long>> NODES =
      Codec.of(
          (nodes, out) -> out.list(nodes, (node, to) -> to.u64(node)),
          in -> new TreeSet<>(in.list(Long.BYTES, WireReader::u64)));

  static final Codec<SortedMap<Integer, NavigableSet<Long>>> NODES_BY_GROUP =
      Codec.of(
          (byGroup, out) -> {
            out.varint(byGroup.size());
            byGroup.forEach((group, nodes) -> {
              out.u32(group);
              NODES.write(nodes, out);
            });
          },
          in -> {
            var byGroup = new TreeMap<Integer, NavigableSet<Long>>();
            for (int left = in.size(Integer.BYTES); left > 0; left--) {
              byGroup.put(in.u32(), NODES.read(in));
            }
            return byGroup;
          });

  static final Codec<Topology> CODEC = Codec.of(Topology::write, Topology::read);

  private void write(WireWriter out) {
    out.varint(zones.size());
    zones.forEach((node, zone) -> {
      out.u64(node);
      out.string(zone);
    });
    NODES.write(drained, out);
    NODES_BY_GROUP.write(voters, out);
  }

  private static Topology read(WireReader in) throws MalformedException {
    var zones = new TreeMap<Long, String>();
    for (int left = in.size(Long.BYTES); left > 0; left--) {
      zones.put(in.u64(), in.string());
    }
    return new Topology(zones, NODES.read(in), NODES_BY_GROUP.read(in), new TreeMap<>());
  }
}
