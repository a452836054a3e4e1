package io.quorate.server.restore;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.proto.ProtoReader;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.state.snapshot.SnapshotFormat;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Version;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.HashMap;

/// Reads a snapshot of etcd 3.4 to 3.7: a [BoltFile] and then its SHA-256. A copy of etcd's
/// `member/snap/db` is the same without the SHA-256.
///
/// | bucket | key | value |
/// | --- | --- | --- |
/// | `key` | revision (8 bytes), `_`, position (8 bytes), and `t` for a delete | `mvccpb.KeyValue`; a delete has only the key |
/// | `key` | revision, `_`, 0 | nothing: it only raises the revision, as after `--bump-revision` |
/// | `meta` | `scheduledCompactRev`, `finishedCompactRev` | a revision in the same form |
/// | `meta` | `storageVersion` | text; since 3.6 |
/// | `lease` | id (8 bytes) | a message with the id and the TTL |
///
/// Numbers are big-endian. [EtcdUsers] reads three more buckets. The remaining buckets describe the
/// old cluster.
public final class EtcdSnapshot {
  static final String KEY_BUCKET = "key";
  static final String META_BUCKET = "meta";
  static final String LEASE_BUCKET = "lease";
  static final String SCHEDULED_COMPACTION = "scheduledCompactRev";
  static final String FINISHED_COMPACTION = "finishedCompactRev";
  static final int REVISION = 17;
  static final char SEPARATOR = '_';
  static final char TOMBSTONE = 't';
  static final int LEASE_ID = 1;
  static final int LEASE_TTL = 2;

  private static final int CHUNK = 1 << 18;
  private static final int NEWEST_MINOR_VERSION = 7;

  /// What a snapshot contains.
  ///
  /// @param purged the revision of the last compaction that etcd had finished; -1 if there was none
  public record Content(
      Meta.Revisions revisions, long purged, long changes, StoreImport.Users users) {}

  private final SeekableByteChannel file;
  private final long length;
  private final BoltFile buckets;

  public EtcdSnapshot(SeekableByteChannel file) throws IOException, MalformedException {
    this.file = file;
    boolean hasTrailer = file.size() % SnapshotFormat.BLOCK == SnapshotFormat.TRAILER;
    this.length = file.size() - (hasTrailer ? SnapshotFormat.TRAILER : 0);
    this.buckets = new BoltFile(file, length);
    if (length % SnapshotFormat.BLOCK != 0) {
      throw new MalformedException("it is incomplete, or has surplus bytes at the end");
    }
  }

  boolean hasChecksum() throws IOException {
    return length < file.size();
  }

  /// The SHA-256 at the end of the file.
  Bytes checksum() throws IOException {
    return BoltFile.read(file, length, SnapshotFormat.TRAILER);
  }

  /// Computes the SHA-256 of the snapshot file, without the checksum at its end if it has one.
  Bytes hash(Progress progress) throws IOException {
    var digest = SnapshotFormat.digest();
    for (long done = 0; done < length; done += CHUNK) {
      progress.onProgress(Progress.Step.HASHING, done, length);
      digest.update(BoltFile.read(file, done, (int) Math.min(CHUNK, length - done)).array());
    }
    return Bytes.of(digest.digest());
  }

  /// Validates the content of the snapshot, and passes it to the sink.
  public Content readInto(StoreImport.Sink sink, Progress progress, Progress.Step step)
      throws IOException, MalformedException {
    var meta = new HashMap<String, Bytes>();
    require(
        META_BUCKET,
        (key, value) -> {
          switch (key.toUtf8()) {
            case SCHEDULED_COMPACTION, FINISHED_COMPACTION -> meta.put(key.toUtf8(), value);
            case "storageVersion" -> checkVersion(value.toUtf8());
            default -> {}
          }
        });
    var finished = meta.get(FINISHED_COMPACTION);
    var scheduled = meta.get(SCHEDULED_COMPACTION);
    long purged = finished == null ? -1 : revision(finished);
    long compacted = Math.max(purged, scheduled == null ? -1 : revision(scheduled));
    require(LEASE_BUCKET, (key, value) -> lease(key, value, sink));
    var history = new History(sink, compacted);
    require(
        KEY_BUCKET,
        (key, value) -> {
          history.add(key, value);
          progress.onProgress(step, buckets.walked(), BoltFile.WHOLE);
        });
    long newest = Math.max(1, Math.max(history.last, compacted));
    return new Content(new Meta.Revisions(newest, compacted), purged, history.changes, users());
  }

