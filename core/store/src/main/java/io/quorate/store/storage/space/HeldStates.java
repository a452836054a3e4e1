package io.quorate.store.storage.space;

import io.quorate.replica.ports.DiskRoom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Limits the disk space of the old states that a store keeps for clients. An old state (an open
/// snapshot of the engine) takes space because it keeps the versions that are purged after it was
/// taken.
///
/// Together the states may keep as many bytes as the quota allows, and at most as many as the disk
/// still has room for. A single state is never released because of the quota, since it keeps no
/// more than the store had when the state was taken.
///
/// Only the node loop may use this class.
public final class HeldStates {
  /// The purpose for which an old state is held. When space is short, states are released in the
  /// order of these constants.
  public enum Use {
    WATCH,
    READ,
    BACKUP
  }

  /// While an old state of the store is held open, a disk that is already short of room may lose
  /// free space of at most `1 / RESERVE_PART` of its reserve.
  private static final int RESERVE_PART = 4;

  /// One held state, with the sizes of the store and the disk at the time when the state was taken.
  public final class Hold {
    private final long purgedBytes = account.sizes().purged();
    private final long storeBytes = space.bytesInUse();
    private final long freeBytes = disk.freeBytes();
    private final Use use;
    private final Runnable giveUp;

    private Hold(Use use, Runnable giveUp) {
      this.use = use;
      this.giveUp = giveUp;
    }

    /// Records that the state is no longer held. This method may be called repeatedly.
    public void end() {
      holds.remove(this);
    }
  }

  private final SpaceAccount account;
  private final StoreSpace space;
  private final DiskRoom disk;

  /// The states that are being held, the oldest first.
  private final List<Hold> holds = new ArrayList<>();

  public HeldStates(SpaceAccount account, StoreSpace space, DiskRoom disk) {
    this.account = account;
    this.space = space;
    this.disk = disk;
  }

  /// Registers a state that was just taken, so that it counts towards the limits.
  ///
  /// @param giveUp has to release the state. Only [#limit] calls it
  public Hold add(Use use, Runnable giveUp) {
    var hold = new Hold(use, giveUp);
    holds.add(hold);
    return hold;
  }

  /// Releases old states of the store that are kept for clients, until the disk space of the
  /// remaining ones is within the limits. Call this method about once a second.
  ///
  /// @param quotaBytes the group's quota; negative if there is none
  /// @param slackBytes the amount of dead space in value files that does not count
  public void limit(long quotaBytes, long slackBytes) {
    // A held state also keeps obsolete files on disk, which a rewrite has replaced. Only one state
    // is released for that reason per call, because it takes a later measurement to see how many of
    // those files the release has freed.
    if (isTooMuch(account.sizes().held() - slackBytes, quotaBytes)) {
      giveUpOne();
    }
    while (isDiskFilling()) {
      giveUp(holds.getFirst());
    }
    while (isTooMuch(keptBytes(), quotaBytes)) {
      giveUpOne();
    }
  }

  private boolean isTooMuch(long bytes, long quotaBytes) {
    return !holds.isEmpty()
        && (bytes - disk.shareOf(DiskRoom.Purpose.DELETES) > disk.roomBytes()
            || (holds.size() > 1 && quotaBytes >= 0 && bytes > quotaBytes));
  }

  /// Returns an upper bound for the disk space of the versions that are purged, but that the held
  /// states (open snapshots) still keep. Each version is counted once, for the last state that was
  /// taken before the version was purged.
  private long keptBytes() {
    long bytes = 0;
    long purged = account.sizes().purged();
    for (var hold : holds.reversed()) {
      bytes += Math.min(hold.storeBytes, purged - hold.purgedBytes);
      purged = hold.purgedBytes;
    }
    return bytes;
  }

  /// Whether the disk is short of room, and has lost too much free space since the oldest held
  /// state was taken. Small groups share an engine, so a state may also keep the versions of other
  /// groups, and the sizes of this store do not show that.
  private boolean isDiskFilling() {
    return !holds.isEmpty()
        && !disk.hasRoom()
        && holds.getFirst().freeBytes - disk.freeBytes() > disk.reserveBytes() / RESERVE_PART;
  }

  private void giveUpOne() {
    giveUp(holds.stream().min(Comparator.comparing(each -> each.use)).orElseThrow());
  }

  private static void giveUp(Hold hold) {
    hold.end();
    hold.giveUp.run();
  }
}
