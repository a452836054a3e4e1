package io.quorate.server.restore;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.store.state.snapshot.StoreExport;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts a snapshot of Quorate to one of etcd ([EtcdSnapshot]) while it arrives. Memory does not
/// grow with the keys and leases.
///
/// The exported file has no storage version, like a snapshot of etcd before 3.6. A later etcd adds
/// its own version.
public final class EtcdExport {
  /// The buckets that describe the cluster. etcd's tools expect them, and fill them for the new
  /// cluster.
  private static final List<String> CLUSTER_BUCKETS =
      List.of("alarm", "cluster", "members", "members_removed");

  /// Describes the complete file.
  ///
  /// @param bytes its size
  /// @param sha256 the checksum at its end
  /// @param hasAuthentication whether etcd will start with authentication on
  /// @param omittedPermissions the number of permissions that apply to other groups
  public record Result(
      long bytes, String sha256, boolean hasAuthentication, long omittedPermissions) {}

  private final SeekableByteChannel file;
  private final BoltWriter buckets;
  private final BoltWriter.Tree changes;
  private final BoltWriter.Tree leases;
  private final StoreExport source = new StoreExport(new Records());
  private boolean hasBegun;
  private long lastRevision = 1;

  /// Starts an export into a file.
  ///
  /// @param file an empty file, open for reading and writing
  public EtcdExport(SeekableByteChannel file) {
    this.file = file;
    buckets = new BoltWriter(file);
    changes = buckets.bucket(EtcdSnapshot.KEY_BUCKET);
    leases = buckets.bucket(EtcdSnapshot.LEASE_BUCKET);
    CLUSTER_BUCKETS.forEach(buckets::bucket);
  }

  /// Takes the next bytes of Quorate's snapshot. The caller verifies its SHA-256.
  public void add(Bytes chunk) throws IOException, MalformedException {
    if (!hasBegun && BoltFile.begins(chunk)) {
      throw new MalformedException("it comes from etcd, so save it without --format");
    }
    hasBegun = true;
    try {
      source.add(chunk);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// Completes the file. Its checksum needs a second pass, because its first pages are written
  /// last.
  ///
  /// @param ofGroup the users to export for a group that has none of its own; null to export the
  ///   users of the snapshot
  /// @throws MalformedException if Quorate's snapshot is incomplete
  public Result finish(StoreImport.@Nullable Users ofGroup, Progress progress)
      throws IOException, MalformedException {
    putRevisions(source.revisions());
    var users = ofGroup == null ? source.users() : ofGroup;
    long omitted = EtcdUsersExport.write(users, buckets);
    buckets.finish();
    var checksum = new EtcdSnapshot(file).hash(progress);
    BoltWriter.write(file, file.size(), ByteBuffer.wrap(checksum.toArray()));
    return new Result(
        file.size(), HexFormat.of().formatHex(checksum.toArray()), users.isEnabled(), omitted);
  }

  /// Writes the current and the compacted revision. Quorate's revisions may have a gap, which etcd
  /// does not support. So the file schedules a compaction up to the end of the gap, which etcd runs
  /// at its start.
  private void putRevisions(Meta.Revisions revisions) throws IOException {
    if (revisions.newest() > lastRevision) {
      // An empty record is added at the newest revision, because etcd and etcdutl take the current
      // revision from the last record.
      changes.put(place(revisions.newest(), 0, false), Bytes.EMPTY);
    }
    var meta = buckets.bucket(EtcdSnapshot.META_BUCKET);
    if (revisions.compacted() >= 0) {
      meta.put(
          Bytes.utf8(EtcdSnapshot.FINISHED_COMPACTION), place(revisions.compacted(), 0, false));
    }
    long scheduled = revisions.withoutGap().compacted();
    if (scheduled >= 0) {
      meta.put(Bytes.utf8(EtcdSnapshot.SCHEDULED_COMPACTION), place(scheduled, 0, false));
    }
  }

  private static Bytes place(long revision, int position, boolean isDelete) {
    var out = new WireWriter(EtcdSnapshot.REVISION + 1);
    out.u64(revision);
    out.u8(EtcdSnapshot.SEPARATOR);
    out.u64(position);
    if (isDelete) {
      out.u8(EtcdSnapshot.TOMBSTONE);
    }
    return out.toBytes();
  }

  static Bytes number(long number) {
    var out = new WireWriter(Long.BYTES);
    out.u64(number);
    return out.toBytes();
  }

  private final class Records implements StoreImport.Sink {
    @Override
    public void lease(long id, long ttlSeconds) {
      var lease =
          new ProtoWriter(ProtoWriter.sizeOfNumber(id) + ProtoWriter.sizeOfNumber(ttlSeconds));
      lease.number(EtcdSnapshot.LEASE_ID, id);
      lease.number(EtcdSnapshot.LEASE_TTL, ttlSeconds);
      put(leases, number(id), lease.done());
    }

    @Override
    public void change(Version version, Bytes key, Bytes value) {
      lastRevision = version.mod();
      // For a delete, etcd's record holds only the key.
      var stored = version.isDelete() ? Version.deleted(0, 0) : version;
      put(
          changes,
          place(version.mod(), version.sub(), version.isDelete()),
          KeyValues.encode(key, stored, value));
    }

    private static void put(BoltWriter.Tree bucket, Bytes key, Bytes value) {
      try {
        bucket.put(key, value);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
