package io.quorate.store.storage.spans;

import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.FeatureLevel;
import io.quorate.store.ReadCounter;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// Counts the engine's steps for lists that the cache should answer. `SpanModelTest` compares such
/// answers with a model.
class CachedSpansTest {
  private static final int KEYS = 2_000;

  private final ReadCounter engine = new ReadCounter();
  private StoreHarness store = withCacheOf(4 << 20);

  private StoreHarness withCacheOf(long bytes) {
    var limits = new StoreLimits(16 << 20, 4 << 20, 0, 256, 1 << 20, 4 * bytes, 128);
    return new StoreHarness(new HeapEngines(engine), limits);
  }

  private void writeAll(String value) {
    for (int i = 0; i < KEYS; i++) {
      store.put("k%05d".formatted(i * 7 % KEYS), value);
    }
    store.flush();
  }

  /// @return the engine's steps
  private long list(long revision, String expected) throws Exception {
    long before = engine.steps;
    var answers = new ArrayList<Outcome>();
    store
        .store
        .reads()
        .range(StoreHarness.parsed(rangeOf("k", "l").setRevision(revision)), answers::add);
    while (answers.isEmpty()) {
      store.reader.work();
      store.reader.handOver();
    }
    long steps = engine.steps - before;
    store.settle();
    assertThat(StoreHarness.Answer.of(answers.getFirst()).range().getKvsList())
        .hasSize(KEYS)
        .allMatch(each -> each.getValue().toStringUtf8().equals(expected));
    return steps;
  }

  private long cachedBytes() {
    return store.store.cachedSpanBytes();
  }

  @Test
  void listsStayCheapAfterRewritesAndAtOldRevisions() throws Exception {
    writeAll("0");
    assertThat(list(0, "0")).isGreaterThan(KEYS);
    for (int pass = 1; pass <= 10; pass++) {
      long old = store.store.revision();
      writeAll(String.valueOf(pass));
      assertThat(list(0, String.valueOf(pass))).isLessThan(KEYS / 20);
      assertThat(list(old, String.valueOf(pass - 1))).isLessThan(KEYS / 20);
    }
    assertThat(list(1 + KEYS, "0")).as("a revision that the cache has dropped").isGreaterThan(KEYS);
  }

  @Test
  void keyThatIsPutDuringALargeDeleteIsAbsentInBetween() throws Exception {
    store.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    writeAll("0");
    list(0, "0");
    store.delete("k", "l");
    long deleted = store.store.revision();
    store.put("k01999", "new");
    store.flush();
    store.settle();

    assertThat(store.range(rangeOf("k", "l").setRevision(deleted)).range().getKvsList()).isEmpty();
  }

  @Test
  void cacheStaysWithinItsBudgetAndKeepsWhatItHas() throws Exception {
    store = withCacheOf(32 << 10);
    writeAll("0");
    long cold = list(0, "0");
    assertThat(cachedBytes()).isBetween(16L << 10, 32L << 10);
    assertThat(list(0, "0")).isLessThan(cold * 4 / 5);
    writeAll("1");
    writeAll("2");
    list(0, "2");
    assertThat(cachedBytes()).isLessThan(48 << 10);
  }

  @Test
  void spansThatAreOnlyWrittenLeaveTheCache() throws Exception {
    writeAll("0");
    list(0, "0");
    assertThat(cachedBytes()).isPositive();
    for (int pass = 1; pass <= 20; pass++) {
      writeAll("1");
    }
    assertThat(cachedBytes()).isZero();
  }

  @Test
  void spansThatNobodyReadsLeaveTheCache() throws Exception {
    writeAll("0");
    list(0, "0");
    for (int second = 0; second < 600; second++) {
      assertThat(second > 200 || cachedBytes() > 0).isTrue();
      store.store.disk().retryWaitingWork();
      store.settle();
    }
    assertThat(cachedBytes()).isZero();
  }
}
