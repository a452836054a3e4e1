package io.quorate.simulation.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.history.LockHistory.Acquisition;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Plants one anomaly in a valid history for each rule of [LockHistory].
class LockHistoryTest {
  private static final String LOCK = "lock";

  private final LockHistory history = new LockHistory();
  private final Acquisition first = history.begin(LOCK, "first");
  private final Acquisition second = history.begin(LOCK, "second");

  /// The first client holds the lock from revision 2 to 5, and the second one from 5 to 7.
  @BeforeEach
  void lockIsPassedOn() {
    first.onToken(2);
    first.onFirst(2);
    second.onToken(3);

    history.onWrite("first", 4);
    first.onMissing(5);
    first.onEnd();
    second.onFirst(5);
    second.onGuarded(6);
    second.onMissing(7);
    second.onEnd();
  }

  private void verify(boolean hasSoundClocks, String... remaining) {
    history.verify(hasSoundClocks, List.of(remaining));
  }

  private void breaks(String invariant, String... remaining) {
    assertThatExceptionOfType(ViolationException.class)
        .isThrownBy(() -> verify(true, remaining))
        .extracting(ViolationException::invariant)
        .isEqualTo(invariant);
  }

  @Test
  void validHistoryPasses() {
    verify(true);
  }

  /// A late put can create the key after its deletion.
  @Test
  void keyMayBeMissingBeforeItsCreation() {
    var late = history.begin(LOCK, "late");
    late.onMissing(8);
    late.onToken(9);
    late.onMissing(8);
    late.onMissing(10);
    late.onEnd();
    verify(true);
  }

  @Test
  void repeatedToken() {
    var next = history.begin(LOCK, "next");
    next.onToken(3);
    next.onEnd();
    breaks("L1");
  }

  @Test
  void twoHoldersAtOneRevision() {
    first.onFirst(6);
    breaks("L2");
  }

  @Test
  void guardedWriteAfterTheLoss() {
    history.onWrite("first", 6);
    breaks("L3");
  }

  @Test
  void guardedWriteOfNobody() {
    assertThatExceptionOfType(ViolationException.class)
        .isThrownBy(() -> history.onWrite("nobody", 4))
        .satisfies(e -> assertThat(e.invariant()).isEqualTo("L3"));
  }

  @Test
  void keyDeletedByAnother() {
    second.onLoss(true);
    breaks("L5");
  }

  /// If the clock of a node jumps, its leases may end early.
  @Test
  void jumpingClocksExcuseEarlyLoss() {
    second.onLoss(true);
    verify(false);
  }

  @Test
  void clientWaitsForever() {
    history.begin(LOCK, "waiting").onToken(8);
    breaks("L8");
  }

  @Test
  void forgottenKey() {
    breaks("L8", "forgotten");
  }
}
