package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RangeRequest;
import io.quorate.api.RangeRequest.SortOrder;
import io.quorate.api.RangeRequest.SortTarget;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.FeatureLevel;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayList;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Compares reads with the simple model, in stores of up to 400 keys whose spans form a deep tree.
/// Spans are split, tightened and merged at random moments.
class SpanModelTest {
  private static final int KEYS = 400;
  private static final int STEPS = 1_500;

  private Random random = new Random(0);
  private NaiveStore naive = new NaiveStore();
  private StoreHarness store = new StoreHarness();

  @TestFactory
  Stream<DynamicTest> readsLikeTheModel() {
    return IntStream.range(0, Integer.getInteger("span.seeds", 12))
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> history(seed)));
  }

  private void history(int seed) throws Exception {
    random = new Random(seed);
    naive = new NaiveStore();
    int loopKeys = 8 << random.nextInt(3);
    var limits = new StoreLimits(1 << 20, 4_000, 4_000, 20, 1 << 20, 1 << 20, loopKeys);
    store = new StoreHarness(new HeapEngines(), limits);
    if (seed % 2 == 1) { // large deletes become pending
      store.entry(StoreHarness.raiseLevel(FeatureLevel.UNDERSTOOD));
    }
    for (int step = 0; step < STEPS; step++) {
      int choice = random.nextInt(200);
      if (choice == 0) {
        store.flush();
        store.crash("1");
      } else if (choice < 3) {
        long revision = retainedRevision();
        naive.compact(revision);
        store.compact(revision);
      } else if (choice < 40) {
        store.storage.work();
        store.storage.handOver();
      } else if (choice < 70) {
        read();
      } else if (choice < 75) {
        writeAndRead();
      } else if (choice < 105) {
        int first = random.nextInt(KEYS);
        int count = random.nextInt(20) == 0 ? random.nextInt(KEYS / 4) : 1;
        var request = StoreHarness.deleteOf(key(first), key(first + count));
        naive.delete(request.build());
        store.delete(request);
      } else {
        var request = StoreHarness.putOf(anyKey(), "v" + step);
        naive.put(request.build());
        store.put(request);
      }
    }
  }

  /// Makes several range reads at one revision, often with the same range end, like the pages of a
  /// list. The storage worker runs between the request and the read, so the spans may be ahead of
  /// that revision.
  private void read() throws Exception {
    var request = anyRange().setRevision(random.nextBoolean() ? 0 : retainedRevision());
    do {
      long at = request.getRevision() > 0 ? request.getRevision() : naive.revision();
      var answers = new ArrayList<Outcome>();
      store.store.reads().range(StoreHarness.parsed(request), answers::add);
      while (answers.isEmpty()) {
        var worker = random.nextBoolean() ? store.storage : store.reader;
        worker.work();
        worker.handOver();
      }
      assertThat(StoreHarness.Answer.of(answers.getFirst()).range())
          .as("%s", request)
          .isEqualTo(naive.range(request.build(), at));
      request.setKey(StoreHarness.bytes(anyKey()));
    } while (random.nextBoolean());
  }

  private void writeAndRead() throws Exception {
    var request =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(StoreHarness.putOf("k2005", "new")))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestDeleteRange(StoreHarness.deleteOf(key(100), key(105))))
            .addSuccess(RequestOp.newBuilder().setRequestRange(anyRange()));
    assertThat(store.txn(request).txn()).isEqualTo(naive.txn(request.build()).response());
  }

  private RangeRequest.Builder anyRange() {
    var request =
        StoreHarness.rangeOf(
                random.nextBoolean() ? key(0) : anyKey(), random.nextBoolean() ? "\0" : anyKey())
            .setLimit(random.nextInt(6))
            .setCountOnly(random.nextInt(8) == 0);
    if (random.nextInt(3) > 0) {
      request.setSortTarget(SortTarget.forNumber(random.nextInt(5)));
      request.setSortOrder(SortOrder.forNumber(random.nextInt(3)));
    }
    long revision = 1 + random.nextLong(naive.revision());
    return switch (random.nextInt(10)) {
      case 0 -> request.setMinCreateRevision(revision);
      case 1 -> request.setMaxCreateRevision(revision);
      case 2 -> request.setMinModRevision(revision);
      case 3 -> request.setMaxModRevision(revision);
      default -> request;
    };
  }

  private long retainedRevision() {
    return Math.max(Math.max(1, naive.compacted()), naive.revision() - random.nextInt(200));
  }

  private String anyKey() {
    return key(random.nextInt(KEYS));
  }

  private static String key(int number) {
    return "k%03d".formatted(number);
  }
}
