package io.quorate.client.core.machine;

import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.RegisteredKey;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Publishes the position of a machine's copy in the copy's key, for as long as the copy lags. A
/// copy lags if it has not applied all that the log contained one interval ago. A copy that keeps
/// up writes nothing, and an idle copy does not even read.
final class LagReport {
  private static final long INTERVAL = 2 * Loop.SECOND;

  private final Task life;
  private final RegisteredKey key;
  private final Reads reads;
  private final Supplier<Place> followed;
  private final LongSupplier applied;

  /// The last [CopyEntry] that was sent to the store, and whether the copy's key is known to hold
  /// it.
  private CopyEntry entry;

  private boolean isStored = true;

  /// The [Place] in the log that the copy had received at the last lag check, and the number of
  /// bundles in the log at that check.
  private Place got;

  private long length;

  /// Creates the reporter for one copy of a machine.
  ///
  /// @param followed returns how far the copy has received the log
  /// @param applied returns the position of the last command that the copy's machine has applied
  LagReport(
      Task life,
      RegisteredKey key,
      CopyEntry entry,
      Reads reads,
      Supplier<Place> followed,
      LongSupplier applied) {
    this.life = life;
    this.key = key;
    this.entry = entry;
    this.reads = reads;
    this.followed = followed;
    this.applied = applied;
    this.got = followed.get();
  }

  /// Starts the periodic checks whether the copy lags. Called when the copy has caught up with the
  /// log.
  void begin() {
    report(false).whenEnded(this::checkLater);
  }

  private void checkLater() {
    life.after(INTERVAL, () -> check().whenEnded(this::checkLater));
  }

  private Promise<Done> check() {
    var now = followed.get();
    boolean lags = now.bundles() < length || applied.getAsLong() < got.position();
    boolean isIdle = !lags && now.equals(got);
    got = now;
    return isIdle ? report(false) : report(lags).then(done -> readLength());
  }

  private Promise<Done> readLength() {
    return reads
        .logLength(life.restarted())
        .map(bundles -> {
          length = bundles;
          return Done.DONE;
        });
  }

  private Promise<Done> report(boolean lags) {
    var next = entry.with(lags ? OptionalLong.of(applied.getAsLong()) : OptionalLong.empty());
    if (isStored && next.equals(entry)) {
      return Promise.done();
    }
    entry = next;
    isStored = false;
    return key.update(life.restarted(), next.encode())
        .map(exists -> {
          isStored = exists;
          return Done.DONE;
        });
  }
}
