package io.quorate.store.directory;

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

/// The zones of the nodes, and the nodes of the groups that are placed. Immutable. Any content
/// needs [FeatureLevel#PLACEMENT].
///
/// @param zones by node, for the nodes that have one
/// @param drained the nodes that should have no replicas, except that of `default`
/// @param voters by group, the nodes on which it should vote. It has `default` as soon as the
///   cluster uses placement
public record Topology(
    SortedMap<Long, String> zones,
    NavigableSet<Long> drained,
    SortedMap<Integer, NavigableSet<Long>> voters) {
  public static final Topology NONE =
      new Topology(new TreeMap<>(), new TreeSet<>(), new TreeMap<>());

  public Topology {
    zones = Collections.unmodifiableSortedMap(new TreeMap<>(zones));
    drained = Collections.unmodifiableNavigableSet(new TreeSet<>(drained));
    voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
  }

  /// Whether a group has asked for a number of replicas, or a node was drained.
  public boolean isInUse() {
    return !voters.isEmpty();
  }

  /// Empty for a node without a zone.
  public String zoneOf(long node) {
    return zones.getOrDefault(node, "");
  }

  public Topology withZone(long node, String zone) {
    var changed = new TreeMap<>(zones);
    changed.put(node, zone);
    changed.values().removeIf(String::isEmpty);
    return new Topology(changed, drained, voters);
  }

  public Topology withDrained(long node, boolean isDrained) {
    var changed = new TreeSet<>(drained);
    if (isDrained) {
      changed.add(node);
    } else {
      changed.remove(node);
    }
    return new Topology(zones, changed, voters);
  }

  /// @param change must not modify the sets
  public Topology withVoters(Consumer<SortedMap<Integer, NavigableSet<Long>>> change) {
    var changed = new TreeMap<>(voters);
    change.accept(changed);
    return new Topology(zones, drained, changed);
  }

  /// The groups keep the node among their voters, until the placer replaces it.
  Topology without(long node) {
    return withZone(node, "").withDrained(node, false);
  }

  public static final Codec<NavigableSet<Long>> NODES =
      Codec.of(
          (nodes, out) -> out.list(nodes, (node, to) -> to.u64(node)),
          in -> new TreeSet<>(in.list(Long.BYTES, WireReader::u64)));

  static final Codec<Topology> CODEC = Codec.of(Topology::write, Topology::read);

  private void write(WireWriter out) {
    out.varint(zones.size());
    zones.forEach((node, zone) -> {
      out.u64(node);
      out.string(zone);
    });
    NODES.write(drained, out);
    out.varint(voters.size());
    voters.forEach((group, nodes) -> {
      out.u32(group);
      NODES.write(nodes, out);
    });
  }

  private static Topology read(WireReader in) throws MalformedException {
    var zones = new TreeMap<Long, String>();
    for (int left = in.size(Long.BYTES); left > 0; left--) {
      zones.put(in.u64(), in.string());
    }
    var drained = NODES.read(in);
    var voters = new TreeMap<Integer, NavigableSet<Long>>();
    for (int left = in.size(Integer.BYTES); left > 0; left--) {
      voters.put(in.u32(), NODES.read(in));
    }
    return new Topology(zones, drained, voters);
  }
}
