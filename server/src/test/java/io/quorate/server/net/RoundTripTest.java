package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundTripTest {
  private final RoundTrip roundTrip = new RoundTrip();

  @Test
  void pauseIsNoDistance() {
    roundTrip.onPing(30, 0);
    roundTrip.onPing(900, 0);
    assertThat(roundTrip.nanos()).isEqualTo(30);
  }

  @Test
  void queueIsNoDistanceHoweverLongItLasts() {
    roundTrip.onPing(30, 0);
    for (long ping = 1; ping < 100; ping++) {
      roundTrip.onPing(900, ping << 20);
    }
    assertThat(roundTrip.nanos()).isEqualTo(30);
  }

  @Test
  void lackOfCpuTimeIsNoDistance() {
    roundTrip.onPing(30, 0);
    for (int ping = 0; ping < 100; ping++) {
      roundTrip.onPing(80 + 40 * (ping % 7), 0);
    }
    assertThat(roundTrip.nanos()).isEqualTo(30);
  }

  @Test
  void longerRouteIsNoticedDespiteJitterAndPauses() {
    roundTrip.onPing(30, 0);
    for (int ping = 0; ping < 16; ping++) {
      roundTrip.onPing(ping % 8 == 7 ? 900 : 80 + ping, 0);
    }
    assertThat(roundTrip.nanos()).isEqualTo(80);
  }

  @Test
  void longerRouteIsNoticed() {
    roundTrip.onPing(30, 0);
    for (int ping = 0; ping < 16; ping++) {
      roundTrip.onPing(80, 0);
    }
    assertThat(roundTrip.nanos()).isEqualTo(80);
  }
}
