package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.replica.ports.Worker;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.Topology;
import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.etcd.session.SessionState;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RevisionGap;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.values.PointerCache;
import io.quorate.store.storage.values.ValueLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Validates the parts of a snapshot file ([SnapshotFormat]). Optionally restores them into an
/// engine.
public final class SnapshotReader {
  private static final Worker AT_ONCE =
      (task, then) -> {
        task.run();
        then.run();
      };

  private static final ImageReader.Sink NOBODY =
      new ImageReader.Sink() {
        @Override
        public void lease(long id, long ttlSeconds) {}

        @Override
        public void session(long id, SessionState state) {}

        @Override
        public void answer(long session, long number, Settled answer) {}

        @Override
        public void transaction(TransactionRecord record) {}

        @Override
        public void auth(Bytes key, Bytes value) {}

        @Override
        public void change(Version version, Bytes key, Bytes keyValue) {}
      };

  /// A summary of the content of a snapshot.
  ///
  /// @param changes number of changes
  /// @param groups the cluster's other groups, whose data are not in the snapshot. Each is listed
  ///   with its confirmed era in place of its first era
  /// @param nodes the members of the cluster
  public record Summary(
      SnapshotFormat.Head head,
      long changes,
      GroupDirectory groups,
      RevisionGap gap,
      List<NodeEntry> nodes,
      Topology topology) {
    public Summary(SnapshotFormat.Head head, long changes, GroupDirectory groups) {
      this(head, changes, groups, RevisionGap.NONE, List.of(), Topology.NONE);
    }

    /// Returns the zone of each member by the member's name. The zone is empty for a member that
    /// has none.
    public Map<String, String> zonesByName() {
      var zones = new TreeMap<String, String>();
      nodes.forEach(node -> zones.put(node.name(), topology.zoneOf(node.id())));
      return zones;
    }

    public Meta.Revisions revisions() {
      return new Meta.Revisions(head.newest(), head.compacted(), gap);
    }
  }

  /// A restored group with which a new cluster begins.
  ///
  /// @param origin identifies the restored state; never 0
  public record Restored(Meta.Revisions revisions, long origin) {}

  private final ImageReader pieces;
  private final @Nullable StoreInstallation filled;
  private SnapshotFormat.@Nullable Head head;

  /// Creates a reader that only validates the snapshot.
  public SnapshotReader() {
    this(NOBODY);
  }

  /// Creates a reader that validates the snapshot, and passes its content to `content`.
  SnapshotReader(ImageReader.Sink content) {
    filled = null;
    pieces = new ImageReader(content);
  }

  /// Creates a reader that validates the snapshot, and restores it into a new engine.
  ///
  /// @param directory an empty directory
  public SnapshotReader(Engines engines, String directory) {
    filled =
        new StoreInstallation(
            engines, AT_ONCE, directory, ValueLog.Sizes.DEFAULT, PointerCache.small());
    pieces = filled.pieces();
  }

  /// Checks the magic number and the format version at the start of a snapshot file.
  ///
  /// @throws MalformedException if they are not those that this version writes
  public static void checkBeginning(int magic, int version) throws MalformedException {
    if (magic != SnapshotFormat.MAGIC) {
      throw new MalformedException(
          "it is not a snapshot of Quorate or etcd (a compressed one must be unpacked first)");
    } else if (version != SnapshotFormat.VERSION) {
      throw new MalformedException(
          "it has snapshot format %s, but this version supports only format %s: use the version that wrote it"
              .formatted(version, SnapshotFormat.VERSION));
    }
  }

  /// Reads the next part of the snapshot file.
  ///
  /// @throws MalformedException if `part` is not the next part
  public void add(Bytes part) throws MalformedException {
    if (head == null) {
      var in = new WireReader(part);
      head = SnapshotFormat.Head.CODEC.read(in);
      in.expectEnd();
      return;
    }
    if (filled != null) {
      filled.addChanges(part);
    } else {
      pieces.add(part);
    }
  }

  /// Returns a summary of the snapshot's content, after all parts have been added.
  ///
  /// @throws MalformedException if parts are missing
  public Summary summary() throws MalformedException {
    var image = pieces.end();
    if (head == null
        || head.newest() != image.revisions().newest()
        || head.compacted() != image.revisions().compacted()) {
      throw new MalformedException("its head belongs to another snapshot");
    }
    return new Summary(
        head,
        pieces.count(),
        image.plan().withConfirmedEras(image.groups()),
        image.revisions().gap(),
        image.nodes(),
        image.plan().topology());
  }

  /// Turns the restored state into the initial state of a new cluster. The sessions of the old
  /// cluster end, but their leases stay. Transactions across groups that were not finished are
  /// dropped.
  ///
  /// @param trailer the trailer of the file, which identifies the snapshot
  /// @param bump the value of `--bump-revision`; empty to continue at the revision floor
  /// @param groups the restored groups other than `default`, if this snapshot is of `default`
  /// @throws MalformedException if parts are missing
  public Restored finish(Bytes trailer, OptionalLong bump, GroupDirectory groups)
      throws MalformedException {
    var found = summary().revisions();
    if (filled == null) {
      throw new IllegalStateException("this reader only validates");
    }
    var revisions = revisionsOfNewCluster(found, bump, filled.holdsMachine());
    long origin = origin(trailer, revisions, groups);
    filled.finishAsNewCluster(revisions, origin, groups);
    filled.take().engine().close();
    return new Restored(revisions, origin);
  }

  /// Returns the revisions with which a restored store begins. Without `--bump-revision`, the
  /// revision at which the store continues is not known yet, so the store gets an open revision
  /// gap. A command in the group's log later ends that gap at the revision floor, which is normally
  /// derived from the clock.
  public static Meta.Revisions revisionsOfNewCluster(
      Meta.Revisions found, OptionalLong bump, boolean isLogOfMachine) {
    return bump.isEmpty()
        ? found.openGapAfter(found.newest())
        : found.bumpedBy(bump.getAsLong(), isLogOfMachine);
  }

  /// Returns a number that identifies the restored state, so that the members of the new cluster
  /// can verify that they all begin with the same state. The directory of groups contains the
  /// corresponding number of each other group.
  static long origin(Bytes trailer, Meta.Revisions revisions, GroupDirectory groups) {
    var out = new WireWriter();
    out.raw(trailer);
    Meta.Revisions.WITH_GAP_CODEC.write(revisions, out);
    if (!groups.equals(GroupDirectory.EMPTY)) {
      GroupDirectory.CODEC.write(groups, out);
    }
    var digest = SnapshotFormat.digest();
    digest.update(out.array(), 0, out.length());
    return Math.max(1, ByteBuffer.wrap(digest.digest()).getLong() >>> 1);
  }
}
