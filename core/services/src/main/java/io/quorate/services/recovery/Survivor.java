package io.quorate.services.recovery;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.raft.RaftRecord;
import io.quorate.consensus.zab.ZabRecord;
import io.quorate.journal.DamageException;
import io.quorate.journal.Disk;
import io.quorate.journal.DiskId;
import io.quorate.journal.Identity;
import io.quorate.journal.Journal;
import io.quorate.node.Node;
import io.quorate.node.peers.PeerDiskIds;
import io.quorate.node.peers.Retirement;
import io.quorate.node.settings.Protocols;
import io.quorate.replica.apply.LogReplay;
import io.quorate.replica.log.JournalHistory;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.replica.ports.StateMachine;
import io.quorate.replica.ports.WorkQueue;
import io.quorate.services.groups.KvStores;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.etcd.commit.SurvivingDecisions;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.SnapshotReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The last state of all groups that one stopped node knows, from which a new cluster is built. The
/// state is found by replaying the node's journal.
///
/// The replay changes the stores, so they must be copies. The replay adds no item to the journal.
public final class Survivor {
  private static final int PIECE_BYTES = 1 << 20;

  /// A journal listener that does nothing. No group runs, so nothing waits for the journal.
  private static final Journal.Listener NO_OWNER =
      new Journal.Listener() {
        @Override
        public void onNewSegment() {}

        @Override
        public void onDurable() {}
      };

  /// A group after its log has been replayed.
  ///
  /// @param era the last era that is known to be decided
  private record Replayed(Era era, KvStore store, LogReplay replay) {}

  private final Identity identity;
  private final KvStores stores;
  private final WorkQueue work;
  private final Map<Integer, JournalHistory> histories = new TreeMap<>();
  private final Map<Integer, Replayed> groups = new TreeMap<>();
  private final PeerDiskIds peerDiskIds = new PeerDiskIds();

  /// For each group, the revision of the last entry that is known to be decided. The old cluster
  /// may have given the later revisions to other writes.
  private final Map<Integer, Long> decidedRevisions = new TreeMap<>();

  private int committed;
  private int dropped;

  /// Applies the log of each group, and ends the prepared transactions across groups.
  ///
  /// @param disk the node's data directory
  /// @param stores opens copies of the node's stores
  /// @param work the workers of these stores
  /// @throws DamageException if journal or stores are damaged
  public Survivor(
      Disk disk, Identity identity, Journal.Options options, KvStores stores, WorkQueue work)
      throws DamageException, MissingReplicaException {
    this.identity = identity;
    this.stores = stores;
    this.work = work;
    historyOf(Node.DEFAULT_GROUP);
    Journal.Check check =
        preceding -> stores.requireContinuedBy(identity.node(), histories, preceding);
    var journal = Journal.open(disk, identity.disk(), options, this::add, check, NO_OWNER);
    try {
      var ports = new LogReplay.Ports(journal, Protocols::named, Survivor::keptBy, work);
      replay(ports, Node.DEFAULT_GROUP, GroupEntry.DEFAULT, null);
      var directory = group(Node.DEFAULT_GROUP).store;
      for (var entry : directory.plan().withConfirmedEras(directory.groups()).groups()) {
        replay(ports, entry.number(), entry.name(), entry.firstEra());
      }
    } finally {
      journal.close();
    }
    finishTransactions();
  }

  /// Begins the group `default` in the empty journal of a node that is its only member. With the
  /// group already begun, the node's flags cannot choose another protocol, or make the node join a
  /// cluster.
  ///
  /// @throws DamageException if the journal is damaged
  public static void found(Disk disk, Identity identity, Journal.Options options, Era first)
      throws DamageException {
    var journal = Journal.open(disk, identity.disk(), options, (_, _, _, _) -> {}, NO_OWNER);
    LogReplay.begin(journal, Node.DEFAULT_GROUP, first);
    journal.close();
  }

  private void add(long frame, int group, int type, Bytes content) throws MalformedException {
    if (group >= Node.DEFAULT_GROUP) {
      historyOf(group).add(frame, type, content);
    } else {
      peerDiskIds.add(frame, type, content);
    }
  }

  private JournalHistory historyOf(int group) {
    return histories.computeIfAbsent(group, _ -> new JournalHistory(Protocols::named));
  }

