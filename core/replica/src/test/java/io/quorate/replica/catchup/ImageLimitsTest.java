package io.quorate.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImageLimitsTest {
  private static final long SECOND = 1_000_000_000;

  private final ImageLimits limits = Limits.ofRate(1_000);
  private final List<String> turns = new ArrayList<>();

  private ImageLimits.Receiver receiver(String name) {
    return () -> turns.add(name);
  }

  @Test
  void twoReceiveAndTheDirectoryGoesFirst() {
    var first = receiver("first");
    var second = receiver("second");
    var gone = receiver("gone");
    assertThat(limits.mayReceive(first, false)).isTrue();
    assertThat(limits.mayReceive(second, false)).isTrue();
    assertThat(limits.mayReceive(first, false)).as("it has its turn already").isTrue();
    assertThat(limits.mayReceive(gone, false)).isFalse();
    assertThat(limits.mayReceive(receiver("later"), false)).isFalse();
    assertThat(limits.mayReceive(receiver("default"), true)).isFalse();

    limits.endReceiving(gone);
    assertThat(turns).isEmpty();
    limits.endReceiving(first);
    assertThat(turns).containsExactly("default");
    limits.endReceiving(second);
    assertThat(turns).containsExactly("default", "later");
  }

  @Test
  void manyReceiversThatNeedNoImageAnyMoreDoNotOverflowTheStack() {
    var first = receiver("first");
    limits.mayReceive(first, false);
    limits.mayReceive(receiver("second"), false);
    for (int i = 0; i < 100_000; i++) {
      limits.mayReceive(
          new ImageLimits.Receiver() {
            @Override
            public void onTurn() {
              turns.add("done");
              limits.endReceiving(this);
            }
          },
          false);
    }
    limits.endReceiving(first);
    assertThat(turns).hasSize(100_000);
  }

  private static final class Sender implements ImageLimits.Sender {
    int open = 1;
    boolean isIdle;

    @Override
    public int openImages() {
      return open;
    }

    @Override
    public void closeIdleImages() {
      open = isIdle ? 0 : open;
    }
  }

  @Test
  void thirdImageIsSentOnlyInPlaceOfAnIdleOne() {
    var first = new Sender();
    var third = new Sender();
    assertThat(limits.maySend(first)).isTrue();
    assertThat(limits.maySend(new Sender())).isTrue();
    assertThat(limits.maySend(third)).isFalse();
    first.isIdle = true;
    assertThat(limits.maySend(third)).isTrue();
  }

  @Test
  void piecesOfAllImagesShareTheRate() {
    assertThat(limits.onPiece(0, 500)).isEqualTo(SECOND / 2);
    assertThat(limits.onPiece(0, 500)).isEqualTo(SECOND);
    assertThat(limits.onPiece(60 * SECOND, 1_000))
        .as("a pause saves nothing up")
        .isEqualTo(61 * SECOND);
    assertThat(limits.receivedBytes()).isEqualTo(2_000);
  }

  @Test
  void nextPiecesMakeUpForAShortDelay() {
    assertThat(limits.onPiece(0, 1_000)).isEqualTo(SECOND);
    assertThat(limits.onPiece(SECOND + SECOND / 20, 1_000)).isEqualTo(2 * SECOND);
    assertThat(limits.onPiece(2 * SECOND + SECOND / 2, 600))
        .as("at most for a tenth of a second")
        .isEqualTo(3 * SECOND);
  }
}
