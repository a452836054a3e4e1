package io.quorate.store;

import static io.quorate.store.StoreHarness.bytes;
import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Compare;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.engine.HeapEngines;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Read-only transactions that get single keys.
class ManyGetsTest {
  private static final int KEYS = 128;

  private final ReadCounter counter = new ReadCounter();
  private final StoreHarness store =
      new StoreHarness(new HeapEngines(counter), StoreLimits.DEFAULT);

  ManyGetsTest() {
    store.fill("k", KEYS);
    store.flush();
    store.finish();
  }

  private static TxnRequest.Builder gets(int keys, long revision) {
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < keys; i++) {
      txn.addSuccess(op(rangeOf("k%06d".formatted(i), "").setRevision(revision)));
    }

    return txn;
  }

  private static RequestOp.Builder op(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range);
  }

  private long stepsOf(TxnRequest.Builder txn) throws Exception {
    long before = counter.steps;
    assertThat(store.read(txn).txn().getResponsesList())
        .hasSize(txn.getSuccessCount())
        .allMatch(each -> each.getResponseRange().getKvs(0).getValue().equals(bytes("x")));

    return counter.steps - before;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachKeyTakesOneLookup(boolean isAtRevision) throws Exception {
    long revision = isAtRevision ? store.store.revision() : 0;
    store.put("other", "y");
    store.flush();

    assertThat(stepsOf(gets(KEYS, revision))).isBetween((long) KEYS, KEYS + 20L);
  }

  @Test
  void keysInMemoryNeedNoEngine() throws Exception {
    store.range("k000000", "");
    store.put("k000001", "x");

    assertThat(stepsOf(gets(2, 0))).isZero();
  }

  /// A range among the reads makes the store look up each key in the engine.
  @Test
  void answersAreThoseOfTheEngine() throws Exception {
    long first = store.store.revision();
    store.put("k000001", "changed");
    store.delete("k000002");
    store.put("new", "z");

    for (var key : List.of("k000000", "k000001", "k000002", "new", "none")) {
      for (long revision : List.of(0L, 1L, first, first + 3, first + 4)) {
        var get = rangeOf(key, "").setRevision(revision);
        var txn = TxnRequest.newBuilder();
        txn.addCompareBuilder()
            .setKey(bytes("k000003"))
            .setTarget(Compare.CompareTarget.VALUE)
            .setValue(bytes("x"));
        txn.addSuccess(op(get))
            .addSuccess(op(get.clone().setCountOnly(true)))
            .addSuccess(op(get.clone().setKeysOnly(true)))
            .addSuccess(
                op(get.clone().setKeysOnly(true).setSortTarget(RangeRequest.SortTarget.VALUE)));

        assertThat(store.read(txn))
            .isEqualTo(store.read(txn.clone().addFailure(op(rangeOf("a", "b")))));
      }
    }
  }

  @Test
  void readWhoseValueIsCompactedMeanwhileSeesTheNewState() throws Exception {
    var answers = new ArrayList<StoreHarness.Answer>();
    var txn = Request.Txn.read(Bytes.of(gets(1, 0).build().toByteArray()));
    var waiting = store.reader;
    store.reader = new QueuedWorker();
    store.store.reads().read(txn, () -> false, done -> answers.add(StoreHarness.Answer.of(done)));

    store.compact(store.put("k000000", "changed").revision());
    store.flush();
    store.finish();
    store.reader = waiting;
    store.settle();

    var found = answers.getFirst().txn().getResponses(0).getResponseRange().getKvs(0);
    assertThat(found.getValue()).isEqualTo(bytes("changed"));
    assertThat(answers.getFirst().revision()).isEqualTo(found.getModRevision());
  }
}
