package io.quorate.store.storage.spans;

import static io.quorate.store.StoreHarness.putOf;
import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Compare;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeRequest.SortOrder;
import io.quorate.api.RangeRequest.SortTarget;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.store.ReadCounter;
import io.quorate.store.StoreHarness;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the engine's steps for the same read in a store, and in one that is ten times as large.
class ReadCostTest {
  private static final int FEW = 1_000;
  private static final int MANY = 10 * FEW;

  /// Spans have 16 keys.
  private static final StoreLimits LIMITS =
      new StoreLimits(16 << 20, 4 << 20, 16 << 20, 256, 1 << 20, 16 << 20, 128);

  /// A budget of engine steps: enough to scan six spans of the largest size, in which each key has
  /// two entries.
  private static final int FEW_SPANS = 6 * 32 * 2;

  private static final class Counted extends ReadCounter {
    final StoreHarness store;
    final Random random = new Random(1);

    /// The live keys of the prefix `k`, the oldest first.
    final ArrayDeque<String> keys = new ArrayDeque<>();

    /// @param isShuffled whether keys are created in random order
    Counted(int count, boolean isShuffled) {
      store = new StoreHarness(new HeapEngines(this), LIMITS);
      var names = new ArrayList<>(IntStream.range(0, count).mapToObj("k%06d"::formatted).toList());
      if (isShuffled) {
        Collections.shuffle(names, random);
      }
      store.put("a", "before");
      store.put("z", "behind");
      names.forEach(this::create);
      store.flush();
    }

    void create(String key) {
      store.put(key, "value");
      keys.addLast(key);
    }

    void deleteAllBut(int left) {
      while (keys.size() > left) {
        store.delete(keys.removeFirst());
      }
      store.flush();
    }

    long cost(RangeRequest.Builder request) {
      long before = steps;
      assertThat(store.range(request).failure()).isNull();
      return steps - before;
    }
  }

  private static RangeRequest.Builder all() {
    return rangeOf("k", "l");
  }

  private static RangeRequest.Builder best(SortTarget target, SortOrder order) {
    return all().setLimit(1).setSortTarget(target).setSortOrder(order);
  }

  private static RangeRequest.Builder oldest() {
    return best(SortTarget.CREATE, SortOrder.ASCEND);
  }

