package io.quorate.store.storage.space;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.BackgroundJob;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.mvcc.VersionSum;
import org.jspecify.annotations.Nullable;

/// Counts the versions of a store that an earlier release or an import has written. It reads the
/// index of a snapshot in steps, while the [SpaceAccount] counts all later changes.
public final class Recount extends BackgroundJob {
  /// The number of index entries that one step of the recount reads.
  private static final int STEP = 4_096;

  private final SharedEngine engine;
  private final Worker storage;
  private final SpaceAccount account;

  private Engine.@Nullable Snapshot snapshot;

  /// The index entry at which the next step of the recount begins; null when the recount is at its
  /// end.
  private @Nullable Bytes next = Bytes.EMPTY;

  /// The versions that the [SpaceAccount] lacks, as far as they are counted yet. This is the sum of
  /// the versions read from the snapshot so far, minus the account's own sum at the time of the
  /// snapshot.
  private VersionSum missing = VersionSum.NONE;

  public Recount(SharedEngine engine, Worker storage, SpaceAccount account) {
    this.engine = engine;
    this.storage = storage;
    this.account = account;
  }

  @Override
  protected boolean isNeeded() {
    return !account.isSummed();
  }

  @Override
  protected void begin() {
    engine.run(storage, this::step, _ -> afterStep());
  }

  private void afterStep() {
    if (snapshot != null && (isStopped() || next == null)) {
      snapshot.close();
      snapshot = null;
    }
    end();
  }

  private Engine step(Engine in) {
    if (snapshot == null) {
      snapshot = in.snapshot();
      missing = account.sum().negated();
    }
    try (var index = snapshot.cursor(Engine.Family.IDX, requireNonNull(next), null)) {
      for (int i = 0; index.isValid() && i < STEP; index.next(), i++) {
        missing = missing.plus(VersionSum.of(Version.ofStored(index.value())));
      }
      next = index.isValid() ? index.key() : null;
    }
    if (next == null) {
      account.onCounted(missing);
    }
    return in;
  }
}
