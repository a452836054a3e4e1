package io.quorate.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StartHistoryTest {
  private static final StartHistory THREE =
      StartHistory.NONE.next(1, start(10)).next(2, start(20)).next(3, start(30));

  /// Creates the record of a node's start, with ten times its random number as the number of its
  /// journal frame.
  private static StartHistory.Start start(long random) {
    return new StartHistory.Start(random, 10 * random);
  }

  @Test
  void sameDirectoryIncludesAllItsStarts() {
    assertThat(THREE.includes(1, 10)).isTrue();
    assertThat(THREE.includes(3, 30)).isTrue();
    assertThat(THREE.next(4, start(40)).includes(3, 30)).isTrue();
    assertThat(THREE.random()).isEqualTo(30);
  }

  @Test
  void olderCopyIsDetectedByItsIncarnation() {
    assertThat(THREE.includes(4, 40)).isFalse();
  }

  @Test
  void restartedCopyIsDetectedByItsRandomNumbers() {
    var copy = THREE.next(4, start(41));
    assertThat(copy.includes(4, 40)).isFalse();
    assertThat(copy.next(5, start(51)).next(6, start(61)).includes(4, 40)).isFalse();
  }

  @Test
  void copyOfARunningNodeIsDetectedByItsJournal() {
    assertThat(THREE.includesFrame(2, 299)).as("a frame before the third start").isTrue();
    assertThat(THREE.includesFrame(2, 300)).as("a frame in whose place the copy started").isFalse();
    assertThat(THREE.next(4, start(40)).includesFrame(2, 350)).isFalse();
    assertThat(THREE.includesFrame(3, 1_000_000)).as("the node has not started again").isTrue();
  }

  @Test
  void startWithoutARandomNumberIsMatchedByItsIncarnation() {
    var old = new StartHistory(7, List.of());
    assertThat(old.includes(7, 0)).isTrue();
    assertThat(old.includes(8, 0)).isFalse();
    assertThat(old.next(8, start(80)).includes(7, 0)).isTrue();
    assertThat(old.next(8, start(80)).includes(8, 81)).isFalse();
  }

  @Test
  void onlyTheLatestStartsAreStored() {
    var many = StartHistory.NONE;
    for (int i = 1; i <= 1_000; i++) {
      many = many.next(i, start(i));
    }
    assertThat(many.starts()).hasSize(256).endsWith(start(1_000));
    assertThat(many.includes(900, 900)).isTrue();
    assertThat(many.includes(900, 901)).isFalse();
    assertThat(many.includes(3, 4)).as("too long ago").isTrue();
  }
}
