package io.quorate.store.state.apply;

import static io.quorate.store.StoreHarness.putOf;
import static io.quorate.store.StoreHarness.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.replica.ports.Worker;
import io.quorate.store.KvStore;
import io.quorate.store.QueuedWorker;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.storage.StoreLimits;
import io.quorate.store.storage.StorePorts;
import io.quorate.store.storage.engine.Readers;
import io.quorate.store.storage.values.PointerCache;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The work of a command is divided into short steps, because all groups share the workers.
class StepsTest {
  private final StoreHarness store = new StoreHarness();
  private final QueuedWorker background = new QueuedWorker();

  /// The memory that the preparation has reported after each of its steps.
  private final List<Long> preparationSteps = new ArrayList<>();

  private void reopen() {
    store.flush();
    var preparer =
        new Worker() {
          @Override
          public void run(Runnable task, Runnable then) {
            store.reader.run(task, then);
          }

          @Override
          public void endStep(long heldBytes) {
            preparationSteps.add(heldBytes);
          }
        };
    var reader = store.reader;
    var readers = new Readers(List.of(reader), reader, List.of(reader), preparer, background);
    var ports = new StorePorts(store.engines, store.storage, readers, null, PointerCache.small());
    store.store = KvStore.open(ports, StoreLimits.DEFAULT, "1");
    store.settle();
  }

  private static TxnRequest writeWith(int reads, RangeRequest.Builder read) {
    var txn =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(putOf("a", "1")));
    for (int i = 0; i < reads; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(read));
    }
    return txn.build();
  }

  @Test
  void preparationEndsAStepAfterAboutAThousandKeysAndReportsItsMemory() throws Exception {
    store.fill("k", 5_000);
    reopen();
    var sorted =
        rangeOf("k", "l")
            .setSortTarget(RangeRequest.SortTarget.VERSION)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setLimit(4_000)
            .setKeysOnly(true);

    assertThat(store.apply(KeyCommands.TXN, writeWith(4, sorted)).txn().getResponsesCount())
        .isEqualTo(5);

    assertThat(preparationSteps).hasSizeBetween(15, 40).isSorted();
    assertThat(preparationSteps.getLast()).isGreaterThan(5_000L * 150);
  }

  /// How many tasks the reader runs for a batch that is announced.
  private int stepsToFetch(List<Bytes> commands) {
    store.store.expect(commands);
    int steps = 0;
    for (; store.reader.work(); store.reader.handOver()) {
      steps++;
    }
    return steps;
  }

  private int stepsToFetch(TxnRequest txn) {
    return stepsToFetch(List.of(StoreHarness.command(KeyCommands.TXN, txn)));
  }

  @Test
  void eachRangeWithLargeKeysIsReadAheadInAStepOfItsOwn() {
    for (int i = 0; i < 3; i++) {
      store.put("k" + i + "x".repeat(300_000), "1");
    }
    store.fill("small", 3);
    reopen();
    assertThat(stepsToFetch(writeWith(20, rangeOf("small", "t").setKeysOnly(true)))).isEqualTo(1);
    var command =
        StoreHarness.command(KeyCommands.TXN, writeWith(1, rangeOf("k", "l").setKeysOnly(true)));
    assertThat(stepsToFetch(Collections.nCopies(20, command))).isEqualTo(20);
  }

  @Test
  void commandThatWillBePreparedIsNotReadAheadInFull() {
    store.fill("k", 600);
    reopen();
    assertThat(stepsToFetch(writeWith(127, rangeOf("k", "l")))).isLessThanOrEqualTo(2);
  }

  @Test
  void fewLargeKeysAreNotScannedOnTheLoop() {
    for (int i = 0; i < 3; i++) {
      store.put("k" + i + "x".repeat(300_000), "1");
    }
    reopen();
    store.apply(KeyCommands.TXN, writeWith(1, rangeOf("k", "l").setKeysOnly(true)));
    assertThat(preparationSteps).isNotEmpty();
  }

  @Test
  void manySingleKeysAreFetchedInSteps() {
    store.fill("k", 3_000);
    reopen();
    var puts =
        IntStream.range(0, 3_000)
            .mapToObj(i ->
                StoreHarness.command(
                    KeyCommands.PUT, putOf("k%06d".formatted(i), "y").setPrevKv(true).build()))
            .toList();
    assertThat(stepsToFetch(puts)).isEqualTo(3);
    assertThat(store.store.isReady(puts, true, () -> {})).isTrue();
  }

  @Test
  void hashOfTheWholeStoreDoesNotOccupyTheReaderOfTheJournal() {
    store.fill("k", 5_000);
    reopen();
    var answers = new ArrayList<Object>();
    store
        .store
        .reads()
        .hashAll(() -> false, outcome -> answers.add(StoreHarness.Answer.of(outcome).revision()));
    store.settle();
    assertThat(answers).containsExactly(5_001L);
  }
}
