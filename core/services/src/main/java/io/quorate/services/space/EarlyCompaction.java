package io.quorate.services.space;

import io.quorate.base.Bytes;
import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.compaction.CompactionCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Compacts the oldest history of a group that is near its quota, and keeps as much as fits.
///
/// A store does not know how much space a compaction will free. So the history is compacted in
/// steps, and the size is checked after the purge of each step. The first step takes a sixteenth of
/// the revisions, and each further one twice that share, up to a half.
///
/// The leader begins at seven eighths of the quota, so that writes rarely wait. If a write reaches
/// the quota nevertheless, its own node compacts: see [Quota].
final class EarlyCompaction {
  private static final long POLL_NANOS = 5_000_000;

  /// The longest time that a step waits for the purge of the old versions.
  private static final long PATIENCE_NANOS = 30_000_000_000L;

  /// The first step takes the number of revisions, shifted right by this many bits.
  private static final int FIRST_SHIFT = 4;

  /// How many steps the leader takes in a row while the group still has room.
  private static final int STEPS_AHEAD = 3;

  /// The pause after steps that have brought the group below seven eighths of its quota.
  private static final long PAUSE_NANOS = 100_000_000;

  /// The pause after steps that have not. The live data may be that large, and then further steps
  /// would discard history that fits.
  private static final long LONG_PAUSE_NANOS = 60_000_000_000L;

  /// Tombstones are worth a revision without changes if they take this part of the quota.
  private static final int TOMBSTONES_PART = 64;

  private final StoredGroup stored;
  private final LongSupplier limitBytes;
  private final List<Consumer<Boolean>> waiting = new ArrayList<>();
  private boolean isOn;

  /// Creates a compaction that is turned off.
  ///
  /// @param limitBytes supplies the group's quota; negative for none
  EarlyCompaction(StoredGroup stored, LongSupplier limitBytes) {
    this.stored = stored;
    this.limitBytes = limitBytes;
  }

  void turn(boolean on) {
    isOn = on;
  }

  boolean isOn() {
    return isOn;
  }

  void addTo(GroupTasks tasks) {
    tasks.whenever(() -> isNeeded() && hasSpace(), done -> shrink(0, done));
    // With the alarm, no write reaches the quota, so the leader has to free the space of deletes.
    tasks.whenever(() -> !hasSpace(), this::makeRoom);
  }

  private void makeRoom(GroupTasks.Done done) {
    if (isNeeded() && !Quota.hasRoom(stored.store().disk().bytesInUse(), limitBytes.getAsLong())) {
      step(FIRST_SHIFT, advanced -> done.after(advanced ? 0 : GroupTasks.RETRY_NANOS));
    } else {
      done.after(GroupTasks.RETRY_NANOS);
    }
  }

  private boolean hasSpace() {
    return stored.store().alarms().hasSpace();
  }

  private boolean isNeeded() {
    return isOn && stored.group().isLeader() && isNearQuota() && hasHistory();
  }

  private boolean hasHistory() {
    return stored.store().revisions().writesInHistory() > 0
        || stored.store().disk().isPurging()
        || hasLargeTombstones();
  }

  private boolean hasLargeTombstones() {
    return stored.store().disk().keptDeletionBytes() > limitBytes.getAsLong() / TOMBSTONES_PART;
  }

  private boolean isNearQuota() {
    long limit = limitBytes.getAsLong();
    return limit >= 0 && stored.store().disk().bytesInUse() > limit / 8 * 7;
  }

  private void shrink(int steps, GroupTasks.Done done) {
    step(
        steps,
        advanced -> {
          if (!isNearQuota()) {
            done.after(PAUSE_NANOS);
          } else if (advanced && steps + 1 < STEPS_AHEAD) {
            shrink(steps + 1, done);
          } else {
            done.after(LONG_PAUSE_NANOS);
          }
        });
  }

  /// Takes one step, or joins the step or the purge that is under way.
  ///
  /// @param earlier the number of steps that have not freed enough
  /// @param then gets whether history was discarded, so that a further step may help
  void step(int earlier, Consumer<Boolean> then) {
    waiting.add(then);
    if (waiting.size() > 1) {
      return;
    }
    long until = stored.node().now() + PATIENCE_NANOS;
    long compacted = stored.store().compacted();
    var command = isOn ? next(earlier) : null;
    if (stored.store().disk().isPurging()) {
      awaitPurge(until);
    } else if (command == null) {
      finish(false);
    } else {
      // The outcome does not matter, because another node may have compacted the same revisions.
      stored
          .group()
          .propose(
              command,
              Callback.of(
                  _ -> {
                    if (stored.store().compacted() > compacted) {
                      awaitPurge(until);
                    } else {
                      finish(false);
                    }
                  },
                  _ -> finish(false)));
    }
  }

  /// Returns the command for a step; null if the group has no history.
  private @Nullable Bytes next(int earlier) {
    var store = stored.store();
    long writes = store.revisions().writesInHistory();
    if (writes > 0) {
      long discarded = Math.max(1, writes >> Math.max(1, FIRST_SHIFT - earlier));
      return CompactionCommands.ofNode(store.revisions().before(writes - discarded));
    }
    return hasLargeTombstones()
        ? Command.ofNumber(CompactionCommands.COMPACT_DELETE, store.compacted()).encode()
        : null;
  }

  private void awaitPurge(long until) {
    boolean isPurging = stored.store().disk().isPurging();
    if (isPurging && stored.node().now() < until) {
      stored.node().after(stored.group(), POLL_NANOS, () -> awaitPurge(until));
    } else {
      finish(!isPurging);
    }
  }

  private void finish(boolean advanced) {
    var due = List.copyOf(waiting);
    waiting.clear();
    due.forEach(each -> each.accept(advanced));
  }
}
