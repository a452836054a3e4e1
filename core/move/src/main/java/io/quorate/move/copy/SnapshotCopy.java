package io.quorate.move.copy;

import io.quorate.base.Bytes;
import io.quorate.move.calls.History;
import io.quorate.move.calls.Target;
import io.quorate.move.ports.Scratch;
import io.quorate.store.cluster.following.Position;
import io.quorate.store.cluster.restore.LoadPart.KeyChange;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/// Brings a group to the state of a snapshot, from whichever earlier state of the same etcd it has.
/// So the first copy, a copy that was killed, and a group that a compaction has overtaken all
/// continue in the same way.
///
/// It relies on etcd having continued the history that the group has, so [Follow] compares both
/// sides afterwards.
///
/// The snapshot has no trace of a key that was deleted before its compaction. So each key whose
/// version the snapshot lacks is deleted first, in a revision that the compaction hides.
final class SnapshotCopy {
  private record Done(Bytes key, boolean isDelete) {}

  private final Target target;
  private final Scratch.Snapshot snapshot;
  private final Position start;

  /// The first revision of which the group lacks changes.
  private final long gap;

  /// The changes that the group has in that revision, if the snapshot is compacted up to it.
  private final Set<Done> doneInGap = new LinkedHashSet<>();

  private int nextSub;

  SnapshotCopy(Target target, Scratch.Snapshot snapshot) {
    this.target = target;
    this.snapshot = snapshot;
    this.start = target.state().position();
    this.gap = start.completeRevision() + 1;
    this.nextSub = start.isEndOfRevision() ? 0 : start.sub() + 1;
  }

  /// @return what the snapshot contains
  Scratch.Snapshot.Content run() {
    var kept = LongStream.builder();
    var content =
        snapshot.read(
            "checking",
            change -> {
              if (change.version().mod() <= start.revision() && !change.version().isDelete()) {
                kept.add(hash(change.key(), change.version().mod()));
              }
            });
    var revisions = content.revisions();
    var cutter = new History.Cutter(start, piece -> target.feed(piece, revisions.newest()));
    boolean isOvertaken = gap <= revisions.compacted() && !start.equals(Position.START);
    if (isOvertaken) {
      for (var key : superseded(kept.build().sorted().toArray())) {
        addToGap(new KeyChange(Version.deleted(gap, 0), key, Bytes.EMPTY), cutter);
      }
    }
    var _ =
        snapshot.read(
            "copying",
            change -> {
              if (isOvertaken && change.version().mod() == gap) {
                addToGap(change, cutter);
              } else {
                cutter.add(change);
              }
            });
    cutter.reach(Position.endOf(revisions.newest()));
    cutter.flush();
    target.feed(List.of(), Math.max(0, revisions.compacted()), revisions.newest());
    return content;
  }

  /// The comparison that follows would find the result of a collision.
  private static long hash(Bytes key, long revision) {
    var checksum = new CRC32C();
    checksum.update(key.asByteBuffer());
    return revision << Integer.SIZE | checksum.getValue();
  }

  /// The keys of the group whose versions the snapshot lacks.
  ///
  /// @param kept the sorted hashes of the snapshot's versions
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

  /// The added deletes take positions in this revision, so its own changes get later ones.
  private void addToGap(KeyChange change, History.Cutter cutter) {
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
