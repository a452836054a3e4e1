package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.zookeeper.Znode;
import io.quorate.store.zookeeper.wire.Acl;
import org.jspecify.annotations.Nullable;

/// The format of ZooKeeper's snapshots: a [FileHeader], the sessions, the ACLs by number, the
/// znodes, and a seal.
///
/// A znode is its path, its data, the number of its ACL, and its stored `Stat`. Parents come before
/// their children. The root has the empty path, and its usual path follows the last znode. A *seal*
/// is the Adler-32 of all bytes before it, and the root's usual path again.
final class SnapshotLayout {
  static final int STAT_BYTES = 60;
  static final int SEAL_BYTES = Long.BYTES + Integer.BYTES + 1;

  /// The number by which a snapshot refers to [Acl#OPEN]. That ACL is not in the snapshot's list of
  /// ACLs.
  static final long OPEN_ACL = -1;

  private static final long CONTAINER_OWNER = Long.MIN_VALUE;

  /// The marker bits for a znode with a TTL. Such a znode's owner field has these bits above the
  /// TTL.
  private static final long TTL_MARK = 0xffL << 56;

  private static final long TTL_MARK_OF_3_5_3 = 0x80L << 56;

  private SnapshotLayout() {}

  /// Writes a znode's `Stat` as a snapshot stores it. The stored `cversion` counts only the created
  /// children. The file does not store the number of children.
  static void writeStat(Znode znode, WireWriter out) {
    out.u64(znode.czxid());
    out.u64(znode.content().mzxid());
    out.u64(znode.ctime());
    out.u64(znode.content().mtime());
    out.u32(znode.content().version());
    out.u32(znode.children().made());
    out.u32(znode.aversion());
    out.u64(ownerOf(znode.lifetime()));
    out.u64(znode.children().pzxid());
  }

  static Znode readStat(WireReader in, Acl acl, @Nullable Bytes data) throws MalformedException {
    long czxid = in.u64();
    long mzxid = in.u64();
    long ctime = in.u64();
    var content = Znode.Content.of(mzxid, in.u64(), in.u32(), data);
    int made = in.u32();
    int aversion = in.u32();
    var lifetime = lifetimeOf(in.u64());
    return new Znode(
        lifetime, czxid, ctime, content, new Znode.Children(in.u64(), made, 0), acl, aversion);
  }

  private static long ownerOf(Znode.Lifetime lifetime) {
    return switch (lifetime.kind()) {
      case PERSISTENT, EPHEMERAL -> lifetime.value();
      case CONTAINER -> CONTAINER_OWNER;
      case WITH_TTL -> TTL_MARK | lifetime.value();
    };
  }

  private static Znode.Lifetime lifetimeOf(long owner) {
    if (owner == 0) {
      return Znode.Lifetime.PERSISTENT;
    } else if (owner == CONTAINER_OWNER) {
      return Znode.Lifetime.CONTAINER;
    }
    long mark = owner & ~Znode.Lifetime.MAX_TTL_MILLIS;
    return mark == TTL_MARK || mark == TTL_MARK_OF_3_5_3
        ? new Znode.Lifetime(Znode.Kind.WITH_TTL, owner - mark)
        : new Znode.Lifetime(Znode.Kind.EPHEMERAL, owner);
  }
}
