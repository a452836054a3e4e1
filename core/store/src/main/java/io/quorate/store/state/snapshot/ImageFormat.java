package io.quorate.store.state.snapshot;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.journal.FormatException;
import io.quorate.replica.ports.StateMachine.Durable;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.restore.LoadProgress;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.lease.Lessorship;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RevisionGap;
import java.util.List;

/// The format of an image that lists the changes of a store. It does not depend on how they are
/// stored. Snapshot files contain it, whereas replicas exchange a [BulkImage].
///
/// An image consists of pieces: see [PieceChain].
///
/// The content of all pieces, joined: the [Head]; each lease as 02, id, TTL, or as 07, id, TTL,
/// start; each session as 03, id, state, or as 08, id, state with a salt; each stored answer as 04,
/// session, number, answer; each transaction across groups as 05, record; each record about users
/// and roles as 06, key, value; each change as 01, revision, position, encoded `mvccpb.KeyValue`;
/// finally 00 and the number of changes. The keys attached to a lease follow from the changes. No
/// item is split between pieces, and a piece may be empty.
final class ImageFormat {
  static final int VERSION = 1;

  /// The format version of an image that has a feature level. Releases that do not know feature
  /// levels refuse such an image.
  static final int VERSION_WITH_LEVEL = 2;

  static final int CHANGE = 1;
  static final int END = 0;
  static final int LEASE = 2;
  static final int SESSION = 3;
  static final int ANSWER = 4;
  static final int TRANSACTION = 5;
  static final int AUTH = 6;
  static final int STARTED_LEASE = 7;
  static final int SALTED_SESSION = 8;
  static final int ADMIN_SESSION = 9;

  /// The start of an image.
  ///
  /// @param at the last applied entry, and the replica's own data for that entry
  record Head(
      Durable at,
      Meta.Revisions revisions,
      List<NodeEntry> nodes,
      Lessorship lessorship,
      List<Alarm> alarms,
      long origin,
      long featureLevel,
      GroupDirectory groups,
      ClusterPlan plan,
      LoadProgress loadProgress,
      long leaseTicks,
      Following following) {
    static final Codec<Head> CODEC =
        new Codec<>() {
          @Override
          public void write(Head head, WireWriter out) {
            out.u8(head.featureLevel == 0 ? VERSION : VERSION_WITH_LEVEL);
            if (head.featureLevel > 0) {
              out.varint(head.featureLevel);
            }
            Meta.APPLIED_CODEC.write(head.at, out);
            Meta.Revisions.CODEC.write(head.revisions, out);
            NodeEntry.LIST_CODEC.write(head.nodes, out);
            Lessorship.CODEC.write(head.lessorship, out);
            Alarm.LIST_CODEC.write(head.alarms, out);
            out.varint(head.origin);
            if (FeatureLevel.GROUPS.isReachedAt(head.featureLevel)) {
              GroupDirectory.CODEC.write(head.groups, out);
            }
            if (FeatureLevel.CHANGES.isReachedAt(head.featureLevel)) {
              ClusterPlan.CODEC.write(head.plan, out);
            }
            if (FeatureLevel.HOMES.isReachedAt(head.featureLevel)) {
              LoadProgress.CODEC.write(head.loadProgress, out);
            }
            if (FeatureLevel.LEASE_TICKS.isReachedAt(head.featureLevel)) {
              out.varint(head.leaseTicks);
            }
            if (FeatureLevel.FOLLOWING.isReachedAt(head.featureLevel)) {
              Following.CODEC.write(head.following, out);
            }
            if (FeatureLevel.REVISION_FLOOR.isReachedAt(head.featureLevel)) {
              RevisionGap.CODEC.write(head.revisions.gap(), out);
            }
          }

          @Override
          public Head read(WireReader in) throws MalformedException {
            int version = in.u8();
            if (version != VERSION && version != VERSION_WITH_LEVEL) {
              throw new MalformedException(
                  FormatException.message(
                      "a snapshot of the store", version, VERSION + " or " + VERSION_WITH_LEVEL));
            }
            long level = version == VERSION ? 0 : readLevel(in);
            var head =
                new Head(
                    Meta.APPLIED_CODEC.read(in),
                    Meta.Revisions.CODEC.read(in),
                    NodeEntry.LIST_CODEC.read(in),
                    Lessorship.CODEC.read(in),
                    Alarm.LIST_CODEC.read(in),
                    in.count(),
                    level,
                    FeatureLevel.GROUPS.isReachedAt(level)
                        ? GroupDirectory.CODEC.read(in)
                        : GroupDirectory.EMPTY,
                    FeatureLevel.CHANGES.isReachedAt(level)
                        ? ClusterPlan.CODEC.read(in)
                        : ClusterPlan.NONE,
                    FeatureLevel.HOMES.isReachedAt(level)
                        ? LoadProgress.CODEC.read(in)
                        : LoadProgress.NOTHING,
                    FeatureLevel.LEASE_TICKS.isReachedAt(level) ? in.count() : 0,
                    FeatureLevel.FOLLOWING.isReachedAt(level)
                        ? Following.CODEC.read(in)
                        : Following.NONE);
            return FeatureLevel.REVISION_FLOOR.isReachedAt(level)
                ? head.with(RevisionGap.CODEC.read(in))
                : head;
          }
        };

    private Head with(RevisionGap gap) {
      return new Head(
          at,
          revisions.with(gap),
          nodes,
          lessorship,
          alarms,
          origin,
          featureLevel,
          groups,
          plan,
          loadProgress,
          leaseTicks,
          following);
    }
  }

  private ImageFormat() {}

  /// Reads the feature level of an image.
  ///
  /// @throws MalformedException if this version does not support the feature level
  static long readLevel(WireReader in) throws MalformedException {
    long level = in.count();
    if (level > FeatureLevel.UNDERSTOOD) {
      throw new MalformedException(
          FormatException.levelMessage("a snapshot of the store", level, FeatureLevel.UNDERSTOOD));
    }
    return level;
  }
}
