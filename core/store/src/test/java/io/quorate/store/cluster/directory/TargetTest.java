package io.quorate.store.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.consensus.Era;
import org.junit.jupiter.api.Test;

class TargetTest {
  private static final Era.Options LEADERLESS = new Era.Options(0, 0, 0, 0, true);

  @Test
  void keepsTheBytesOfEarlierVersionsWithoutLocalReads() {
    assertThat(Target.CODEC.encode(new Target("p", LEADERLESS, 3)))
        .isEqualTo(Bytes.of(new byte[] {1, 'p', 0, 0, 0, 0, 1, 3}));
  }

  @Test
  void keepsLocalReadsBesideOtherOptionsAndWithOtherVoters() throws Exception {
    var target = new Target("paxos", LEADERLESS.withLocalReads(500), 3);
    assertThat(Target.CODEC.decode(Target.CODEC.encode(target))).isEqualTo(target);
    assertThat(target.optionsFor(5)).isEqualTo(target.options());
  }
}
