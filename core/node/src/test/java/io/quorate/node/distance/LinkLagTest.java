package io.quorate.node.distance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LinkLagTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long ROUND_TRIP = 30 * MILLISECOND;

  private final LinkLag lag = new LinkLag();

  /// The monotonic clock may be negative.
  private long now = -2_000 * MILLISECOND;

  private void ping(int times, long lateMillis) {
    for (int i = 0; i < times; i++) {
      lag.await(now);
      now += ROUND_TRIP + lateMillis * MILLISECOND;
      lag.onAnswer(now, ROUND_TRIP);
      now += 250 * MILLISECOND;
    }
  }

  @Test
  void distanceAndOnePauseAreNoLag() {
    ping(3, 0);
    assertThat(lag.wantsFastPings(now)).isFalse();

    ping(1, 900);

    assertThat(lag.nanos(now)).isZero();
    assertThat(lag.wantsFastPings(now)).isTrue();
  }

  @Test
  void latePingsCountForFiveSeconds() {
    ping(10, 80);
    assertThat(lag.nanos(now)).isEqualTo(80 * MILLISECOND);

    ping(18, 0);

    assertThat(lag.nanos(now)).isZero();
    assertThat(lag.wantsFastPings(now)).isFalse();
  }

  @Test
  void overduePingCountsWithItsAge() {
    lag.await(now);
    lag.await(now + 1_500 * MILLISECOND);

    assertThat(lag.nanos(now + 900 * MILLISECOND)).isZero();
    assertThat(lag.nanos(now + 2_000 * MILLISECOND)).isEqualTo(2_000 * MILLISECOND);
  }

  @Test
  void pingsMeetAllPartsOfAPeriod() {
    long period = 100 * MILLISECOND;
    var fifths = new TreeSet<Long>();
    for (int i = 0; i < 20; i++) {
      now += lag.vary(LinkLag.PING_NANOS);
      fifths.add(Math.floorMod(now, period) * 5 / period);
    }

    assertThat(fifths).hasSizeGreaterThan(3);
  }
}
