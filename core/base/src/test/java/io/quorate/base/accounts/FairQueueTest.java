package io.quorate.base.accounts;

import static io.quorate.base.accounts.ManualPorts.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairQueueTest {
  private final ManualPorts ports = new ManualPorts();
  private final AccountTree tree = new AccountTree(1L << 30, 10_000, ports);
  private final FairQueue<String> queue = new FairQueue<>();

  private Charge call(String group) {
    var charge = tree.connect("", () -> {}).open(0);
    charge.chargeTo(group, "");
    return charge;
  }

  private void add(Charge charge, long price, String work, int times) {
    for (int i = 0; i < times; i++) {
      queue.add(charge, price, work);
    }
  }

  private List<String> take(int count) {
    return Stream.generate(() -> queue.take().work()).limit(count).toList();
  }

  @Test
  void connectionKeepsItsOrder() {
    var charge = call("a");
    List.of("1", "2", "3").forEach(work -> queue.add(charge, 10, work));
    assertThat(take(3)).containsExactly("1", "2", "3");
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void groupWithManyConnectionsGetsNoMoreThanOneWithASingleOne() {
    for (int i = 0; i < 100; i++) {
      add(call("many"), 10, "many", 10);
    }
    add(call("single"), 10, "single", 100);
    assertThat(Collections.frequency(take(100), "single")).isEqualTo(50);
  }

  @Test
  void expensiveWorkGetsFewerTurns() {
    add(call("a"), 100, "large", 100);
    add(call("b"), 10, "small", 1_000);
    assertThat(Collections.frequency(take(110), "large")).isEqualTo(10);
  }

  @Test
  void surchargeDelaysTheOtherConnectionsOfItsGroup() {
    var done = call("costly");
    add(call("costly"), 1, "costly", 100);
    add(call("cheap"), 1, "cheap", 100);

    queue.surcharge(done, 50);

    assertThat(take(50)).containsOnly("cheap");
    assertThat(Collections.frequency(take(20), "costly")).isEqualTo(10);
  }

  @Test
  void idleAccountSavesNoCredit() {
    add(call("busy"), 10, "busy", 1_000);
    take(500);
    add(call("idle"), 10, "idle", 100);
    assertThat(Collections.frequency(take(20), "busy")).isBetween(9, 11);
  }

  @Test
  void everNewAccountsDoNotStarveAnOldOne() {
    add(call("old"), 10, "old", 100);
    int served = 0;

    for (int i = 0; i < 100; i++) {
      queue.add(call("new " + i), 10, "new");
      served += queue.take().work().equals("old") ? 1 : 0;
    }
    assertThat(served).isGreaterThan(5);
  }

  @Test
  void workIsLateAfterHalfOfTheTimeThatItHadLeft() {
    var charge = call("a");
    charge.setTimeout(10 * SECOND);
    ports.run(2 * SECOND);
    add(charge, 10, "timed", 2);
    queue.add(charge.client().open(0), 10, "endless");

    ports.run(4 * SECOND);
    assertThat(queue.take().isLate()).isFalse();
    ports.run(1);
    assertThat(queue.take().isLate()).isTrue();
    assertThat(queue.take().isLate()).isFalse();
  }
}
