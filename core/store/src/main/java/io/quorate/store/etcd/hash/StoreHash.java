package io.quorate.store.etcd.hash;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.users.CommandAuthorizer;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.query.Responses;
import io.quorate.store.etcd.session.Sessions;
import io.quorate.store.state.apply.Directory;
import io.quorate.store.storage.mvcc.Alarm;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Lessorship;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.StoredLeases;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/// A hash over the store's content up to a revision. It is the same on all replicas and engines and
/// after a restart, no matter how many compacted versions have been purged.
///
/// @param hash CRC-32C
/// @param compacted the compacted revision; -1 if nothing was compacted
/// @param revision the last included revision. Hashes are comparable only if `compacted` and
///   `revision` are the same
/// @param newest the store's newest revision at that moment
public record StoreHash(int hash, long compacted, long revision, long newest)
    implements HashOutcome {
  static StoreHash of(StoreView state) {
    try (var walk = new HashWalk(state.engine(), state.revisions(), state.revisions().newest())) {
      while (walk.proceed()) {}
      return walk.hash();
    }
  }

  /// The same hash with a later revision of the store.
  StoreHash seenAt(long later) {
    return new StoreHash(hash, compacted, revision, later);
  }

  /// The body of a `HashKVResponse`, without its header.
  public Bytes body() {
    return Responses.hash(Integer.toUnsignedLong(hash), compacted, revision);
  }

  /// A hash over everything that a restart preserves, including leases, alarms and the directory.
  /// Never 0 (etcd-100, 101).
  public static long ofAll(StoreView state) {
    var checksum = new CRC32C();
    var out = new WireWriter();
    out.u32(of(state).hash());
    NodeEntry.LIST_CODEC.write(Meta.nodes(state.engine()), out);
    Alarm.LIST_CODEC.write(Meta.alarms(state.engine()), out);
    try (var leases = new StoredLeases(state.engine())) {
      while (leases.next()) {
        add(leases.id(), leases.ttlSeconds(), state.keys(), out);
      }
    }
    update(checksum, out);
    return Math.max(1, checksum.getValue());
  }

  /// Two checksums in one number over the store's whole content.
  public static long digest(
      Keys keys,
      Meta.Revisions revisions,
      Meta.PurgeProgress removed,
      Directory directory,
      Leases leases,
      List<Alarm> alarms,
      long featureLevel,
      Sessions sessions,
      Transactions transactions,
      CommandAuthorizer authorizer) {
    var upper = new CRC32();
    var lower = new CRC32C();
    var out = new WireWriter();
    Meta.Revisions.CODEC.write(revisions, out);
    NodeEntry.LIST_CODEC.write(directory.nodes(), out);
    Lessorship.CODEC.write(leases.lessorship(), out);
    out.varint(leases.ticks());
    leases.starts().values().forEach(out::varint);
    Alarm.LIST_CODEC.write(alarms, out);
    out.varint(featureLevel);
    GroupDirectory.CODEC.write(directory.groups(), out);
    ClusterPlan.CODEC.write(directory.plan(), out);
    sessions.write(out);
    transactions.write(out);
    authorizer.write(out);
    leases.ttls().forEach((id, ttlSeconds) -> add(id, ttlSeconds, keys, out));
    update(upper, out);
    update(lower, out);
    try (var content = new RetainedChanges(keys, revisions, removed, 0, Keys.NEWEST)) {
      add(content, out, List.of(upper, lower));
    }
    return upper.getValue() << 32 | lower.getValue();
  }

  private static void add(long lease, long ttlSeconds, Keys keys, WireWriter out) {
    out.u64(lease);
    out.varint(ttlSeconds);
    try (var attached = keys.attached(lease)) {
      while (attached.next()) {
        out.bytes(attached.key());
        Version.CODEC.write(attached.version(), out);
      }
    }
  }

  private static void add(RetainedChanges content, WireWriter out, List<Checksum> checksums) {
    while (content.next()) {
      out.clear();
      content.write(out);
      for (var checksum : checksums) {
        update(checksum, out);
      }
    }
  }

  private static void update(Checksum checksum, WireWriter out) {
    checksum.update(out.array(), 0, out.length());
  }
}
