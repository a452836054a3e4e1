package io.quorate.server.restore;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.peers.Members;
import io.quorate.replica.ports.StateMachine;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.GroupLimits;
import io.quorate.store.cluster.directory.Zoning;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.SnapshotReader;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.groups.GroupEngines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how restored groups with different numbers of replicas are placed on four nodes.
class GroupStoresTest {
  /// The number of replicas of each saved group, where 0 means a replica on every node.
  private static final List<Integer> REPLICAS = List.of(3, 0, 3, 5, 1, 1);

  @TempDir Path root = Path.of("");

  private static Members members() {
    var urls = new TreeMap<String, List<String>>();
    for (int i = 1; i <= 4; i++) {
      urls.put("n" + i, List.of("http://n" + i + ":2380"));
    }
    return Members.of("new", urls);
  }

  private static GroupDirectory saved() {
    var groups = GroupDirectory.EMPTY;
    var old = Era.first("raft", List.of(new ReplicaId(7, 1)));
    for (int replicas : REPLICAS) {
      groups = groups.with(new GroupEntry(0, "g" + groups.lastNumber(), old));
      var limits =
          new GroupLimits(
              GroupLimits.OF_NODE.quotaBytes(),
              GroupLimits.OF_NODE.retention(),
              replicas,
              Zoning.NONE);
      groups = groups.withLimits(groups.lastNumber(), limits);
    }
    return groups;
  }

  /// The snapshot of a store whose key `name` has the name of the group.
  private static Bytes read(int number, String group, SnapshotReader reader)
      throws MalformedException {
    var harness = new StoreHarness(new HeapEngines(), StoreLimits.DEFAULT, "1");
    harness.put("name", group);
    var store = harness.store;
    var head = new SnapshotFormat.Head(1, store.revision(), store.compacted());
    reader.add(SnapshotFormat.Head.CODEC.encode(head));
    var taken = new ArrayList<StateMachine.Image>();
    store.imageOfChanges(same -> same, taken::add);
    harness.settle();
    try (var image = taken.getFirst()) {
      for (var piece = image.next(1024); piece != null; piece = image.next(1024)) {
        reader.add(piece);
      }
    }
    return Bytes.utf8(group + number);
  }

  /// The nodes n1 and n2 were in `eu`, n3 in `us`, and n4 is new.
  @ParameterizedTest
  @CsvSource({
    "eu, 2, n1 n2",
    "us, 1, n3",
    "eu, 3, n1 n2",
    "eu us, 3, n1 n2 n3",
    "us *, 4, n1 n2 n3 n4",
    "asia, 4, n1 n2 n3 n4"
  })
  void groupBeginsInItsZones(String zones, int replicas, String hosts) throws Exception {
    var members = members();
    var old = Era.first("raft", List.of(new ReplicaId(7, 1)));
    var zoning = new Zoning(List.of(zones.split(" ")), List.of(), "");
    var none = GroupLimits.OF_NODE;
    var saved =
        GroupDirectory.EMPTY
            .with(new GroupEntry(0, "g", old))
            .withLimits(2, new GroupLimits(none.quotaBytes(), none.retention(), replicas, zoning));
    var oldZones = Map.of("n1", "eu", "n2", "eu", "n3", "us");

    new GroupStores(members, members.named("n1").id(), OptionalLong.empty(), oldZones)
        .fill(root, GroupStoresTest::read, saved);

    try (var engines = new RocksEngines(root.resolve(GroupStores.STORE))) {
      var groups = new StoreHarness(engines, StoreLimits.DEFAULT, "1").store.groups();
      assertThat(groups.groups().getFirst().firstEra().voters())
          .map(voter -> members.label(voter.node()))
          .containsExactlyInAnyOrder(hosts.split(" "));
    }
  }

  @Test
  void nodesAgreeOnAnEvenPlacementAndWriteOnlyTheirStores() throws Exception {
    var members = members();
    var origins = new TreeSet<Long>();
    for (long node : members.nodes().keySet()) {
      var building = Files.createDirectory(root.resolve(Long.toHexString(node)));
      var restored =
          new GroupStores(members, node, OptionalLong.empty(), Map.of())
              .fill(building, GroupStoresTest::read, saved());
      origins.add(requireNonNull(restored.get(GroupEntry.DEFAULT)).origin());

      try (var engines = new RocksEngines(building.resolve(GroupStores.STORE))) {
        var groups = new StoreHarness(engines, StoreLimits.DEFAULT, "1").store.groups();
        assertThat(groups.limits()).isEqualTo(saved().limits());
        assertThat(groups.groups())
            .map(entry -> entry.firstEra().voters().size())
            .containsExactly(3, 4, 3, 4, 1, 1);
        assertThat(groups.groups()).filteredOn(each -> each.firstEra().hasVoterOn(node)).hasSize(4);
        var others = new GroupEngines(engines.in(building.resolve(GroupStores.GROUPS)));
        for (var entry : groups.groups()) {
          var its = others.of(entry.number());
          if (entry.firstEra().hasVoterOn(node)) {
            var store = new StoreHarness(its, StoreLimits.DEFAULT, "1");
            assertThat(store.store.origin()).isEqualTo(entry.firstEra().origin());
            assertThat(store.range("a", "z").range().getKvs(0).getValue().toStringUtf8())
                .isEqualTo(entry.name());
          } else {
            assertThat(its.list()).isEmpty();
          }
        }
      }
      assertThat(building.toFile().list())
          .containsExactlyInAnyOrder(GroupStores.STORE, GroupStores.GROUPS);
    }
    assertThat(origins).hasSize(1);
  }
}
