package io.quorate.server.restore;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.node.settings.FirstEra;
import io.quorate.server.disk.Directories;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.Target;
import io.quorate.store.cluster.directory.Zoning;
import io.quorate.store.state.snapshot.SnapshotReader;
import io.quorate.store.state.snapshot.SnapshotReader.Restored;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.groups.GroupEngines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Creates the stores of a new cluster's groups from snapshots.
///
/// @param members the members of the new cluster
/// @param self the id of the node that gets the stores
/// @param bump the value of `--bump-revision`; empty to continue at the revision floor, which is
///   derived from the clock
/// @param zones the zones of the old cluster's nodes, by their names. The new nodes report their
///   zones only when they run, so each is assumed to be in the zone of the old node with its name
public record GroupStores(
    Members members, long self, OptionalLong bump, Map<String, String> zones) {
  /// The names of the directories in which a new node keeps its stores.
  public static final String STORE = "store";

  public static final String GROUPS = "groups";
  private static final String FIRST = "1";

  /// The name of the temporary directory for the store of a group that this node does not host.
  /// That store exists only to compute the group's origin, which identifies the snapshot that the
  /// group was restored from.
  private static final String SCRATCH = "scratch";

  /// Provides the snapshot from which each group is restored.
  interface Source {
    /// Passes all parts of a group's snapshot to a reader.
    ///
    /// @return bytes that identify the snapshot
    Bytes readInto(int number, String group, SnapshotReader reader) throws MalformedException;
  }

  /// Creates the stores of `default` and of the other groups from their snapshots.
  ///
  /// @param building the data directory that gets the stores
  /// @param groups the groups beside `default` to restore
  /// @return the initial state of each group, by its name
  Map<String, Restored> fill(Path building, Source source, GroupDirectory groups)
      throws IOException, MalformedException {
    var restored = new LinkedHashMap<String, Restored>();
    try (var engines = new RocksEngines(building.resolve(STORE))) {
      var others = new GroupEngines(engines.in(building.resolve(GROUPS)));
      var entries = new ArrayList<GroupEntry>();
      var turns = new ArrayDeque<>(members.nodes().values());
      for (var entry : groups.groups()) {
        var hosts = next(groups.replicasOf(entry.number()), groups.zoningOf(entry.number()), turns);
        var groupStore =
            hosts.nodes().containsKey(self)
                ? restore(entry, source, others.of(entry.number()))
                : restoreAndDiscard(entry, source, building.resolve(SCRATCH));
        restored.put(entry.name(), groupStore);
        var era = firstEra(entry.firstEra(), hosts).withOrigin(groupStore.origin());
        entries.add(new GroupEntry(entry.number(), entry.name(), era));
      }
      var directory = groups.withEntries(entries);
      var reader = new SnapshotReader(engines, FIRST);
      var trailer = source.readInto(Node.DEFAULT_GROUP, GroupEntry.DEFAULT, reader);
      restored.put(GroupEntry.DEFAULT, reader.finish(trailer, bump, directory));
    }
    return restored;
  }

  /// Chooses the nodes for the next group. The chosen nodes are spread over the group's zones.
  /// Nodes take turns in the order of their ids, so every node that restores makes the same choice.
  /// Other zones are used only if the group admits them, or if no node is known to be in the
  /// group's zones.
  ///
  /// @param replicas the number of nodes to choose; 0 for all nodes
  private Members next(int replicas, Zoning zoning, Deque<Members.Member> turns) {
    if (replicas == 0) {
      return members;
    }
    var left = new ArrayList<>(turns);
    if (left.stream().map(this::zoneOf).anyMatch(zoning::admitsVoterIn)) {
      left.removeIf(node -> !zoning.admitsVoterIn(zoneOf(node)));
    }
    var chosen = new TreeMap<Long, Members.Member>(Long::compareUnsigned);
    var byFit =
        Comparator.<Members.Member, Boolean>comparing(node -> !zoning.allowsVoterIn(zoneOf(node)))
            .thenComparingLong(node ->
                chosen.values().stream().map(this::zoneOf).filter(zoneOf(node)::equals).count());
    while (chosen.size() < replicas && !left.isEmpty()) {
      var node = Collections.min(left, byFit);
      left.remove(node);
      turns.remove(node);
      turns.addLast(node);
      chosen.put(node.id(), node);
    }
    return new Members(members.cluster(), chosen);
  }

  private String zoneOf(Members.Member node) {
    return zones.getOrDefault(node.name(), "");
  }

  private Restored restore(GroupEntry entry, Source source, Engines into)
      throws MalformedException {
    var reader = new SnapshotReader(into, FIRST);
    var trailer = source.readInto(entry.number(), entry.name(), reader);
    return reader.finish(trailer, bump, GroupDirectory.EMPTY);
  }

  /// Restores a group that this node does not host, only to compute its origin: the number that
  /// identifies the snapshot from which the group was restored. The directory of groups needs that
  /// number. The origin depends on whether the group is the log of a state machine, and only a
  /// store can tell that.
  private Restored restoreAndDiscard(GroupEntry entry, Source source, Path scratch)
      throws IOException, MalformedException {
    try (var engines = new RocksEngines(scratch)) {
      return restore(entry, source, engines);
    } finally {
      Directories.delete(scratch);
    }
  }

  /// Creates the store of `default` from a file of etcd.
  ///
  /// @param checked the result of [SnapshotFile#check] for this file
  Map<String, Restored> fillFromEtcd(
      Path building, SnapshotFile file, SnapshotFile.Status checked) {
    try (var engines = new RocksEngines(building.resolve(STORE))) {
      var store = new StoreImport(engines.open(FIRST));
      var content = file.importInto(store.sink(), checked);
      var revisions = SnapshotReader.revisionsOfNewCluster(content.revisions(), bump, false);
      var checksum = Bytes.of(HexFormat.of().parseHex(checked.sha256()));
      return Map.of(
          GroupEntry.DEFAULT, store.finish(checksum, revisions, content.purged(), content.users()));
    }
  }

  /// Returns the first era of a restored group: its old protocol and options with the new members.
  /// Quorum sizes are kept only for the same number of voters.
  Era firstEra(Era old) {
    return firstEra(old, members);
  }

  private static Era firstEra(Era old, Members hosts) {
    var options = Target.of(old).optionsFor(hosts.nodes().size());
    return new FirstEra(old.protocol(), List.of(), options).among(hosts);
  }
}
