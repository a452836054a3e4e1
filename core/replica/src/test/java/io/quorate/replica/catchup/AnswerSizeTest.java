package io.quorate.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AnswerSizeTest {
  private static final long SECOND = 1_000_000_000;
  private static final long LARGE = 1 << 30;

  private static AnswerSize afterAnswers(long roundTripNanos, long bytesPerSecond) {
    var size = new AnswerSize(SECOND);
    long now = 0;
    for (int i = 0; i < 20; i++) {
      var asked = size.onRequest(now);
      long bytes = (long) size.pieces(3, LARGE) * size.pieceBytes(size.pieces(3, LARGE));
      now += roundTripNanos + bytes * SECOND / bytesPerSecond;
      size.onAnswer(asked, now, bytes);
    }
    return size;
  }

  @Test
  void nearSourceSendsItsWindowInThreePieces() {
    var size = afterAnswers(100_000, 200 << 20);
    assertThat(size.pieces(3, LARGE)).isEqualTo(3);
    assertThat(size.pieceBytes(3)).isEqualTo((4 << 20) / 3);
    assertThat(size.pieces(1, LARGE)).as("a source of an earlier version").isOne();
  }

  @Test
  void farSourceHasALargerWindow() {
    assertThat(afterAnswers(30_000_000, 200 << 20).pieceBytes(3)).isEqualTo(4 << 20);
  }

  @Test
  void narrowLinkGetsOnePiece() {
    assertThat(afterAnswers(100_000, 100 << 10).pieces(3, LARGE)).isOne();
  }

  @Test
  void smallImageComesInOnePiece() {
    assertThat(afterAnswers(100_000, 200 << 20).pieces(3, 8 << 10)).isOne();
  }
}
