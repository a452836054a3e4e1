package io.quorate.store.storage.space;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.FeatureLevel;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.VersionSum;

/// The sizes of the data in an engine. Only the thread that writes to the engine may change them,
/// because a measurement may read the disk. Any thread may ask for them.
public final class SpaceAccount {
  /// The sizes of an engine's data at one moment, in bytes. The sizes on disk include all writes
  /// since they were last measured.
  ///
  /// @param counted the counted size of all versions; meaningless unless `isCounted`
  /// @param onDisk the size on disk, including dead space and `held`
  /// @param held the size of obsolete files that are kept until a read ends
  /// @param live `onDisk` without the dead space that the engine reports
  /// @param changed the counted size of all versions that were written or purged since the engine
  ///   was opened
  /// @param purged the part of `changed` that was purged
  public record Sizes(
      boolean isCounted,
      long counted,
      long onDisk,
      long held,
      long live,
      long changed,
      long purged) {
    /// The size to which a quota applies.
    public long inUse() {
      return isCounted ? Math.min(counted, live) : live;
    }
  }

  private final Engine engine;
  private final long unmeasuredLimit;

  private volatile Sizes sizes;
  private long unmeasuredBytes;
  private long featureLevel;

  /// The count and total size of the versions. It covers all versions if [#isSummed] is set.
  /// Otherwise it lacks the versions that were written before the engine was opened.
  private VersionSum sum;

  private volatile boolean isSummed;

  /// Creates the account from the sizes that the engine has stored.
  ///
  /// @param unmeasuredLimit the disk is measured again whenever this many bytes have been written
  public SpaceAccount(Engine engine, long unmeasuredLimit) {
    this.engine = engine;
    this.unmeasuredLimit = unmeasuredLimit;
    var stored = Meta.countedBytes(engine);
    boolean isEmpty = Meta.revisions(engine).newest() == 1;
    var storedSum = Meta.versionSum(engine);
    this.sum = storedSum == null ? VersionSum.NONE : storedSum;
    this.isSummed = storedSum != null || isEmpty;
    this.sizes = measured(stored.isPresent() || isEmpty, stored.orElse(0), 0, 0);
  }

  public Sizes sizes() {
    return sizes;
  }

  /// Writes a batch to the engine, together with the updated total size of the versions.
  ///
  /// @param versions the versions that the batch adds, minus those that it purges
  public void write(Batch batch, VersionSum versions) {
    var before = sizes;
    sum = sum.plus(versions);
    long change = versions.countedBytes();
    long counted = before.counted + change;
    if (before.isCounted) {
      require(counted >= 0, "the store purges %s bytes, but has only %s", -change, before.counted);
      addCount(batch, counted);
    }
    engine.write(batch);

    long added = Math.max(0, change);
    long changed = before.changed + Math.abs(change);
    long purged = before.purged + Math.max(0, -change);
    unmeasuredBytes += added;
    sizes =
        unmeasuredBytes >= unmeasuredLimit
            ? measured(before.isCounted, counted, changed, purged)
            : new Sizes(
                before.isCounted,
                counted,
                before.onDisk + added,
                before.held,
                before.live + added,
                changed,
                purged);
  }

  private void addCount(Batch batch, long counted) {
    if (!FeatureLevel.REVISION_FLOOR.isReachedAt(featureLevel)) {
      featureLevel = Meta.featureLevel(engine);
    }
    if (FeatureLevel.ACCOUNTS.isReachedAt(featureLevel)) {
      Meta.putCountedBytes(batch, counted);
    }
    if (isSummed && FeatureLevel.REVISION_FLOOR.isReachedAt(featureLevel)) {
      Meta.putVersionSum(batch, sum);
    }
  }

  public void measure() {
    var before = sizes;
    sizes = measured(before.isCounted, before.counted, before.changed, before.purged);
  }

  private Sizes measured(boolean isCounted, long counted, long changed, long purged) {
    unmeasuredBytes = 0;
    var disk = engine.diskUse();
    return new Sizes(isCounted, counted, disk.all(), disk.held(), disk.live(), changed, purged);
  }

  boolean isSummed() {
    return isSummed;
  }

  VersionSum sum() {
    return sum;
  }

  /// Completes the size that is counted for the quota with the result of a [Recount].
  ///
  /// @param missing the versions that the engine had before this account was created
  void onCounted(VersionSum missing) {
    var before = sizes;
    sum = sum.plus(missing);
    isSummed = true;
    sizes = measured(true, sum.countedBytes(), before.changed, before.purged);
    write(new Batch(), VersionSum.NONE);
  }
}
