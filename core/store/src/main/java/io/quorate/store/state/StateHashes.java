package io.quorate.store.state;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.WireWriter;
import io.quorate.store.cluster.directory.Directory;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.hash.StoreHash;
import io.quorate.store.etcd.lease.Lease;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.state.apply.Dispatcher;
import io.quorate.store.storage.memtable.LayeredKeys;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/// Computes hashes that cover both a store's keys and its other state, such as its leases and
/// alarms.
final class StateHashes {
  private StateHashes() {}

  /// A hash over everything that a restart preserves, including leases, alarms and the directory.
  /// Never 0 (etcd-100, 101).
  static long ofAll(StoreView state) {
    var checksum = new CRC32C();
    var out = new WireWriter();
    out.u32(StoreHash.of(state).hash());
    NodeEntry.LIST_CODEC.write(Directory.storedNodes(state.engine()), out);
    Alarm.LIST_CODEC.write(Alarms.stored(state.engine()), out);
    try (var leases = Lease.RECORDS.scan(state.engine())) {
      while (leases.next()) {
        add(leases.number(0), leases.value().ttlSeconds(), state.keys(), out);
      }
    }
    update(checksum, out);
    return Math.max(1, checksum.getValue());
  }

  /// A digest of the store's whole content: two 32-bit checksums in one number.
  static long digest(ApplyContext context, Dispatcher subjects) {
    var storage = context.storage();
    var layers = storage.layers();
    require(!storage.deletes().isBusy(), "a state with pending deletes has no digest");
    var upper = new CRC32();
    var lower = new CRC32C();
    var out = new WireWriter();
    Meta.Revisions.WITH_GAP_CODEC.write(storage.revisions(), out);
    out.varint(storage.featureLevel());
    subjects.write(out);
    try (var snapshot = layers.engine().engine().snapshot()) {
      var keys = new LayeredKeys(layers.memtables(), layers.cache(), new EngineKeys(snapshot));
      context.get(Leases.class).ttls().forEach((id, ttlSeconds) -> add(id, ttlSeconds, keys, out));
      update(upper, out);
      update(lower, out);
      var purged = Meta.purgeProgress(snapshot);
      try (var content = new RetainedChanges(keys, storage.revisions(), purged, 0, Keys.NEWEST)) {
        add(content, out, List.of(upper, lower));
      }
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
