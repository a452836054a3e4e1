package io.quorate.services.space;

import io.quorate.node.requests.Callback;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.request.Outcome;
import java.util.Set;
import java.util.TreeSet;

/// Follows a compaction that would not free disk space with a second one that does.
///
/// An operator deletes keys, and compacts the newest revision, which is the revision of the delete.
/// Such a compaction keeps the deletions (etcd-93), and with long keys they take as much space as
/// the keys did. So if a disk needs that space, a node compacts one revision more.
final class DeleteCompactor {
  /// The divisor of the threshold for a second compaction. The deletions that a compaction has kept
  /// are worth a further compaction if their size exceeds both `MIN_KEPT_BYTES` and the group's
  /// size divided by this number.
  private static final int KEPT_PART = 8;

  private static final long MIN_KEPT_BYTES = 64 << 10;

  /// The numbers of the groups for which this node's proposal of a second compaction is in flight.
  private final Set<Integer> proposing = new TreeSet<>();

  void check(StoredGroup stored) {
    var store = stored.store();
    if (stored.group().fitness().refusal() == null
        && (isWaitingHere(stored) || isNeededByMember(stored))
        && proposing.add(stored.number())) {
      propose(stored, store.compacted());
    }
  }

  private static boolean isWaitingHere(StoredGroup stored) {
    var store = stored.store();
    return store
        .disk()
        .waitingDelete()
        .filter(wait -> wait.revision() == store.compacted())
        .isPresent();
  }

  private static boolean isNeededByMember(StoredGroup stored) {
    var disks = stored.node().diskStates();
    var store = stored.store();
    var group = stored.group();
    boolean isShort =
        group.memberLacksRoom()
            || (disks.hasFullDisks()
                && group.replica().era().members().stream()
                    .anyMatch(member -> disks.isFull(member.node())));
    return isShort
        && store.disk().keptDeletionBytes()
            > Math.max(MIN_KEPT_BYTES, store.disk().bytesInUse() / KEPT_PART);
  }

  private void propose(StoredGroup stored, long revision) {
    stored
        .group()
        .propose(
            Command.ofNumber(CompactionCommands.COMPACT_DELETE, revision).encode(),
            Callback.of(
                outcome -> {
                  proposing.remove(stored.number());
                  if (outcome instanceof Outcome.Done) {
                    stored.log(
                        "compacted revision %s too, because a disk has no room for the history of the delete at revision %s"
                            .formatted(revision + 1, revision));
                  }
                },
                _ -> proposing.remove(stored.number())));
  }
}
