package io.quorate.server.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadLimitTest {
  private long cpuNanos;
  private long nanos;
  private int clockReads;
  private final EmbeddedChannel channel = new EmbeddedChannel();

  private final RecvByteBufAllocator.ExtendedHandle connection =
      new ReadLimit(
              () -> {
                clockReads++;
                return cpuNanos;
              },
              () -> nanos)
          .newHandle();

  /// Reads as Netty does in one iteration of its loop, and returns the time of the decoding.
  private long read(int waitingBytes, long nanosPerByte) {
    long before = cpuNanos;
    int left = waitingBytes;
    connection.reset(channel.config());

    do {
      int bytes = Math.min(left, connection.guess());
      left -= bytes;
      connection.attemptedBytesRead(connection.guess());
      connection.lastBytesRead(bytes);
      connection.incMessagesRead(1);
      cpuNanos += bytes * nanosPerByte;
    } while (connection.continueReading());
    connection.readComplete();

    return cpuNanos - before;
  }

  @ParameterizedTest
  @CsvSource({"0, 1, 32768", "24, 1, 98304", "300, 1, 262144", "300, 50, 80000", "300, 2000, 2000"})
  void longIterationAllowsFurtherReadsWithinTheTurn(long millis, long nanosPerByte, long bytes) {
    read(1 << 20, nanosPerByte);
    nanos += millis * 1_000_000;

    assertThat(read(1 << 20, nanosPerByte) / nanosPerByte).isEqualTo(bytes);
  }

  @Test
  void pausedConnectionGetsNoFurtherRead() {
    read(1 << 20, 1);
    nanos += 100 * ReadLimit.WAIT_NANOS;
    channel.config().setAutoRead(false);

    assertThat(read(1 << 20, 1)).isEqualTo(ReadLimit.MAX_BYTES);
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