  private static void assertCheap(Counted counted) {
    var reads = new ArrayList<>(List.of(all().setCountOnly(true), all().setLimit(1)));
    for (var target : List.of(SortTarget.KEY, SortTarget.CREATE, SortTarget.MOD)) {
      reads.add(best(target, SortOrder.ASCEND));
      reads.add(best(target, SortOrder.DESCEND));
    }
    reads.add(all().setMinModRevision(counted.store.store.revision() - 1));
    for (var read : reads) {
      assertThat(counted.cost(read)).as("%s", read).isLessThan(FEW_SPANS);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {FEW, MANY})
  void countsAndLimitedReadsScanFewSpans(int keys) {
    var counted = new Counted(keys, true);
    assertCheap(counted);

    counted.store.crash("1");
    counted.store.settle();
    assertCheap(counted);
  }

  @ParameterizedTest
  @ValueSource(ints = {FEW, MANY})
  void deletedKeysAreSkipped(int keys) {
    var counted = new Counted(keys, false);
    counted.deleteAllBut(10);
    assertCheap(counted);
    assertThat(counted.cost(all())).isLessThan(FEW_SPANS);

    counted.store.compact(counted.store.store.revision());
    counted.store.flush();
    assertCheap(counted);
  }

  @ParameterizedTest
  @ValueSource(ints = {FEW, MANY})
  void headOfAQueueWithRandomNamesScansFewSpans(int keys) throws Exception {
    var counted = new Counted(keys, true);
    counted.deleteAllBut(keys / 2);
    counted.cost(oldest()); // finds the bounds loose
    long before = counted.steps;
    int rounds = 200;
    for (int i = 0; i < rounds; i++) {
      var head = counted.store.range(oldest()).range();
      assertThat(StoreHarness.text(head.getKvs(0).getKey())).isEqualTo(counted.keys.getFirst());
      assertThat(head.getCount()).isEqualTo(counted.keys.size());
      counted.store.delete(counted.keys.removeFirst());
      counted.create("k%06d-%d".formatted(counted.random.nextInt(keys), i));
    }
    assertThat((counted.steps - before) / rounds).isLessThan(FEW_SPANS);
  }

  @ParameterizedTest
  @ValueSource(ints = {FEW, MANY})
  void countsInTransactionsScanFewSpans(int keys) throws Exception {
    var counted = new Counted(keys, true);
    var count = RequestOp.newBuilder().setRequestRange(all().setCountOnly(true));
    long before = counted.steps;
    var read = counted.store.read(TxnRequest.newBuilder().addSuccess(count)).txn();
    assertThat(read.getResponses(0).getResponseRange().getCount()).isEqualTo(keys);
    assertThat(counted.steps - before).isLessThan(FEW_SPANS);

    var put = RequestOp.newBuilder().setRequestPut(putOf("k-new", "value"));
    before = counted.steps;
    var written =
        counted.store.txn(TxnRequest.newBuilder().addSuccess(put).addSuccess(count)).txn();
    assertThat(written.getResponses(1).getResponseRange().getCount()).isEqualTo(keys + 1);
    assertThat(counted.steps - before).isLessThan(FEW_SPANS + 4 * LIMITS.loopKeys());
  }

  @Test
  void transactionThatListsManyKeysScansThemOnlyOnce() throws Exception {
    var counted = new Counted(FEW, true);
    var list = RequestOp.newBuilder().setRequestRange(all());
    var put = RequestOp.newBuilder().setRequestPut(putOf("other", "value"));
    counted.cost(all()); // fills the cache
    counted.store.settle();
    long before = counted.steps;

    var written = counted.store.txn(TxnRequest.newBuilder().addSuccess(list).addSuccess(put)).txn();

    assertThat(written.getResponses(0).getResponseRange().getKvsCount()).isEqualTo(FEW);
    assertThat(counted.steps - before).isLessThan(LIMITS.loopKeys() / 2);
  }

  @Test
  void compareAndSwapReadsTheValueOnlyIfItFails() throws Exception {
    var counted = new Counted(10, false);
    counted.store.flush();
    long before = counted.steps;
    assertThat(counted.store.txn(swap("k000001", 1)).txn().getSucceeded()).isTrue();
    assertThat(counted.steps).isEqualTo(before);

    var failed = counted.store.txn(swap("k000002", 7)).txn();
    assertThat(failed.getResponses(0).getResponseRange().getKvs(0).getValue().toStringUtf8())
        .isEqualTo("value");
    assertThat(counted.steps).isGreaterThan(before);
  }

  private static TxnRequest.Builder swap(String key, long version) {
    return TxnRequest.newBuilder()
        .addCompare(Compare.newBuilder().setKey(StoreHarness.bytes(key)).setVersion(version))
        .addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key, "new")))
        .addFailure(RequestOp.newBuilder().setRequestRange(rangeOf(key, "")));
  }

  @Test
  void pagedListGrowsLinearlyBesideWrites() throws Exception {
    assertThat(costOfPagedList(MANY)).isLessThan(13 * costOfPagedList(FEW));
  }

  private static long costOfPagedList(int keys) throws Exception {
    var counted = new Counted(keys, true);
    long revision = counted.store.store.revision();
    long cost = 0;
    int listed = 0;
    var from = "k";
    while (listed < keys) {
      for (int i = 0; i < 10; i++) {
        counted.store.delete(counted.keys.removeFirst());
        counted.create("k%06d-%d".formatted(counted.random.nextInt(keys), listed + i));
      }
      counted.store.flush();
      long before = counted.steps;
      var page = counted.store.range(rangeOf(from, "l").setLimit(50).setRevision(revision)).range();
      cost += counted.steps - before;
      assertThat(page.getCount()).isEqualTo(keys - listed);
      listed += page.getKvsCount();
      from = StoreHarness.text(page.getKvsList().getLast().getKey()) + "\0";
    }
    return cost;
  }
}