  /// Returns the last log index that a journal record leaves in place; see
  /// [LogReplay.Ports#keptBy]. Only records of Raft and Zab are handled, because Paxos never
  /// truncates its log.
  private static long keptBy(JournalRecord record) {
    return switch (record) {
      case RaftRecord.Log(long from, _) -> from - 1;
      case ZabRecord.History(long from, _) -> from - 1;
      case ZabRecord.Truncated(long last) -> last;
      default -> Long.MAX_VALUE;
    };
  }

  /// Opens the store of one group, and applies the group's log to it.
  ///
  /// @param confirmed the group's era in the directory; null for `default`
  private void replay(LogReplay.Ports ports, int number, String name, @Nullable Era confirmed)
      throws DamageException, MissingReplicaException {
    var history = historyOf(number);
    var era = history.era();
    if (era == null
        && confirmed != null
        && confirmed.number() == 1
        && confirmed.memberOn(identity.node()) != null) {
      era = confirmed; // the node stopped before it opened the new group, so its log is empty
    }
    if (era == null) {
      throw new MissingReplicaException(name);
    }
    var store = stores.open(number, history.directory(), DiskRoom.UNLIMITED);
    if (store.origin() != era.origin()) {
      throw new DamageException(
          "store", 0, "it lacks the snapshot with which the group %s began".formatted(name));
    }
    var replay = new LogReplay(ports, store);
    Runnable noteRevision = () -> decidedRevisions.putIfAbsent(number, store.revision());
    groups.put(number, new Replayed(replay.run(number, history, era, noteRevision), store, replay));
    noteRevision.run();
    histories.remove(number);
    store.flush();
    work.drain();
  }

  private void finishTransactions() {
    var all = new TreeMap<Integer, Transactions>();
    groups.forEach((number, group) -> all.put(number, group.store.transactions()));
    SurvivingDecisions.endings(all)
        .forEach((number, endings) -> {
          for (var ending : endings) {
            group(number).replay.append(ending.command().encode());
            committed += ending.commits() ? 1 : 0;
            dropped += ending.commits() ? 0 : 1;
          }
        });
  }

  private Replayed group(int number) {
    return requireNonNull(groups.get(number));
  }

  /// The last era of the group `default`.
  public Era era() {
    return group(Node.DEFAULT_GROUP).era;
  }

  /// The other nodes of the old cluster whose data directories this node knows.
  public List<Retirement.OldNode> otherNodes() {
    var disks = new TreeMap<>(peerDiskIds.disks());
    var names = new TreeMap<Long, String>();
    var store = group(Node.DEFAULT_GROUP).store;
    for (var entry : store.directory()) {
      names.put(entry.id(), entry.name());
      if (entry.hasDisk()) {
        disks.put(entry.id(), DiskId.of(entry.disk()));
      }
    }
    disks.remove(identity.node());
    disks.keySet().removeAll(store.plan().removed());
    return disks.entrySet().stream()
        .map(each ->
            new Retirement.OldNode(
                identity.cluster(),
                each.getKey(),
                names.getOrDefault(each.getKey(), ""),
                each.getValue(),
                false))
        .toList();
  }

  /// Returns the directory of the groups other than `default`, in which each group has its last era
  /// in place of its first one.
  public GroupDirectory others() {
    var known = group(Node.DEFAULT_GROUP).store.groups();
    var entries = new ArrayList<GroupEntry>();
    for (var entry : known.groups()) {
      entries.add(new GroupEntry(entry.number(), entry.name(), group(entry.number()).era));
    }
    return known.withEntries(entries);
  }

  /// The number of prepares of transactions across groups that were committed, because a surviving
  /// decision names them.
  public int committedPrepares() {
    return committed;
  }

  /// The number of prepares of transactions across groups that were dropped, because no surviving
  /// decision names them.
  public int droppedPrepares() {
    return dropped;
  }

  /// Passes the state of a group on as a snapshot, piece by piece.
  ///
  /// @throws MalformedException if the state is not valid
  public void readInto(int number, SnapshotReader reader) throws MalformedException {
    var store = group(number).store;
    var revisions = store.revisions().openGapAfter(requireNonNull(decidedRevisions.get(number)));
    var head =
        new SnapshotFormat.Head(identity.cluster(), revisions.newest(), revisions.compacted());
    reader.add(SnapshotFormat.Head.CODEC.encode(head));
    try (StateMachine.Image image =
        work.result(then -> store.imageOfChanges(_ -> revisions, then))) {
      for (var piece = image.next(PIECE_BYTES); piece != null; piece = image.next(PIECE_BYTES)) {
        reader.add(piece);
      }
    }
  }
}
