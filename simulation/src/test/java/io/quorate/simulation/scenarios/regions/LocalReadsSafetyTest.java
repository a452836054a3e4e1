package io.quorate.simulation.scenarios.regions;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.simulation.scenarios.fixtures.Variants;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// Tries to make a local read stale. The invariants LR1 to LR3 are checked after each turn too.
@ParameterizedClass
@Variants.OneProtocol
class LocalReadsSafetyTest extends LocalReadsFixture {
  LocalReadsSafetyTest(Protocol protocol) {
    super(protocol);
  }

  private void assertReadSeesThePut(int reader) {
    var read = get(reader);
    run(ROUND_TRIP);
    scenario.world.network().heal();
    assertThat(putsSeenBy(read)).isOne();
  }

  @Test
  void readsAtAllNodesSeeEachAcknowledgedWrite() {
    readLocally(DELAY_MILLIS);
    site(3).host.clock().drift(-10_000);
    site(2).host.clock().drift(10_000);
    for (int puts = 1; puts <= 12; puts++) {
      timeOf(put(puts % 3 + 1));
      for (var read : List.of(get(1), get(2), get(3))) {
        assertThat(putsSeenBy(read)).isEqualTo(puts);
      }
    }
  }

  /// The network has no delay here, so only the safety margin for clock drift keeps the read from
  /// being stale.
  @Test
  void isolatedReaderStopsBeforeAFastClockApplies() {
    scenario.world.network().apart(0);
    readLocally(500);
    site(1).host.clock().drift(10_000);
    site(3).host.clock().drift(-10_000);
    scenario.until(
        "a new barrier", () -> group(3).barrierAgeNanos().orElseThrow() < 2 * MILLISECOND);
    isolate(3);
    timeOf(put(1));
    assertReadSeesThePut(3);
  }

  @Test
  void readerThatWasSuspendedNoticesItByTheWallClock() {
    readLocally(DELAY_MILLIS);
    site(3).host.clock().drift(-999_000);
    isolate(3);
    timeOf(put(1));
    site(3).host.clock().drift(0);
    assertReadSeesThePut(3);
  }

  /// The leader gets no acknowledgement of the put, but the node that proposed it counts a quorum
  /// and decides it.
  @Test
  void barrierCoversAWriteThatOnlyItsOriginHasDecided() {
    readLocally(DELAY_MILLIS);
    site(3).host.hangDisk(SECOND / 2);
    long before = group(1).replica().status().last();
    var put = put(2);
    scenario.until("the leader appends", () -> group(1).replica().status().last() > before);
    scenario.cut(site(2), site(1));
    timeOf(put);
    assertThat(group(1).replica().decided()).isEqualTo(before);
    assertReadSeesThePut(1);
  }

  @Test
  void restartBeginsTheDelayAgain() {
    readLocally(500);
    put(1);
    run(2 * ROUND_TRIP);
    put(1); // its frame records the decision of the first put
    run(ROUND_TRIP);
    long decided = group(1).replica().decided();
    scenario.restart(site(1));
    run(300 * MILLISECOND);
    assertThat(group(1).replica().applied()).isLessThan(decided);
    scenario.verify();
  }

  @Test
  void turningTheOptionOffWaitsForAnIsolatedReader() {
    readLocally(500);
    long era = group(1).replica().era().number();
    beginChange(0);
    scenario.until("the era ends", () -> group(1).replica().era().number() > era);
    isolate(3);
    timeOf(put(1));
    assertReadSeesThePut(3);
  }

  /// The reader has entered the next era, but still has to apply entries with the shorter delay.
  @Test
  void longerDelayDoesNotProlongAnEarlierBarrier() {
    readLocally(DELAY_MILLIS);
    long era = group(3).replica().era().number();
    var change = beginChange(500);
    // The put is decided in the old era, and just before its end.
    scenario.until(
        "the plan has the change",
        () ->
            scenario
                    .cluster
                    .stores("default")
                    .getFirst()
                    .plan()
                    .of(GROUP_A)
                    .target()
                    .options()
                    .localReadsMillis()
                == 500);
    var put = put(1);
    scenario.until("the era ends", () -> group(3).replica().era().number() > era);
    timeOf(put);
    assertReadSeesThePut(3);
    scenario.calls.await(change);
  }
}