  StoreImport.Users users() throws IOException, MalformedException {
    return EtcdUsers.of(buckets);
  }

  private void require(String bucket, BoltFile.Visitor visitor)
      throws IOException, MalformedException {
    if (!buckets.forEach(bucket, visitor)) {
      throw new MalformedException("it lacks etcd's bucket \"%s\"".formatted(bucket));
    }
  }

  private static void checkVersion(String version) throws MalformedException {
    if (!version.matches("3\\.[0-%s](\\..*)?".formatted(NEWEST_MINOR_VERSION))) {
      throw new MalformedException(
          "it has the storage version %s, and only etcd 3.4 to 3.%s is supported"
              .formatted(
                  version.substring(0, Math.min(version.length(), 20)), NEWEST_MINOR_VERSION));
    }
  }

  private static long revision(Bytes encoded) throws MalformedException {
    long revision = new WireReader(encoded).u64();
    if (encoded.length() != REVISION || encoded.at(8) != SEPARATOR || revision < 0) {
      throw new MalformedException("it has an invalid revision");
    }
    return revision;
  }

  /// Reads a lease. It gets its full TTL again, as after an election.
  private static void lease(Bytes key, Bytes value, StoreImport.Sink sink)
      throws MalformedException {
    long id = 0;
    long ttlSeconds = 0;
    var in = new ProtoReader(value);
    while (in.next()) {
      switch (in.numberField()) {
        case LEASE_ID -> id = in.number();
        case LEASE_TTL -> ttlSeconds = in.number();
        default -> {}
      }
    }
    if (id == 0
        || key.length() != 8
        || id != new WireReader(key).u64()
        || ttlSeconds <= 0
        || ttlSeconds > Request.LeaseGrant.MAX_TTL) {
      throw new MalformedException("the lease %x is damaged".formatted(id));
    }
    sink.lease(id, ttlSeconds);
  }

  /// Reads the history of the keys from etcd's bucket `key`, and passes each put and delete to the
  /// sink.
  private static final class History {
    private final StoreImport.Sink sink;
    private final long compacted;
    private long last = 1;
    private long lastPosition = Long.MAX_VALUE;
    private long changes;

    History(StoreImport.Sink sink, long compacted) {
      this.sink = sink;
      this.compacted = compacted;
    }

    void add(Bytes place, Bytes keyValue) throws MalformedException {
      boolean isDelete = place.length() == REVISION + 1 && place.at(REVISION) == TOMBSTONE;
      long mod = revision(isDelete ? place.slice(0, REVISION) : place);
      long position = new WireReader(place.from(9)).u64();
      if (keyValue.isEmpty() && !isDelete && position == 0 && mod > last) {
        last = mod; // An empty record only raises the revision, as after `--bump-revision`.
        lastPosition = Long.MAX_VALUE;
        return;
      }
      var stored = KeyValues.version(keyValue, (int) position);
      var key = KeyValues.key(keyValue);
      boolean follows = mod > last || (mod == last && position > lastPosition);
      boolean isPut =
          stored.mod() == mod
              && stored.version() > 0
              && stored.create() > 0
              && stored.create() <= mod;
      if (!follows
          || position < 0
          || position > Integer.MAX_VALUE
          || key.isEmpty()
          || (isDelete ? stored.version() != 0 : !isPut)) {
        throw new MalformedException("a change at revision %s is damaged".formatted(mod));
      }
      requireNoGap(mod, position);
      last = mod;
      lastPosition = position;
      sink.change(
          isDelete ? Version.deleted(mod, (int) position) : stored,
          key,
          isDelete ? Bytes.EMPTY : KeyValues.value(keyValue));
      changes++;
    }

    /// Checks that no change is missing. Each revision after the compacted one must have changes,
    /// whose positions count from 0.
    private void requireNoGap(long mod, long position) throws MalformedException {
      boolean isNext =
          mod == last
              ? position == lastPosition + 1
              : position == 0 && mod - 1 == Math.max(last, compacted);
      if (mod > compacted && !isNext) {
        throw new MalformedException("changes before revision %s are missing".formatted(mod));
      }
    }
  }
}
