package io.quorate.store.storage.spans;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.BackgroundJob;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Keys.Found;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.PendingDeletes;
import java.util.List;

/// Caches the spans that reads have scanned, and drops those that nobody reads any more. It works
/// in short steps on the storage worker, so no write happens during a step.
public final class SpanLoader extends BackgroundJob {
  private static final int STEP_SPANS = 4;
  private static final int SECONDS_PER_AGING = 60;

  private final SharedEngine engine;
  private final Worker storage;
  private final Spans spans;
  private int seconds;

  public SpanLoader(SharedEngine engine, Worker storage, Spans spans) {
    this.engine = engine;
    this.storage = storage;
    this.spans = spans;
  }

  /// Advances the timer that ages the cached spans, and starts the job if it has work. Call this
  /// method about once a second.
  public void tick() {
    seconds += spans.cachedBytes() > 0 ? 1 : 0;
    startIfNeeded();
  }

  @Override
  protected boolean isNeeded() {
    return seconds >= SECONDS_PER_AGING || spans.hasWanted();
  }

  @Override
  protected void begin() {
    boolean ages = seconds >= SECONDS_PER_AGING;
    seconds = ages ? 0 : seconds;
    engine.run(
        storage,
        from -> {
          if (ages) {
            spans.uncache(KeyRange.ALL, cached -> !cached.staysAfterAging());
          }
          spans.takeWanted(STEP_SPANS).forEach(key -> load(key, from));
          return this;
        },
        _ -> end());
  }

  private void load(Bytes key, Engine from) {
    var span = spans.tree().first(KeyRange.of(key, Bytes.EMPTY), _ -> true);
    if (span == null
        || span.cached() != null
        || !span.summary().isKnown()
        || PendingDeletes.of(from).mayHide(span.keys(), Keys.NEWEST)) {
      return;
    }
    var keys = new EngineKeys(from);
    var versions = keys.versions(span.keys(), CachedSpan.VERSIONS + 1, CachedSpan.MAX_BYTES / 2);
    if (versions != null) {
      long compacted = Meta.revisions(from).compacted();
      spans.cache(span.with(CachedSpan.of(withValues(versions, keys), compacted)));
    }
  }

  private static List<Found> withValues(List<Found> versions, EngineKeys keys) {
    var small = versions.stream().filter(SpanLoader::hasSmallValue).toList();
    var keyValues = keys.retainedKeyValues(small).iterator();
    return versions.stream()
        .map(each ->
            hasSmallValue(each) ? new Found(each.key(), each.version(), keyValues.next()) : each)
        .toList();
  }

  private static boolean hasSmallValue(Found found) {
    return !found.version().isDelete() && found.version().size() <= CachedSpan.MAX_VALUE_BYTES;
  }

  /// Stops the job, and gives the store's part of the [SpanBudget] back.
  @Override
  public void stop() {
    super.stop();
    spans.leaveBudget();
  }
}
