package io.quorate.services.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.store.cluster.users.User;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnreadSharesTest {
  private static final int MEGABYTE = 1 << 20;
  private static final int FLOODER = 2;
  private static final int NEIGHBOUR = 3;

  private final Unread unread = new Unread(64 * MEGABYTE, Runnable::run);

  @ParameterizedTest
  @ValueSource(ints = {1_000, MEGABYTE})
  void anOwnerLeavesHalfToTheOthers(int length) {
    long taken = 0;
    while (taken < 100 * MEGABYTE && unread.add(FLOODER, length)) {
      taken += length;
    }

    assertThat(taken).isBetween(31L * MEGABYTE, 32L * MEGABYTE);
    assertThat(unread.add(NEIGHBOUR, 16 * MEGABYTE)).isTrue();
    assertThat(unread.add(User.NO_HOME, 16 * MEGABYTE)).isTrue();
  }

  @Test
  void onlyTheStreamsOfAnOwnerBeyondItsShareWait() {
    var woken = new ArrayList<String>();
    unread.addPart(FLOODER, 40 * MEGABYTE);
    unread.addPart(NEIGHBOUR, MEGABYTE);
    assertThat(unread.isFull(FLOODER)).isTrue();
    assertThat(unread.isFull(NEIGHBOUR)).isFalse();
    unread.await(FLOODER, () -> woken.add("flooder"));

    unread.remove(NEIGHBOUR, MEGABYTE);
    assertThat(woken).isEmpty();
    unread.remove(FLOODER, 10 * MEGABYTE);
    assertThat(woken).containsExactly("flooder");
  }
}
