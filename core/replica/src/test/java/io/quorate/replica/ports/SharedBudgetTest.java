package io.quorate.replica.ports;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.InvariantException;
import org.junit.jupiter.api.Test;

class SharedBudgetTest {
  @Test
  void partCannotReleaseWhatAnotherHolds() {
    var budget = new SharedBudget(1_000);
    budget.part().add(100);
    var part = budget.part();
    part.add(10);

    assertThatThrownBy(() -> part.add(-11))
        .isInstanceOf(InvariantException.class)
        .hasMessage("a group holds -1 bytes of a budget, after a change by -11");
  }
}
