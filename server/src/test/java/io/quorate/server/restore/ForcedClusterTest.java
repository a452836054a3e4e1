package io.quorate.server.restore;

import static io.quorate.store.StoreHarness.putOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.consensus.BatchId;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.paxos.Ballot;
import io.quorate.consensus.paxos.PaxosRecord;
import io.quorate.consensus.raft.RaftRecord;
import io.quorate.consensus.zab.ZabRecord;
import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.node.settings.FirstEra;
import io.quorate.node.settings.Protocols;
import io.quorate.replica.apply.LogReplay;
import io.quorate.replica.ports.Commands;
import io.quorate.server.Server;
import io.quorate.server.config.Membership;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.storage.StoreLimits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Forces new clusters from journals that the test writes.
class ForcedClusterTest {
  private static final Journal.Options SEGMENTS = new Journal.Options(1 << 20);
  private static final ReplicaId OTHER = new ReplicaId(7, 1);

  /// The types of a replica's journal items.
  private static final int RECORD = 1;

  private static final int DECIDED = 2;

  @TempDir Path root = Path.of("");

  private Path data() {
    return root.resolve("data");
  }

  private ServerConfig config(boolean force) {
    return ServerConfig.parse(
        List.of(
            "--name=n1",
            "--data-dir=" + data(),
            "--segment-bytes=1048576",
            "--initial-cluster=n1=http://localhost:2380,n2=http://localhost:2381",
            "--force-new-cluster=" + force),
        Map.of());
  }

  private Members members() {
    var config = config(false);
    return config.cluster().members();
  }

  private void journal(String protocol, long decided, JournalRecord... records) throws Exception {
    var members = members();
    try (var disk = Restore.open(data())) {
      var identity =
          Identity.create(
              disk, members.named("n1").id(), members.cluster(), new SecureRandom(), SEGMENTS);
      Membership.keep(disk, members);
      var journal = Journal.open(disk, identity.disk(), SEGMENTS, (_, _, _, _) -> {}, new Idle());
      LogReplay.begin(journal, Node.DEFAULT_GROUP, FirstEra.of(protocol).among(members));
      for (var record : records) {
        var out = journal.begin(Node.DEFAULT_GROUP, RECORD);
        out.varint(1);
        Protocols.named(protocol).records().write(record, out);
        journal.end();
      }
      journal.begin(Node.DEFAULT_GROUP, DECIDED).varint(decided);
      journal.end();
      journal.close();
    }
  }

  private static final class Idle implements Journal.Listener {
    @Override
    public void onNewSegment() {}

    @Override
    public void onDurable() {}
  }

  private Entry entry(long index, long batch, Bytes command) {
    var origin = FirstEra.of("raft").among(members()).voters().getLast();
    var id = new BatchId(origin, 1, batch);
    return new Entry(index, 1, new Payload.Batch(id, Commands.join(List.of(command))));
  }

  private Entry put(long index, long batch, String key) {
    return entry(index, batch, StoreHarness.command(KeyCommands.PUT, putOf(key, "v").build()));
  }

  private Entry put(long index, String key) {
    return put(index, key.charAt(0), key);
  }

  /// Entries of Multi-Paxos have no term.
  private Entry slot(long index, String key) {
    return new Entry(index, 0, put(index, key).payload());
  }

  private Entry createGroup(long index, Era first) {
    var request = GroupEntry.CODEC.encode(new GroupEntry(0, "orders", first));
    return entry(index, index, Command.of(GroupChanges.CREATE, request).encode());
  }

  private static JournalRecord log(Entry... entries) {
    return new RaftRecord.Log(entries[0].index(), List.of(entries));
  }

  /// Each key of `default` with the revision of its last change.
  private List<String> keys() throws Exception {
    try (var engines = new RocksEngines(data().resolve(GroupStores.STORE))) {
      var found = new StoreHarness(engines, StoreLimits.DEFAULT, "1").range("a", "z").range();
      return found.getKvsList().stream()
          .map(each -> each.getKey().toStringUtf8() + each.getModRevision())
          .toList();
    }
  }

  private List<String> forced() throws Exception {
    ForcedCluster.prepare(config(true));
    return keys();
  }

  private long cluster() throws Exception {
    try (var disk = Restore.open(data())) {
      return requireNonNull(Identity.read(disk)).cluster();
    }
  }

  @Test
  void undecidedEntriesTakeEffectAndEachBatchOnce() throws Exception {
    journal("raft", 1, log(put(1, "a"), put(2, "b"), put(3, "a"), put(4, "c")));
    assertThat(forced()).containsExactly("a2", "b3", "c4");
  }

  @Test
  void entriesThatRaftHasReplacedDoNotCount() throws Exception {
    journal("raft", 1, log(put(1, "a"), put(2, "b"), put(3, "c")), log(put(2, "d")));
    assertThat(forced()).containsExactly("a2", "d3");
  }

  @Test
  void entriesThatZabHasTruncatedDoNotCount() throws Exception {
    var history = new ZabRecord.History(1, List.of(put(1, "a"), put(2, "b"), put(3, "c")));
    journal("zab", 1, history, new ZabRecord.Truncated(2));
    assertThat(forced()).containsExactly("a2", "b3");
  }

