package io.quorate.client.core.machine;

import io.quorate.api.KVGrpc;
import io.quorate.api.RangeResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.RegisteredKey;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/// Registers the highest version that a copy supports. While that is above the machine's version,
/// the copy checks regularly whether all other copies support a higher one too, and then raises the
/// version.
///
/// A copy with older code may register too late to keep the version from rising. It then stops when
/// it reaches the version change in the log.
final class Versions {
  /// The time to live of the lease on a copy's key. A crashed copy keeps the version from rising
  /// for this time.
  private static final long LEASE_SECONDS = 10;

  private static final long CHECK_INTERVAL = Loop.SECOND;

  private final Task life;
  private final int highest;
  private final IntSupplier current;
  private final IntConsumer raise;

  /// Creates the version check for one copy of a machine.
  ///
  /// @param current returns the machine's current version
  Versions(Task life, int highest, IntSupplier current, IntConsumer raise) {
    this.life = life;
    this.highest = highest;
    this.current = current;
    this.raise = raise;
  }

  static Promise<RegisteredKey> register(Task task, long copy, CopyEntry entry) {
    return RegisteredKey.begin(
        task,
        MachineKeys.ofCopy(copy),
        new Acquirable.Claim(entry.encode(), LEASE_SECONDS),
        RegisteredKey.AtExit.KEEP);
  }

  void keepChecking() {
    if (current.getAsInt() < highest) {
      var copies = life.read(KVGrpc.getRangeMethod(), MachineKeys.COPIES.range().build());
      copies.handle(this::onCopies, why -> {});
      copies.whenEnded(() -> life.after(CHECK_INTERVAL, this::keepChecking));
    }
  }

  private void onCopies(RangeResponse copies) {
    int common = copies.getKvsList().stream().mapToInt(Versions::of).reduce(highest, Math::min);
    if (common > current.getAsInt()) {
      raise.accept(common);
    }
  }

  /// The highest version that a copy supports. It is 0 for an unreadable key, which keeps the
  /// version from rising.
  private static int of(KeyValue copy) {
    return CopyEntry.decode(copy.getValue()).version();
  }
}
