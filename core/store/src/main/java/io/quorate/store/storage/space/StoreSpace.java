package io.quorate.store.storage.space;

import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.SharedEngine;
import java.util.function.LongSupplier;

/// The sizes of a store as its loop sees them. No method reads the disk.
public final class StoreSpace {
  private static final int PURGED_PART = 16;

  private final SharedEngine engine;
  private final Worker storage;
  private final SpaceAccount account;
  private final LongSupplier unflushedBytes;
  private final LongSupplier leaseBytes;

  /// The value of [SpaceAccount.Sizes#changed] when space was last reclaimed; negative until space
  /// is reclaimed for the first time.
  private long changedAtReclaim = -1;

  private long purgedAtReclaim;

  /// Creates the view of a store's sizes for the loop.
  ///
  /// @param unflushedBytes the counted size of the versions that are applied, but not written
  /// @param leaseBytes the counted size of the leases
  public StoreSpace(
      SharedEngine engine,
      Worker storage,
      SpaceAccount account,
      LongSupplier unflushedBytes,
      LongSupplier leaseBytes) {
    this.engine = engine;
    this.storage = storage;
    this.account = account;
    this.unflushedBytes = unflushedBytes;
    this.leaseBytes = leaseBytes;
  }

  /// Whether the size that is counted for the quota covers all versions. It does not until the
  /// versions that an earlier release has written have been counted.
  public boolean isCounted() {
    return account.sizes().isCounted();
  }

  /// The total size of all versions that are not purged, each counted with its key, its value and a
  /// fixed amount.
  public long countedBytes() {
    return account.sizes().counted() + unflushedBytes.getAsLong();
  }

  public long bytesOnDisk() {
    return account.sizes().onDisk() + unflushedBytes.getAsLong();
  }

  /// The size to which the quota applies.
  public long bytesInUse() {
    var sizes = account.sizes();
    long flushed = Math.min(sizes.inUse() + leaseBytes.getAsLong(), sizes.live());
    return flushed + unflushedBytes.getAsLong();
  }

  /// Measures the size on disk, which the engine also changes by itself.
  ///
  /// @param then runs on the loop
  public void measure(Runnable then) {
    engine.run(
        storage,
        in -> {
          account.measure();
          return in;
        },
        _ -> then.run());
  }

  /// Returns how many bytes of dead space are worth reclaiming by a rewrite. The result is 0 unless
  /// the store's size on disk exceeds twice the size that is counted for the quota, plus
  /// `slackBytes`.
  ///
  /// Long keys take more space than their counted size, so a store may exceed that limit even
  /// directly after a rewrite. Therefore the store must also have changed in proportion to its size
  /// since the last rewrite. Otherwise it would be rewritten again and again.
  public long deadBytes(long slackBytes) {
    var sizes = account.sizes();
    long counted = sizes.counted() + leaseBytes.getAsLong();
    long dead = sizes.onDisk() - sizes.held() - counted;
    boolean hasChanged =
        changedAtReclaim < 0
            || sizes.changed() - changedAtReclaim > Math.max(slackBytes, counted) / 4;
    return sizes.isCounted() && hasChanged && dead > counted + slackBytes ? dead : 0;
  }

  /// Returns the size, as counted for the quota, of the versions that were purged since space was
  /// last reclaimed. The result is 0 unless that size exceeds a sixteenth of the store plus
  /// `slackBytes`. On a disk that is short of room, that much purged data is worth rewriting the
  /// store's files.
  public long purgedBytes(long slackBytes) {
    var sizes = account.sizes();
    long purged = sizes.purged() - purgedAtReclaim;
    return purged > sizes.counted() / PURGED_PART + slackBytes ? purged : 0;
  }

  /// Records that the engine begins to reclaim the space of all versions that have been purged so
  /// far.
  public void onReclaim() {
    changedAtReclaim = account.sizes().changed();
    purgedAtReclaim = account.sizes().purged();
  }
}
