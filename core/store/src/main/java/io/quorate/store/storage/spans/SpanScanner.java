package io.quorate.store.storage.spans;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.BackgroundJob;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.spans.SpanTree.Span;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Scans spans in the background to renew their summaries. It works in short steps on the storage
/// worker, so no write happens during a step.
///
/// - A span that is unknown or has grown to twice its size is split.
/// - Revision bounds that have become wider than necessary (*loose*) are tightened once they have
///   slowed a read.
/// - After a compaction, small neighbours are merged.
public final class SpanScanner extends BackgroundJob {
  /// One step of the scan reads about `STEP_SPANS * spanKeys` keys, which is this many spans of the
  /// usual size.
  private static final int STEP_SPANS = 16;

  /// A step of the scan also ends after this many bytes of keys, because a key may be as long as a
  /// request.
  private static final long STEP_BYTES = 1 << 20;

  private final SharedEngine engine;
  private final Worker storage;
  private final Spans spans;
  private final int spanKeys;
  private final LongSupplier purged;

  /// The revision of the last compaction after which small neighbouring spans were merged.
  private long merged;

  /// The key range in which revision bounds that are too wide remain to be tightened; null if there
  /// is none.
  private @Nullable KeyRange loose;

  /// Creates the job that scans the spans of one store.
  ///
  /// @param spanKeys the number of keys in a new span
  /// @param purged the last compaction whose discarded versions have left the engine
  public SpanScanner(
      SharedEngine engine, Worker storage, Spans spans, int spanKeys, LongSupplier purged) {
    this.engine = engine;
    this.storage = storage;
    this.spans = spans;
    this.spanKeys = spanKeys;
    this.purged = purged;
    this.merged = purged.getAsLong();
  }

  @Override
  protected boolean isNeeded() {
    return purged.getAsLong() > merged
        || loose != null
        || spans.loose() != null
        || isHeavy(spans.tree().summary());
  }

  @Override
  protected void begin() {
    if (loose == null && spans.loose() != null) {
      loose = spans.loose();
      spans.forgetLoose();
    }
    long compaction = purged.getAsLong();
    boolean mustMerge = compaction > merged;
    merged = compaction;
    var toTighten = Optional.ofNullable(loose);
    engine.run(
        storage,
        in -> {
          if (mustMerge) {
            merge(compaction);
          }
          return new Step(in).run(toTighten);
        },
        rest -> {
          loose = rest.orElse(null);
          end();
        });
  }

  private boolean isHeavy(Summary summary) {
    return summary.weight() > 2L * spanKeys;
  }

  /// Merges small neighbouring spans, but only in pairs. Spans must grow slowly, because for a
  /// while a scan of a span still has to skip the engine's tombstones of purged keys.
  private void merge(long compaction) {
    spans.onCompaction(compaction);
    var result = new ArrayList<Span>();
    boolean isLastSingle = false;
    for (var span : spans.tree().spans()) {
      var summary = span.summary();
      if (summary.stableSince() < compaction) {
        summary = summary.withWeight(summary.live());
      }
      if (isLastSingle && summary.weight() <= spanKeys - result.getLast().summary().weight()) {
        var last = result.removeLast();
        var keys = new KeyRange(last.keys().from(), span.keys().to(), false);
        result.add(new Span(keys, last.summary().plus(summary)));
        isLastSingle = false;
      } else {
        result.add(new Span(span.keys(), summary, span.cached()));
        isLastSingle = summary.isKnown();
      }
    }
    spans.replace(SpanTree.of(result));
  }

  private final class Step {
    private final EngineKeys keys;

    /// The summary of a span without keys. It is not valid for revisions before the last
    /// compaction, because keys that were deleted before that compaction may have left no trace.
    private final Summary none;

    private long keysLeft = (long) STEP_SPANS * spanKeys;
    private long bytesLeft = STEP_BYTES;

    Step(Engine engine) {
      this.keys = new EngineKeys(engine);
      long compacted = Math.max(0, Meta.revisions(engine).compacted());
      this.none = new Summary(0, 0, compacted, Interval.NONE, Interval.NONE, false);
    }

    /// Does one step of scanning: it splits unknown and overgrown spans first, and then tightens
    /// revision bounds that are too wide.
    ///
    /// @param toTighten the key range in which to tighten bounds
    /// @return the part of that range that remains to be done
    Optional<KeyRange> run(Optional<KeyRange> toTighten) {
      var rest = toTighten.orElse(null);
      while (!isOver()) {
        var heavy = spans.tree().first(KeyRange.ALL, SpanScanner.this::isHeavy);
        if (heavy != null) {
          scan(heavy);
          continue;
        }
        var next = rest == null ? null : spans.tree().first(rest, Summary::isLoose);
        if (rest == null || next == null) {
          return Optional.empty();
        }
        var end = scan(next);
        rest = end == null ? null : new KeyRange(end, rest.to(), false);
      }
      return Optional.ofNullable(rest);
    }

    private boolean isOver() {
      return keysLeft <= 0 || bytesLeft <= 0;
    }

    /// Scans the keys of a span, and replaces the span by one or more spans with exact summaries.
    /// If the step reaches its limit first, the unscanned rest becomes a span that keeps what was
    /// known about it.
    ///
    /// @return the end of the scanned keys
    private @Nullable Bytes scan(Span span) {
      var parts = new ArrayList<Span>();
      var from = span.keys().from();
      var summary = none;
      var rest = span.summary();
      keysLeft--;
      try (var walk = keys.walkWithDeleted(span.keys())) {
        while (walk.next()) {
          if (summary.weight() == spanKeys) {
            var cut = walk.key().compact();
            parts.add(new Span(new KeyRange(from, cut, false), summary));
            rest = rest.without(summary.live(), summary.weight());
            from = cut;
            summary = none;
            if (isOver()) {
              parts.add(new Span(new KeyRange(cut, span.keys().to(), false), rest));
              spans.replace(spans.tree().split(parts));
              return cut;
            }
          }
          summary = summary.plus(Summary.of(walk.version()));
          keysLeft--;
          bytesLeft -= walk.key().length();
        }
      }
      require(
          !rest.isKnown() || rest.live() == summary.live(),
          "a span should have %s live keys, but has %s",
          rest.live(),
          summary.live());
      var cached = parts.isEmpty() ? span.cached() : null;
      parts.add(new Span(new KeyRange(from, span.keys().to(), false), summary, cached));
      spans.replace(spans.tree().split(parts));
      return span.keys().to();
    }
  }
}
