package io.quorate.store.storage.cache;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.BackgroundJob;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys.Found;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads the live versions of all keys into the cache, in the background. If all of them fit, no
/// put has to read the previous version from the engine.
///
/// Runs when the store is opened, and again after the cache was cleared. Stops if there is not
/// enough space.
public final class VersionCacheLoader extends BackgroundJob {
  /// The maximum number of keys, including deleted ones, that one step of loading reads. Steps are
  /// short so that other reads do not wait long.
  private static final int STEP = 1000;

  /// A step of loading also ends after this many bytes of keys, because a key may be as long as a
  /// request.
  private static final long STEP_BYTES = 1 << 20;

  /// The number of ticks (about a second each) by which loading the cache is postponed after a
  /// snapshot from another replica is installed. A replica usually catches up with its group in
  /// that time.
  private static final int POSTPONED_TICKS = 5;

  /// The result of one step of loading.
  ///
  /// @param next the key at which the next step starts; null after the last step
  private record Step(List<Found> live, @Nullable Bytes next) {}

  private final SharedEngine engine;
  private final Worker reader;
  private final LiveKeyCache cache;
  private int ticksToWait;

  public VersionCacheLoader(SharedEngine engine, Worker reader, LiveKeyCache cache) {
    this.engine = engine;
    this.reader = reader;
    this.cache = cache;
  }

  /// Delays loading by a few seconds, so that more urgent work comes first.
  public void postpone() {
    ticksToWait = POSTPONED_TICKS;
  }

  /// Counts down the delay of a postponed load, and starts loading when it is over. This is called
  /// about once a second.
  public void tick() {
    if (ticksToWait > 0 && --ticksToWait == 0) {
      startIfNeeded();
    }
  }

  @Override
  protected boolean isNeeded() {
    return ticksToWait == 0 && cache.needsLoading();
  }

  @Override
  protected void begin() {
    cache.onLoadStart();
    loadFrom(Bytes.EMPTY);
  }

  private void loadFrom(Bytes from) {
    engine.run(reader, in -> read(in, from), this::onStep);
  }

  private static Step read(Engine in, Bytes from) {
    var live = new ArrayList<Found>();
    int passed = 0;
    long bytes = 0;
    try (var walk = new EngineKeys(in).walkWithDeleted(new KeyRange(from, null, false))) {
      while (walk.next()) {
        if (passed == STEP || bytes >= STEP_BYTES) {
          return new Step(live, walk.key());
        }
        passed++;
        bytes += walk.key().length();
        if (!walk.version().isDelete()) {
          live.add(new Found(walk.key(), walk.version()));
        }
      }
    }
    return new Step(live, null);
  }

  private void onStep(Step step) {
    for (var each : step.live) {
      cache.onLoaded(each.key(), each.version());
    }
    cache.onUse();
    if (step.next != null && cache.isLoading() && !isStopped()) {
      loadFrom(step.next);
      return;
    }
    if (step.next == null) {
      cache.onLoadEnd();
    }
    end();
  }
}
