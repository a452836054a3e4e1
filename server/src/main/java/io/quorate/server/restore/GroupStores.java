package io.quorate.server.restore;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.node.FirstEra;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.store.command.GroupDirectory;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.directory.Target;
import io.quorate.store.engine.GroupEngines;
import io.quorate.store.mvcc.Meta;
import io.quorate.store.snapshot.SnapshotReader;
import io.quorate.store.snapshot.SnapshotReader.Restored;
import io.quorate.store.snapshot.StoreImport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Creates the stores of a new cluster's groups from snapshots.
///
/// @param members of the new cluster
/// @param bump number by which the revisions are increased
/// @param markCompacted whether history up to the new revisions counts as compacted
record GroupStores(Members members, long bump, boolean markCompacted) {
  /// The names of a new node's files.
  static final String STORE = "store";

  static final String GROUPS = "groups";
  private static final String FIRST = "1";

  /// Has a snapshot of each group.
  interface Source {
    /// Passes all parts of a group's snapshot to a reader.
    ///
    /// @return bytes that identify the snapshot
    Bytes readInto(int number, String group, SnapshotReader reader) throws MalformedException;
  }

  /// @param building the data directory that gets the stores
  /// @param groups the groups beside `default` to restore
  /// @return the initial state of each group, by its name
  Map<String, Restored> fill(Path building, Source source, GroupDirectory groups)
      throws MalformedException {
    var restored = new LinkedHashMap<String, Restored>();
    try (var engines = new RocksEngines(building.resolve(STORE))) {
      var others = new GroupEngines(engines.in(building.resolve(GROUPS)));
      var entries = new ArrayList<GroupEntry>();
      for (var entry : groups.groups()) {
        var reader = new SnapshotReader(others.of(entry.number()), FIRST);
        var trailer = source.readInto(entry.number(), entry.name(), reader);
        var its = reader.finish(trailer, bump, markCompacted, GroupDirectory.EMPTY);
        restored.put(entry.name(), its);
        var era = firstEra(entry.firstEra()).withOrigin(its.origin());
        entries.add(new GroupEntry(entry.number(), entry.name(), era));
      }
      var directory = groups.withEntries(entries);
      var reader = new SnapshotReader(engines, FIRST);
      var trailer = source.readInto(Node.DEFAULT_GROUP, GroupEntry.DEFAULT, reader);
      restored.put(GroupEntry.DEFAULT, reader.finish(trailer, bump, markCompacted, directory));
    }
    return restored;
  }

  /// Creates the store of `default` from a file of etcd.
  ///
  /// @param checked what the file contains
  Map<String, Restored> fillFromEtcd(
      Path building, SnapshotFile file, SnapshotFile.Status checked) {
    try (var engines = new RocksEngines(building.resolve(STORE))) {
      var store = new StoreImport(engines.open(FIRST));
      var content = file.importInto(store.sink(), checked);
      long newest = content.revisions().newest() + bump;
      var revisions =
          new Meta.Revisions(newest, markCompacted ? newest : content.revisions().compacted());
      var checksum = Bytes.of(HexFormat.of().parseHex(checked.sha256()));
      return Map.of(
          GroupEntry.DEFAULT, store.finish(checksum, revisions, content.purged(), content.users()));
    }
  }

  /// The group's protocol and options with the new members. Quorum sizes are kept only for the same
  /// number of voters.
  Era firstEra(Era old) {
    var options = Target.of(old).optionsFor(members.nodes().size());
    return new FirstEra(old.protocol(), List.of(), options).among(members);
  }
}
