package io.quorate.server.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.RecvByteBufAllocator;
import org.junit.jupiter.api.Test;

class ReadLimitTest {
  private long cpuNanos;
  private int clockReads;

  private final RecvByteBufAllocator.ExtendedHandle connection =
      new ReadLimit(
              () -> {
                clockReads++;
                return cpuNanos;
              })
          .newHandle();

  /// Returns the time for which the loop has decoded one read.
  private long read(int waitingBytes, long nanosPerByte) {
    int bytes = Math.min(waitingBytes, connection.guess());
    connection.lastBytesRead(bytes);
    cpuNanos += bytes * nanosPerByte;
    connection.readComplete();
    return bytes * nanosPerByte;
  }

  @Test
  void expensiveInputIsReadInShortTurns() {
    assertThat(connection.guess()).isEqualTo(ReadLimit.FIRST_BYTES);
    read(1 << 20, 2_000);
    assertThat(read(1 << 20, 2_000)).isEqualTo(ReadLimit.TURN_NANOS);

    read(1 << 20, 1_000_000);
    assertThat(connection.guess()).isEqualTo(ReadLimit.MIN_BYTES);
  }

  @Test
  void cheapInputGetsFullBuffersAgain() {
    read(1 << 20, 1_000_000);
    read(1 << 20, 10);
    assertThat(connection.guess()).isEqualTo(ReadLimit.MAX_BYTES);
  }

  @Test
  void singleCallsAreNotTimed() {
    read(3_200, 1_000_000);
    assertThat(clockReads).isZero();
    assertThat(connection.guess()).isEqualTo(ReadLimit.FIRST_BYTES);
  }
}
