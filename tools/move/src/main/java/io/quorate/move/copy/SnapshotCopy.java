package io.quorate.move.copy;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.move.calls.History;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Scratch;
import io.quorate.store.cluster.following.Position;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.storage.mvcc.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/// Brings a group to the state of a snapshot, from whichever earlier state of the same etcd it has.
/// So three cases are handled in the same way: the first copy, a copy that was killed, and a group
/// that lacks changes which etcd has already compacted.
///
/// This class relies on etcd having continued the same history that the group has, so [Follow]
/// compares both sides afterwards.
///
/// The snapshot has no trace of a key that was deleted before etcd's last compaction. So each key
/// of the group whose version the snapshot lacks is deleted first. These deletes get a revision
/// that the compaction hides from clients.
final class SnapshotCopy {
  private record Done(Bytes key, boolean isDelete) {}

  /// The size of a large part of the copy. Each part costs a round of consensus, so larger parts
  /// make the copy faster. This size fits into a request with the default `--max-request-bytes`.
  private static final int LARGE_PART_BYTES = 1 << 20;

  /// A large part of the copy is sent only if the previous part took less than this time, because a
  /// large part would time out on a slow link.
  private static final Duration QUICK_PART = Duration.ofMillis(500);

  private final Target target;
  private final Clock clock;
  private final History.Cutter cutter;
  private final Scratch.Snapshot snapshot;
  private final Position start;
  private final long sourceRevision;

  /// The first revision for which the group does not have all changes.
  private final long gap;

  /// The changes of the first incomplete revision, [#gap], that the group already has. They are
  /// tracked only if the snapshot is compacted up to that revision.
  private final Set<Done> doneInGap = new LinkedHashSet<>();

  private int nextSub;
  private boolean refusesLargeParts;

  /// Prepares to bring the group to the state of a snapshot.
  ///
  /// @param sourceRevision a revision that etcd had shortly before the snapshot
  SnapshotCopy(Migration migration, Scratch.Snapshot snapshot, long sourceRevision) {
    this.target = migration.target();
    this.clock = migration.clock();
    this.sourceRevision = sourceRevision;
    this.snapshot = snapshot;
    this.start = target.state().position();
    this.gap = start.completeRevision() + 1;
    this.nextSub = start.isEndOfRevision() ? 0 : start.sub() + 1;
    this.cutter = new History.Cutter(start, this::send);
  }

  /// Copies the snapshot into the group.
  ///
  /// @return the snapshot's revisions, users and roles
  Scratch.Snapshot.Content run() {
    // An empty group has no keys to delete.
    boolean isOvertaken = !start.equals(Position.START) && deleteSuperseded();
    var content =
        snapshot.read(
            "copying",
            change -> {
              if (isOvertaken && change.version().mod() == gap) {
                addToGap(change);
              } else {
                cutter.add(change);
              }
            });
    var revisions = content.revisions();
    cutter.reach(Position.endOf(revisions.newest()));
    cutter.flush();
    target.feed(List.of(), Math.max(0, revisions.compacted()), revisions.newest());
    return content;
  }

  private void send(History part) {
    long began = clock.nanos();
    try {
      target.feed(part, sourceRevision);
    } catch (MoveException e) {
      if (!e.is(Failure.MESSAGE_TOO_LARGE)) {
        throw e;
      }
      refusesLargeParts = true;
      var small = new History.Cutter(part.from(), each -> target.feed(each, sourceRevision));
      part.changes().forEach(small::add);
      small.reach(part.to());
      small.flush();
    }
    boolean staysSmall = refusesLargeParts || clock.hasPassed(QUICK_PART, began);
    cutter.setMaxBytes(staysSmall ? PartWriter.Size.DEFAULT.bytes() : LARGE_PART_BYTES);
  }

  /// Deletes the keys of the group whose versions the snapshot lacks.
  ///
  /// @return false if etcd has compacted no change that the group lacks, so that there is nothing
  ///   to delete
  private boolean deleteSuperseded() {
    var kept = LongStream.builder();
    var content =
        snapshot.read(
            "checking",
            change -> {
              if (change.version().mod() <= start.revision() && !change.version().isDelete()) {
                kept.add(hash(change.key(), change.version().mod()));
              }
            });
    if (gap > content.revisions().compacted()) {
      return false;
    }
    for (var key : superseded(kept.build().sorted().toArray())) {
      addToGap(new KeyChange(Version.deleted(gap, 0), key, Bytes.EMPTY));
    }
    return true;
  }

  /// Hashes a version of a key. A collision does no silent harm, because the comparison after the
  /// copy would find the resulting difference.
  private static long hash(Bytes key, long revision) {
    var checksum = new CRC32C();
    checksum.update(key.asByteBuffer());
    return revision << Integer.SIZE | checksum.getValue();
  }

  /// Returns the group's keys whose current version, identified by key and mod revision, is not in
  /// the snapshot.
  ///
  /// @param kept the sorted hashes of the key versions in the snapshot
  private List<Bytes> superseded(long[] kept) {
    var keys = new ArrayList<Bytes>();
    for (var scan = new KeyScan(target::range, true); scan.hasMore(); ) {
      var page = scan.peek(start.revision());
      for (var kv : page.getKvsList()) {
        var key = Bytes.of(kv.getKey().toByteArray());
        if (Arrays.binarySearch(kept, hash(key, kv.getModRevision())) < 0) {
          keys.add(key);
        } else if (kv.getModRevision() == gap) {
          doneInGap.add(new Done(key, false));
        }
      }
      scan.pass(page);
    }
    return keys;
  }

  /// Sends a change as part of the first revision that the group lacks, unless the group already
  /// has that change. The change gets a new position within the revision, because the deletes that
  /// this class adds come before the revision's own changes.
  private void addToGap(KeyChange change) {
    var was = change.version();
    if (doneInGap.add(new Done(change.key(), was.isDelete()))) {
      cutter.add(
          new KeyChange(
              new Version(gap, nextSub++, was.create(), was.version(), was.lease()),
              change.key(),
              change.value()));
    }
  }
}