  @Test
  void logEndsAtItsFirstGap() throws Exception {
    var ballot = new Ballot(1, 1);
    journal(
        "paxos",
        0,
        new PaxosRecord.Accepted(ballot, List.of(slot(2, "b"), slot(4, "d"))),
        new PaxosRecord.Accepted(ballot, List.of(slot(1, "a"))));
    assertThat(forced()).containsExactly("a2", "b3");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void logEndsAtItsOwnStopSign(int decided) throws Exception {
    var next = new Era(2, "zab", 0, List.of(OTHER), List.of(), OTHER, 1, 0, Era.Options.DEFAULT);
    var stopSign = new Entry(2, 1, new Payload.StopSign(next));
    journal("raft", decided, log(put(1, "a"), stopSign, put(3, "c")));
    assertThat(forced()).containsExactly("a2");
  }

  @Test
  void groupThatTheNodeHasNotOpenedYetBeginsEmpty() throws Exception {
    journal("raft", 0, log(createGroup(1, FirstEra.of("zab").among(members()))));
    ForcedCluster.prepare(config(true));
    try (var engines = new RocksEngines(data().resolve(GroupStores.STORE))) {
      var groups = new StoreHarness(engines, StoreLimits.DEFAULT, "1").store.groups();
      var first = requireNonNull(groups.named("orders")).firstEra();
      assertThat(first.protocol()).isEqualTo("zab");
      assertThat(first.voters()).hasSize(1);
    }
  }

  @Test
  void missingReplicaIsRefusedAndTheOldDataStay() throws Exception {
    journal("raft", 2, log(put(1, "a"), createGroup(2, Era.first("raft", List.of(OTHER)))));
    assertThatThrownBy(this::forced)
        .isInstanceOf(UsageException.class)
        .hasMessageEndingWith(
            "this node has no replica of the group orders; use another node, or restore a"
                + " snapshot");
    assertThat(cluster()).isEqualTo(members().cluster());
    assertThat(keys()).isEmpty();
    assertThat(data().resolve(ForcedCluster.BUILDING)).doesNotExist();
  }

  /// Decided entries are missing if, for example, the store was deleted. Forcing a new cluster
  /// would then give an empty one.
  @Test
  void missingDecidedEntriesAreRefused() throws Exception {
    journal("raft", 5, log(put(5, "a")));
    assertThatThrownBy(this::forced)
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("the database store/1 is missing");
  }

  @Test
  void nodeWithoutDataIsRefused() {
    assertThatThrownBy(() -> Server.start(config(true), failure -> {}))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith("--force-new-cluster requires a node with data");
    assertThat(data()).doesNotExist();
  }

  @Test
  void flagActsOnceUntilAStartWithoutIt() throws Exception {
    journal("raft", 1, log(put(1, "a")));
    ForcedCluster.prepare(config(true));
    long first = cluster();
    assertThat(first).isNotEqualTo(members().cluster());
    ForcedCluster.prepare(config(true));
    ForcedCluster.prepare(config(false));
    assertThat(cluster()).isEqualTo(first);
    assertThat(forced()).containsExactly("a2");
    assertThat(cluster()).isNotEqualTo(first);
  }

  /// The steps for a lost quorum in docs/operations/recovery.md name the file `forced.flag`.
  @Test
  void flagActsAgainWithoutItsFile() throws Exception {
    journal("raft", 1, log(put(1, "a")));
    ForcedCluster.prepare(config(true));
    long first = cluster();
    Files.delete(data().resolve("forced.flag"));
    assertThat(forced()).containsExactly("a2");
    assertThat(cluster()).isNotEqualTo(first);
  }

  @Test
  void unfinishedBuildIsDeleted() throws Exception {
    journal("raft", 1, log(put(1, "a")));
    Files.createDirectories(data().resolve(ForcedCluster.BUILDING).resolve("old/store"));
    ForcedCluster.prepare(config(false));
    assertThat(data().resolve(ForcedCluster.BUILDING)).doesNotExist();
    assertThat(cluster()).isEqualTo(members().cluster());
  }

  /// @param moved how many of the new files were in place at the crash
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8})
  void nextStartFinishesAnInterruptedChange(int moved) throws Exception {
    journal("raft", 1, log(put(1, "a")));
    ForcedCluster.prepare(config(true));
    long forced = cluster();
    var complete = Files.move(data(), root.resolve("complete"));
    journal("raft", 1, log(put(1, "b")));
    assertThat(keys()).isEmpty(); // creates the old store
    for (var name : ForcedCluster.toMove(complete).subList(0, moved)) {
      Directories.delete(data().resolve(name));
      Files.move(complete.resolve(name), data().resolve(name));
    }
    Files.move(complete, data().resolve(ForcedCluster.COMPLETE));

    ForcedCluster.prepare(config(moved % 2 == 0));
    assertThat(cluster()).isEqualTo(forced);
    assertThat(keys()).containsExactly("a2");
    assertThat(data().resolve(ForcedCluster.COMPLETE)).doesNotExist();
  }
}
