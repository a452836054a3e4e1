package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.AccountTree;
import io.quorate.base.accounts.Requester;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Tests reads whose caller has gone. A read asks at each step whether its caller is still there,
/// so the tests count these questions to measure its work.
class AbandonedReadsTest {
  private static final int KEYS = 10_000;

  private final StoreHarness store = new StoreHarness();
  private final Request.Range all = StoreHarness.parsed(StoreHarness.rangeOf("k", "l"));
  private final List<Outcome> answers = new ArrayList<>();
  private final AtomicInteger steps = new AtomicInteger();

  /// The callers' accounts, with a clock that advances by one nanosecond for each answered read.
  private final AccountTree accounts =
      new AccountTree(
          1L << 30,
          100,
          new AccountTree.Ports() {
            @Override
            public long now() {
              return answers.size();
            }

            @Override
            public void after(long delayNanos, Runnable action) {}

            @Override
            public void log(String line) {}
          });

  AbandonedReadsTest() {
    store.fill("k", KEYS);
    store.flush();
  }

  @Test
  void waitingReadsDoNoWork() {
    for (int i = 0; i < 100; i++) {
      store.store.reads().range(all, () -> steps.incrementAndGet() > 0, answers::add);
    }
    store.settle();
    assertThat(steps).hasValue(100);
    assertThat(answers).hasSize(100).hasOnlyElementsOfType(Outcome.Failed.class);
  }

  @Test
  void callersTakeTurnsAndLateReadsAreRefused() {
    var flood = accounts.connect("flood", () -> {}).open(0);
    flood.setTimeout(40);
    for (int i = 0; i < 100; i++) {
      store.store.reads().range(all, Requester.of(flood, () -> false), answers::add);
    }
    var neighbour = Requester.of(accounts.connect("neighbour", () -> {}).open(0), () -> false);
    var answeredAfter = new ArrayList<Integer>();
    store.store.reads().range(all, neighbour, _ -> answeredAfter.add(answers.size()));
    store.settle();

    assertThat(answers).hasSize(100);
    assertThat(answers).filteredOn(Outcome.Done.class::isInstance).hasSizeBetween(20, 30);
    assertThat(answers).contains(new Outcome.Failed(Failure.TOO_MANY_REQUESTS));
    assertThat(answeredAfter).singleElement().matches(count -> count < 10);
  }

  @Test
  void cheapReadsOvertakeExpensiveOnes() {
    var flood = Requester.of(accounts.connect("flood", () -> {}).open(0), () -> false);
    var neighbour = Requester.of(accounts.connect("neighbour", () -> {}).open(0), () -> false);
    // This list is a short read, but takes most of a batch.
    for (int i = 0; i < 12; i++) {
      store.put("v" + i, "x".repeat(20_000));
    }
    store.flush();
    var page = StoreHarness.parsed(StoreHarness.rangeOf("v", "w"));
    var few = StoreHarness.parsed(StoreHarness.rangeOf("u", "v"));
    var answeredAfter = new ArrayList<Integer>();
    Runnable askForFew =
        () -> store.store.reads().range(few, neighbour, _ -> answeredAfter.add(answers.size()));
    for (int i = 0; i < 500; i++) {
      store
          .store
          .reads()
          .range(
              page,
              flood,
              answer -> {
                answers.add(answer);
                if (answers.size() == 100) {
                  Collections.nCopies(100, askForFew).forEach(Runnable::run);
                }
              });
    }
    store.settle();

    assertThat(answeredAfter).hasSize(100);
    assertThat(answeredAfter.getFirst()).as("pages before the first cheap read").isLessThan(120);
    assertThat(answeredAfter.getLast()).as("pages before the last cheap read").isLessThan(140);
  }

  @Test
  void runningReadStops() {
    store.store.reads().range(all, () -> false, _ -> {}); // so both reads find the same cache
    store.settle();
    store.store.reads().range(all, () -> steps.incrementAndGet() < 0, answers::add);
    store.settle();
    assertThat(answers.removeFirst()).isInstanceOf(Outcome.Done.class);
    int most = steps.getAndSet(0) * 3 / 4;
    store.store.reads().range(all, () -> steps.incrementAndGet() > most, answers::add);
    store.settle();
    assertThat(answers).singleElement().isInstanceOf(Outcome.Failed.class);
    assertThat(steps).hasValueBetween(most, most + 2);
  }
}
