package io.quorate.store.storage.spans;

import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.store.StoreHarness;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A reader is slow between taking a snapshot and taking the spans, so the spans are ahead of it.
class LateViewTest {
  private static final int KEYS = 100;

  private final HeapEngines engines = new HeapEngines();
  private final StoreHarness store = new StoreHarness(engines, StoreLimits.DEFAULT);

  @Test
  void countIsThatOfTheSnapshotAfterItsKeysWerePurged() {
    store.fill("k", KEYS);
    store.flush();
    var before = engines.open("1").snapshot();

    store.crash("1");
    store.delete("k000010", "k000090");
    store.put("other", "value");
    store.compact(store.store.revision());
    store.settle();
    store.flush();

    var engine = new SharedEngine(engines, store.storage, "1", engines.open("1"));
    var spans = new Spans(store.store.revision());
    new SpanScanner(engine, store.storage, spans, 4, () -> 0).startIfNeeded();
    store.settle();

    var all = StoreHarness.parsed(rangeOf("k", "l")).keys();
    assertThat(spans.view(engine.engine()).keys().count(all, Keys.NEWEST)).isEqualTo(KEYS - 80);
    assertThat(spans.view(before).keys().count(all, Keys.NEWEST)).isEqualTo(KEYS);
  }

  /// A group that follows an etcd gets a large revision in several flushes.
  @Test
  void cachedSpanDoesNotShowTheRestOfARevision() {
    store.fill("k", KEYS);
    store.flush();
    var engine = new SharedEngine(engines, store.storage, "1", engines.open("1"));
    long revision = store.store.revision();
    var spans = new Spans(revision);
    spans.useBudget(new SpanBudget(1 << 20));
    new SpanScanner(engine, store.storage, spans, 4, () -> 0).startIfNeeded();
    store.settle();
    var all = StoreHarness.parsed(rangeOf("k", "l")).keys();
    var before = engine.engine().snapshot();
    Keys.count(spans.view(before).keys().walk(all, Keys.NEWEST));
    new SpanLoader(engine, store.storage, spans).startIfNeeded();
    store.settle();
    assertThat(spans.cachedBytes()).isPositive();

    var version = new Version(revision, KEYS, revision, 1, 0);
    var rest = new Change(Bytes.utf8("k000050x"), version, Bytes.EMPTY, null, null);
    spans.beforeFlush(List.of(rest), List.of(), revision);

    assertThat(Keys.count(spans.view(before).keys().walk(all, Keys.NEWEST))).isEqualTo(KEYS);
  }
}
