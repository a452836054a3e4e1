package io.quorate.store.cluster.restore;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RevisionFloor;
import io.quorate.store.storage.mvcc.RevisionGap;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A part of the data with which a restored group begins. The command needs [FeatureLevel#HOMES] in
/// the group `default`.
///
/// @param index counts the parts from 0
/// @param changes in the order of their revisions. A revision may continue in the next part
/// @param end null unless this is the last part
public record LoadPart(long index, List<Lease> leases, List<KeyChange> changes, @Nullable End end)
    implements Action.Loading {
  /// The highest revision that a migration may bring along: half of all possible ones. Below
  /// [FeatureLevel#NUMBERED_CHANGES], no part may have a higher one.
  public static final long MAX_REVISION = Long.MAX_VALUE / 2;

  /// The highest revision of a snapshot that can be restored. It is far above [#MAX_REVISION],
  /// because writes and restores continue from there.
  public static final long MAX_SAVED_REVISION = Long.MAX_VALUE / 4 * 3;

  /// The highest revision in a part. It leaves room for the jump of a restore.
  private static final long MAX_LOADED_REVISION = Long.MAX_VALUE / 8 * 7;

  /// A lease that a restored group begins with, or that a group takes over from the etcd that it
  /// follows.
  ///
  /// @param ttlSeconds 0 removes a lease that an earlier item has added
  public record Lease(long id, long ttlSeconds) {
    public static Lease read(WireReader in) throws MalformedException {
      var lease = new Lease(in.u64(), in.count());
      if (lease.id == 0 || lease.ttlSeconds > Request.LeaseGrant.MAX_TTL) {
        throw new MalformedException("invalid lease: " + lease);
      }
      return lease;
    }

    public void write(WireWriter out) {
      out.u64(id);
      out.varint(ttlSeconds);
    }
  }

  /// A put or a delete with its original revisions.
  public record KeyChange(Version version, Bytes key, Bytes value) {
    public static KeyChange read(WireReader in) throws MalformedException {
      var change = new KeyChange(Version.CODEC.read(in), in.bytes(), in.bytes());
      if (!change.isValid()) {
        throw new MalformedException("invalid change: " + change.version);
      }
      return change;
    }

    private boolean isValid() {
      boolean fitsItsKind =
          version.isDelete()
              ? version.create() == 0 && version.lease() == 0 && value.isEmpty()
              : version.create() > 0 && version.create() <= version.mod();
      return fitsItsKind
          && !key.isEmpty()
          && version.sub() >= 0
          && version.mod() <= MAX_LOADED_REVISION;
    }

    /// Adds this change to a store. It must be later than all changes that the store already has.
    public void addTo(ApplyContext context) {
      var keyValue = KeyValues.encode(key, version, value);
      context
          .memtable()
          .add(version.ofSize(keyValue.length()), keyValue, context.keys().live(key, Keys.NEWEST));
    }

    public void write(WireWriter out) {
      Version.CODEC.write(version, out);
      out.bytes(key);
      out.bytes(value);
    }
  }

  /// The final settings of a restore, which the last part carries.
  ///
  /// @param revisions the revisions of the complete store
  /// @param markCompacted whether to compact up to the newest revision. This option never compacts
  ///   the log of a machine
  public record End(Meta.Revisions revisions, boolean markCompacted) {
    /// Returns the final settings of a restore after which the group's revisions continue at the
    /// [RevisionFloor].
    ///
    /// @param found the revisions of the snapshot
    /// @param highest the highest revision that the group is known to have had
    public static End atFloor(Meta.Revisions found, long highest, long wallMillis) {
      return new End(found.continuedAt(RevisionFloor.above(highest, wallMillis)), false);
    }

    /// Returns the final settings of a restore with `--bump-revision`.
    ///
    /// @param found the revisions of the snapshot
    public static End bumped(Meta.Revisions found, long bump) {
      return new End(found.bumpedBy(bump, true), bump > 0);
    }

    private static End read(WireReader in) throws MalformedException {
      var revisions = Meta.Revisions.CODEC.read(in);
      if (revisions.newest() > MAX_LOADED_REVISION
          || revisions.compacted() < -1
          || revisions.compacted() > revisions.newest()) {
        throw new MalformedException("invalid revisions: " + revisions);
      }
      boolean markCompacted = in.bool();
      var gap = in.remaining() > 0 ? RevisionGap.CODEC.read(in) : RevisionGap.NONE;
      if (gap.isOpen() || gap.floor() > revisions.newest() || gap.last() > gap.floor()) {
        throw new MalformedException("invalid gap: " + gap);
      }
      return new End(revisions.with(gap), markCompacted);
    }
  }

  public static final Codec<LoadPart> CODEC =
      Codec.of(
          (part, out) -> {
            out.varint(part.index);
            out.list(part.leases, Lease::write);
            out.list(part.changes, KeyChange::write);
            out.bool(part.end != null);
            if (part.end != null) {
              Meta.Revisions.CODEC.write(part.end.revisions, out);
              out.bool(part.end.markCompacted);
              if (part.end.revisions.hasGap()) {
                RevisionGap.CODEC.write(part.end.revisions.gap(), out);
              }
            }
          },
          in ->
              new LoadPart(
                  in.count(),
                  in.list(Long.BYTES, Lease::read),
                  in.list(1, KeyChange::read),
                  in.bool() ? End.read(in) : null));

  /// Returns the sequence number ([#index]) of an encoded part, without decoding the rest; 0 if the
  /// bytes do not begin with a number.
  public static long indexOf(Bytes part) {
    try {
      return new WireReader(part).count();
    } catch (MalformedException e) {
      return 0;
    }
  }

  /// The highest revision that this part names; 0 if it has only leases.
  public long highestRevision() {
    long ofChanges = changes.stream().mapToLong(each -> each.version.mod()).max().orElse(0);
    return end == null ? ofChanges : Math.max(ofChanges, end.revisions.newest());
  }

  @Override
  public void declareReads(Reads reads) {
    changes.forEach(change -> reads.versionOf(change.key()));
  }
}
