package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.Readers;
import io.quorate.store.storage.values.PointerCache;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Short requests are answered while the workers for pages and long reads do nothing.
class ShortReadsTest {
  private static final int KEYS = 5_000;

  /// Limits without caches, so that every write has to fetch its key.
  private static final StoreLimits LIMITS =
      new StoreLimits(16 << 20, 0, 0, 256, 1 << 20, 16 << 20, 1000);

  private final StoreHarness store = new StoreHarness();
  private final QueuedWorker scans = new QueuedWorker();
  private final List<Outcome> longAnswers = new ArrayList<>();

  ShortReadsTest() {
    store.fill("k", KEYS);
    store.flush();
    var readers =
        new Readers(List.of(store.reader), scans, List.of(scans), store.reader, store.reader);
    store.store =
        KvStore.open(
            new StorePorts(store.engines, store.storage, readers, null, PointerCache.small()),
            LIMITS,
            "1");
    store.settle();
    store
        .store
        .reads()
        .range(StoreHarness.parsed(StoreHarness.rangeOf("k", "l")), longAnswers::add);
    store
        .store
        .reads()
        .range(StoreHarness.parsed(StoreHarness.rangeOf("k", "l").setLimit(200)), longAnswers::add);
    store.settle();
  }

  @AfterEach
  void longReadWasWaiting() throws Exception {
    assertThat(longAnswers).isEmpty();
    while (scans.work()) {
      scans.handOver();
    }
    assertThat(StoreHarness.Answer.of(longAnswers.getLast()).range().getKvsCount())
        .isGreaterThan(KEYS / 2);
  }

  @Test
  void readsDoNotWait() throws Exception {
    assertThat(store.range("k000007", "").range().getKvsCount()).isEqualTo(1);
    assertThat(store.range("k000100", "k000150").range().getKvsCount()).isEqualTo(50);
    var first = StoreHarness.rangeOf("k", "l").setLimit(10);
    assertThat(store.range(first).range().getCount()).isEqualTo(KEYS);
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(first));
    assertThat(store.read(txn).txn().getResponses(0).getResponseRange().getKvsCount())
        .isEqualTo(10);
  }

  @Test
  void batchesDoTwiceTheWorkWhileReadsPileUp() {
    for (int pass = 0; pass < 2; pass++) {
      var answers = new ArrayList<Outcome>();
      for (int i = 0; i < 200; i++) {
        var list = StoreHarness.parsed(StoreHarness.rangeOf("k000100", "k000150"));
        store.store.reads().range(list, answers::add);
      }
      var batches = new ArrayList<Integer>();
      while (store.reader.work()) {
        int before = answers.size();
        store.reader.handOver();
        batches.add(answers.size() - before);
      }
      int usual = batches.get(1); // the first read was alone
      assertThat(batches.subList(2, 5))
          .allSatisfy(size -> assertThat(size).isBetween(2 * usual - 1, 2 * usual));
      assertThat(answers).hasSize(200);
    }
  }

  @Test
  void writesDoNotWait() throws Exception {
    var put = StoreHarness.putOf("k000007", "new").setPrevKv(true);
    assertThat(store.put(put).put().hasPrevKv()).isTrue();
    assertThat(store.delete("k001000", "k003000").deleted().getDeleted()).isEqualTo(2_000);
  }

  @Test
  void getAtARevisionMissesAWriteDuringItsFetch() throws Exception {
    var answers = new ArrayList<Outcome>();
    var get = StoreHarness.rangeOf("k000007", "").setRevision(store.store.revision());

    store.store.reads().range(StoreHarness.parsed(get), answers::add);
    var put = StoreHarness.putOf("k000007", "new").build();
    store.store.apply(StoreHarness.command(KeyCommands.PUT, put), false);
    store.settle();

    assertThat(StoreHarness.Answer.of(answers.getFirst()).range().getKvs(0).getVersion()).isOne();
  }
}
