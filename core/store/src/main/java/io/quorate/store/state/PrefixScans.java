package io.quorate.store.state;

import static java.util.Objects.requireNonNullElse;

import io.quorate.api.errors.Failure;
import io.quorate.store.storage.space.PrefixTally;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the [PrefixScan]s of a state on the background reader. Each step waits behind the reads
/// that have arrived during the previous step.
public final class PrefixScans {
  /// The limit on concurrent scans, because each scan delays the group's other background reads by
  /// one step.
  static final int MAX_RUNNING = 4;

  private final SnapshotReads reads;
  private final Supplier<@Nullable Failure> deletion;
  private int running;
  private boolean isStopped;

  PrefixScans(SnapshotReads reads, Supplier<@Nullable Failure> deletion) {
    this.reads = reads;
    this.deletion = deletion;
  }

  void stop() {
    isStopped = true;
  }

  /// Runs a scan that includes everything applied so far. It fails if it is abandoned, or if the
  /// state is closed or replaced.
  public void run(
      PrefixScan scan,
      BooleanSupplier isAbandoned,
      Consumer<PrefixTally.Result> done,
      Consumer<Failure> failed) {
    if (isStopped || running >= MAX_RUNNING) {
      failed.accept(failure());
    } else {
      running++;
      // The scan begins with a read that does nothing, only to wait until the memtable is flushed.
      // The steps of the scan do not wait for a flush, because each of them would force one.
      reads.submitInBackground(_ -> true, _ -> step(scan, isAbandoned, done, failed));
    }
  }

  private void step(
      PrefixScan scan,
      BooleanSupplier isAbandoned,
      Consumer<PrefixTally.Result> done,
      Consumer<Failure> failed) {
    if (isStopped || isAbandoned.getAsBoolean()) {
      running--;
      failed.accept(failure());
      return;
    }
    reads.continueInBackground(
        scan::step,
        hasMore -> {
          if (hasMore) {
            step(scan, isAbandoned, done, failed);
          } else {
            running--;
            done.accept(scan.finish());
          }
        });
  }

  private Failure failure() {
    return isStopped
        ? requireNonNullElse(deletion.get(), Failure.OUT_OF_SERVICE)
        : Failure.TOO_MANY_REQUESTS;
  }
}
