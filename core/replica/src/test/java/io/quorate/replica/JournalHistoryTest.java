package io.quorate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.consensus.Point;
import io.quorate.consensus.raft.Raft;
import org.junit.jupiter.api.Test;

class JournalHistoryTest {
  @Test
  void entryThatTheStateHasBegunIsDecided() {
    var history = new JournalHistory(_ -> Raft.PROTOCOL);
    var applied = new Point(7, 7);
    assertThat(history.decidedWith(new StateMachine.Durable(applied, Bytes.EMPTY, 0))).isEqualTo(7);
    assertThat(history.decidedWith(new StateMachine.Durable(applied, Bytes.EMPTY, 1))).isEqualTo(8);
  }
}
