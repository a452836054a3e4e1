package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.calls.SlowCallsTest.USUAL;
import static io.quorate.simulation.scenarios.calls.SlowCallsTest.millisIn;
import static io.quorate.simulation.scenarios.calls.SlowCallsTest.takeOnly;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.MalformedException;
import io.quorate.simulation.scenarios.fixtures.TransactionScenario;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The phases of slow calls that meet transactions across groups.
class SlowTransactionsTest extends TransactionScenario {
  private final List<String> lines = scenario.logSlowCalls(USUAL);

  @Test
  void readAndWriteWaitForALock() throws MalformedException {
    long position = prepare(writing("b", "k", "1"));
    lines.clear();
    var read = read(1, "k", in("b"));
    var write = put(1, "b", "k", "2");
    world.run(500 * MILLISECOND);
    decide(position, writing("a", "k", "1"));
    done(read);
    done(write);

    assertThat(lines).hasSize(2).allMatch(line -> millisIn("locks", line) > 450);
  }

  @Test
  void commitNamesItsSlowGroup() {
    scenario.lead(world.host(0), PAXOS);
    scenario.lead(world.host(1), ZAB);
    world.network().slow(world.host(0).id(), world.host(1).id(), 300 * MILLISECOND);
    lines.clear();
    done(commit(0, writing("a", "x", "1"), writing("b", "y", "1")));
    assertThat(takeOnly(lines)).contains("waiting longest for group b");
  }

  @Test
  void commitNamesItsGroupsAndKeys() {
    lines.clear();
    delayMessages(100 * MILLISECOND);
    done(commit(0, writing("a", "x", "secret"), writing("b", "y", "secret")));

    assertThat(takeOnly(lines))
        .contains("(commit ", "group \"a\", group \"b\", key \"x\", key \"y\"")
        .doesNotContain("secret");
  }
}
