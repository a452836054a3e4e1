package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// A read asks at each step whether its caller has gone. So the questions count its work.
class AbandonedReadsTest {
  private static final int KEYS = 10_000;

  private final StoreHarness store = new StoreHarness();
  private final Request.Range all = StoreHarness.parsed(StoreHarness.rangeOf("k", "l"));
  private final List<Outcome> answers = new ArrayList<>();
  private final AtomicInteger steps = new AtomicInteger();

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
  void runningReadStops() {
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
